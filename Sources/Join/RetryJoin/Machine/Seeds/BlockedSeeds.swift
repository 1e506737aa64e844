import JoinMembership
import JoinPrimitives

/// The seeds that a `JoinRule` keeps this node from joining. A seed stays here for as long as an entry finds it.
///
/// If the obstacle may be temporary, the seed is dialed again without a new lookup. Such a dial is called a *redial*. A
/// seed that belongs to another cluster is not redialed; it is only reported as a problem.
struct BlockedSeeds<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The plan to dial a seed again until its obstacle has gone.
  struct Redial: Sendable {
    /// The name of the blocked node; nil if it is unknown.
    let name: String?
    /// The latest decision about the seed; nil while the seed is down.
    var verdict: JoinVerdict?
    /// The time since which the seed has had its current obstacle.
    let since: Instant
    /// The time of the next dial; nil while a dial is in progress.
    var due: Instant?
  }

  struct Record: Sendable {
    let seed: Seed
    var origins: Set<SeedOrigin>
    let result: DialResult
    /// The time of the last dial that a lookup or an operator caused. Redials do not change this time.
    let dialedAt: Instant
    /// The plan for dialing the seed again; nil if the seed belongs to another cluster, because such a seed is not
    /// redialed.
    var redial: Redial?
    /// The origins that have started a new lookup, and have not found this seed again yet.
    var unconfirmed: Set<SeedOrigin> = []
  }

  /// The maximum number of seeds to redial, and also the maximum number of seeds of other clusters. Seeds that do not
  /// fit are left to the next lookup.
  private static var limit: Int { 16 }
  /// How long redials of a seed continue after the last dial that a lookup or an operator caused.
  private static var redialTime: Duration { .seconds(900) }
  private static var pauseAfterFailure: Duration { .seconds(5) }

  private var records: [HostPort: Record] = [:]

  subscript(_ seed: Seed) -> Record? { records[seed.endpoint] }

  // This property is read on every event. It uses a closure because, in a generic type, a key path would be built again
  // on each call.
  private var redials: [Redial] { records.values.compactMap { $0.redial } }

  var hasRedials: Bool { !redials.isEmpty }
  var isDialing: Bool { redials.contains { $0.due == nil } }
  var dialedSeeds: [Seed] { records.values.filter { $0.redial != nil && $0.redial?.due == nil }.map(\.seed) }
  var nextDial: Instant? { redials.compactMap { $0.due }.min() }

  /// Whether a blocked seed that an entry has found is answering, and is expected to be joined soon.
  var awaitsEntry: Bool {
    records.values.filter { $0.origins != [.savedPeers] }.compactMap(\.redial?.verdict).contains { verdict in
      if case .serversMayReturn = verdict.obstacle { false } else { verdict.rule != .onlyStranger }
    }
  }

  /// Whether a seed is blocked only until its cluster releases a node name, or notices that a server has failed.
  var awaitsCluster: Bool {
    redials.contains { redial in
      switch redial.verdict?.obstacle {
      case .duplicateName(_, _, bothAnswer: false), .formerOwner, .silentServer: true
      default: false
      }
    }
  }

  /// Returns whether a blocked seed is still starting up, and has been doing so for less than 10 s. A seed that takes
  /// longer may never finish.
  func awaitsStart(at now: Instant) -> Bool {
    redials.contains { $0.verdict?.rule == .unfinishedStart && $0.since.duration(to: now) < .seconds(10) }
  }

  /// Returns the name conflicts and the seeds of other clusters as faults. A seed of another cluster is reported only
  /// if it was dialed within the last `lifetime`.
  func faults(at now: Instant, lifetime: Duration) -> [Finding] {
    records.values.sorted { $0.seed.isOrdered(before: $1.seed) }.compactMap { record in
      if case .duplicateName(let own, let other, bothAnswer: true) = record.redial?.verdict?.obstacle {
        return .nameConflict(own.name, at: own.endpoint, and: other.endpoint)
      }
      guard record.redial == nil, record.dialedAt.duration(to: now) < lifetime else { return nil }
      let seed = record.seed.endpoint
      var finding = record.result.fault?.finding(of: "\(seed)", about: [.node(seed)])
      // While an operator is changing the entries, they may briefly find two clusters.
      finding?.delay = .seconds(20)
      return finding
    }
  }

  // MARK: - Dials

  /// Records the outcome of a dial. `origins` is empty for a redial. Returns true if the seed is blocked for a new
  /// reason.
  mutating func record(_ outcome: SeedOutcome, _ verdict: JoinVerdict?, from origins: [SeedOrigin], at now: Instant)
    -> Bool
  {
    let endpoint = outcome.seed.endpoint
    // All seeds of another cluster fail for the same reason, so that reason counts as new only for the first of them.
    let isKnown = records.values.contains {
      $0.result == outcome.dialResult && ($0.redial == nil || $0.seed.endpoint == endpoint)
    }
    var former = records.removeValue(forKey: endpoint)
    var record = Record(
      seed: outcome.seed, origins: Set(origins).union(former?.origins ?? []), result: outcome.dialResult,
      dialedAt: origins.isEmpty ? former?.dialedAt ?? now : now, unconfirmed: former?.unconfirmed ?? [])
    switch (verdict, verdict?.answer, outcome.dialResult) {
    case (let verdict?, .wait, _):
      let since = former?.redial?.verdict?.answer == verdict.answer ? former?.redial?.since : nil
      record.redial = Redial(
        name: verdict.name, verdict: verdict, since: since ?? now, due: now.advanced(by: verdict.pause))
    case (_, _, .otherCluster): record.origins.subtract([.savedPeers, .command])
    case (_, .refuse, _), (_, _, .joined), (_, _, .thisNode): return false
    default:
      // A blocked seed that is down may be restarting, so keep redialing it. Clear its verdict in the meantime, so that
      // its obstacle does not delay other seeds.
      former?.redial?.due = now.advanced(by: Self.pauseAfterFailure)
      if outcome.dialResult != .notNeeded { former?.redial?.verdict = nil }
      if former?.redial != nil || outcome.dialResult == .notNeeded { records[endpoint] = former }
      return false
    }
    return insert(record) && !isKnown
  }

  /// Stores a record, and returns whether it was stored.
  ///
  /// At the limit, a seed of another cluster replaces the oldest record of that kind, but a new seed to redial is
  /// dropped.
  private mutating func insert(_ record: Record) -> Bool {
    if record.origins.isEmpty { return false }
    let sameKind = records.values.filter { ($0.redial == nil) == (record.redial == nil) }
    if sameKind.count >= Self.limit {
      guard record.redial == nil, let oldest = sameKind.min(by: { $0.dialedAt < $1.dialedAt }) else { return false }
      records[oldest.seed.endpoint] = nil
    }
    records[record.seed.endpoint] = record
    return true
  }

  /// Returns the blocked seeds to redial now. A redial that would interfere with the dials of `queue` is delayed by 250
  /// ms.
  mutating func takeDue(beside queue: SeedQueue, at now: Instant) -> [Seed] {
    let due = records.values.filter { $0.redial?.due.map { $0 <= now } == true }
    var seeds: [Seed] = []
    for record in due.sorted(by: { $0.seed.isOrdered(before: $1.seed) }) {
      let endpoint = record.seed.endpoint
      if record.dialedAt.duration(to: now) >= Self.redialTime {
        records[endpoint] = nil
      } else if Self.mustYield(record, to: queue) {
        records[endpoint]?.redial?.due = now.advanced(by: .milliseconds(250))
      } else {
        records[endpoint]?.redial?.due = nil
        seeds.append(record.seed)
      }
    }
    return seeds
  }

  private static func mustYield(_ record: Record, to queue: SeedQueue) -> Bool {
    if !queue.origins(ofDialed: record.seed).isEmpty { return true }
    // Let the queued seeds answer first, because one of them may belong to an established cluster. New servers must not
    // join each other and form a second cluster in the meantime.
    let isSecondChoice = record.redial?.verdict?.side.map { !$0.isCluster || $0.isLastResort } ?? false
    let wasDown = record.redial?.verdict == nil
    return (isSecondChoice || wasDown) && queue.hasUnfinishedSeeds
  }

  // MARK: - What the entries still find

  mutating func beginLookup(of entry: Int) {
    // Iterate over a copy of the keys. Iterating over the dictionary itself would copy the set in each record.
    for seed in Array(records.keys) { records[seed]?.unconfirmed.insert(.entry(entry)) }
  }

  mutating func confirm(_ page: [Seed], from entry: Int, joinPort: UInt16?) {
    if records.isEmpty { return }
    for seed in page { records[HostPort(seed.address, port: seed.port ?? joinPort)]?.unconfirmed.remove(.entry(entry)) }
  }

  /// Ends a successful lookup. Removes the blocked seeds that the entry no longer finds, unless they have another
  /// origin.
  mutating func completeLookup(of entry: Int) {
    for seed in Array(records.keys) where records[seed]?.unconfirmed.contains(.entry(entry)) == true {
      records[seed]?.origins.remove(.entry(entry))
    }
    records = records.filter { !$0.value.origins.isEmpty }
  }

  /// Handles a reload. Keeps only the seeds to redial whose origin still exists. Those seeds are due at once, because
  /// the reload has canceled all dials.
  mutating func reload(at now: Instant, newOrigin: (SeedOrigin) -> SeedOrigin?) {
    for (seed, var record) in records {
      record.origins = Set(record.origins.compactMap(newOrigin))
      record.unconfirmed = []
      record.redial?.due = now
      records[seed] = record.redial == nil || record.origins.isEmpty ? nil : record
    }
  }

  /// Removes each seed that was recorded as belonging to another cluster, but is now a member of this cluster.
  mutating func forgetOtherClusters(where isMember: (HostPort) -> Bool) {
    if !records.isEmpty { records = records.filter { $0.value.redial != nil || !isMember($0.key) } }
  }
}
