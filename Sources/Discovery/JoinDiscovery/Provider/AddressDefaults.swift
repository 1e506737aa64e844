import JoinPrimitives

/// Records the addresses that the defaults of `addr_type` and `subnet` pass over.
struct AddressDefaults: Sendable {
  /// The default of `subnet`, which decides between addresses of one kind.
  private static let firstAddress: UsedDefault = .init(
    ProviderDeclaration.subnets.spec, "the first of several addresses is used", explains: [.noAnswer])

  /// The default of `addr_type`, for a machine that is used and for one that is skipped; nil if the entry sets it.
  private let kind: (chosen: UsedDefault, missing: UsedDefault)?
  /// Whether the provider accepts any kind of address, and prefers the primary one.
  private let acceptsAnyKind: Bool
  private let record: DefaultsRecord

  /// Creates a recorder. `value` is that of the option; nil if the provider prefers the primary address.
  init(_ option: OptionSpec, value: AddressType?, isDefault: Bool, in record: DefaultsRecord) {
    let chosen = UsedDefault(option, "the \(value?.noun ?? "primary address") is used", explains: [.noAnswer])
    let missing = UsedDefault(
      option, "the \(value?.noun ?? "private address") is used", explains: [.noOtherNode, .noAnswer])
    kind = isDefault ? (chosen, missing) : nil
    acceptsAnyKind = value == nil
    self.record = record
  }

  /// Records the other addresses of a machine. `chosen` is nil if the machine has no suitable one.
  func record(_ chosen: IPAddress?, amongPrivate privateAddresses: [IPAddress], andPublic publicAddresses: [IPAddress])
  {
    func type(of address: IPAddress) -> AddressType {
      AddressType(family: address.family, isPublic: publicAddresses.contains(address))
    }
    if chosen == nil, let kind, !acceptsAnyKind || !publicAddresses.isEmpty { record.add(kind.missing) }
    for address in privateAddresses + publicAddresses where address != chosen {
      let other: AddressType = type(of: address)
      if other == chosen.map(type) {
        record.add(Self.firstAddress, but: "subnet=NETWORK", gives: "another, such as \(address)")
      } else if let kind {
        record.add(kind.chosen, but: other.setting, gives: "\(address)")
      }
    }
  }
}

extension AddressType {
  fileprivate init(family: IPAddress.Family, isPublic: Bool) {
    self =
      switch family {
      case .v4: isPublic ? .publicV4 : .privateV4
      case .v6: isPublic ? .publicV6 : .privateV6
      }
  }

  /// The text that selects this kind. It is needed for each machine, and a literal costs no allocation.
  fileprivate var setting: String {
    switch self {
    case .privateV4: "addr_type=private_v4"
    case .publicV4: "addr_type=public_v4"
    case .privateV6: "addr_type=private_v6"
    case .publicV6: "addr_type=public_v6"
    case .hostname: "addr_type=hostname"
    }
  }
}
