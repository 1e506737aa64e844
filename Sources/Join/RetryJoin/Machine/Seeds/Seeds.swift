import HashTreeCollections
import JoinMembership
import JoinPrimitives

/// Decides which seeds are dialed or probed, and when. No driver keeps a seed for itself.
///
/// What is known about an address lasts for different times, so each kind has its own list:
///
/// | a seed is | in | until |
/// |---|---|---|
/// | queued, being dialed, postponed or finished | `queue` | the first report after it is finished |
/// | down | `down` | the next search |
/// | blocked by a rule | `blocked` | its obstacle has gone, or lookups no longer find it |
/// | tried lately by a rejoin check | `recentResults` | the rejoin interval is over, or a member is lost |
///
/// A lookup may queue a seed that is blocked. It is then dialed only once.
struct Seeds<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  private var queue: SeedQueue = .init()
  private var down: DownSeeds<Instant>
  private var blocked: BlockedSeeds<Instant> = .init()
  private var recentResults: [HostPort: (until: Instant, result: SeedOutcome.Result)] = [:]
  /// The addresses of the live members, which a rejoin check does not dial.
  private var members: TreeSet<HostPort> = []
  private var gatherEnd: Instant?
  private var nextPortPoll: Instant?
  /// Since when seeds have been postponed.
  private var postponedAt: Instant?
  private var patienceEnd: Instant?

  init(canProbe: Bool) {
    down = DownSeeds(canProbe: canProbe)
  }

  var timers: Timers<Instant> {
    [
      .gather: gatherEnd, .localPoll: nextPortPoll, .probe: down.nextProbe, .patience: patienceEnd,
      .redial: blocked.nextDial,
    ]
  }

  mutating func fire(
    _ timer: RetryJoinTimer, for goal: SearchGoal, at now: Instant, using random: inout SeededGenerator
  ) -> [RetryJoinAction] {
    switch timer {
    case .gather:
      gatherEnd = nil
      return dial(using: &random)
    case .localPoll:
      nextPortPoll = nil
      return [.askLocal]
    case .probe:
      let seeds = down.probe(except: goal.isJoined ? members : [], for: goal, at: now, using: &random)
      return seeds.isEmpty ? [] : [.probe(seeds)]
    case .redial: return Self.dial(blocked.takeDue(beside: queue, at: now))
    // The end of the patience matters to `settle`.
    default: return []
    }
  }

  /// Dials postponed seeds once the others have been read, or when their patience is over.
  mutating func settle(for goal: SearchGoal, expectsSeeds: Bool, at now: Instant) -> [RetryJoinAction] {
    if goal == .nothing || goal == .attempt { down.stopProbes() }
    guard let patience = queue.patience, let end = postponedAt?.advanced(by: patience) else {
      postponedAt = nil
      patienceEnd = nil
      return []
    }
    patienceEnd = now < end ? end : nil
    // A running probe counts as an unread seed. Otherwise, the nearest cluster would win.
    let hasReadOthers = !expectsSeeds && !queue.isDialing && down.expected.isEmpty
    return hasReadOthers || now >= end ? Self.dial(queue.releasePostponedSeeds()) : []
  }

  // MARK: - Beginning and end of a search

  /// Of the queued seeds, only those of these running lookups stay. The others may be out of date.
  mutating func beginAttempt(keepingSeedsOf entries: Set<Int>, at now: Instant) {
    down.reset()
    queue.removeUndialedSeeds(except: .ofEntries(entries))
    queue.beginSearch()
    gather(at: now)
  }

  mutating func beginWithoutLookups() {
    down.reset()
    queue.beginSearch()
  }

  mutating func beginCheck(probingUntil end: Instant?, at now: Instant) {
    down.reset(probingUntil: end)
    recentResults = recentResults.filter { now < $0.value.until }
    queue.beginSearch()
  }

  mutating func skipCheck() { down.reset() }

  mutating func beginProbes(at now: Instant, using random: inout SeededGenerator) {
    down.planProbe(for: .betweenAttempts, at: now, using: &random)
  }

  mutating func recordJoin() {
    recentResults = [:]
    down.reset()
    down.stopProbes()
    queue.removeUndialedSeeds(except: .ofEntriesWithoutPeer)
  }

  mutating func stopDialing() {
    queue.removeUndialedSeeds(except: .none)
    queue.removePostponedSeeds()
  }

  /// Returns whether there were any.
  mutating func dropPostponedSeeds() -> Bool {
    defer { queue.removePostponedSeeds() }
    return queue.patience != nil
  }

  /// Adds the results to the report of these entries, and removes the finished seeds.
  mutating func complete(_ report: inout AttemptReport, of entries: [LoopEntry]) {
    report.peers = queue.peers
    report.seeds = counts
    report.hasOtherCluster = hasOtherCluster
    report.assumedPort = queue.assumedPort(among: entries)
    queue.removeFinishedSeeds()
  }

  /// Keeps only the blocked seeds whose origin still exists.
  mutating func reload(for goal: SearchGoal, at now: Instant, newOrigin: (SeedOrigin) -> SeedOrigin?) {
    queue = SeedQueue(local: queue.local)
    down.reset()
    if !goal.isJoined { down.stopProbes() }
    blocked.reload(at: now, newOrigin: newOrigin)
    recentResults = [:]
  }

  // MARK: - What the entries find

  mutating func add(_ page: [Seed], from entry: Int, for goal: SearchGoal, at now: Instant) {
    let knownResult = knownResult(for: goal)
    for seed in page { queue.add(seed, from: .entry(entry), knownResult: knownResult) }
    gather(at: now)
    pollJoinPort(at: now)
  }

  mutating func addSavedPeers(_ peers: [Seed], at now: Instant) {
    for seed in peers { queue.add(seed, from: .savedPeers) }
    gather(at: now)
  }

  mutating func update(_ local: LocalNode, for goal: SearchGoal, at now: Instant) {
    queue.update(local, knownResult: knownResult(for: goal))
    gather(at: now)
    pollJoinPort(at: now)
  }

  mutating func update(members: TreeSet<HostPort>) {
    self.members = members
    blocked.forgetOtherClusters(where: members.contains)
  }

  mutating func beginLookup(of entry: Int) { blocked.beginLookup(of: entry) }
  mutating func confirm(_ page: [Seed], from entry: Int) { blocked.confirm(page, from: entry, joinPort: joinPort) }
  mutating func completeLookup(of entry: Int) { blocked.completeLookup(of: entry) }
  mutating func forgetPeer(of entry: Int) { queue.forgetPeer(of: .entry(entry)) }
  mutating func forgetRecentResults() { recentResults = [:] }

  /// Returns the results that spare a rejoin check a dial: those of live members, and of seeds that were tried lately.
  private func knownResult(for goal: SearchGoal) -> (HostPort) -> SeedOutcome.Result? {
    guard case .rejoinCheck = goal else { return { _ in nil } }
    return { [members, recentResults] in members.contains($0) ? .joined(name: nil) : recentResults[$0]?.result }
  }

  /// Dials queued seeds a moment later, so that those of several entries are dialed in one random order. Otherwise, all
  /// nodes of a cluster could dial the same seed first.
  private mutating func gather(at now: Instant) {
    if queue.hasQueuedSeeds, gatherEnd == nil { gatherEnd = now.advanced(by: .milliseconds(10)) }
  }

  /// Asks for the join port every second while seeds lack it.
  private mutating func pollJoinPort(at now: Instant) {
    if queue.local != nil, queue.hasPortlessSeeds, nextPortPoll == nil { nextPortPoll = now.advanced(by: .seconds(1)) }
  }

  // MARK: - Dials and probes

  /// Dials as many queued seeds as the limit allows, unless more are being gathered.
  mutating func dial(using random: inout SeededGenerator) -> [RetryJoinAction] {
    gatherEnd == nil ? Self.dial(queue.next(using: &random)) : []
  }

  private static func dial(_ seeds: [Seed]) -> [RetryJoinAction] { seeds.isEmpty ? [] : [.dial(seeds)] }

  /// Returns true if the outcome is not final, because the seed is postponed or queued again.
  mutating func putBack(_ outcome: SeedOutcome, _ verdict: JoinVerdict?, for goal: SearchGoal, at now: Instant) -> Bool
  {
    if let verdict, verdict.obstacle == .unreadSeeds, queue.postpone(outcome.seed, verdict) {
      postponedAt = postponedAt ?? now
      return true
    }
    guard goal.isJoined, queue.requeueIfNeeded(outcome) else { return false }
    gather(at: now)
    return true
  }

  /// Lets later rejoin checks reuse a result, unless it may change soon.
  mutating func keepResult(_ outcome: SeedOutcome, _ verdict: JoinVerdict?, until end: Instant) {
    if case .failed = outcome.result, verdict?.obstacle != nil { return }
    if outcome.result != .notNeeded { recentResults[outcome.seed.endpoint] = (end, outcome.result) }
  }

  mutating func finishDial(
    _ outcome: SeedOutcome, _ verdict: JoinVerdict?, for goal: SearchGoal, at now: Instant,
    using random: inout SeededGenerator
  ) -> [RetryJoinAction] {
    let lackedPeer = queue.origins(ofDialed: outcome.seed).contains { queue.isWanted($0, by: .ofEntriesWithoutPeer) }
    let origins = queue.finish(outcome)
    if verdict?.obstacle == nil { down.add(outcome, from: origins, for: goal, at: now, using: &random) }
    if outcome.result.isJoined, goal.isJoined, lackedPeer { queue.removeUndialedSeeds(except: goal.wantedSeeds) }
    return updateBlock(outcome, verdict, from: origins, for: goal, at: now)
  }

  /// Takes over the outcome of a manual join.
  mutating func adopt(_ outcome: SeedOutcome, _ verdict: JoinVerdict, for goal: SearchGoal, at now: Instant)
    -> [RetryJoinAction]
  {
    updateBlock(outcome, verdict, from: [.command], for: goal, at: now)
  }

  /// Blocks or frees a seed, and returns what the log says about that. A redial has no origins.
  private mutating func updateBlock(
    _ outcome: SeedOutcome, _ verdict: JoinVerdict?, from origins: [SeedOrigin], for goal: SearchGoal, at now: Instant
  ) -> [RetryJoinAction] {
    let endpoint = outcome.seed.endpoint
    let wasRedial = origins.isEmpty && blocked[outcome.seed]?.redial != nil
    let isNew = blocked.record(outcome, verdict, from: origins, at: now)
    let text = "\(endpoint): \(outcome.result.explanation)"
    switch outcome.result {
    case .joined(let name) where wasRedial:
      let peer = AttemptReport.Peer(name: name, endpoint: endpoint)
      if !goal.isJoined { queue.add(peer) }
      return [.reportAwaited(peer)]
    // The clusters may have merged during the dial, and no check dials a member again.
    case .otherCluster where members.contains(endpoint):
      blocked.forgetOtherClusters { $0 == endpoint }
      return []
    case .otherCluster where wasRedial: return [.warn("awaited seed failed | \(text)")]
    // The report of a failed attempt is a warning itself, but not that of a rejoin check.
    case .otherCluster: return isNew && goal.isJoined ? [.warn("other cluster found | \(text)")] : []
    default: return isNew ? [.warn("waiting for a seed | \(text)")] : []
    }
  }

  /// Returns whether the seed is queued again.
  mutating func finishProbe(of seed: Seed, isUp: Bool, for goal: SearchGoal, at now: Instant) -> Bool {
    guard let origins = down.finishProbe(of: seed, isUp: isUp, for: goal, at: now) else { return false }
    if goal.isJoined, members.contains(seed.endpoint) { return false }
    queue.addAgain(seed, from: origins)
    gather(at: now)
    return true
  }
}

