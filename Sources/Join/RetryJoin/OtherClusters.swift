import JoinMembership
import JoinPrimitives

/// The seeds of entries that belong to another cluster, for as long as nothing shows otherwise.
struct OtherClusters<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  private struct Record: Sendable {
    let entry: Int
    let reason: String
    let seenAt: Instant
    /// Whether the current lookup of the entry has found the seed.
    var isFound: Bool = true
  }

  private static var limit: Int { 16 }

  private var records: [HostPort: Record] = [:]

  /// Records the outcome of a seed with these origins.
  mutating func record(_ outcome: SeedOutcome, from origins: [SeedOrigin], at now: Instant) {
    if outcome.result == .notNeeded { return }
    records[outcome.seed.endpoint] = nil
    guard case .otherCluster(let reason) = outcome.result,
      case .entry(let entry)? = origins.first(where: { $0 != .savedPeers })
    else { return }
    if records.count >= Self.limit, let oldest = records.min(by: { $0.value.seenAt < $1.value.seenAt }) {
      records[oldest.key] = nil
    }
    records[outcome.seed.endpoint] = Record(entry: entry, reason: reason, seenAt: now)
  }

  mutating func beginLookup(of entry: Int) {
    for (seed, record) in records where record.entry == entry { records[seed]?.isFound = false }
  }

  mutating func receive(_ page: [Seed], joinPort: UInt16?) {
    if records.isEmpty { return }
    for seed in page { records[HostPort(seed.address, port: seed.port ?? joinPort)]?.isFound = true }
  }

  /// Removes the seeds that a successful lookup no longer finds.
  mutating func completeLookup(of entry: Int) {
    records = records.filter { $0.value.entry != entry || $0.value.isFound }
  }

  /// Removes the seeds that have become members.
  mutating func forget(where isMember: (HostPort) -> Bool) {
    if !records.isEmpty { records = records.filter { !isMember($0.key) } }
  }

  /// Returns the problem of a seed that has been dialed within `lifetime`.
  func problem(at now: Instant, lifetime: Duration) -> Problem? {
    records.filter { $0.value.seenAt.duration(to: now) < lifetime }
      .map { "an entry finds another cluster at \($0.key): \($0.value.reason)" }.min()
      // While servers are replaced, the old and the new ones look like two clusters until the next check.
      .map { Problem(.otherCluster, $0, delay: .seconds(20)) }
  }
}
