package import JoinPrimitives

/// Decides which joined nodes look up their entries, so that the number of lookups does not grow with the cluster.
///
/// Each node decides on its own. About eight nodes take part in each rejoin check, the periodic search for missing
/// members. About eight nodes are sentinels: only they keep retrying a failed lookup. Sentinels are chosen at random
/// among the servers and among the other nodes. When a server is dead, all servers and one worker look up whether the
/// entries still find it.
package struct LookupBudget: Sendable {
  /// A node's turn to look up whether the entries still find a dead server, before that server is removed.
  package struct RemovalSlot: Sendable {
    /// How long the node delays its lookups, so that the nodes with earlier turns go first.
    package let delay: Duration
    /// Whether the node is the first server or the worker. The other servers are only backups.
    package let isFirst: Bool
  }

  private static let participants: Double = 8
  /// The fraction of the participants in each rejoin check that is reserved for sentinels, the nodes that retry failed
  /// lookups. This lets the sentinels notice failing lookups soon.
  private static let sentinelShare: Double = 0.25

  /// A random number from 0 to 1, drawn once for this node. A node with a low number becomes a sentinel.
  private let lot: Double

  package init(seed: UInt64) {
    var random = SeededGenerator(seed: ~seed)
    lot = random.fraction()
  }

  /// Returns whether this node is a sentinel: one of the few nodes that retry a failed lookup until it succeeds.
  package func isSentinel(among liveMembers: Int, _ census: Census) -> Bool {
    let servers = Double(census.voters.values.reduce(0) { $0 + $1.count })
    let others = Double(liveMembers + 1) - servers
    // Servers and workers often have different credentials, so half of the sentinels are reserved for each kind.
    let isServer: Bool = census.local.map(KnownNode.init)?.group != nil
    let places: Double = Self.participants - min(isServer ? others : servers, Self.participants / 2)
    return lot * (isServer ? servers : others) < places
  }

  /// Returns whether this node takes part in a rejoin check.
  ///
  /// Most participants are drawn from all nodes, not just from the sentinels, because any node may have entries that
  /// the others lack.
  package func takesPart(among liveMembers: Int, _ census: Census, using random: inout SeededGenerator) -> Bool {
    let sharedChance: Double = Self.participants * (1 - Self.sentinelShare) / Double(liveMembers + 1)
    return random.fraction() < sharedChance + (isSentinel(among: liveMembers, census) ? Self.sentinelShare : 0)
  }

  /// Returns the turn of `view.node` to make lookups for a dead server. Turns follow the order of the node names.
  /// Only the nodes that ask for the voters have a turn, since no others can tell a replacement: the servers, and the
  /// first worker.
  package static func removalSlot(in view: ClusterView) -> RemovalSlot? {
    guard let node = view.node else { return nil }
    let group: RaftGroup? = RaftGroup(serving: node)
    let isServer: Bool = node.isServer
    var rank: Int = 0
    for other in view.live.values where other.name < node.name {
      if other.isServer == isServer, RaftGroup(serving: other) == group { rank += 1 }
      if !isServer, rank > 0 { return nil }
    }
    return RemovalSlot(delay: .seconds(2 * rank + (isServer ? 0 : 1)), isFirst: rank == 0)
  }
}
