import HashTreeCollections
import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// The work of an attempt or a rejoin check. It passes what the entries find to the seeds, and remembers the results.
///
/// Lookups and dials outlast the search that began them, and are not started a second time meanwhile.
struct Search<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The use of the peers file, which is read at most once in each search.
  enum SavedPeers: Sendable { case unused, requested, read }

  /// Whether the driver notices another node at the address of a former member.
  private let checksSeeds: Bool
  private(set) var entries: Entries<Instant>
  private(set) var seeds: Seeds<Instant>
  private(set) var memory: LoopMemory<Instant>
  private(set) var survey: SeedSurvey = .init()
  private(set) var startedAt: Instant
  private(set) var savedPeers: SavedPeers = .unused
  /// Whether the driver has recovered, or its program has restarted, since the search began.
  private(set) var isOutdated: Bool = false
  private(set) var lastReport: AttemptReport?
  private(set) var counters: RetryJoinCounters = .init()

  init(_ entries: [LoopEntry], canProbe: Bool, checksSeeds: Bool, at now: Instant) {
    self.checksSeeds = checksSeeds
    self.entries = Entries(entries)
    seeds = Seeds(canProbe: canProbe)
    memory = LoopMemory(at: now)
    startedAt = now
  }

  func timers(for goal: SearchGoal) -> Timers<Instant> {
    seeds.timers + [.save: memory.nextSave, .lookupRetry: goal.isJoined ? entries.nextRetry : nil]
  }

  mutating func fire(
    _ timer: RetryJoinTimer, for goal: SearchGoal, at now: Instant, using random: inout SeededGenerator
  ) -> [RetryJoinAction] {
    switch timer {
    case .save: [memory.save(at: now)]
    case .lookupRetry:
      entries.takeDueRetries(at: now).flatMap { startLookup(of: $0, isRetry: true, for: goal, at: now) }
    default: seeds.fire(timer, for: goal, at: now, using: &random)
    }
  }

  /// Does what any event may have made possible.
  mutating func settle(for goal: SearchGoal, at now: Instant) -> [RetryJoinAction] {
    let dials = seeds.settle(for: goal, expectsSeeds: expectsSeeds, at: now)
    return dials + (memory.takeMergeWarning().map { [.warn($0)] } ?? [])
  }

  // MARK: - Beginning and end

  /// Looks up every entry that is neither held nor still running.
  mutating func beginAttempt(at now: Instant) -> [RetryJoinAction] {
    memory.refresh(at: now)
    restart(at: now)
    seeds.beginAttempt(keepingSeedsOf: entries.running, at: now)
    return [.askLocal] + startLookups(for: .attempt, at: now)
  }

  mutating func beginWithoutLookups(at now: Instant) -> [RetryJoinAction] {
    memory.refresh(at: now)
    restart(at: now)
    seeds.beginWithoutLookups()
    return [.askLocal] + readSavedPeers(for: .betweenAttempts)
  }

  mutating func beginCheck(probingUntil end: Instant?, for goal: SearchGoal, at now: Instant) -> [RetryJoinAction] {
    memory.refresh(at: now)
    restart(at: now)
    seeds.beginCheck(probingUntil: end, at: now)
    return [.askLocal] + startLookups(for: goal, at: now)
  }

  /// Forgets what holds for only one search.
  mutating func restart(at now: Instant) {
    startedAt = now
    savedPeers = .unused
    isOutdated = false
  }

  mutating func outdate() {
    isOutdated = true
    seeds.forgetRecentResults()
  }

  /// Records the first join, which has happened while the search had this goal.
  mutating func recordJoin(for goal: SearchGoal) {
    // The driver has recovered in time for all dials. A second first attempt would join what appears after the start.
    if goal == .attempt, isOutdated, seeds.counts.failed.isEmpty { isOutdated = false }
    seeds.recordJoin()
  }

  /// Adds the results of the entries and seeds to a report, and removes the finished seeds. Returns warnings.
  mutating func complete(_ report: inout AttemptReport, for goal: SearchGoal, at now: Instant) -> [RetryJoinAction] {
    if report.conclusion != .finishedLate { report.entries = entries.all.map { $0.reported(at: now) } }
    seeds.complete(&report, of: entries.all.map(\.entry))
    lastReport = report
    counters.count(report.conclusion)
    // Other entries would hide the mistake of a query that finds nothing.
    let hasWorkingEntry = goal.isJoined || report.conclusion == .alone && report.seeds.thisNode > 0
    return hasWorkingEntry ? entries.warnOfEmptyQueries() : []
  }

  mutating func giveUp(failures: Int, elapsed: Duration, isOneShot: Bool, at now: Instant) -> RetryJoinAction {
    counters.exhaustions += 1
    let reasons = entries.all.map { RetryJoinExhausted.Reason($0.reported(at: now)) }
    let results = lastReport.map { AttemptLine.describe($0.seeds) } ?? ""
    return .giveUp(
      RetryJoinExhausted(
        attempts: failures, elapsed: elapsed, reasons: reasons, seeds: results, isOneShot: isOneShot,
        seedRemedies: lastReport.map(AttemptLine.seedRemedies) ?? []))
  }

  /// Replaces the entries after their lookups and dials were cancelled. Returns whether they ask for other machines.
  mutating func reload(
    _ new: [LoopEntry], among liveMembers: Int, for goal: SearchGoal, at now: Instant,
    using random: inout SeededGenerator
  ) -> Bool {
    let change = entries.reload(new, among: liveMembers, at: now, using: &random)
    seeds.reload(for: goal, at: now) { origin in
      switch origin {
      case .entry(let index): change.newIndices[index].map(SeedOrigin.entry)
      case .savedPeers: change.hasNewEntries ? nil : origin
      case .command: origin
      }
    }
    // A removed entry may have brought the members that have gone since.
    if change.hasNewEntries { memory.forgetPeers() }
    memory.refresh(at: now)
    survey = SeedSurvey()
    lastReport = nil
    restart(at: now)
    return change.hasNewEntries
  }

  // MARK: - Lookups

  private mutating func startLookups(for goal: SearchGoal, at now: Instant) -> [RetryJoinAction] {
    // A lookup that still runs does not deliver its earlier pages again.
    if entries.running.isEmpty { survey.beginLookups() }
    entries.cancelRetries()
    return entries.all.indices.flatMap { startLookup(of: $0, for: goal, at: now) }
  }

  private mutating func startLookup(of index: Int, isRetry: Bool = false, for goal: SearchGoal, at now: Instant)
    -> [RetryJoinAction]
  {
    seeds.forgetPeer(of: index)
    switch entries.startLookup(of: index, isRetry: isRetry, at: now) {
    case .stillRunning: return []
    case .held: return readSavedPeers(for: goal)
    case .started:
      seeds.beginLookup(of: index)
      return [.startLookup(index)]
    }
  }

  mutating func receive(_ page: [Seed], from index: Int, for goal: SearchGoal, at now: Instant) {
    guard isLookingUp(index) else { return }
    // A page that was worth its request is dialed even after the join, since it may have another part of the cluster.
    if entries.receivePage(of: page.count, from: index) { seeds.forgetPeer(of: index) }
    seeds.confirm(page, from: index)
    survey.findServers(of: memory.clusters) { [joinPort = seeds.joinPort] server in
      page.contains { $0.address == server.address && ($0.port ?? joinPort ?? server.port) == server.port }
    }
    if seeds.wantsSeeds(of: index, for: goal), !entries.all[index].isRetry {
      seeds.add(page, from: index, for: goal, at: now)
    } else {
      entries.recordDroppedSeeds(of: [index])
    }
  }

  mutating func finishLookup(
    of index: Int, with report: EntryReport, for goal: SearchGoal, at now: Instant, using random: inout SeededGenerator
  ) -> [RetryJoinAction] {
    let wasRetry = entries.all[index].isRetry
    counters.count(report)
    var actions = entries.warn(of: report.warnings, from: index)
    if report.error != nil { actions += readSavedPeers(for: goal) }
    actions += entries.finishLookup(of: index, with: report, at: now, using: &random)
    if report.error == nil, !report.hasSkippedPages { seeds.completeLookup(of: index) }
    if entries.running.isEmpty, !wasRetry {
      survey.keep(afterFailure: !entries.haveAllAnswered, where: seeds.isInSearch)
    }
    if goal.isJoined { actions += entries.warnOfEmptyQueries() }
    // This lookup dropped seeds while none were wanted. The current attempt needs them.
    if goal == .attempt, entries.all[index].hasDroppedSeeds { actions += startLookup(of: index, for: goal, at: now) }
    return actions
  }

  /// Returns whether this node must take part in the rejoin check that is due, because of one of its own entries.
  mutating func takeNeedForCheck() -> Bool {
    // The rest of a list that has brought no peer may have another part of the cluster, and no other node this entry.
    let mayMissSeeds = entries.takeUnreadLists().contains { seeds.wantsSeeds(of: $0, for: .betweenChecks) }
    return mayMissSeeds || entries.all.contains(where: \.hasEndedOutage)
  }

  mutating func expectPage(from index: Int) { entries.expectPage(from: index) }
  mutating func repeatRunningLookups() { entries.recordDroppedSeeds(of: entries.running) }
  mutating func forgetOutages() { entries.forgetOutages() }

  mutating func planRetries(isSentinel: Bool, at now: Instant, using random: inout SeededGenerator) {
    entries.planRetries(isSentinel: isSentinel, at: now, using: &random)
  }

  // MARK: - Saved peers

  mutating func readSavedPeers(for goal: SearchGoal) -> [RetryJoinAction] {
    guard goal.wantedSeeds == .all, savedPeers == .unused else { return [] }
    savedPeers = .requested
    return [.readSavedPeers]
  }

  /// Reads the saved peers at the end of an attempt, since the entries may not know the members' present addresses.
  mutating func fallBackOnSavedPeers() -> [RetryJoinAction] {
    guard hasFinishedLookups, checksSeeds, !memory.clusters.peers.isEmpty, !seeds.awaitsEntry else { return [] }
    return readSavedPeers(for: .attempt)
  }

  mutating func receiveSavedPeers(_ peers: [Seed], for goal: SearchGoal, at now: Instant) {
    savedPeers = .read
    guard goal.wantedSeeds == .all else { return }
    let remembered = checksSeeds ? memory.clusters.peers.compactMap(Seed.init(saved:)) : []
    seeds.addSavedPeers(peers + remembered.sorted { $0.isOrdered(before: $1) }, at: now)
  }

  // MARK: - Seeds

  mutating func finishDial(
    _ outcome: SeedOutcome, _ verdict: JoinVerdict?, for goal: SearchGoal, at now: Instant,
    using random: inout SeededGenerator
  ) -> [RetryJoinAction] {
    let exchange = ExchangeResult(outcome.result, verdict)
    // The verdict may be the first news of a restart, after which a rejoin check lacks the seeds that it has skipped.
    if goal.isJoined, let run = verdict?.run, run > memory.run.number { isOutdated = true }
    if seeds.source(of: outcome.seed) == .entry {
      survey.record(exchange, of: outcome.seed.endpoint, memory: memory.clusters)
    }
    if seeds.putBack(outcome, verdict, for: goal, at: now) { return [] }

    if outcome.result.isJoined || !seeds.isRedial(of: outcome.seed) { counters.count(outcome.result) }
    if verdict != nil { memory.refresh(after: exchange, at: now) }
    if case .rejoinCheck(let lifetime?) = goal {
      seeds.keepResult(outcome, verdict, until: startedAt.advanced(by: lifetime))
    }
    return seeds.finishDial(outcome, verdict, for: goal, at: now, using: &random)
  }

  /// Takes over the outcome of a manual join.
  mutating func adopt(_ outcome: SeedOutcome, _ verdict: JoinVerdict, for goal: SearchGoal, at now: Instant)
    -> [RetryJoinAction]
  {
    memory.refresh(after: ExchangeResult(outcome.result, verdict), at: now)
    return seeds.adopt(outcome, verdict, for: goal, at: now)
  }

  /// Returns whether the seed is dialed now.
  mutating func finishProbe(of seed: Seed, isUp: Bool, for goal: SearchGoal, at now: Instant) -> Bool {
    seeds.finishProbe(of: seed, isUp: isUp, for: goal, at: now)
  }

  mutating func beginProbes(at now: Instant, using random: inout SeededGenerator) {
    seeds.beginProbes(at: now, using: &random)
  }

  mutating func dialQueuedSeeds(using random: inout SeededGenerator) -> [RetryJoinAction] { seeds.dial(using: &random) }
  mutating func update(_ local: LocalNode, for goal: SearchGoal, at now: Instant) {
    seeds.update(local, for: goal, at: now)
  }
  mutating func update(members: TreeSet<HostPort>) { seeds.update(members: members) }
  mutating func dropPostponedSeeds() -> Bool { seeds.dropPostponedSeeds() }
  mutating func forgetRecentResults() { seeds.forgetRecentResults() }
  mutating func skipCheck() { seeds.skipCheck() }
  mutating func stopDialing() { seeds.stopDialing() }

  // MARK: - The memory

  /// Ends the program's first attempt. Like the program's own join, that lasts until a search has found somebody.
  mutating func endFirstAttemptIfDone(hasMembers: Bool, at now: Instant) {
    guard memory.run.isFirstAttempt else { return }
    if hasNoEntries || hasFoundAnswer(hasMembers: hasMembers, at: now) { memory.endFirstAttempt() }
  }

  mutating func restore(_ saved: ClusterMemory) { memory.restore(saved) }
  mutating func observe(_ census: Census, at now: Instant) { memory.observe(census, at: now) }
  mutating func loseTrackOfMembers(at now: Instant) { memory.loseTrackOfMembers(at: now) }
  mutating func retrySave(at now: Instant) { memory.retrySave(at: now) }
  mutating func saveChanges(at now: Instant) -> [RetryJoinAction] {
    memory.hasUnsavedChanges ? [memory.save(at: now)] : []
  }
}
