import GossipCore
import JoinPrimitives

/// The configuration of a gossip node and its sockets.
struct GossipMembershipConfiguration: Sendable {
  /// The node's name, unique in the cluster.
  var name: String
  /// The address to bind for UDP and TCP, or `0.0.0.0` or `::` for all addresses.
  var bindAddress: IPAddress
  /// The port to bind, or 0 for any free port.
  var port: UInt16
  /// The IP address that other members use; nil for the bound one. Without a port, they use the bound port.
  var advertised: HostPort?
  /// The tags of this node.
  var tags: [String: String] = [:]
  /// The intervals and timeouts.
  var timing = GossipTiming.lan
  /// The time until a failed member is removed.
  var reconnectTimeout = Duration.seconds(24 * 3600)
  /// The cluster's keys in base64, as `GossipKeyText` reads them.
  var key: Secret?
  /// The file that stores changed keys. They are used instead of `key`, until that changes.
  var keyRingFile: KeyRingFile?
  /// The cluster's label.
  var label = ClusterLabel.none
  /// The start value of all random numbers, except those for encryption.
  var randomSeed: UInt64
}
