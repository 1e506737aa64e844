import JoinMembership
import JoinPrimitives

/// The order in which the queued and the postponed seeds of a `SeedQueue` are dialed.
struct DialOrder: Sendable {
  /// The last one is dialed first.
  private var queued: [HostPort] = []
  /// The number of seeds at the end of `queued` that have no random order yet.
  private var newCount: Int = 0
  /// The best one comes first.
  private var postponed: [(seed: Seed, side: SeedSide?, patience: Duration)] = []
  /// The first of the postponed seeds that were taken last.
  private(set) var lastReleased: HostPort?

  var hasQueuedSeeds: Bool { !queued.isEmpty }
  /// How long the best postponed seed leaves to the others; nil if none is postponed.
  var patience: Duration? { postponed.first?.patience }

  mutating func enqueue(_ endpoint: HostPort) {
    queued.append(endpoint)
    newCount += 1
  }

  /// The newest seeds come first, so that a hundred thousand silent ones that were found earlier do not delay a live
  /// one. The new seeds are shuffled, and those that the provider reports as ready come first.
  mutating func takeQueued(limit: Int, using random: inout SeededGenerator, isReady: (HostPort) -> Bool) -> [HostPort] {
    let new = queued.suffix(newCount).shuffled(using: &random)
    queued.removeLast(newCount)
    newCount = 0
    queued += new.filter { !isReady($0) }
    queued += new.filter(isReady)

    let next = Array(queued.suffix(limit).reversed())
    queued.removeLast(next.count)
    return next
  }

  mutating func removeQueued(where isRemoved: (HostPort) -> Bool) -> Set<HostPort> {
    let removed = Set(queued.filter(isRemoved))
    queued.removeAll(where: removed.contains)
    newCount = min(newCount, queued.count)
    return removed
  }

  /// Inserts a seed by the merits of its side, and then by its address.
  mutating func postpone(_ seed: Seed, _ verdict: JoinVerdict) {
    let index = postponed.firstIndex { other in
      guard let side = verdict.side, let rival = other.side else { return false }
      return side.isBetter(than: rival) || !rival.isBetter(than: side) && seed.isOrdered(before: other.seed)
    }
    postponed.insert((seed, verdict.side, verdict.pause), at: index ?? postponed.endIndex)
  }

  mutating func takePostponed(limit: Int) -> [Seed] {
    let next = postponed.prefix(limit).map(\.seed)
    postponed.removeFirst(next.count)
    lastReleased = next.first?.endpoint
    return next
  }

  mutating func removePostponed() -> [HostPort] { exchange(&postponed, with: []).map(\.seed.endpoint) }
}

extension Seed {
  /// An order on which all nodes agree.
  func isOrdered(before other: Seed) -> Bool { (address, port ?? 0) < (other.address, other.port ?? 0) }
}
