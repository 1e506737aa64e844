public import JoinPrimitives

/// The addresses of this node and its machine. Seeds that lead to this node are not dialed.
///
/// Other addresses can lead to this node too, such as the address of a load balancer. The membership driver detects
/// this after it has dialed them.
public struct LocalAddresses: Sendable, Equatable {
  /// The address and port that this node listens on; nil while the node is not listening.
  public var bound: HostPort?
  /// The address and port that this node advertises to other members.
  public var advertised: HostPort?
  /// The addresses of the machine's network interfaces. They lead to this node if it listens on `0.0.0.0` or `::`.
  public var interfaces: [IPAddress]

  /// Creates a list of addresses.
  public init(bound: HostPort? = nil, advertised: HostPort? = nil, interfaces: [IPAddress] = []) {
    self.bound = bound
    self.advertised = advertised
    self.interfaces = interfaces
  }

  /// Whether this address and port lead to this node.
  public func contains(_ address: IPAddress, port: UInt16) -> Bool {
    for local in [bound, advertised] {
      guard let local, case .address(let localAddress) = local.host, local.port == port else { continue }
      if localAddress.matches(address) { return true }
    }
    guard let bound, case .address(let wildcard) = bound.host, wildcard.isUnspecified, bound.port == port else {
      return false
    }
    // A socket on 0.0.0.0 accepts only IPv4. A socket on :: accepts both IPv4 and IPv6.
    guard wildcard.family == .v6 || address.family == .v4 else { return false }
    return address.isOnMachine(with: interfaces)
  }

  /// Returns whether a seed that refuses connections stands for this node: it has one of the node's own addresses, or
  /// the node's port at `localhost` or the machine's host name. Debian maps that name to 127.0.1.1.
  package func isMeant(by seed: Seed, hostName: String) -> Bool {
    let firstLabel = { (name: String) in name.prefix { $0 != "." }.lowercased() }
    let hasOwnName = seed.name.map { ["localhost", firstLabel(hostName)].contains(firstLabel($0)) } ?? false
    return contains(seed.address, port: seed.port ?? 0)
      || hasOwnName && bound?.port == seed.port && seed.address.isOnMachine(with: interfaces)
  }
}
