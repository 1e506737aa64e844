package import GossipCore
package import JoinMembership

/// A simulated machine: a gossip node with its streams.
package struct SimulatedMachine {
  /// The other end of a stream.
  struct StreamEnd {
    let machine: Int
    let id: StreamID
    /// The arrival time of the latest event. No later event arrives before it.
    var arrival: GossipInstant
  }

  package var node: GossipNode
  /// The name of the node. A later machine can have the same one.
  package let name: String
  /// The address of the node when the machine started.
  package let address: PeerAddress
  /// Whether the machine is running. It stops when it is killed, or has left the cluster.
  package internal(set) var isRunning = true
  /// The results of all joins, in order.
  package internal(set) var joins: [DialResult] = []
  /// The log events, in order.
  package internal(set) var logEvents: [GossipLogEvent] = []
  /// Only machines of the same group reach each other.
  var group = 0
  var streams: [StreamID: StreamEnd] = [:]
  /// The index of the seed's machine for each running join. A failed join is repeated with the same seed.
  var seeds: [JoinID: Int] = [:]
  var scheduledDeadline: GossipInstant?
  var invariants = MembershipInvariants()

  init(node: GossipNode, name: String, address: PeerAddress) {
    self.node = node
    self.name = name
    self.address = address
  }
}

/// A change of a member, as a machine saw it.
package struct ObservedChange: Sendable, Hashable {
  /// The index of the machine.
  package let machine: Int
  /// The name of the member.
  package let name: String
  package let kind: MemberChange.Kind
  /// The virtual time.
  package let instant: GossipInstant
}
