import JoinPrimitives

/// Records the addresses that the defaults of `addr_type` and `subnet` pass over.
struct AddressAlternatives: Sendable {
  /// Whether the entry leaves `addr_type` to its default.
  let hasDefaultType: Bool
  let alternatives: Alternatives

  /// Records the other addresses of a machine. `chosen` is nil if the machine has no suitable one.
  func record(_ chosen: IPAddress?, amongPrivate privateAddresses: [IPAddress], andPublic publicAddresses: [IPAddress])
  {
    func type(of address: IPAddress) -> AddressType {
      AddressType(family: address.family, isPublic: publicAddresses.contains(address))
    }
    for address in privateAddresses + publicAddresses where address != chosen {
      let hasSameType = type(of: address) == chosen.map(type)
      guard hasSameType || hasDefaultType else { continue }
      func add(for trouble: Alternative.Trouble) {
        let setting = hasSameType ? "subnet=NETWORK" : type(of: address).setting
        alternatives.add(setting, gives: hasSameType ? "another, such as \(address)" : "\(address)", for: trouble)
      }
      add(for: .noAnswer)
      if chosen == nil { add(for: .noOtherNode) }
      // A machine that refuses is reachable, so its node may listen at another address, but needs no public one.
      if !publicAddresses.contains(address) { add(for: .refusal) }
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
