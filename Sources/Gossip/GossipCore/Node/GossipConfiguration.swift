/// The configuration of a gossip node.
package struct GossipConfiguration: Sendable, Hashable {
  /// The name, unique in the cluster.
  package var name: String
  /// The address that other members use, for packets and streams.
  package var address: PeerAddress
  /// The tags that other members see.
  package var tags: [String: String]
  /// The protocol versions that this node announces.
  package var versions = ProtocolVersions.dkron
  /// The intervals and timeouts.
  package var timing = GossipTiming.lan
  /// How long a failed member stays in the member list.
  package var reconnectTimeout = Duration.seconds(24 * 3600)
  /// The number of bytes that encryption and the cluster label add to each packet.
  package var packetOverhead = 0
  /// Whether to compress messages if that makes them shorter. Simulations turn it off to run faster.
  package var compresses = true
  /// Whether the node stands in for a program on Serf in a simulation. It then keeps its tags beside Dkron, refuses a
  /// new address for a failed member, and reconnects to any node at its old one.
  package var imitatesSerf: Bool = false
  /// Whether to measure round trips and exchange network coordinates.
  package var usesCoordinates = false

  /// Creates a configuration with the defaults of Dkron.
  package init(name: String, address: PeerAddress, tags: [String: String] = [:]) {
    self.name = name
    self.address = address
    self.tags = tags
  }
}

/// The limits of a node's memory and messages.
enum GossipLimits {
  /// Members, including those that have left or failed.
  static let members = 65_536
  /// Messages in each broadcast queue.
  static let broadcasts = 4096
  /// Intents about unknown nodes.
  static let intents = 1024
  /// Unanswered pings on behalf of other members.
  static let relayedProbes = 256
  /// Open streams from other members.
  static let incomingStreams = 128
  /// Open streams to other members.
  static let outgoingStreams = 256
  /// Joins without a result.
  static let joins = 1024
  /// Unanswered requests about encryption keys.
  static let keyRingQueries = 256
  /// Lamport times for which events and queries are remembered.
  static let ring = 512
  /// Events or queries that are remembered for one Lamport time.
  static let ringSlot = 64
  /// Bytes of all remembered events. Beyond that the oldest are removed, and events as old as these are ignored.
  static let ringBytes = 4 << 20
  /// Bytes of a packet with its encryption, as in memberlist. A checksum adds five.
  static let packet = 1400
  /// Bytes of the name and payload of a user event: the largest limit that Serf can be configured with.
  static let userEvent = 9 << 10
  /// Bytes of an answer to a query.
  static let queryResponse = 1024
  /// Filters of a query. A node does not answer a query with more.
  static let queryFilters = 16
  /// Members that relay an answer to a query.
  static let relays = 8
}
