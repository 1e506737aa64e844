// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

@_documentation(visibility: internal)
extension OptionSpec {
  @available(*, deprecated, message: "pass default: to the initializer")
  public var fallback: String? {
    get { defaultValue }
    set { defaultValue = newValue }
  }
}

@_documentation(visibility: internal)
extension OptionRule {
  @available(*, deprecated, renamed: "option(_:needs:)")
  public static func needs(_ key: String, _ other: String) -> Self { .option(key, needs: other) }

  @available(*, deprecated, message: "use incompatible(_:with:)")
  public static func conflict(_ key: String, _ other: String) -> Self { .incompatible(key, with: [other]) }

  @available(*, deprecated, renamed: "onlyWith(_:_:value:)")
  public static func requires(_ key: String, _ other: String, value: String) -> Self {
    .onlyWith(key, other, value: value)
  }

  @available(*, deprecated, renamed: "distinct(valueOf:fromKeysWithPrefix:)")
  public static func distinct(_ key: String, from prefix: String) -> Self {
    .distinct(valueOf: key, fromKeysWithPrefix: prefix)
  }

  @available(*, deprecated, message: "use requiredUnless(_:anyOf:)")
  public static func atLeastOne(_ keys: [String]) -> Self {
    keys.first.map { .requiredUnless($0, anyOf: Array(keys.dropFirst())) } ?? .together([])
  }

  /// No single case means this, and the cases are final. So the empty key, which no option has, marks the rule for
  /// `expanded`.
  @available(*, deprecated, message: "use requiredUnless(_:anyOf:) together with incompatible(_:with:)")
  public static func exactlyOne(_ keys: [String]) -> Self { .incompatible("", with: keys) }

  /// The rules that `exactlyOne` stands for; any other rule unchanged.
  var expanded: [Self] {
    guard case .incompatible("", let keys) = self, let first = keys.first else { return [self] }
    return [.requiredUnless(first, anyOf: Array(keys.dropFirst()))]
      + keys.indices.dropLast().map { .incompatible(keys[$0], with: Array(keys[($0 + 1)...])) }
  }
}

@_documentation(visibility: internal)
extension ResolvedOptions {
  @available(*, deprecated, renamed: "values(withPrefix:)")
  public func family<Value>(_ option: ProviderOption<Value>) -> [String: Value] { values(withPrefix: option) }

  @available(*, deprecated, message: "use origin(of:) and the key of the option")
  public func spelling<Value>(of option: ProviderOption<Value>) -> String? { keyInEntry(of: option) }
}

@_documentation(visibility: internal)
extension ValueOrigin {
  @available(*, deprecated, renamed: "defaultValue")
  public static var fallback: Self { .defaultValue }

  @available(*, deprecated, message: "compare with entry, entryVariable and entryFile")
  public var isEntry: Bool { isFromEntry }
}
