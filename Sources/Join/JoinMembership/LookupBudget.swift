package import JoinPrimitives

/// Shares the lookups of joined nodes among them, so that their number does not grow with the cluster.
///
/// Each node decides by itself. About eight take part in a rejoin check. About as many are sentinels, which alone retry
/// a failed lookup: the servers, and others by a lot that they keep. The servers and four workers ask about a dead
/// server.
package struct LookupBudget: Sendable {
  /// When a node makes lookups of its own for a dead server.
  package struct RemovalSlot: Sendable {
    /// The time by which it lets others go first.
    package let delay: Duration
    /// Whether it is the first of the servers or of the workers. The others only stand in for it.
    package let isFirst: Bool
  }

  private static let participants: Double = 8
  /// The part of each check that is kept for the sentinels, so that they notice an outage soon.
  private static let sentinelShare: Double = 0.25
  /// Enough that a worker whose sidecar is down stops no removal.
  private static let removingWorkers: Int = 4

  /// A number from 0 to 1. Low ones make a sentinel.
  private let lot: Double

  package init(seed: UInt64) {
    var random = SeededGenerator(seed: ~seed)
    lot = random.fraction()
  }

  /// Returns whether this node follows an outage of its entries until that ends.
  package func isSentinel(among liveMembers: Int, _ census: Census) -> Bool {
    let servers = Double(census.voters.values.reduce(0) { $0 + $1.count })
    let others = Double(liveMembers + 1) - servers
    // Servers and workers often have different credentials, so half of the places are kept for each.
    let isServer: Bool = census.local.map(KnownNode.init)?.group != nil
    let places: Double = Self.participants - min(isServer ? others : servers, Self.participants / 2)
    return lot * (isServer ? servers : others) < places
  }

  /// Returns whether this node takes part in a rejoin check.
  ///
  /// All nodes share most of the places, since any of them may have entries of its own.
  package func takesPart(among liveMembers: Int, _ census: Census, using random: inout SeededGenerator) -> Bool {
    let sharedChance: Double = Self.participants * (1 - Self.sentinelShare) / Double(liveMembers + 1)
    return random.fraction() < sharedChance + (isSentinel(among: liveMembers, census) ? Self.sentinelShare : 0)
  }

  /// Returns the slot of a view's node, by the order of names; nil if it only uses the results of its rejoin checks.
  ///
  /// Servers and workers alternate, since perhaps only one kind removes servers.
  package static func removalSlot(in view: ClusterView) -> RemovalSlot? {
    guard let node = view.node else { return nil }
    let group: RaftGroup? = RaftGroup(serving: node)
    let isServer: Bool = node.isServer
    var rank: Int = 0
    for other in view.live.values where other.name < node.name {
      if other.isServer == isServer, RaftGroup(serving: other) == group { rank += 1 }
      if !isServer, rank == removingWorkers { return nil }
    }
    return RemovalSlot(delay: .seconds(2 * rank + (isServer ? 0 : 1)), isFirst: rank == 0)
  }
}
