import JoinPrimitives

/// The provider of a cloud query, and the values of its options.
package struct ResolvedQuery: Sendable {
  /// The provider.
  package let provider: any DiscoveryProvider.Type
  /// The values of its options.
  package let options: ResolvedOptions
}

/// The values of a provider's options for one entry.
///
/// References such as `@env:NAME`, environment variables and defaults are already applied.
///
/// - Important: Reading an option that the provider does not declare is a programming error, and stops the program.
public struct ResolvedOptions: Sendable {
  private let declaration: ProviderDeclaration
  private var values: [String: OptionValue]
  /// The values of `tag_key` and `tag_value`, if the provider has no `tag_key` of its own.
  private(set) var tagPair: (key: String, value: String)?
  /// What the lookup with these options passes over because of their defaults.
  package let alternatives: Alternatives = .init()
  /// Called with the key of each option that is read, so that tests can find options that are never read.
  var onRead: (@Sendable (String) -> Void)?

  /// Creates the options. `values` contains valid values by canonical key.
  init(_ values: [String: OptionValue], declaration: ProviderDeclaration) {
    self.values = values
    self.declaration = declaration
    if declaration.commonKeys.contains("tag_key"), let key = values["tag_key"]?.text, !key.isEmpty {
      tagPair = (key, self.values.removeValue(forKey: "tag_value")?.text ?? "")
    }
  }

  /// The name of the provider.
  package var provider: String { declaration.name }

  /// The value of an option or its default; nil if there is neither or if the value is empty.
  public subscript<Value>(option: ProviderOption<Value>) -> Value? {
    guard let text = read(option)?.text ?? option.spec.defaultValue, !text.isEmpty else { return nil }
    return option.parse(text)
  }

  /// The value of an option that every provider has; nil if the provider uses its key for an option of its own.
  package subscript<Value>(common option: ProviderOption<Value>) -> Value? {
    declaration.commonKeys.contains(option.spec.key) ? self[option] : nil
  }

  /// Returns the value of an option that is required or has a default. An empty value means the default.
  ///
  /// - Throws: ``DiscoveryError`` if the option has no value.
  public func require<Value>(_ option: ProviderOption<Value>) throws(DiscoveryError) -> Value {
    if let value = self[option] ?? option.spec.defaultValue.flatMap(option.parse) { return value }
    throw DiscoveryError(
      .configuration, in: declaration.name, "\(option.spec.key) is missing",
      remedy: "add \(option.spec.key)=… to the entry")
  }

  /// The values of the secret options for passwords.
  var passwords: [Secret] {
    declaration.options.filter(\.isPassword).compactMap { values[$0.key] }.map { Secret($0.text) }
  }

  /// Creates an error for values that are not valid together.
  public func error(_ message: String, remedy: String) -> DiscoveryError {
    DiscoveryError(.configuration, in: declaration.name, message, remedy: remedy)
  }

  /// Returns the values of all keys that begin with the option's key, by the rest of the key: `role` for `tag.role`.
  public func values<Value>(withPrefix option: ProviderOption<Value>) -> [String: Value] {
    _ = read(option)
    precondition(option.spec.isPrefix, "\(option.spec.key) is not a prefix")
    var parsed: [String: Value] = [:]
    for (key, value) in values where key.hasPrefix(option.spec.key) {
      parsed[String(key.dropFirst(option.spec.key.count))] = option.parse(value.text)
    }
    return parsed
  }

  /// Returns whether the entry contains the option, even with an empty value, or an environment variable sets it.
  public func isPresent<Value>(_ option: ProviderOption<Value>) -> Bool { read(option) != nil }

  /// Returns the source of the value of an option.
  public func origin<Value>(of option: ProviderOption<Value>) -> ValueOrigin { read(option)?.origin ?? .defaultValue }

  /// Returns the key or alias that the entry uses for the option, or nil if the value has another source.
  package func keyInEntry<Value>(of option: ProviderOption<Value>) -> String? { read(option)?.keyInEntry }

