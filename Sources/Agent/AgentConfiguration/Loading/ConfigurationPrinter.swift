internal import JoinPrimitives

/// Formats the configuration for `dkron agent --print-config`.
package enum ConfigurationPrinter {
  /// Returns all settings as YAML, with the origin of each value in a comment. `<secret>` replaces secrets, but not
  /// references to secrets.
  package static func render(_ configuration: AgentConfiguration) -> String {
    let lines = Settings.all.flatMap { Self.lines(of: $0.key, in: configuration) }
    // A long value does not move the comments of the other lines.
    let width = lines.filter { $0.origin != nil }.map(\.text.count).filter { $0 <= 60 }.max() ?? 0
    return lines.map { line in
      guard let origin = line.origin else { return line.text }
      let padding = String(repeating: " ", count: max(0, width - line.text.count))
      return "\(line.text)\(padding)  # \(origin)"
    }.joined(separator: "\n") + "\n"
  }

  private static func lines(
    of key: String, in configuration: AgentConfiguration
  ) -> [(text: String, origin: SettingOrigin?)] {
    let first: String
    var rest: [String] = []
    switch configuration.values[key]?.redacted ?? .string(nil) {
    case .string(let text): first = text.map { " \(yaml($0))" } ?? ""
    case .list(let items):
      first = items.isEmpty ? " []" : ""
      rest = items.map { "  - \(yaml($0))" }
    case .mapping(let pairs):
      first = pairs.isEmpty ? " {}" : ""
      rest = pairs.sorted { $0.key < $1.key }.map { "  \(yaml($0.key)): \(yaml($0.value))" }
    }
    return [("\(key):\(first)", configuration.origin(of: key))] + rest.map { ($0, nil) }
  }

  /// Returns a string in YAML syntax, with double quotes if it would have another meaning without them.
  private static func yaml(_ text: String) -> String {
    let isPlain =
      !["", "~", "null", "Null", "NULL"].contains(text) && !text.contains(": ") && !text.contains(" #")
      && !text.hasSuffix(":") && text.first != " " && text.last != " "
      && text.first.map { !"-?:,[]{}#&*!|>'\"%@`".contains($0) } == true && !text.contains(where: \.isNewline)
      && text.unicodeScalars.allSatisfy { $0.properties.generalCategory != .control }
    return isPlain ? text : text.jsonString
  }
}