// MARK: - Questions

extension Seeds {
  var joinPort: UInt16? { queue.local?.joinPort }
  var hasQueuedSeeds: Bool { queue.hasQueuedSeeds }
  var hasUnfinishedSeeds: Bool { queue.hasUnfinishedSeeds }
  var isDialing: Bool { queue.isDialing || blocked.isDialing }
  var dialed: Set<Seed> { Set(queue.dialedSeeds + blocked.dialedSeeds) }
  var counts: SeedCounts { queue.counts }
  var countsOfEntries: SeedCounts { queue.counts { $0 != .savedPeers } }
  var hasOtherCluster: Bool { queue.hasOtherCluster }
  var hasFoundThisNode: Bool { queue.hasFoundThisNode }
  var hasRedials: Bool { blocked.hasRedials }
  var awaitsEntry: Bool { blocked.awaitsEntry }
  var awaitsCluster: Bool { blocked.awaitsCluster }

  func awaitsStart(at now: Instant) -> Bool { blocked.awaitsStart(at: now) }
  func faults(at now: Instant, lifetime: Duration) -> [Finding] { blocked.faults(at: now, lifetime: lifetime) }
  func result(of entry: Int) -> SeedCounts? { queue.result(of: .entry(entry)) }
  func wantsSeeds(of entry: Int, for goal: SearchGoal) -> Bool { queue.isWanted(.entry(entry), by: goal.wantedSeeds) }
  func isInSearch(_ endpoint: HostPort) -> Bool { queue.contains(endpoint) }

