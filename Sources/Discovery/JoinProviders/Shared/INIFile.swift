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

  /// The length in bytes from which a value cannot continue on another line.
  private static let continuedLimit: Int = 16 << 10

  /// The sections in the order of the file. A name can occur several times.
  private(set) var sections: [Section] = []

  /// Parses the text of a file. Errors name its path and the line.
  init(_ text: String, path: String, provider: String) throws(DiscoveryError) {
    /// Creates an error that does not show the line, which may contain a secret.
    func error(_ message: String, line: Int) -> DiscoveryError {
      DiscoveryError(
        .configuration, in: provider, "\(path.escapingControls), line \(line): \(message)",
        remedy: "write a setting as key = value, and a section as [name]")
    }

    // The last setting that is not nested. Lines with more indentation are nested in it, or continue its value.
    var parent: (key: String, value: Substring, indentation: Int)?
    for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
      let content = line.trimming(while: \.isWhitespace)
      if content.isEmpty || content.hasPrefix("#") || content.hasPrefix(";") { continue }
      let indentation = line.prefix(while: \.isWhitespace).count
      let isIndented: Bool = indentation > parent?.indentation ?? .max
      if isIndented, let (key, value, _) = parent, !value.isEmpty, Self.continues(key, with: content) {
        if value.utf8.count > Self.continuedLimit { throw error("the continued value is too long", line: index + 1) }
        parent?.value += "\n\(content)"
        set(key, to: "\(value)\n\(content)")
      } else if content.hasPrefix("[") {
        guard let end = content.firstIndex(of: "]") else { throw error("']' is missing", line: index + 1) }
        sections.append(Section(name: String(content[..<end].dropFirst().trimming(while: \.isWhitespace))))
        parent = nil
      } else if let separator = content.firstIndex(where: { $0 == "=" || $0 == ":" }) {
        let key = content[..<separator].trimming(while: \.isWhitespace).lowercased()
        let value = content[separator...].dropFirst().trimming(while: \.isWhitespace)
        if isIndented, let parent, parent.value.isEmpty {
          set("\(parent.key).\(key)", to: value)
        } else {
          parent = (key, value, indentation)
          set(key, to: value)
        }
      } else if isIndented, let (key, _, _) = parent {
        parent?.value = content
        set(key, to: content)
      } else {
        throw error("'=' is missing", line: index + 1)
      }
    }
  }

  /// Returns whether an indented line continues the value of a key, as it always does for botocore. The SDK for Go
  /// reads an indented setting as a setting, and so does this type. After a command line, it must be a usual one.
  private static func continues(_ key: String, with line: Substring) -> Bool {
    if line.hasPrefix("[") { return false }
    let setting: Regex<Substring> =
      key == "credential_process" ? /(?:region|output|(?:aws|sso|role)_\w+)\s*=/ : /\w+\s*(?:=|:\s)/
    return line.prefixMatch(of: setting) == nil
  }

  /// Stores a setting. Empty ones, and those above the first section, are ignored.
  ///
  /// As in the SDK for Go, a single word loses its quotes and the comment after it. Commands and passphrases are exact.
  private mutating func set(_ key: String, to value: Substring) {
    var value: Substring = value
    let word: Substring = value.prefix { !$0.isWhitespace }
    let next: Character? = value[word.endIndex...].first { !$0.isWhitespace }
    if !["credential_process", "pass_phrase"].contains(key), [nil, "#", ";"].contains(next) {
      let isQuoted: Bool = word.count > 1 && word.first == word.last && ["\"", "'"].contains(word.first)
      value = isQuoted ? word.dropFirst().dropLast() : word
    }
    if !value.isEmpty, !sections.isEmpty { sections[sections.count - 1].settings[key] = Secret(String(value)) }
  }
}
