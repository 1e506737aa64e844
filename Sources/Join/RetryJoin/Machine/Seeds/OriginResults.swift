import JoinMembership
import JoinPrimitives

/// The source of a seed.
enum SeedOrigin: Sendable, Hashable {
  /// The entry with this index.
  case entry(Int)
  /// The members that the node remembers.
  case savedPeers
  /// A manual join, whose seed is blocked.
  case command
}

/// The results of the seeds of each origin, in this search and in the last one.
struct OriginResults: Sendable {
  private var current: [SeedOrigin: SeedCounts] = [:]
  private var last: [SeedOrigin: SeedCounts] = [:]
  /// The origins through whose seeds a member was joined.
  private var withPeer: Set<SeedOrigin> = []
  /// The entries that have ever found this node, so that no event must search all entries for them.
  private var withThisNode: Set<SeedOrigin> = []

  /// The results of the last search, until all seeds of this one are finished.
  subscript(origin: SeedOrigin) -> SeedCounts? {
    guard let counts = current[origin], counts.open == 0 else { return last[origin] ?? current[origin] }
    return counts
  }

  var hasFoundThisNode: Bool { withThisNode.contains { self[$0]?.thisNode ?? 0 > 0 } }

  func isWanted(_ origin: SeedOrigin, by wanted: WantedSeeds) -> Bool {
    switch wanted {
    case .none: false
    case .all: true
    case .ofAllEntries: origin != .savedPeers
    case .ofEntriesWithoutPeer: origin != .savedPeers && !withPeer.contains(origin)
    case .ofEntries(let indices): if case .entry(let index) = origin { indices.contains(index) } else { false }
    }
  }

  /// Begins a search with the seeds that are still open, each with its origins.
  mutating func beginSearch(withOpen origins: [SeedOrigin]) {
    last = exchange(&current, with: [:])
    for origin in origins { open(for: origin) }
  }

  /// Counts a seed that has no result yet.
  mutating func open(for origin: SeedOrigin) { current[origin, default: SeedCounts()].open += 1 }

  /// Counts the result of a seed that was open.
  mutating func close(_ result: SeedOutcome.Result, of endpoint: HostPort, isAtOwnPort: Bool, for origin: SeedOrigin) {
    current[origin, default: SeedCounts()].close(result, of: endpoint, isAtOwnPort: isAtOwnPort)
    if result == .thisNode, origin != .savedPeers { withThisNode.insert(origin) }
  }

  /// Counts the join of a seed that had failed. The counts cannot tell which failure was its own, so all are dropped.
  mutating func replaceFailuresWithJoin(for origin: SeedOrigin) {
    var counts = SeedCounts()
    counts.open = current[origin]?.open ?? 0
    counts.joined = (current[origin]?.joined ?? 0) + 1
    current[origin] = counts
  }

  mutating func recordPeer(of origins: [SeedOrigin]) { withPeer.formUnion(origins) }
  mutating func forgetPeer(of origin: SeedOrigin) { withPeer.remove(origin) }
}
