public import JoinPrimitives

/// An option of a provider with a typed value.
///
/// Declare each option as a constant, and pass that constant to ``ResolvedOptions`` to read its value:
///
/// ```swift
/// static let token = ProviderOption.secret("token", "An API token.").required.environment("EXAMPLE_TOKEN")
/// ```
///
/// Each static function takes the key in entries, and one sentence that describes the option.
public struct ProviderOption<Value: Sendable>: Sendable {
  /// The description of the option, for the ``ProviderDeclaration``.
  public var spec: OptionSpec
  /// Returns the parsed value, or nil if it is invalid.
  package let parse: @Sendable (String) -> Value?

  /// Creates an option of any type.
  ///
  /// - Parameters:
  ///   - spec: The description of the option.
  ///   - parse: Returns the value for a string, or nil if the string is invalid.
  public init(_ spec: OptionSpec, parse: @escaping @Sendable (String) -> Value?) {
    self.spec = spec
    self.spec.accepts = { parse($0) != nil }
    self.parse = parse
  }

  /// Creates an option of any type from the parts of its `OptionSpec`.
  package init(
    _ key: String, _ summary: String, placeholder: String = "TEXT", default value: String? = nil,
    expecting text: String = "a value", parse: @escaping @Sendable (String) -> Value?
  ) {
    self.init(
      OptionSpec(key: key, summary: summary, placeholder: placeholder, default: value, expecting: text), parse: parse)
  }

  /// A copy of the option, marked as required.
  public var required: Self { with { $0.isRequired = true } }

  /// Returns a copy of the option that is read from an environment variable if the entry does not contain it.
  ///
  /// The first variable that is set is used.
  public func environment(_ names: String...) -> Self { with { $0.environment = names } }

  /// Returns a copy of the option with a variable that counts only if another option is given.
  package func environment(_ name: String, onlyWith key: String) -> Self {
    with { ($0.environment, $0.keyNeededByVariables) = ([name], key) }
  }

  /// Returns a copy of the option with additional names for its key.
  public func alias(_ names: String...) -> Self { with { $0.aliases += names } }

  /// A copy of the option, marked as the ID of a secret, such as an access key ID.
  package var markedAsCredentialID: Self { with { $0.isCredentialID = true } }

  /// A copy of the option, marked as the place to search, such as a region or a project. If a variable sets it, the
  /// result names that variable.
  package var narrowing: Self { with { $0.narrowsSearch = true } }

  /// A copy of the option that also accepts an empty value.
  public var allowingEmpty: Self { with { $0.allowsEmpty = true } }

  /// Returns a copy of the option with a description of valid values, for example `an http or https URL`. Error
  /// messages contain it.
  public func expecting(_ description: String) -> Self { with { $0.expectation = description } }

  /// Returns a copy of the option whose help and errors list these values.
  package func choosing(from choices: [String]) -> Self {
    expecting("one of \(choices.joined(separator: ", "))").with { $0.choices = choices }
  }

  private func with(_ change: (inout OptionSpec) -> Void) -> Self {
    var copy = self
    change(&copy.spec)
    return copy
  }
}

/// The description of an option, without the type of its value.
public struct OptionSpec: Sendable {
  /// The key. If it ends in a dot, such as `tag.`, it is a prefix, and the option has any number of keys.
  public var key: String
  /// Other names for the key.
  package var aliases: [String] = []
  /// One sentence for help and docs.
  public var summary: String
  /// The word for the value in the help, for example `TEXT` or `URL`.
  package var placeholder: String
  /// The default value, written as in an entry.
  package var defaultValue: String?
  /// A description of valid values for error messages, for example `true or false`.
  package var expectation: String
  /// All valid values; empty if there is no fixed list.
  package var choices: [String] = []
  /// The environment variables to read if the entry does not contain the option. The first one that is set is used.
  package var environment: [String] = []
  /// Whether the option always needs a value, from the entry or an environment variable. `OptionRule` describes options
  /// that are required under a condition.
  package var isRequired = false
  /// Whether an empty value is valid. It then counts as given, and takes precedence over environment variables.
  var allowsEmpty = false
  /// Whether the value is a list, separated by commas.
  package var isList = false
  /// Whether the value is the path of a file.
  var isPath = false
  /// Whether the value is a program with its arguments. The arguments are never printed.
  package var isCommand: Bool = false
  /// Whether the value is a URL, perhaps without its scheme. Its user and query are never printed.
  var isURL: Bool { ["URL", "HOST"].contains(placeholder) }
  /// Whether the value is a secret, which is never printed.
  package var isSecret = false
  /// Whether the value is the ID of a secret. An invalid ID is not printed, because it may be the secret itself.
  var isCredentialID = false
  /// Whether the value is the place to search.
  var narrowsSearch: Bool = false
  /// The key of another option, without which the variables of this one are ignored.
  var keyNeededByVariables: String?
  /// Whether this is the option `tag.NAME` of `MachineFilter`.
  var isForMachineTags: Bool = false
  /// Whether the value is a password, in which spaces matter.
  var isPassword: Bool { isSecret && key.contains("pass") }
  /// Returns whether a value is valid.
  package var accepts: @Sendable (String) -> Bool = { _ in true }

