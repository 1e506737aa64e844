package import GossipCore
package import JoinPrimitives

/// The configuration of a gossip node and its sockets.
package struct GossipMembershipConfiguration: Sendable {
  /// The node's name, unique in the cluster.
  package var name: String
  /// The address to bind for UDP and TCP, or `0.0.0.0` or `::` for all addresses.
  package var bindAddress: IPAddress
  /// The port to bind, or 0 for any free port.
  package var port: UInt16
  /// The IP address that other members use; nil for the bound one. Without a port, they use the bound port.
  package var advertised: HostPort?
  /// The tags of this node.
  package var tags: [String: String]
  /// The intervals and timeouts.
  package var timing = GossipTiming.lan
  /// The time until a failed member is removed.
  package var reconnectTimeout = Duration.seconds(24 * 3600)
  /// The cluster's keys in base64, as `GossipKeyText` reads them.
  package var key: Secret?
  /// The file that stores changed keys. They are used instead of `key`, until that changes.
  package var keyRingFile: KeyRingFile?
  /// The cluster's label.
  package var label = ClusterLabel.none
  /// The start value of all random numbers, except those for encryption.
  package var randomSeed: UInt64

  /// Creates a configuration with the defaults for a local network.
  package init(name: String, bindAddress: IPAddress, port: UInt16, tags: [String: String] = [:], randomSeed: UInt64) {
    self.name = name
    self.bindAddress = bindAddress
    self.port = port
    self.tags = tags
    self.randomSeed = randomSeed
  }
}
