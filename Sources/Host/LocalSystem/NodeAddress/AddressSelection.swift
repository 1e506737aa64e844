internal import JoinPrimitives

/// Chooses the address at which other members reach this node if no setting names one.
struct AddressSelection {
  /// The interfaces of this machine.
  let interfaces: [NetworkInterface]
  /// The known addresses of other members.
  let seeds: KnownSeeds
  /// Returns the local address from which the kernel reaches another machine.
  var source: (IPAddress) -> IPAddress? = SourceAddress.find
  /// Returns whether an address of this machine that the entries find may be meant for this node.
  var isAvailable: (IPAddress) -> Bool = { _ in true }
  /// Whether a public address may be chosen.
  var allowsPublic: Bool = true

  /// Returns the best address of these families, or nil if this machine has no usable one.
  func address(in families: Set<IPAddress.Family>) -> IPAddress? {
    if let address = seedAddress(in: families) { return address }
    guard withheldAddress(in: families) != nil else { return interfaceAddress(in: families) ?? loopback(in: families) }
    // Neither a container bridge nor loopback can stand in for a public address that other machines would dial.
    let isLocalCluster = !seeds.addresses.isEmpty && seeds.addresses.allSatisfy(\.isLoopback)
    return interfaceAddress(in: families) { !$0.flags.contains(.loopback) && !Self.isOnEveryMachine($0) }
      ?? (isLocalCluster ? loopback(in: families) : nil)
  }

  /// Returns the public address that would be chosen if that were allowed; nil if there is none.
  func withheldAddress(in families: Set<IPAddress.Family>) -> IPAddress? {
    if allowsPublic { return nil }
    return unrestricted.address(in: families).flatMap { $0.isOnInternet ? $0 : nil }
  }

  /// Returns the withheld address if it is the only one that the seeds point to.
  func neededAddress(in families: Set<IPAddress.Family>) -> IPAddress? {
    guard let address = withheldAddress(in: families), seedAddress(in: families) == nil else { return nil }
    return unrestricted.seedAddress(in: families) == nil ? nil : address
  }

  private var unrestricted: AddressSelection {
    var selection = self
    selection.allowsPublic = true
    return selection
  }

  /// Returns the address that the seeds point to: the one that reaches them, or one of them.
  private func seedAddress(in families: Set<IPAddress.Family>) -> IPAddress? {
    let named: [IPAddress] = namedAddresses.filter { families.contains($0.family) && isAvailable($0) }
    let sources: Set<IPAddress> = sources(in: families)
    // The routes choose the network, and the entries choose among the addresses of this machine in it.
    let routed: IPAddress? =
      named.first(where: sources.contains)
      ?? named.first { address in sources.contains { isInSubnet(address, of: $0) } }
    if let routed { return routed }
    if sources.count == 1 { return sources.first }
    return named.first
  }

  /// The addresses of this machine that the entries find, and that other nodes will therefore dial. IPv4 comes first,
  /// as for their routes, and then private addresses.
  var namedAddresses: [IPAddress] {
    let found = Set(seeds.addresses)
    // All servers behind a load balancer may have its address on their loopback interface.
    let cards: [NetworkInterface] = interfaces.filter { !$0.flags.contains(.loopback) }
    let own: [IPAddress] = cards.filter { $0.flags.contains(.up) && !Self.isOnEveryMachine($0) }
      .sorted { rank($0) < rank($1) }.flatMap(\.assignedAddresses).map(\.ip)
    return own.filter { isUsable($0) && found.contains($0) }.sorted {
      ($0.bitWidth, Self.rank($0)) < ($1.bitWidth, Self.rank($1))
    }
  }

  /// Returns whether the kernel reaches another machine in `seeds` from this address. If all seeds are on this machine,
  /// every address except loopback is accepted.
  func reachesMembers(from address: IPAddress) -> Bool {
    let seeds = remoteSeeds
    return seeds.isEmpty ? !address.isLoopback : seeds.contains { source($0) == address }
  }

  private var remoteSeeds: [IPAddress] {
    Array(seeds.addresses.lazy.filter { !isOnThisMachine($0) }.prefix(KnownSeeds.limit))
  }

  /// Returns the addresses from which the kernel reaches the IPv4 seeds or, if it reaches none, the IPv6 seeds.
  private func sources(in families: Set<IPAddress.Family>) -> Set<IPAddress> {
    for family in [IPAddress.Family.v4, .v6] where families.contains(family) {
      let sources = Set(remoteSeeds.filter { $0.family == family }.compactMap(source).filter(isUsable))
      if !sources.isEmpty { return sources }
    }
    return []
  }

  /// Returns whether an address is on the interface of another one, with the same subnet. A floating address usually
  /// has a subnet of its own.
  private func isInSubnet(_ address: IPAddress, of other: IPAddress) -> Bool {
    interfaces.map(\.assignedAddresses).contains { addresses in
      guard let length = addresses.first(where: { $0.ip == address })?.prefixLength else { return false }
      return addresses.contains { $0.ip == other && $0.prefixLength == length }
        && Subnet("\(other)/\(length)")?.contains(address) == true
    }
  }

  /// Returns whether other machines probably have the same addresses, as on Docker's bridge.
  private static func isOnEveryMachine(_ interface: NetworkInterface) -> Bool {
    // Docker numbers its bridges. One such as br-lan connects machines.
    let isNamedBridge: Bool = interface.name.hasPrefix("br-") && !interface.name.dropFirst(3).allSatisfy(\.isHexDigit)
    return VirtualInterface(name: interface.name) == .local && interface.defaultRouteFamilies.isEmpty && !isNamedBridge
  }

  /// Returns the address with the lowest rank, which depends first on the interface, then on the type of the address,
  /// and then on whether the kernel prefers the address.
  private func interfaceAddress(
    in families: Set<IPAddress.Family>, where isEligible: (NetworkInterface) -> Bool = { _ in true }
  ) -> IPAddress? {
    // The addresses that the kernel uses for the Internet, here for a root name server. This sends nothing.
    let preferred = ["198.41.0.4", "2001:503:ba3e::2:30"].compactMap { IPAddress($0) }.compactMap(source)
    let candidates = interfaces.filter { $0.flags.contains(.up) && isEligible($0) }.flatMap { interface in
      interface.assignedAddresses.filter { families.contains($0.ip.family) && isUsable($0.ip) }.map { address in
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

  private func isUsable(_ address: IPAddress) -> Bool {
    !address.isLoopback && !address.isLinkLocal && !address.isUnassignable && (allowsPublic || !address.isOnInternet)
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

extension IPAddress {
  /// Reserved ranges that the Internet does not route, and that pod networks and gateways use like private ones.
  private static let internalRanges: [Subnet] = ["192.0.0.0/24", "198.18.0.0/15", "240.0.0.0/4", "fec0::/10"]
    .compactMap { Subnet($0) }

  /// Whether machines outside of the operator's networks may reach this address.
  var isOnInternet: Bool { isPublic && !Self.internalRanges.contains { $0.contains(self) } }
}
