internal import GossipCore

/// The metrics of a node whose setting `membership` is `gossip`.
enum GossipMetrics {
  static func families(of statistics: GossipStatistics) -> [MetricFamily] {
    traffic(statistics) + detection(statistics) + [
      MetricFamily(
        "dkron_gossip_broadcast_queue_length", "Broadcasts that wait to be sent, by type.", by: "queue",
        [
          ("states", statistics.queuedStates), ("intents", statistics.queuedIntents),
          ("queries", statistics.queuedQueries), ("events", statistics.queuedEvents),
        ]),
      MetricFamily(
        "dkron_gossip_receive_queue_length", "Received packets that wait to be processed, by class.", by: "class",
        [("probe", statistics.probesWaiting), ("gossip", statistics.gossipWaiting)]),
    ]
  }

  /// The only one of these metrics that a sidecar also has.
  static func nameConflicts(_ count: Int) -> MetricFamily {
    MetricFamily(
      "dkron_gossip_name_conflicts_total", "How often this node noticed that two live nodes have one name.", count)
  }

  private static func traffic(_ statistics: GossipStatistics) -> [MetricFamily] {
    [
      MetricFamily("dkron_gossip_received_packets_total", "UDP packets received.", statistics.packetsReceived),
      MetricFamily("dkron_gossip_sent_packets_total", "UDP packets sent.", statistics.packetsSent),
      MetricFamily(
        "dkron_gossip_received_bytes_total", "Bytes in received UDP packets, without encryption.",
        statistics.bytesReceived),
      MetricFamily(
        "dkron_gossip_sent_bytes_total", "Bytes in sent UDP packets, without encryption.",
        statistics.bytesSent),
      MetricFamily(
        "dkron_gossip_malformed_total", "Messages, packets and streams that could not be decoded.",
        statistics.malformed),
      MetricFamily(
        "dkron_gossip_dropped_total",
        "Packets, messages and streams that were dropped, by reason.",
        by: "reason",
        [
          ("probe_queue_full", statistics.probesDropped), ("gossip_queue_full", statistics.gossipDropped),
          ("limit", statistics.dropped), ("unsent", statistics.unsent),
        ]),
      MetricFamily(
        "dkron_gossip_rejected_total",
        "Packets and streams rejected before decoding, usually because of another key or label.",
        statistics.rejected),
      MetricFamily(
        "dkron_gossip_streams_rejected_total",
        "TCP connections closed because too many were open or had buffered too much data.",
        statistics.streamsRejected),
      MetricFamily(
        "dkron_gossip_state_exchanges_total", "States received in push/pull exchanges, by result.",
        by: "result",
        [("merged", statistics.merges), ("rejected", statistics.mergesRejected)]),
    ]
  }

  private static func detection(_ statistics: GossipStatistics) -> [MetricFamily] {
    [
      MetricFamily("dkron_gossip_probes_total", "Probes sent to other members.", statistics.probes),
      MetricFamily("dkron_gossip_probes_failed_total", "Probes without an answer.", statistics.probesFailed),
      MetricFamily(
        "dkron_gossip_probes_tcp_only_total", "Probes answered over TCP but not over UDP.",
        statistics.streamOnlyProbes),
      MetricFamily(
        "dkron_gossip_members_tcp_only", "Members that answer over TCP but not over UDP.",
        statistics.streamOnlyMembers),
      MetricFamily(
        "dkron_gossip_joins_ignored_total", "Joins where the seed answered, but its cluster did not accept this node.",
        statistics.joinsIgnored),
      MetricFamily("dkron_gossip_suspicions_total", "How often a member became suspect.", statistics.suspicions),
      MetricFamily("dkron_gossip_suspects", "Members that are suspect now.", statistics.suspects),
      MetricFamily("dkron_gossip_refutations_total", "Refutations that this node sent.", statistics.refutations),
      nameConflicts(statistics.nameConflicts),
      MetricFamily(
        "dkron_gossip_health_score", "The health of this node: 0 is healthy, more means that it is slow.",
        statistics.awareness),
    ]
  }
}
