import JoinMembership
import JoinPrimitives

/// The source of a seed.
enum SeedOrigin: Sendable, Hashable {
  /// The entry with this index.
  case entry(Int)
  /// The members that the node remembers.
  case savedPeers
  /// A manual join. The loop tracks a seed of a manual join only if the seed is blocked.
  case command
}

/// Counts the results of the dials separately for each origin of seeds: each entry, and the saved peers.
///
/// The counts are kept for the current search and for the previous search.
struct OriginResults: Sendable {
  private var current: [SeedOrigin: SeedCounts] = [:]
  private var last: [SeedOrigin: SeedCounts] = [:]
  /// The origins that have led to a member, because one of their seeds was joined.
  private var withPeer: Set<SeedOrigin> = []
  /// The entries that have ever found this node. With this set, `hasFoundThisNode` need not scan all entries on each
  /// event.
  private var withThisNode: Set<SeedOrigin> = []

  /// The counts for an origin. Until all its seeds in the current search have a result, these are the counts of the
  /// previous search, if there are any.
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

  /// Begins a new search. `origins` has one element for each origin of each seed that still has no result.
  mutating func beginSearch(withOpen origins: [SeedOrigin]) {
    last = exchange(&current, with: [:])
    for origin in origins { open(for: origin) }
  }

  /// Counts a seed that has no result yet.
  mutating func open(for origin: SeedOrigin) { current[origin, default: SeedCounts()].open += 1 }

  /// Counts the result of a seed that `open(for:)` has counted as unfinished.
  mutating func close(_ result: SeedOutcome.Result, of endpoint: HostPort, isAtOwnPort: Bool, for origin: SeedOrigin) {
    current[origin, default: SeedCounts()].close(result, of: endpoint, isAtOwnPort: isAtOwnPort)
    if result == .thisNode, origin != .savedPeers { withThisNode.insert(origin) }
  }

  /// Counts the join of a seed that had failed earlier. The counts do not show which failure belongs to that seed, so
  /// all failures of the origin are dropped.
  mutating func replaceFailuresWithJoin(for origin: SeedOrigin) {
    var counts = SeedCounts()
    counts.open = current[origin]?.open ?? 0
    counts.joined = (current[origin]?.joined ?? 0) + 1
    current[origin] = counts
  }

  mutating func recordPeer(of origins: [SeedOrigin]) { withPeer.formUnion(origins) }
  mutating func forgetPeer(of origin: SeedOrigin) { withPeer.remove(origin) }
}
