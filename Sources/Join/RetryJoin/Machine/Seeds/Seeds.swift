import HashTreeCollections
import JoinMembership
import JoinPrimitives

/// Decides which seeds are dialed or probed, and when. Drivers do not keep seeds to retry them on their own.
///
/// Different facts about a seed stay valid for different times, so each kind of fact has its own collection:
///
/// | a seed is | in | until |
/// |---|---|---|
/// | queued, being dialed, postponed or finished | `queue` | the first report after it is finished |
/// | down | `down` | the next search |
/// | blocked by a rule | `blocked` | its obstacle has gone, or lookups no longer find it |
/// | dialed recently by a rejoin check | `recentResults` | the rejoin interval is over, or a member is lost |
///
/// A lookup may queue a seed that is also in `blocked`. While the queue is dialing that seed, `blocked` does not dial
/// it.
struct Seeds<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  private var queue: SeedQueue = .init()
  private var down: DownSeeds<Instant>
  private var blocked: BlockedSeeds<Instant> = .init()
  private var recentResults: [HostPort: (until: Instant, result: DialResult)] = [:]
  /// The addresses of the live members, which a rejoin check does not dial.
  private var members: TreeSet<HostPort> = []
  private var gatherEnd: Instant?
  private var nextPortPoll: Instant?
  /// The time since which at least one seed has been postponed; nil if no seed is postponed.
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
    // The timer `patience` needs no action here, because `settle` runs after every event and dials the postponed seeds.
    default: return []
    }
  }

  /// Dials the postponed seeds once all other seeds have answered, or once the maximum wait for those answers is over.
  mutating func settle(for goal: SearchGoal, expectsSeeds: Bool, at now: Instant) -> [RetryJoinAction] {
    if goal == .nothing || goal == .attempt && !down.probesDuringAttempts { down.stopProbes() }
    guard let patience = queue.patience, let end = postponedAt?.advanced(by: patience) else {
      postponedAt = nil
      patienceEnd = nil
      return []
    }
    patienceEnd = now < end ? end : nil
    // A seed that is being probed counts as not having answered yet. Otherwise, this node would join the cluster that
    // answers fastest instead of the best cluster.
    let hasReadOthers = !expectsSeeds && !queue.isDialing && down.expected.isEmpty
    return hasReadOthers || now >= end ? Self.dial(queue.releasePostponedSeeds()) : []
  }

  // MARK: - Beginning and end of a search

  /// Begins an attempt. Drops the queued seeds, which may be out of date, except those of the given entries.
  ///
  /// - Parameters:
  ///   - running: the entries whose lookups are still running.
  ///   - skipped: the entries that the attempt does not look up. Their results stay.
  ///   - probes: whether seeds are also probed during the attempt, which another entry may make long.
  mutating func beginAttempt(running: Set<Int>, skipping skipped: Set<Int>, probes: Bool, at now: Instant) {
    down.probesDuringAttempts = probes
    queue.removeUndialedSeeds(except: .ofEntries(running.union(skipped)))
    down.reset { !$0.isEntry(in: skipped) }
    queue.restart { !$0.isEntry(in: skipped) }
    gather(at: now)
  }

  /// Forgets the results of some entries, so that their next lookup dials their seeds again.
  mutating func restart(_ entries: Set<Int>) {
    down.reset { $0.isEntry(in: entries) }
    queue.restart { $0.isEntry(in: entries) }
  }

  mutating func beginWithoutLookups() {
    down.reset()
    queue.restart { _ in true }
  }

  mutating func beginCheck(probingUntil end: Instant?, at now: Instant) {
    down.reset(probingUntil: end)
    recentResults = recentResults.filter { now < $0.value.until }
    queue.restart { _ in true }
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

  /// Drops all postponed seeds. Returns true if any seed was postponed.
  mutating func dropPostponedSeeds() -> Bool {
    defer { queue.removePostponedSeeds() }
    return queue.patience != nil
  }

  /// Adds the results of the seeds to `report`, and removes the finished seeds unless `keepsResults` is true.
  mutating func complete(_ report: inout AttemptReport, of entries: [LoopEntry], keepsResults: Bool) {
    report.peers = queue.peers
    report.seeds = counts
    report.hasOtherCluster = hasOtherCluster
    report.assumedPort = queue.assumedPort(among: entries)
    if !keepsResults { queue.removeFinishedSeeds() }
  }

  /// Forgets the seeds after a reload. Keeps only the blocked seeds that will be dialed again and whose origin still
  /// exists.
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

  /// Returns a function that gives the known result for an address, so that a rejoin check need not dial it. Results
  /// are known for live members and for recently dialed seeds.
  private func knownResult(for goal: SearchGoal) -> (HostPort) -> DialResult? {
    guard case .rejoinCheck = goal else { return { _ in nil } }
    return { [members, recentResults] in members.contains($0) ? .joined(name: nil) : recentResults[$0]?.result }
  }

  /// Schedules the queued seeds to be dialed 10 ms from now, so that the seeds of several entries are shuffled
  /// together. Otherwise, all nodes of a cluster could dial the same seed first.
  private mutating func gather(at now: Instant) {
    if queue.hasQueuedSeeds, gatherEnd == nil { gatherEnd = now.advanced(by: .milliseconds(10)) }
  }

  /// Asks for the join port once per second, for as long as seeds without a port are waiting for it.
  private mutating func pollJoinPort(at now: Instant) {
    if queue.local != nil, queue.hasPortlessSeeds, nextPortPoll == nil { nextPortPoll = now.advanced(by: .seconds(1)) }
  }

  // MARK: - Dials and probes

  /// Dials as many queued seeds as the limit allows. Does nothing while `gather` is still collecting seeds.
  mutating func dial(using random: inout SeededGenerator) -> [RetryJoinAction] {
    gatherEnd == nil ? Self.dial(queue.next(using: &random)) : []
  }

  private static func dial(_ seeds: [Seed]) -> [RetryJoinAction] { seeds.isEmpty ? [] : [.dial(seeds)] }

  /// Postpones a dialed seed or queues it again, if its outcome calls for that. Returns true in both cases, which means
  /// that the outcome is not final.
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

  /// Stores the result of a dial, so that rejoin checks before `end` can reuse it. Does not store a result that may
  /// change soon.
  mutating func keepResult(_ outcome: SeedOutcome, _ verdict: JoinVerdict?, until end: Instant) {
    if case .failed = outcome.dialResult, verdict?.obstacle != nil { return }
    if outcome.dialResult != .notNeeded { recentResults[outcome.seed.endpoint] = (end, outcome.dialResult) }
  }

  mutating func finishDial(
    _ outcome: SeedOutcome, _ verdict: JoinVerdict?, for goal: SearchGoal, at now: Instant,
    using random: inout SeededGenerator
  ) -> [RetryJoinAction] {
    let lackedPeer = queue.origins(ofDialed: outcome.seed).contains { queue.isWanted($0, by: .ofEntriesWithoutPeer) }
    let origins = queue.finish(outcome)
    if verdict?.obstacle == nil { down.add(outcome, from: origins, for: goal, at: now, using: &random) }
    if outcome.dialResult.isJoined, goal.isJoined, lackedPeer { queue.removeUndialedSeeds(except: goal.wantedSeeds) }
    return updateBlock(outcome, verdict, from: origins, for: goal, at: now)
  }

  /// Records the outcome of a dial that a manual join has made. If the seed is blocked, the loop dials it again later.
  mutating func adopt(_ outcome: SeedOutcome, _ verdict: JoinVerdict, for goal: SearchGoal, at now: Instant)
    -> [RetryJoinAction]
  {
    updateBlock(outcome, verdict, from: [.command], for: goal, at: now)
  }

  /// Blocks or unblocks a seed after a dial, and returns the actions that log the change.
  ///
  /// `origins` is empty if the seed was dialed again only because it was blocked.
  private mutating func updateBlock(
    _ outcome: SeedOutcome, _ verdict: JoinVerdict?, from origins: [SeedOrigin], for goal: SearchGoal, at now: Instant
  ) -> [RetryJoinAction] {
    let endpoint = outcome.seed.endpoint
    let wasRedial = origins.isEmpty && blocked[outcome.seed]?.redial != nil
    let isNew = blocked.record(outcome, verdict, from: origins, at: now)
    switch outcome.dialResult {
    case .joined(let name) where wasRedial:
      let peer = AttemptReport.Peer(name: name, endpoint: endpoint)
      if !goal.isJoined { queue.add(peer) }
      return [.reportAwaited(peer)]
    // The seed is now a member, so the two clusters may have merged during the dial. Forget the conflict here, because
    // rejoin checks do not dial members and so would never clear it.
    case .otherCluster where members.contains(endpoint):
      blocked.forgetOtherClusters { $0 == endpoint }
      return []
    case .otherCluster(let fault) where wasRedial: return [.warn(.awaitedSeedFailed(endpoint, fault))]
    // Warn only if this node has joined. A failed attempt logs the causes of its seeds, but a rejoin check does not.
    case .otherCluster(let fault): return isNew && goal.isJoined ? [.warn(.otherCluster(endpoint, fault))] : []
    case .failed(let fault) where isNew: return [.warn(.blockedSeed(endpoint, fault))]
    default: return []
    }
  }

  /// Records the result of a probe. Returns true if the seed is queued to be dialed again.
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
  var countsOfEntries: [SeedCounts] { queue.countsOfEntries }
  var hasOtherCluster: Bool { queue.hasOtherCluster }
  var hasFoundThisNode: Bool { queue.hasFoundThisNode }
  var hasRedials: Bool { blocked.hasRedials }
  var awaitsEntry: Bool { blocked.awaitsEntry }
  var awaitsCluster: Bool { blocked.awaitsCluster }

  func awaitsStart(at now: Instant) -> Bool { blocked.awaitsStart(at: now) }
  func faults(at now: Instant, lifetime: Duration) -> [Finding] { blocked.faults(at: now, lifetime: lifetime) }
  func result(of entry: Int) -> SeedCounts? { queue.result(of: .entry(entry)) }
  func wantsSeeds(of entry: Int, for goal: SearchGoal) -> Bool { queue.isWanted(.entry(entry), by: goal.wantedSeeds) }
  func hasUnfinishedSeeds(of entry: Int) -> Bool { queue.hasUnfinishedSeeds(of: .entry(entry)) }
  func waitingOrigins(of seed: Seed) -> [SeedOrigin] { queue.waitingOrigins(of: seed) }
  func assumedPort(among entries: [LoopEntry]) -> AssumedPort? { queue.assumedPort(among: entries) }
  func isInSearch(_ endpoint: HostPort) -> Bool { queue.contains(endpoint) }

  func isMember(_ address: HostPort) -> Bool {
    members.contains(HostPort(host: address.host, port: address.port ?? joinPort))
  }

  /// Returns whether a seed is being dialed as a retry of a blocked seed, and not because a search has queued it.
  func isRedial(of seed: Seed) -> Bool { queue.origins(ofDialed: seed).isEmpty && blocked[seed] != nil }

  /// Returns why a seed is being dialed.
  func source(of seed: Seed) -> JoinTerms.Source {
    let blockedFor = blocked[seed]?.origins ?? []
    let queuedFor = Set(queue.origins(ofDialed: seed))
    if blockedFor.contains(.command) { return .command }
    return (queuedFor.isEmpty ? blockedFor : queuedFor) == [.savedPeers] ? .memory : .entry
  }

  /// Fills in the join terms that depend on the state of the other seeds, and on earlier dials of `seed`.
  func complete(_ terms: inout JoinTerms, for seed: Seed, at now: Instant) {
    terms.mayPostpone = queue.mayPostpone(seed)
    terms.openSeeds = queue.openSample + down.expected
    guard let redial = blocked[seed]?.redial else { return }
    // Accept only the node that was blocked at this address. A different node there may be joined only if a lookup has
    // found the address.
    if isRedial(of: seed) || terms.source == .command { terms.name = redial.name }
    if terms.source == .command { terms.allowsMerge = redial.verdict?.allowsMerge == true }
    if isRedial(of: seed) { terms.lastObstacle = redial.verdict?.obstacle }
    terms.wait = redial.verdict?.rule.map { ($0, redial.since.duration(to: now)) }
  }
}
