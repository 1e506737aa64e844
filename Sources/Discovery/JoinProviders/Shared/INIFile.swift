import JoinDiscovery
import JoinPrimitives

/// The content of a configuration file of the AWS or Oracle Cloud tools: sections with settings.
struct INIFile: Sendable {
  /// A line such as `[ops]` with the settings below it.
  struct Section: Sendable {
    /// The text in the brackets.
    let name: String
    /// The settings that are not empty, by key in lower case. The key of a nested setting includes the key of its
    /// parent, for example `ec2.endpoint_url`.
    fileprivate(set) var settings: [String: Secret] = [:]
  }

  /// The sections in the order of the file. A name can occur several times.
  private(set) var sections: [Section] = []

  /// Parses the text of a file. Errors name its path and the line.
  init(_ text: String, path: String, provider: String) throws(DiscoveryError) {
    /// Creates an error that does not show the line, which may contain a secret.
    func error(_ message: String, line: Int) -> DiscoveryError {
      DiscoveryError(
        .configuration, in: provider, "\(path), line \(line): \(message)",
        remedy: "write a setting as key = value, and a section as [name]")
    }

    // A setting without a value. The settings below it that have more indentation are nested in it.
    var parent: (key: String, indentation: Int)?
    for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
      let content = line.trimming(while: \.isWhitespace)
      if content.isEmpty || content.hasPrefix("#") || content.hasPrefix(";") { continue }
      if content.hasPrefix("[") {
        guard let end = content.firstIndex(of: "]") else { throw error("']' is missing", line: index + 1) }
        sections.append(Section(name: String(content[..<end].dropFirst().trimming(while: \.isWhitespace))))
        parent = nil
        continue
      }
      guard let equals = content.firstIndex(of: "=") else { throw error("'=' is missing", line: index + 1) }
      var key = content[..<equals].trimming(while: \.isWhitespace).lowercased()
      let value = content[equals...].dropFirst().trimming(while: \.isWhitespace)
      let indentation = line.prefix(while: \.isWhitespace).count
      if let parent, indentation > parent.indentation {
        key = "\(parent.key).\(key)"
      } else {
        parent = value.isEmpty ? (key, indentation) : nil
      }
      // Settings above the first section are ignored.
      if !value.isEmpty, !sections.isEmpty { sections[sections.count - 1].settings[key] = Secret(String(value)) }
    }
  }
}
