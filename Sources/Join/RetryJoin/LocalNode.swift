package import JoinMembership
package import JoinPrimitives

/// The facts about this node that decide which seeds are dialed.
package struct LocalNode: Sendable, Equatable {
  /// The port at which to dial seeds that have no port. Nil while the port is unknown; such seeds wait until it is
  /// known.
  package var joinPort: UInt16?
  /// The default port of members. Set only if this node listens on a different port, and `joinPort` is merely assumed
  /// to be that different port.
  var usualPort: UInt16?
  /// The addresses of this node.
  package var addresses: LocalAddresses
  package var hostName: String = ""

  /// Creates a description of this node.
  package init(joinPort: UInt16? = nil, usualPort: UInt16? = nil, addresses: LocalAddresses = LocalAddresses()) {
    self.joinPort = joinPort
    self.usualPort = usualPort
    self.addresses = addresses
  }

  /// Creates a description of this node from the driver's local member. If `joinPort` is nil, the member's own port is
  /// used.
  package init(_ member: Member?, joinPort: UInt16? = nil, interfaces: [IPAddress] = []) {
    self.init(
      joinPort: joinPort ?? member?.port, addresses: LocalAddresses(bound: member?.endpoint, interfaces: interfaces))
  }
}

/// An entry that may be missing a port. Its seeds had no port, and were dialed at this node's own port without success.
package struct AssumedPort: Sendable, Equatable {
  private let entry: LoopEntry
  private let port: UInt16
  private let usualPort: UInt16

  /// Returns nil unless at least one seed was given this node's own port and did not lead to another node.
  init?(_ entry: LoopEntry, _ seeds: SeedCounts?, _ local: LocalNode?) {
    guard let seeds, seeds.atOwnPort > 0, let port = local?.joinPort, let usualPort = local?.usualPort else {
      return nil
    }
    self.entry = entry
    self.port = port
    self.usualPort = usualPort
  }

  /// How to set a different port, and which port was dialed.
  var hint: String {
    let example = entry.kind.host.map { "add the port, as in \(HostPort(host: $0.host, port: usualPort)), or " } ?? ""
    return "\(example)set join-port: an entry without a port gets this node's own, \(port)"
  }
}

extension SeedFault {
  /// Returns the remedy for this fault. A wrong port is the likeliest cause if the port was only assumed.
  func hint(with assumedPort: AssumedPort?) -> String {
    guard let assumedPort, self == .refused || self == .timedOut else { return explanation.remedy }
    return assumedPort.hint
  }
}
