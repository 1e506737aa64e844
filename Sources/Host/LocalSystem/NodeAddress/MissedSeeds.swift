package import JoinPrimitives

/// Addresses at which the entries find this machine, while the node listens only at others. Other nodes with the same
/// entries dial them in vain.
package struct MissedSeeds: Sendable, Equatable {
  /// The addresses with the port of the node, the best one first.
  package let endpoints: [HostPort]
  private let listener: HostPort

  /// Returns nil if no seed is the node's port on this machine, or if one of those can be reached.
  ///
  /// - Parameter listeners: returns the addresses at which that port is open; none if that is unknown.
  package init?(
    among seeds: [Seed], port: UInt16, advertised: HostPort, interfaces: [NetworkInterface],
    listeners: () -> Set<IPAddress>
  ) {
    let known = KnownSeeds(literals: seeds.filter { $0.port == port }.map(\.address))
    let named: [IPAddress] = AddressSelection(interfaces: interfaces, seeds: known).namedAddresses
    let endpoints: [HostPort] = named.map { HostPort($0, port: port) }
    let isFoundBehindNAT: Bool = !endpoints.contains(advertised) && seeds.contains { $0.endpoint == advertised }
    if named.isEmpty || isFoundBehindNAT { return nil }
    let open: Set<IPAddress> = listeners()
    // A socket on `0.0.0.0` accepts only IPv4, and one on `[::]` also IPv6.
    let isReached: Bool = named.contains { !open.isDisjoint(with: [$0, .anyV6, $0.family == .v4 ? .anyV4 : .anyV6]) }
    guard !isReached, let first = open.min() else { return nil }
    self.endpoints = endpoints
    listener = open.map { HostPort($0, port: port) }.first { $0 == advertised } ?? HostPort(first, port: port)
  }

  /// Returns the cause and the remedy. `program` is the name of a sidecar's program; nil for this node itself.
  package func explanation(program: String?) -> Explanation {
    let remedy: String =
      program == nil ? "set bind-addr to \(endpoints[0]) and restart the agent" : "let it listen at \(endpoints[0])"
    return Explanation(
      "the entries find this machine at \(endpoints[0]), but \(program ?? "this node") listens at \(listener), so "
        + "other nodes cannot join through it", remedy: "\(remedy), or correct the entries")
  }
}
