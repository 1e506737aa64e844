/// Counters of a node and its sockets since the start, and gauges of their current state.
package struct GossipStatistics: Sendable, Hashable {
  /// Packets received.
  package var packetsReceived = 0
  /// Packets sent.
  package var packetsSent = 0
  /// Bytes of the received packets, without encryption.
  package var bytesReceived = 0
  /// Bytes of the sent packets, without encryption.
  package var bytesSent = 0
  /// Packets, streams, messages and parts of messages that could not be decoded.
  package var malformed = 0
  /// Messages, members and streams dropped because of a limit.
  package var dropped = 0
  /// Probes started.
  package var probes = 0
  /// Probes without an answer.
  package var probesFailed = 0
  /// Probes answered only over a stream.
  package var streamOnlyProbes = 0
  /// Suspicions started.
  package var suspicions = 0
  /// Joins whose seed answered, but whose cluster did not accept this node.
  package var joinsIgnored = 0
  /// Refutations sent.
  package var refutations = 0
  /// Name conflicts between live nodes. One that lasts is counted again, at most once a minute.
  package var nameConflicts = 0
  /// Merged states of other members.
  package var merges = 0
  /// Rejected states of other members.
  package var mergesRejected = 0

  // Gauges, set by `GossipNode.statistics`.

  /// How slow this node is; 0 is healthy.
  package var awareness = 0
  /// Members under suspicion.
  package var suspects = 0
  /// Members that answer pings only over streams.
  package var streamOnlyMembers = 0
  /// Queued messages about members that are alive, suspect or dead.
  package var queuedStates = 0
  /// Queued intents.
  package var queuedIntents = 0
  /// Queued queries.
  package var queuedQueries = 0
  /// Queued user events.
  package var queuedEvents = 0

  // Set by the owner of the sockets.

  /// Packets and streams rejected before decoding, usually because of another key or label.
  package var rejected = 0
  /// Connections closed because too many were open or had buffered too much.
  package var streamsRejected = 0
  /// Packets that could not be sent.
  package var unsent = 0
  /// Packets with pings or acks dropped because too many were queued.
  package var probesDropped = 0
  /// Packets with other messages dropped because too many were queued.
  package var gossipDropped = 0
  /// Queued packets with pings or acks.
  package var probesWaiting = 0
  /// Queued packets with other messages.
  package var gossipWaiting = 0
}

extension GossipNode {
  /// The counters and gauges of the node.
  package var statistics: GossipStatistics {
    var statistics = counters
    statistics.awareness = prober.awareness
    statistics.suspects = suspicions.count
    statistics.streamOnlyMembers = prober.streamOnlyMembers.count(where: peers.isAliveOrSuspect)
    statistics.queuedStates = broadcasts[.states].count
    statistics.queuedIntents = broadcasts[.intents].count
    statistics.queuedQueries = broadcasts[.queries].count
    statistics.queuedEvents = broadcasts[.events].count
    return statistics
  }
}
