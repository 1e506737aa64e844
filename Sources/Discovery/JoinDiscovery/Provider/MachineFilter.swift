public import JoinPrimitives

/// Chooses machines by their tags, and one address of each machine.
///
/// It implements the options `tag.NAME`, `addr_type` and `subnet` in the same way as the built-in providers.
/// Add ``options`` and ``ProviderOption/addressType`` to the declaration of your provider.
public struct MachineFilter: Sendable {
  private static let tags = ProviderOption<[String]>.list(
    "tag.", "A required tag with its accepted values, for example tag.role=server,agent. Repeat it for other tags.")
  /// The option `tag.NAME`, for the declaration of a provider. The declaration adds `tag_key` and `tag_value` for the
  /// same purpose, unless the provider has its own `tag_key`.
  public static let options: [OptionSpec] = {
    var spec: OptionSpec = tags.spec
    spec.isForMachineTags = true
    return [spec]
  }()

  /// The required tags: that of `tag_key`, then the others by key. One of the values is enough. Without values, any
  /// value is accepted.
  package var tags: [(key: String, values: [String])]
  /// The kind of address to use; nil if the entry chooses the address only by its subnet.
  public let addressType: AddressType?
  /// The subnets that the address must be in; empty if it can be any address.
  package let subnets: [Subnet]
  /// Whether the entry has neither `addr_type` nor `subnet`.
  package let usesDefaultAddress: Bool
  private let provider: String
  /// Nil if the entry has a subnet, which leaves no choice to a default.
  private let addressAlternatives: AddressAlternatives?

  /// Reads the options of an entry.
  ///
  /// - Parameters:
  ///   - options: The options of the entry.
  ///   - addressType: The provider's option `addr_type`, usually ``ProviderOption/addressType``.
  ///   - tagKey: The provider's option for the key of a tag, such as `tag_key`; nil if it has none.
  ///   - tagValue: The provider's option for the value of that tag; nil if it has none.
  ///   - hasTags: Whether the provider declares ``options``.
  public init(
    _ options: ResolvedOptions, addressType: ProviderOption<AddressType>, tagKey: ProviderOption<String>? = nil,
    tagValue: ProviderOption<String>? = nil, hasTags: Bool = true
  ) throws(DiscoveryError) {
    let tagValues = hasTags ? options.values(withPrefix: Self.tags) : [:]
    var tags = tagValues.map { (key: $0.key, values: $0.value) }.sorted { $0.key < $1.key }
    if let tagKey, let tagValue {
      let values = options.origin(of: tagValue) == .defaultValue ? [] : [options[tagValue] ?? ""]
      if let key = options[tagKey] { tags.insert((key, values), at: 0) }
    }
    if let (key, value) = options.tagPair { tags.insert((key, [value]), at: 0) }
    self.tags = tags
    subnets = options[common: ProviderDeclaration.subnets] ?? []
    // A subnet alone is enough to choose an address.
    let isDefault = options.origin(of: addressType) == .defaultValue
    usesDefaultAddress = isDefault && subnets.isEmpty
    provider = options.provider
    self.addressType = isDefault && !subnets.isEmpty ? nil : try? options.require(addressType)
    addressAlternatives =
      subnets.isEmpty ? AddressAlternatives(hasDefaultType: isDefault, alternatives: options.alternatives) : nil
  }

  /// Whether the first private IPv4 address of a machine is its seed, whatever other addresses it has.
  package var usesFirstPrivateIPv4: Bool { addressType == .privateV4 && subnets.isEmpty }

  /// Returns whether a machine with these tags has all required ones.
  public func accepts(tags machineTags: [String: String]?) -> Bool {
    tags.allSatisfy { key, values in
      machineTags?[key].map { values.isEmpty || values.contains($0) } ?? false
    }
  }

  /// Returns whether a machine has all required tags, in a cloud whose tags have no values.
  ///
  /// There, the tag `role:server` or `role=server` means the key `role` with the value `server`.
  public func accepts(tags machineTags: [String]?) -> Bool {
    tags.allSatisfy { key, values in
      values.contains { value in machineTags?.contains { $0 == "\(key):\(value)" || $0 == "\(key)=\(value)" } ?? false }
    }
  }

  /// Like `accepts(tags:)`, for a cloud in which letter case does not matter.
  package func accepts(anyCaseOfTags machineTags: [String]?) -> Bool {
    var filter: MachineFilter = self
    filter.tags = tags.map { ($0.key.lowercased(), $0.values.map { $0.lowercased() }) }
    return filter.accepts(tags: machineTags?.map { $0.lowercased() })
  }