  func isMember(_ address: HostPort) -> Bool {
    members.contains(HostPort(host: address.host, port: address.port ?? joinPort))
  }

  /// Returns whether a seed is dialed only because it is blocked.
  func isRedial(of seed: Seed) -> Bool { queue.origins(ofDialed: seed).isEmpty && blocked[seed] != nil }

  /// Returns why a seed is being dialed.
  func source(of seed: Seed) -> JoinTerms.Source {
    let blockedFor = blocked[seed]?.origins ?? []
    let queuedFor = Set(queue.origins(ofDialed: seed))
    if blockedFor.contains(.command) { return .command }
    return (queuedFor.isEmpty ? blockedFor : queuedFor) == [.savedPeers] ? .memory : .entry
  }

  /// Adds what the other seeds, and the earlier dials of this one, mean for its dial.
  func complete(_ terms: inout JoinTerms, for seed: Seed, at now: Instant) {
    terms.mayPostpone = queue.mayPostpone(seed)
    terms.openSeeds = queue.openSample + down.expected
    guard let redial = blocked[seed]?.redial else { return }
    // Only a lookup can say that another node at this address is wanted too.
    if isRedial(of: seed) || terms.source == .command { terms.name = redial.name }
    if isRedial(of: seed) { terms.lastObstacle = redial.verdict?.obstacle }
    terms.wait = redial.verdict?.rule.map { ($0, redial.since.duration(to: now)) }
  }
}
