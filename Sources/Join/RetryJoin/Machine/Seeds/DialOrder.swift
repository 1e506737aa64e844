import JoinMembership
import JoinPrimitives

/// The order in which the queued and the postponed seeds of a `SeedQueue` are dialed.
struct DialOrder: Sendable {
  /// The queued seeds, in reverse order: the last element is dialed first.
  private var queued: [HostPort] = []
  /// The number of seeds at the end of `queued` that have not been shuffled yet.
  private var newCount: Int = 0
  /// The seeds that wait until the other seeds have answered. The seed whose cluster is the best choice comes first.
  private var postponed: [(seed: Seed, side: SeedSide?, patience: Duration)] = []
  /// The first seed that the latest call of `takePostponed` returned; nil if that call returned no seeds.
  private(set) var lastReleased: HostPort?

  var hasQueuedSeeds: Bool { !queued.isEmpty }
  /// The maximum time that the first postponed seed waits for the other seeds to answer; nil if no seed is postponed.
  var patience: Duration? { postponed.first?.patience }

  mutating func enqueue(_ endpoint: HostPort) {
    queued.append(endpoint)
    newCount += 1
  }

  /// Removes and returns up to `limit` queued seeds, in the order in which to dial them.
  ///
  /// The newest seeds come first, so that a large backlog of unresponsive seeds does not delay a live seed. The new
  /// seeds are shuffled. Among them, the seeds that the provider reports as ready come first.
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

  /// Adds a seed to the postponed seeds. They are sorted by how good a choice their cluster is (see `SeedSide`), and
  /// then by address.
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
  /// Compares seeds by address and then by port, so that all nodes sort seeds in the same order.
  func isOrdered(before other: Seed) -> Bool { (address, port ?? 0) < (other.address, other.port ?? 0) }
}