  /// Returns a warning if a page has a public address, although the entry does not ask for one. `keeping` is the
  /// `addr_type` that does.
  package func warnings(forPublicAddressesIn page: SeedPage, keeping: String) -> [String] {
    guard usesDefaultAddress, page.seeds.contains(where: \.address.isPublic) else { return [] }
    return ["public addresses are used; add addr_type=private_v4 for private ones, or addr_type=\(keeping) to confirm"]
  }

  /// Returns a label selector, in the syntax of Kubernetes, for machines that have the required tags as labels and also
  /// match `selector`. Returns nil if any machine matches.
  package func labelSelector(and selector: String?) throws(DiscoveryError) -> String? {
    var requirements: [String] = [selector].compactMap(\.self)
    for (key, values) in tags {
      // The syntax has no escapes. The service checks everything else.
      if ([key] + values).contains(where: { $0.contains { $0.isWhitespace || ",()=!<>".contains($0) } }) {
        throw DiscoveryError(
          .configuration, in: provider,
          "the tag '\(UntrustedText.excerpt(key, limit: 80))' is not a valid label: it has a space or one of , ( ) = ! < >",
          remedy: "correct its name and values, or write a selector in label_selector")
      }
      requirements.append(values == [""] ? "\(key)=" : "\(key) in (\(values.joined(separator: ",")))")
    }
    return requirements.isEmpty ? nil : requirements.joined(separator: ",")
  }

  /// Returns the seed for a machine, or why it is skipped, if the service says which addresses are private.
  ///
  /// - Parameters:
  ///   - name: The name of the machine, for the log.
  ///   - hostName: The name to resolve for `addr_type=hostname`; nil to use `name`.
  ///   - privateAddresses: The private addresses, the preferred one first.
  ///   - publicAddresses: The public addresses, the preferred one first.
  public func result(
    name: String?, hostName: String? = nil, privateAddresses: [IPAddress], publicAddresses: [IPAddress]
  ) -> RowResult {
    if addressType == .hostname {
      guard let text = hostName ?? name, !text.isLocalhost, let host = try? HostPort(parsing: text), host.port == nil
      else { return .skipped("without a host name") }
      return .host(host)
    }
    let candidates =
      switch addressType {
      case .privateV4, .privateV6: privateAddresses
      case .publicV4, .publicV6: publicAddresses
      case .hostname, nil: privateAddresses + publicAddresses
      }
    func isSuitable(_ address: IPAddress) -> Bool {
      (addressType?.family ?? address.family) == address.family
        && (subnets.isEmpty || subnets.contains { $0.contains(address) })
    }
    let address: IPAddress? = candidates.first(where: isSuitable)
    addressAlternatives?.record(address, amongPrivate: privateAddresses, andPublic: publicAddresses)
    return address.map { .seed(Seed($0, name: name)) } ?? .skipped(skipReason)
  }

  /// Returns the seed for a machine, or why it is skipped. The range of an address decides whether it is private.
  ///
  /// - Parameters:
  ///   - name: The name of the machine, for the log.
  ///   - hostName: The name to resolve for `addr_type=hostname`; nil to use `name`.
  ///   - addresses: The addresses, the preferred one first.
  public func result(name: String?, hostName: String? = nil, addresses: [IPAddress]) -> RowResult {
    result(
      name: name, hostName: hostName,
      privateAddresses: addresses.filter { $0.isPrivate || addressType == nil && $0.isPublic },
      publicAddresses: addresses.filter(\.isPublic))
  }

  /// Returns the result for a machine with only public addresses, which the provider does not use by default.
  package func result(skipping publicAddresses: [IPAddress]) -> RowResult {
    addressAlternatives?.record(nil, amongPrivate: [], andPublic: publicAddresses)
    return .skipped("without a private address")
  }

  /// The reason to report for a machine without a suitable address.
  private var skipReason: String { SkipReason.withoutAddress(of: addressType, inSubnet: !subnets.isEmpty) }
}

extension String {
  /// Whether the host name refers to the machine that resolves it, as `localhost` and `localhost.localdomain` do.
  fileprivate var isLocalhost: Bool {
    let labels = lowercased().split(separator: ".")
    return labels.first == "localhost" || labels.last == "localhost" || labels == ["ip6-localhost"]
  }
}
