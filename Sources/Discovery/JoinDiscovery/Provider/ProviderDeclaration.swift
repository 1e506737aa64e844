import JoinPrimitives

/// The name, options and rules of a provider. Entries are validated against it before the provider runs.
public struct ProviderDeclaration: Sendable {
  /// The name in `provider=NAME`.
  public let name: String
  /// The name of the service, for example `DigitalOcean`.
  public let title: String
  /// One sentence about what the provider finds.
  public let summary: String
  /// The options, in the order in which the help lists them.
  public let options: [OptionSpec]
  /// The rules that several options must follow together.
  public let rules: [OptionRule]
  /// A valid entry without secrets.
  public let example: String
  /// How long a lookup may take if the entry has no `timeout=`.
  public let defaultTimeout: Duration
  /// The singular noun for one row of the results, for example `machine` or `pod`.
  public let rowNoun: String
  /// The keys of the options that the lookup applies, and not the provider.
  let commonKeys: Set<String>
  /// Returns what it means if a query with these options finds nothing.
  var emptyResult: @Sendable (ResolvedOptions) -> EmptyResult = { _ in .unexplained }
  /// Whether the provider has the option `tag.NAME` of `MachineFilter`.
  var hasMachineTags: Bool { options.contains(where: \.isForMachineTags) }

  /// Creates a declaration.
  ///
  /// Every provider also has the options `addr_type`, `subnet`, `port`, `max` and `timeout`. The lookup applies them.
  /// If the provider declares one of the first four keys itself, it also applies that option itself.
  ///
  /// - Parameters:
  ///   - name: The name in `provider=NAME`.
  ///   - title: The name of the service, for example `DigitalOcean`.
  ///   - summary: One sentence about what the provider finds.
  ///   - options: The ``ProviderOption/spec`` of each option that the provider reads.
  ///   - rules: The rules that several options must follow together.
  ///   - example: A valid entry without secrets.
  ///   - defaultTimeout: How long a lookup may take if the entry has no `timeout=`.
  ///   - rowNoun: The singular noun for one row of the results, for example `machine` or `pod`.
  public init(
    name: String, title: String, summary: String, options: [OptionSpec], rules: [OptionRule] = [], example: String,
    defaultTimeout: Duration = .seconds(60), rowNoun: String = "machine"
  ) {
    self.name = name
    self.title = title
    self.summary = summary
    var timeout = Self.timeout.spec
    timeout.defaultValue = GoDuration.format(defaultTimeout)
    let ownKeys: Set<String> = Set(options.flatMap(\.keys))
    let addsTagPair: Bool = options.contains(where: \.isForMachineTags) && !ownKeys.contains("tag_key")
    let common: [OptionSpec] =
      ((addsTagPair ? [Self.tagKey, Self.tagValue] : [])
      + [Self.addressType.spec, Self.subnets.spec, Self.port.spec, Self.maximum.spec])
      .filter { ownKeys.isDisjoint(with: $0.keys) }
    let tagPairRules: [OptionRule] = [
      ownKeys.contains("tag_value") ? .option("tag_key", needs: "tag_value") : .together(["tag_key", "tag_value"]),
      .distinct(valueOf: "tag_key", fromKeysWithPrefix: "tag."),
    ]
    commonKeys = Set((common + [timeout]).map(\.key))
    self.options = options + common + [timeout]
    self.rules = rules + (addsTagPair ? tagPairRules : [])
    self.example = example
    self.defaultTimeout = defaultTimeout
    self.rowNoun = rowNoun
  }

