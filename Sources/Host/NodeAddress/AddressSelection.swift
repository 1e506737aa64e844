package import JoinPrimitives
internal import LocalSystem

/// Chooses the address at which other members reach this node if no setting names one.
struct AddressSelection {
  /// The interfaces of this machine.
  let interfaces: [NetworkInterface]
  /// The known addresses of other members.
  let seeds: KnownSeeds
  /// Returns the local address from which the kernel reaches another machine.
  var source: (IPAddress) -> IPAddress? = SourceAddress.find

  /// Returns the best address of these families, or nil if this machine has no usable one.
  func address(in families: Set<IPAddress.Family>) -> IPAddress? {
    commonSource(in: families) ?? interfaceAddress(in: families) ?? loopback(in: families)
  }

  /// Returns whether the kernel reaches another machine in `seeds` from this address. If all seeds are on this machine,
  /// every address except loopback is accepted.
  func reachesMembers(from address: IPAddress) -> Bool {
    let seeds = remoteSeeds
    return seeds.isEmpty ? !address.isLoopback : seeds.contains { source($0) == address }
  }

  private var remoteSeeds: [IPAddress] { seeds.addresses.filter { !isOnThisMachine($0) } }

  /// Returns the address from which the kernel reaches the IPv4 seeds or, if it reaches none, the IPv6 seeds. Returns
  /// nil if it uses several addresses.
  private func commonSource(in families: Set<IPAddress.Family>) -> IPAddress? {
    for family in [IPAddress.Family.v4, .v6] where families.contains(family) {
      let sources = Set(remoteSeeds.filter { $0.family == family }.compactMap(source).filter(Self.isUsable))
      if !sources.isEmpty { return sources.count == 1 ? sources.first : nil }
    }
    return nil
  }

  /// Returns the address with the lowest rank, which depends first on the interface, then on the type of the address,
  /// and then on whether the kernel prefers the address.
  private func interfaceAddress(in families: Set<IPAddress.Family>) -> IPAddress? {
    // The addresses that the kernel uses for the Internet, here for a root name server. This sends nothing.
    let preferred = ["198.41.0.4", "2001:503:ba3e::2:30"].compactMap { IPAddress($0) }.compactMap(source)
    let candidates = interfaces.filter { $0.flags.contains(.up) }.flatMap { interface in
      interface.assignedAddresses.filter { families.contains($0.ip.family) && Self.isUsable($0.ip) }.map { address in
        let isSecondChoice = address.isTemporary || !preferred.contains(address.ip)
        return (address: address.ip, rank: (rank(interface), Self.rank(address.ip), isSecondChoice ? 1 : 0))
      }
    }
    // `min` returns the first of several equal candidates, which keeps the kernel's order.
    return candidates.min { $0.rank < $1.rank }?.address
  }

  /// Returns a loopback address if no entry can lead to another machine. Without entries, this machine must also have
  /// no other address.
  private func loopback(in families: Set<IPAddress.Family>) -> IPAddress? {
    guard !seeds.hasUnresolvedEntries, remoteSeeds.isEmpty else { return nil }
    if seeds.addresses.isEmpty, interfaceAddress(in: [.v4, .v6]) != nil { return nil }
    let addresses = interfaces.flatMap(\.assignedAddresses).map(\.ip).filter(\.isLoopback)
    return addresses.first { families.contains($0.family) }
  }

  private func isOnThisMachine(_ address: IPAddress) -> Bool {
    address.isOnMachine(with: interfaces.flatMap(\.assignedAddresses).map(\.ip))
  }

  private static func isUsable(_ address: IPAddress) -> Bool {
    !address.isLoopback && !address.isLinkLocal && !address.isUnassignable
  }

  private static func rank(_ address: IPAddress) -> Int {
    switch (address.family, address.isPrivate) {
    case (.v4, true): 0
    case (.v6, true): 1
    case (.v4, false): 2
    case (.v6, false): 3
    }
  }

  private func rank(_ interface: NetworkInterface) -> Int {
    // IPv4 and IPv6 may have default routes through different interfaces. Then IPv4 counts.
    let family: IPAddress.Family = interfaces.contains { $0.defaultRouteFamilies.contains(.v4) } ? .v4 : .v6
    if interface.defaultRouteFamilies.contains(family) { return 0 }
    let isVirtual =
      interface.isBridge || interface.flags.contains(.pointToPoint)
      || VirtualInterface(name: interface.name) != nil
    return isVirtual ? 2 : 1
  }
}

/// The addresses in the entries, and the addresses that lookups have found.
package struct KnownSeeds: Sendable, Equatable {
  /// The maximum number of addresses. It is enough to see whether the kernel reaches all seeds from one address.
  private static let limit = 256

  /// The addresses without duplicates.
  private(set) var addresses: [IPAddress] = []
  /// Whether there are host names, templates or cloud queries, which may lead to other machines.
  let hasUnresolvedEntries: Bool

  /// Creates the list from the address of each entry, which is nil for an entry that is not an address.
  package init(literals: [IPAddress?]) {
    hasUnresolvedEntries = literals.contains(nil)
    add(literals.compactMap(\.self))
  }

  mutating func add(_ newAddresses: [IPAddress]) {
    for address in newAddresses where addresses.count < Self.limit && !addresses.contains(address) {
      addresses.append(address)
    }
  }
}
