import JoinMembership
import JoinPrimitives

/// The seeds that wait, and those of other clusters, for as long as an entry finds them.
struct BlockedSeeds<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// A seed that is dialed again until its obstacle has gone.
  struct Wait: Sendable {
    /// The name of the node that waits; nil if it is unknown.
    let name: String?
    /// Nil while the seed is down.
    var verdict: JoinVerdict?
    /// Since when it has had this obstacle.
    let since: Instant
    /// The time of the next dial; nil while that runs.
    var due: Instant?
  }

  struct Record: Sendable {
    let seed: Seed
    var origins: Set<SeedOrigin>
    let reason: String
    /// The last dial that a lookup or an operator has caused.
    let dialedAt: Instant
    /// Nil for a seed of another cluster.
    var wait: Wait?
    /// The origins whose running lookups have not found it again.
    var unconfirmed: Set<SeedOrigin> = []
  }

  /// The most seeds of each kind. Further ones wait for the next lookup.
  private static var limit: Int { 16 }
  /// How long a seed waits after the last lookup that has found it.
  private static var longestWait: Duration { .seconds(900) }
  private static var pauseAfterFailure: Duration { .seconds(5) }

  private var records: [HostPort: Record] = [:]

  subscript(_ seed: Seed) -> Record? { records[seed.endpoint] }

  var waiting: [Record] {
    records.values.filter { $0.wait != nil }.sorted { $0.seed.isOrdered(before: $1.seed) }
  }

  /// Whether a seed of an entry answers, and is about to be joined.
  var awaitsEntry: Bool {
    waiting.filter { $0.origins != [.savedPeers] }.compactMap(\.wait?.verdict).contains { verdict in
      if case .serversMayReturn = verdict.obstacle { false } else { verdict.rule != .onlyStranger }
    }
  }

  /// Whether a cluster would accept this node, once a name is free or a failure is noticed.
  var awaitsCluster: Bool {
    waiting.contains { record in
      switch record.wait?.verdict?.obstacle {
      case .duplicateName(_, _, bothAnswer: false), .formerOwner, .silentServer: true
      default: false
      }
    }
  }

  /// Returns whether a seed is about to finish its start. One that takes longer than 10 s may never do so.
  func awaitsStart(at now: Instant) -> Bool {
    waiting.compactMap(\.wait).contains {
      $0.verdict?.rule == .unfinishedStart && $0.since.duration(to: now) < .seconds(10)
    }
  }

  var isDialing: Bool { records.values.contains { $0.wait != nil && $0.wait?.due == nil } }
  var dialedSeeds: [Seed] { waiting.filter { $0.wait?.due == nil }.map(\.seed) }
  var nextDial: Instant? { records.values.compactMap { $0.wait?.due }.min() }

  /// Records the outcome of a dial. It has no origins if the seed was dialed only because it waits. Returns true if the
  /// seed is held for a new reason.
  mutating func record(_ outcome: SeedOutcome, _ verdict: JoinVerdict?, from origins: [SeedOrigin], at now: Instant)
    -> Bool
  {
    let (endpoint, reason): (HostPort, String) = (outcome.seed.endpoint, outcome.result.explanation)
    let isKnown: Bool = records.values.contains {
      $0.reason == reason && ($0.wait == nil || $0.seed.endpoint == endpoint)
    }
    var former: Record? = records.removeValue(forKey: endpoint)
    var record = Record(
      seed: outcome.seed, origins: Set(origins).union(former?.origins ?? []), reason: reason,
      dialedAt: origins.isEmpty ? former?.dialedAt ?? now : now, unconfirmed: former?.unconfirmed ?? [])
    switch (verdict, verdict?.answer, outcome.result) {
    case (let verdict?, .wait, _):
      let since: Instant? = former?.wait?.verdict?.answer == verdict.answer ? former?.wait?.since : nil
      record.wait = Wait(
        name: verdict.name, verdict: verdict, since: since ?? now, due: now.advanced(by: verdict.pause))
    case (_, _, .otherCluster): record.origins.subtract([.savedPeers, .command])
    case (_, .refuse, _), (_, _, .joined), (_, _, .thisNode): return false
    default:
      // It may restart, and meanwhile keeps no other seed waiting.
      former?.wait?.due = now.advanced(by: Self.pauseAfterFailure)
      if outcome.result != .notNeeded { former?.wait?.verdict = nil }
      if former?.wait != nil || outcome.result == .notNeeded { records[endpoint] = former }
      return false
    }
    let equals: [Record] = records.values.filter { ($0.wait == nil) == (record.wait == nil) }
    guard !record.origins.isEmpty, equals.count < Self.limit || record.wait == nil else { return false }
    if equals.count >= Self.limit, let oldest = equals.min(by: { $0.dialedAt < $1.dialedAt }) {
      records[oldest.seed.endpoint] = nil
    }
    records[endpoint] = record
    return !isKnown
  }

  /// Returns the waiting seeds to dial now. Those that are put off wait for another moment.
  mutating func takeDue(at now: Instant, isPutOff: (Record) -> Bool) -> [Seed] {
    waiting.filter { $0.wait?.due.map { $0 <= now } == true }.compactMap { record in
      records[record.seed.endpoint]?.wait?.due = isPutOff(record) ? now.advanced(by: .milliseconds(250)) : nil
      if record.dialedAt.duration(to: now) >= Self.longestWait { records[record.seed.endpoint] = nil }
      return isPutOff(record) ? nil : self[record.seed]?.seed
    }
  }

  mutating func beginLookup(of entry: Int) {
    for seed in records.keys { records[seed]?.unconfirmed.insert(.entry(entry)) }
  }

  mutating func receive(_ page: [Seed], from entry: Int, joinPort: UInt16?) {
    if records.isEmpty { return }
    for seed in page { records[HostPort(seed.address, port: seed.port ?? joinPort)]?.unconfirmed.remove(.entry(entry)) }
  }

  /// Removes the seeds that a successful lookup no longer finds.
  mutating func completeLookup(of entry: Int) {
    for (seed, record) in records where record.unconfirmed.contains(.entry(entry)) {
      records[seed]?.origins.remove(.entry(entry))
    }
    records = records.filter { !$0.value.origins.isEmpty }
  }

  /// Keeps only the waiting seeds whose origin still exists after a reload, which has cancelled all dials.
  mutating func reload(at now: Instant, newOrigin: (SeedOrigin) -> SeedOrigin?) {
    for (seed, var record) in records {
      (record.origins, record.unconfirmed) = (Set(record.origins.compactMap(newOrigin)), [])
      record.wait?.due = now
      records[seed] = record.wait == nil || record.origins.isEmpty ? nil : record
    }
  }

  /// Removes the seeds of other clusters that have become members.
  mutating func forget(where isMember: (HostPort) -> Bool) {
    if !records.isEmpty { records = records.filter { $0.value.wait != nil || !isMember($0.key) } }
  }

  /// Returns the problems. Another cluster counts if it has been dialed within `lifetime`.
  func problems(at now: Instant, lifetime: Duration) -> [Problem] {
    records.compactMap { seed, record in
      if case .duplicateName(let own, let other, bothAnswer: true) = record.wait?.verdict?.obstacle {
        return .nameConflict(own.name, at: own.endpoint, and: other.endpoint)
      }
      guard record.wait == nil, record.dialedAt.duration(to: now) < lifetime else { return nil }
      // While entries are changed, they may find two clusters for a moment.
      return Problem(.otherCluster, "an entry finds another cluster at \(seed): \(record.reason)", delay: .seconds(20))
    }.sorted { $0.message < $1.message }
  }
}

extension Seed {
  /// An order on which all nodes agree.
  func isOrdered(before other: Seed) -> Bool { (address, port ?? 0) < (other.address, other.port ?? 0) }
}
