/// The strings that the command line contains for one setting. `ConfigurationLoader` parses them.
package struct FlagValue: Sendable, Hashable, Codable {
  /// The key of the setting, for example `tags` for `--tag`, or the name of a flag that has no effect.
  package let key: String
  /// The strings in the order of the command line. A flag that has no effect has none, unless it is
  /// `--server` with another value than true, or an overridden `--config`.
  package let texts: [String]

  /// Creates the value of a flag.
  package init(_ key: String, _ texts: [String]) {
    self.key = key
    self.texts = texts
  }
}

extension FlagValue: CustomStringConvertible, CustomReflectable {
  /// The key and the number of strings. The strings themselves may be secrets.
  package var description: String { "\(key) (\(texts.count))" }
  /// A mirror with only the key.
  package var customMirror: Mirror { Mirror(self, children: ["key": key]) }
}

/// Reads settings from the command line.
enum FlagSource {
  /// Returns the values by key.
  static func read(_ flags: [FlagValue], _ context: inout ConfigurationContext) -> [String: ConfigNode] {
    var nodes: [String: ConfigNode] = [:]
    var unused: [String] = []
    for flag in flags {
      if let setting = Settings.named(flag.key) {
        nodes[setting.key] = ConfigNode(flag.texts, of: setting, at: .flag(setting.flag))
      } else {
        nodes[flag.key] = ConfigNode(.scalar(flag.texts.last ?? "true"), at: .flag(flag.key))
        unused.append("--\(flag.key)")
      }
    }
    context.warn(ignored: unused)
    return nodes
  }
}

extension ConfigNode {
  /// Creates the value that a flag or variable gives to a setting. If a flag with a single value is given several
  /// times, the last one counts, as in Go. Ignores empty strings, because scripts often pass empty variables, unless
  /// they are errors for this setting. Returns nil if no string is left.
  init?(_ texts: [String], of setting: AnySetting, at origin: SettingOrigin) {
    let strings = texts.flatMap { text in
      let strings = QuotedText.strings(in: text)
      return setting.isRepeatable || strings.count == 1 ? strings : [text]
    }
    let given = strings.filter { text in
      setting.emptyValue == .invalid || text.contains { $0 != "," && !$0.isWhitespace }
    }
    guard let last = given.last else { return nil }
    self.init(
      setting.isRepeatable ? .sequence(given.map { ConfigNode(.scalar($0), at: origin) }) : .scalar(last), at: origin)
  }
}