  /// The keys of secrets that the entry itself contains, instead of a reference to a file or environment variable.
  /// Every user of the machine can read such a secret if the entry is on a command line.
  package var keysOfInlineSecrets: [String] {
    declaration.options.filter { $0.isSecret && values[$0.key]?.origin == .entry }.map(\.key)
  }

  /// The environment variables that limit where the lookup searches, although the entry does not mention them.
  var narrowingVariables: [String] {
    declaration.options.compactMap { option in
      if option.narrowsSearch, case .variable(let name)? = values[option.key]?.origin { name } else { nil }
    }
  }

  /// The options that name a tag or label, sorted by their keys.
  package var tags: [(key: String, value: String)] {
    let pair: [(key: String, value: String)] = tagPair.map { [("tag_value", $0.value)] } ?? []
    let given: [String: OptionValue] = values.filter { $0.key.isTagKey && !$0.value.text.isEmpty }
    return (given.map { (key: $0.value.keyInEntry ?? $0.key, value: $0.value.text) } + pair).sorted { $0.key < $1.key }
  }

  /// The values of the options for URLs that are given without a scheme, by their names in messages.
  var urlsWithoutScheme: [String: String] {
    var urls: [String: String] = [:]
    for option in declaration.options where option.isURL {
      guard let value = values[option.key], !value.text.isEmpty, !value.text.contains("://") else { continue }
      urls["\(value.keyInEntry ?? option.key) (from \(value.origin))"] = value.text
    }
    return urls
  }

  /// The values of all secret options.
  var secrets: [Secret] {
    declaration.options.filter(\.isSecret).compactMap { values[$0.key] }.map { Secret($0.text) }
  }

  /// Returns the options whose value satisfies a condition, each with its source, as in `token (from VULTR_API_KEY)`.
  func names(ofValuesWhere isWanted: (String) -> Bool) -> [String] {
    values.filter { isWanted($0.value.text) }.map { "\($1.keyInEntry ?? $0) (from \($1.origin))" }.sorted()
  }

  private func read<Value>(_ option: ProviderOption<Value>) -> OptionValue? {
    let key = option.spec.key
    precondition(
      declaration.options.contains { $0.key == key }, "\(declaration.name) reads '\(key)', which it does not declare")
    onRead?(key)
    return values[key]
  }
}

extension ResolvedOptions: CustomStringConvertible, CustomReflectable {
  /// The provider and the keys, without the values.
  public var description: String { "\(declaration.name) with \(values.keys.sorted().joined(separator: ", "))" }
  /// A mirror without the values.
  public var customMirror: Mirror { Mirror(self, children: ["keys": values.keys.sorted()]) }
}

/// The value of an option in the entry or in an environment variable.
struct OptionValue {
  var text: String
  var origin: ValueOrigin
  /// The key or alias in the entry.
  var keyInEntry: String?
}

/// The source of an option's value. Its description does not contain the value.
///
/// The cases are final: no release adds one, so a `switch` needs no `default`.
public enum ValueOrigin: Sendable, Hashable {
  /// The entry itself.
  case entry
  /// An environment variable that the entry refers to with `@env:NAME`.
  case entryVariable(String)
  /// A file that the entry refers to with `@file:/path`.
  case entryFile(String)
  /// An environment variable that the provider reads if the entry does not contain the option.
  case variable(String)
  /// The default of the option.
  case defaultValue

  /// Whether the entry contains the value or a reference to it.
  package var isFromEntry: Bool {
    switch self {
    case .entry, .entryVariable, .entryFile: true
    case .variable, .defaultValue: false
    }
  }
}

extension ValueOrigin: CustomStringConvertible {
  /// The source for messages, for example `the entry` or `@file:/run/secrets/token in the entry`.
  public var description: String {
    switch self {
    case .entry: "the entry"
    case .entryVariable(let name): "@env:\(UntrustedText.excerpt(name)) in the entry"
    case .entryFile(let path): "@file:\(UntrustedText.excerpt(path)) in the entry"
    case .variable(let name): name
    case .defaultValue: "its default"
    }
  }
}