  /// The options for one tag. With `tag_key`, a provider's own `tag_value` also has this meaning.
  static let tagKey: OptionSpec = .init(
    key: "tag_key", summary: "With tag_value, another way to write tag.NAME=VALUE: the NAME.")
  static let tagValue: OptionSpec = ProviderOption.text("tag_value", "The exact VALUE for tag_key.").allowingEmpty.spec
  /// The option for the kind of the seeds' addresses.
  static let addressType: ProviderOption<AddressType> = {
    let types = AddressType.allCases.filter { $0 != .hostname }.map(\.rawValue)
    return ProviderOption<AddressType>("addr_type", "The kind of addresses to use. Default: all.") {
      types.contains($0) ? AddressType(rawValue: $0) : nil
    }.choosing(from: types).alias("address_type")
  }()
  /// The option for the subnets of the seeds.
  static let subnets = ProviderOption.list(
    "subnet", "The subnets that the address must be in. Default: any.",
    expecting: "a list of subnets such as 10.0.0.0/8"
  ) { Subnet($0) }
  /// The option for the gossip port of the seeds.
  package static let port = ProviderOption(
    "port", "The gossip port of the members. Default: the port in the results, if any, or join-port.",
    placeholder: "PORT", expecting: "a port from 1 to 65535"
  ) { UInt16($0).flatMap { $0 > 0 ? $0 : nil } }
  /// The option for the maximum number of seeds.
  static let maximum = ProviderOption.positiveInteger(
    "max", "The number of addresses after which the lookup ends. Default: all.")
  /// The option for the deadline of a lookup.
  package static let timeout = ProviderOption<Duration>.duration("timeout", "How long one lookup may take.")

  /// Returns the option with this key or alias. A key such as `tag.role` belongs to the option `tag.`.
  package func option(for key: String) -> OptionSpec? {
    options.first { !$0.isPrefix && $0.keys.contains(key) } ?? options.first { $0.prefix(of: key) != nil }
  }

  /// Returns the main key of an option for this key or alias, for example `addr_type` for the alias `address_type`.
  /// Returns nil if no option has the key.
  package func canonicalKey(for key: String) -> String? {
    guard let option = option(for: key) else { return nil }
    guard let prefix = option.prefix(of: key) else { return option.key }
    return option.key + key.dropFirst(prefix.count)
  }

  /// Returns the key or alias that a misspelled key most likely means.
  func nearestKey(to key: String) -> String? {
    let keys = options.flatMap(\.keys)
    if let nearest = nearestSpelling(of: key, among: keys.filter { !$0.hasSuffix(".") }) { return nearest }
    // Any name may follow the prefix, so only the prefix can be misspelled.
    guard let dot = key.firstIndex(of: "."), dot > key.startIndex else { return nil }
    let prefix = nearestSpelling(of: String(key[...dot]), among: keys.filter { $0.hasSuffix(".") })
    return prefix.map { $0 + key[key.index(after: dot)...] }
  }
}

// MARK: - Checks of the declaration

extension ProviderDeclaration {
  /// The mistakes in the declaration itself, such as a key that is used twice or an invalid default.
  ///
  /// Check in a test that it is empty.
  public var problems: [String] {
    var problems: [String] = []
    // The option that each key belongs to.
    var owners = ["provider": "every entry"]
    for option in options {
      for key in option.keys {
        if let owner = owners[key] { problems.append("the key \(key) belongs to \(option.key) and to \(owner)") }
        owners[key] = option.key
        if key.wholeMatch(of: /[a-z0-9_.-]*[a-z0-9_-]\.?/) == nil { problems.append("\(key) is not a valid key") }
      }
      if option.summary.isEmpty { problems.append("\(option.key) has no summary") }
      guard let defaultValue = option.defaultValue else { continue }
      if option.isRequired { problems.append("\(option.key) is required and has a default") }
      if option.isSecret { problems.append("\(option.key) is a secret with a default") }
      if !defaultValue.isEmpty, !option.accepts(defaultValue) {
        problems.append("the default of \(option.key) is invalid")
      }
    }
    let keys = Set(options.map(\.key))
    for key in rules.flatMap(\.keys) where !keys.contains(key) && option(for: key)?.isPrefix != true {
      problems.append("a rule names \(key), which is not declared")
    }
    if summary.isEmpty || title.isEmpty { problems.append("the title or summary is empty") }
    return problems + exampleProblems
  }

  private var exampleProblems: [String] {
    guard let entry = try? JoinEntry.parse(example), entry["provider"] == name else {
      return ["the example is not an entry of this provider"]
    }
    return entry.pairs.compactMap { pair in
      guard pair.key != "provider" else { return nil }
      guard let option = option(for: pair.key) else { return "the example uses \(pair.key), which is not declared" }
      return option.isSecret && !pair.value.hasPrefix("@") ? "the example contains a secret in \(pair.key)" : nil
    }
  }
}
