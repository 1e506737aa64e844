public import JoinMembership
package import JoinPrimitives

/// The facts about this node that decide which seeds are dialed.
@_documentation(visibility: internal)
public struct LocalNode: Sendable, Equatable {
  /// The port of seeds that name none. While it is unknown, it is nil, and such seeds wait.
  public var joinPort: UInt16?
  /// The default port of members. Nil unless this node uses another port, and `joinPort` is assumed to be the same.
  package var usualPort: UInt16?
  /// The addresses of this node.
  public var addresses: LocalAddresses

  /// Creates a description.
  public init(joinPort: UInt16? = nil, usualPort: UInt16? = nil, addresses: LocalAddresses = LocalAddresses()) {
    self.joinPort = joinPort
    self.usualPort = usualPort
    self.addresses = addresses
  }

  /// Creates the description of a driver's local member. Without a `joinPort`, the member's own port is used.
  package init(_ member: Member?, joinPort: UInt16? = nil, interfaces: [IPAddress] = []) {
    self.init(
      joinPort: joinPort ?? member?.port, addresses: LocalAddresses(bound: member?.endpoint, interfaces: interfaces))
  }
}

/// An entry without a port whose seeds were dialed at this node's own port.
struct AssumedPort: Sendable, Equatable {
  private let entry: LoopEntry
  private let port: UInt16
  private let usualPort: UInt16

  /// Returns nil unless a seed got this node's own port, and led to no other node.
  init?(_ entry: LoopEntry, _ seeds: SeedCounts?, _ local: LocalNode?) {
    guard let seeds, seeds.atOwnPort > 0, let port = local?.joinPort, let usualPort = local?.usualPort else {
      return nil
    }
    self.entry = entry
    self.port = port
    self.usualPort = usualPort
  }

  /// The cause, with the remedy.
  var hint: String {
    let host = entry.kind.host?.host
    let example = host.map { "add it, as in \(HostPort(host: $0, port: usualPort)), or " } ?? ""
    return """
      \(host == nil ? "an entry" : entry.label) names no port, so port \(port) of this node's own bind-addr was dialed; \
      if members listen at another port, \(example)set join-port
      """
  }
}
