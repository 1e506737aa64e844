/// The declaration of a setting. The flag, the variable, the key in a file, the help and the validation follow from it.
package struct Setting<Value: Sendable & Equatable>: Sendable {
  /// The declaration without the type of its value.
  package private(set) var untyped: AnySetting
  /// The value that replaces an invalid one. It is also the default, except for `node-name`.
  package let defaultValue: Value

  /// The key in a file, for example `retry-join`.
  package var key: String { untyped.key }

  /// Declares a setting whose value may be shown. `read` parses a value, and `write` formats it.
  init(
    _ key: String, _ summary: String, kind: ValueKind, default defaultValue: Value,
    write: @escaping @Sendable (Value) -> String?,
    read: @escaping @Sendable (ConfigNode, inout ConfigurationContext) throws(ValueError) -> Value
  ) {
    self.init(
      key, summary, kind: kind, default: defaultValue, defaultText: write(defaultValue)
    ) { node, context throws(ValueError) in
      guard let node else { return (defaultValue, .string(write(defaultValue))) }
      let value = try read(node, &context)
      return (value, .string(write(value)))
    }
  }

  /// Declares a setting that redacts its value, or whose default depends on the machine. `evaluate` receives nil if no
  /// value is given.
  init(
    _ key: String, _ summary: String, kind: ValueKind, default defaultValue: Value,
    defaultText: String? = nil,
    evaluate: @escaping @Sendable (ConfigNode?, inout ConfigurationContext) throws(ValueError) -> (Value, RedactedValue)
  ) {
    untyped = AnySetting(
      key: key, flag: key, summary: summary, defaultText: defaultText, kind: kind
    ) { node, context throws(ValueError) in
      let (value, redacted) = try evaluate(node, &context)
      return SettingValue(value: value, redacted: redacted, origin: node?.origin ?? .default)
    }
    self.defaultValue = defaultValue
  }

  /// A copy whose value changes at a reload, without a restart.
  var reloadable: Self { with { $0.isReloadable = true } }

  /// Returns a copy that has an effect only with some values of `membership`.
  func usedOnly(by memberships: MembershipChoice...) -> Self { with { $0.memberships = Set(memberships) } }

  /// Returns a copy with another name for the flag.
  func flag(_ name: String) -> Self { with { $0.flag = name } }

  /// Returns a copy that also accepts another key.
  func alias(_ key: String) -> Self { with { $0.aliases.append(key) } }

  /// Returns a copy with names that early versions of Dkron or other programs use for the setting. They are invalid; a
  /// message suggests the current name.
  func formerNames(_ names: String...) -> Self { with { $0.formerNames = names } }

  func with(_ change: (inout AnySetting) -> Void) -> Self {
    var copy = self
    change(&copy.untyped)
    return copy
  }
}
