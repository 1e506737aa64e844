package import JoinPrimitives

/// A summary of a seed's side, which is the seed with all members that it lists. The summary covers one group of
/// servers, and is used to choose the best seed.
package struct SeedSide: Sendable, Equatable {
  let group: RaftGroup
  /// The live servers, sorted.
  let servers: [KnownNode]
  /// The number of servers, including those that the seed's cluster expects but has lost.
  let size: Int
  /// Whether the seed's side has had all its expected servers at some time.
  package let isCluster: Bool
  /// Whether the seed is itself one of the servers. A worker's view is less reliable: it may list dead servers as
  /// alive, or count servers that were replaced.
  let isToldByServer: Bool
  let listsThisNode: Bool
  /// Whether this node remembers the seed's side as a separate cluster that ran at the same time as its own.
  let isStranger: Bool
  /// Whether this node knows at least half of the servers as its own.
  let isFamiliar: Bool
  /// Whether the seed's side has exactly one server, and that server has `bootstrap-expect` 1.
  let hasLoneLeader: Bool

  /// Whether a starting node joins this side only if it finds nothing else.
  package var isLastResort: Bool { isStranger && !listsThisNode }

  /// The scores by which sides are compared, the most important first. A cluster beats a side that is not yet a
  /// cluster. The exception is that nodes from this node's own cluster beat a cluster that is only a last resort.
  private var merits: [Int] {
    let isFirstChoice: Bool = isCluster ? !isLastResort : isFamiliar || listsThisNode
    return [isFirstChoice, isCluster, listsThisNode, !isStranger, isFamiliar].map { $0 ? 1 : 0 } + [size]
  }

  package func isBetter(than other: SeedSide) -> Bool { other.merits.lexicographicallyPrecedes(merits) }
}

/// The results of the most recent dials of the seeds, as far as they matter for choosing the best seed.
package struct SeedSurvey: Sendable {
  /// The maximum number of elements in `sides`, and in `down`. Remembered servers are added to `down` even beyond this
  /// limit.
  package static let limit: Int = 64

  /// The cluster summary of each seed that is a server, and that has been neither joined nor ruled out.
  private(set) var sides: [HostPort: SeedSide] = [:]
  private(set) var down: Set<HostPort> = []
  /// The remembered servers that the latest lookups have found. A server is removed if a different node answers at its
  /// address.
  ///
  /// Unlike `down`, this set includes servers that are still being dialed, and servers that were not dialed because
  /// they were still members.
  private(set) var foundServers: Set<KnownNode> = []

  package init() {}

  /// Forgets which servers the earlier lookups have found.
  package mutating func beginLookups() { foundServers = [] }

  /// Records which of the remembered servers a lookup has found.
  package mutating func findServers(of memory: ClusterMemory, where isFound: (KnownNode) -> Bool) {
    foundServers.formUnion(memory.servers.times.keys.filter(isFound))
  }

  /// Records the result of an exchange with a seed that an entry has found.
  package mutating func record(_ exchange: ExchangeResult, of seed: HostPort, memory: ClusterMemory) {
    sides[seed] = nil
    down.remove(seed)
    if let name = exchange.verdict?.name {
      foundServers = foundServers.filter { $0.endpoint != seed || $0.name == name }
    }
    switch (exchange.result, exchange.verdict) {
    case (.refused, nil), (.timedOut, nil), (.failed, nil):
      if down.count < Self.limit || memory.servers.times.keys.contains(where: { $0.endpoint == seed }) {
        down.insert(seed)
      }
    case (_, let verdict?) where verdict.answer != .join && verdict.side?.isToldByServer == true:
      sides[seed] = verdict.side
      if sides.count > Self.limit, let worst = ranking.last { sides[worst.seed] = nil }
    default: break
    }
  }

  /// Forgets the seeds that the entries no longer find. After a failed lookup, `down` is kept as it is, because the
  /// lookup may have missed seeds that are still down.
  package mutating func keep(afterFailure: Bool, where isFound: (HostPort) -> Bool) {
    sides = sides.filter { isFound($0.key) }
    if !afterFailure { down = down.filter(isFound) }
  }

  /// Returns the servers that `seed` has listed, if they form a cluster that does not list this node; otherwise nil.
  package func newCluster(at seed: HostPort) -> [KnownNode]? {
    sides[seed].flatMap { $0.isCluster && !$0.listsThisNode ? $0.servers : nil }
  }

  /// Returns the best competitor of `side`: the best recorded side that is in the same group but shares no server with
  /// it.
  func rival(of side: SeedSide) -> (seed: HostPort, side: SeedSide)? {
    ranking.first { $0.side.group == side.group && !$0.side.servers.contains(where: side.servers.contains) }
  }

  /// The sides, the best first.
  private var ranking: [(seed: HostPort, side: SeedSide)] {
    sides.map { (text: "\($0.key)", seed: $0.key, side: $0.value) }.sorted { $0.text < $1.text }
      .sorted { $0.side.isBetter(than: $1.side) }.map { ($0.seed, $0.side) }
  }
}
