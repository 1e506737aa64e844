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

  func isEntry(in indices: Set<Int>) -> Bool {
    if case .entry(let index) = self { indices.contains(index) } else { false }
  }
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

  /// The counts of each entry in the current search.
  var ofEntries: [SeedCounts] { current.filter { $0.key != .savedPeers }.map(\.value) }

  var hasFoundThisNode: Bool { withThisNode.contains { self[$0]?.thisNode ?? 0 > 0 } }

  func isWanted(_ origin: SeedOrigin, by wanted: WantedSeeds) -> Bool {
    switch wanted {
    case .none: false
    case .all: true
    case .ofAllEntries: origin != .savedPeers
    case .ofEntriesWithoutPeer: origin != .savedPeers && !withPeer.contains(origin)
    case .ofEntries(let indices): origin.isEntry(in: indices)
    }
  }

  func hasOpen(_ origin: SeedOrigin) -> Bool { current[origin]?.open ?? 0 > 0 }

  /// Begins a new search for some origins. `origins` has one element for each origin of each seed that still has no
  /// result.
  mutating func restart(where isRestarted: (SeedOrigin) -> Bool, withOpen origins: [SeedOrigin]) {
    last = last.filter { !isRestarted($0.key) }.merging(current.filter { isRestarted($0.key) }) { $1 }
    current = current.filter { !isRestarted($0.key) }
    for origin in origins where isRestarted(origin) { open(for: origin) }
  }

  /// Counts a seed that has no result yet.
  mutating func open(for origin: SeedOrigin) { current[origin, default: SeedCounts()].open += 1 }

  /// Counts the result of a seed that `open(for:)` has counted as unfinished.
  mutating func close(_ result: DialResult, of endpoint: HostPort, isAtOwnPort: Bool, for origin: SeedOrigin) {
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