  /// Creates a description.
  ///
  /// - Parameters:
  ///   - key: The key in entries.
  ///   - summary: One sentence that describes the option.
  ///   - placeholder: The word for the value in the help, for example `URL`.
  ///   - defaultValue: The default value, written as in an entry.
  ///   - expectation: A description of valid values for error messages, for example `a number`.
  public init(
    key: String, summary: String, placeholder: String = "TEXT", default defaultValue: String? = nil,
    expecting expectation: String = "a value"
  ) {
    self.key = key
    self.summary = summary
    self.placeholder = placeholder
    self.defaultValue = defaultValue
    self.expectation = expectation
  }

  /// Whether `key` is a prefix.
  package var isPrefix: Bool { key.hasSuffix(".") }

  /// The key and its aliases.
  var keys: [String] { [key] + aliases }

  /// Returns the prefix of `key` that belongs to this option, such as `tag.` for `tag.role`, or nil if there is none.
  func prefix(of key: String) -> String? {
    guard isPrefix else { return nil }
    return keys.first { $0.hasSuffix(".") && key.hasPrefix($0) && key.count > $0.count }
  }
}

// MARK: - Types of options

extension ProviderOption where Value == String {
  /// Creates an option whose value is any string.
  public static func text(_ key: String, _ summary: String, default defaultValue: String? = nil) -> Self {
    Self(OptionSpec(key: key, summary: summary, default: defaultValue)) { $0 }
  }

  /// Creates an option whose value is the path of a file.
  public static func file(_ key: String, _ summary: String) -> Self {
    var spec = OptionSpec(key: key, summary: summary, placeholder: "FILE")
    spec.isPath = true
    return Self(spec) { $0 }
  }
}

extension ProviderOption where Value == Secret {
  /// Creates an option whose value is a secret, which logs and errors never show.
  public static func secret(_ key: String, _ summary: String) -> Self {
    var spec = OptionSpec(key: key, summary: summary, placeholder: "SECRET")
    spec.isSecret = true
    return Self(spec) { Secret($0) }
  }
}

extension ProviderOption where Value: CaseIterable & RawRepresentable, Value.RawValue == String {
  /// Creates an option whose value is the raw value of a case of an enumeration.
  public static func choice(_ key: String, _ summary: String, default defaultValue: Value) -> Self {
    Self(key, summary, default: defaultValue.rawValue) { Value(rawValue: $0) }.choosing(
      from: Value.allCases.map(\.rawValue))
  }
}

extension ProviderOption where Value == Bool {
  /// Creates an option whose value is a Boolean, such as `true`, `False` or `1`.
  public static func flag(_ key: String, _ summary: String, default defaultValue: Bool = false) -> Self {
    Self(key, summary, placeholder: "BOOL", default: "\(defaultValue)", expecting: "true or false") { GoBool.parse($0) }
  }
}

extension ProviderOption where Value == Int {
  /// Creates an option whose value is a whole number of at least 1.
  public static func positiveInteger(_ key: String, _ summary: String, default defaultValue: Int? = nil) -> Self {
    Self(
      key, summary, placeholder: "NUMBER", default: defaultValue.map(String.init), expecting: "a positive number"
    ) { Int($0).flatMap { $0 > 0 ? $0 : nil } }
  }
}

extension ProviderOption where Value == Duration {
  /// Creates an option whose value is a positive duration such as `30s` or `1m30s`.
  public static func duration(_ key: String, _ summary: String, default defaultValue: Duration? = nil) -> Self {
    Self(
      key, summary, placeholder: "DURATION", default: defaultValue.map(GoDuration.format),
      expecting: "a positive duration such as 30s or 1m30s"
    ) { GoDuration.parse($0).flatMap { $0 > .zero ? $0 : nil } }
  }
}

extension ProviderOption {
  /// Creates an option whose value is a list of at least one item, separated by commas. `parse` returns an item, or nil
  /// if it is invalid.
  public static func list<Item: Sendable>(
    _ key: String, _ summary: String, expecting expectation: String, parse: @escaping @Sendable (String) -> Item?
  ) -> Self where Value == [Item] {
    var spec = OptionSpec(key: key, summary: summary, placeholder: "LIST", expecting: expectation)
    spec.isList = true
    return Self(spec) { text in
      let texts = ListValue.split(text)
      let items = texts.compactMap(parse)
      return items.isEmpty || items.count < texts.count ? nil : items
    }
  }
}

extension ProviderOption where Value == [String] {
  /// Creates an option whose value is a list of at least one string, separated by commas. Within a string, `\,` means a
  /// comma and `\\` a backslash.
  public static func list(_ key: String, _ summary: String) -> Self {
    list(key, summary, expecting: "a comma-separated list") { $0 }
  }
}

/// The syntax of comma-separated lists.
enum ListValue {
  /// Returns the items without white space around them. Empty items are left out. A backslash is kept unless it
  /// escapes a comma or a backslash.
  static func split(_ text: String) -> [String] {
    var items = [""]
    var isEscaped = false
    for character in text {
      if isEscaped {
        items[items.count - 1] += character == "," || character == "\\" ? "\(character)" : "\\\(character)"
        isEscaped = false
      } else if character == "\\" {
        isEscaped = true
      } else if character == "," {
        items.append("")
      } else {
        items[items.count - 1].append(character)
      }
    }
    if isEscaped { items[items.count - 1] += "\\" }
    return items.map { String($0.trimming(while: \.isWhitespace)) }.filter { !$0.isEmpty }
  }

  /// Returns the text that `split` turns into these items.
  static func join(_ items: [String]) -> String {
    items.map { item in item.map { $0 == "\\" || $0 == "," ? "\\\($0)" : String($0) }.joined() }.joined(separator: ",")
  }
}
