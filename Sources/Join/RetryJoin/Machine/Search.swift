import HashTreeCollections
import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// Runs the lookups and dials of an attempt or a rejoin check. Either of these is called a *search*.
///
/// This type passes the addresses that the lookups of `Entries` find on to `Seeds`, and remembers the results. A lookup
/// or dial can outlast the search that started it. A later search does not start the same lookup or dial again while it
/// is still running.
struct Search<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// How far the current search has gotten with reading the peers file. Each search reads the file at most once.
  enum SavedPeers: Sendable { case unused, requested, read }

  /// Whether the driver can detect that a different node now has the address of a former member.
  private let checksSeeds: Bool
  private(set) var entries: Entries<Instant>
  private var schedules: EntrySchedules<Instant> = .init()
  private(set) var seeds: Seeds<Instant>
  private(set) var memory: LoopMemory<Instant>
  private(set) var survey: SeedSurvey = .init()
  private(set) var machineLists: MachineLists = .init()
  private(set) var startedAt: Instant
  private(set) var savedPeers: SavedPeers = .unused
  /// Whether the results of this search may be out of date. True if the driver has recovered since the search began, or
  /// if the program next to a sidecar has restarted.
  private(set) var isOutdated: Bool = false
  /// When the entries that have not answered yet are logged as slow.
  private var slowAt: Instant?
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
    let retry = goal.isJoined ? entries.nextRetry : nil
    let slow = entries.running.isEmpty ? nil : slowAt
    return seeds.timers
      + [.save: memory.nextSave, .lookupRetry: retry, .entrySchedule: schedules.nextCheck, .slowLookups: slow]
  }

  mutating func fire(
    _ timer: RetryJoinTimer, for goal: SearchGoal, at now: Instant, using random: inout SeededGenerator
  ) -> [RetryJoinAction] {
    switch timer {
    case .save: [memory.save(at: now)]
    case .lookupRetry:
      entries.takeDueRetries(at: now).flatMap { startLookup(of: $0, isRetry: true, for: goal, at: now) }
    case .entrySchedule: retryDueEntries(for: goal, at: now)
    case .slowLookups: slowAt.take() == nil ? [] : [.reportSlowLookups(entryStatus(at: now))]
    default: seeds.fire(timer, for: goal, at: now, using: &random)
    }
  }

  /// Does the follow-up work after every event: dials the postponed seeds that are due, and returns any pending warning
  /// that two clusters have merged.
  mutating func settle(for goal: SearchGoal, at now: Instant) -> [RetryJoinAction] {
    let dials = seeds.settle(for: goal, expectsSeeds: expectsSeeds, at: now)
    return dials + (memory.takeMergedNodes().map { [.warn(.clustersMerged(with: $0))] } ?? [])
  }

  // MARK: - Beginning and end

  /// Begins an attempt, and looks up the entries. Skips each entry that is paused by a `Hold`, is still being looked
  /// up, or has its own schedule.
  mutating func beginAttempt(entryBackoff: Backoff?, limit: Duration, random: SeededGenerator, at now: Instant)
    -> [RetryJoinAction]
  {
    memory.refresh(at: now)
    restart(at: now)
    slowAt = lastReport == nil ? now.advanced(by: .seconds(5)) : nil
    schedules.beginAttempt(backoff: entries.all.count > 1 ? entryBackoff : nil, limit: limit, random: random)
    seeds.beginAttempt(running: entries.running, skipping: schedules.indices, probes: schedules.isEnabled, at: now)
    return [.askLocal] + startLookups(for: .attempt, at: now)
  }

  mutating func beginWithoutLookups(at now: Instant) -> [RetryJoinAction] {
    memory.refresh(at: now)
    restart(at: now)
    schedules.reset()
    seeds.beginWithoutLookups()
    return [.askLocal] + readSavedPeers(for: .betweenAttempts)
  }

  mutating func beginCheck(probingUntil end: Instant?, for goal: SearchGoal, at now: Instant) -> [RetryJoinAction] {
    memory.refresh(at: now)
    restart(at: now)
    seeds.beginCheck(probingUntil: end, at: now)
    return [.askLocal] + startLookups(for: goal, at: now)
  }

  /// Resets the state that belongs to a single search.
  mutating func restart(at now: Instant) {
    startedAt = now
    savedPeers = .unused
    isOutdated = false
  }

  mutating func outdate(for goal: SearchGoal, at now: Instant) {
    isOutdated = true
    if goal == .attempt { schedules.makeAllDue(at: now) } else { schedules.reset() }
    seeds.forgetRecentResults()
  }

  /// Records that this node has joined a cluster. `goal` is the goal that the search had at that moment.
  mutating func recordJoin(for goal: SearchGoal) {
    // If no dial failed with an error, the driver recovered in time for all dials, so the results are still valid. An
    // outdated search would make the program repeat its first attempt, and join nodes that appeared after its start.
    if goal == .attempt, isOutdated, seeds.counts.failed.isEmpty { isOutdated = false }
    schedules.reset()
    seeds.recordJoin()
  }

  /// Adds the results of the entries and seeds to a report.
  mutating func complete(_ report: inout AttemptReport, at now: Instant) {
    if report.conclusion != .finishedLate {
      report.entries = entryStatus(at: now)
      schedules.endAttempt(at: now)
    }
    // Entries with their own schedule need their results for the next attempt, which does not look them up.
    seeds.complete(&report, of: entries.all.map(\.entry), keepsResults: !schedules.isEmpty)
    lastReport = report
    counters.count(report.conclusion)
  }

  mutating func giveUp(failures: Int, elapsed: Duration, isOneShot: Bool, at now: Instant) -> RetryJoinAction {
    counters.exhaustions += 1
    schedules.reset()
    return .giveUp(
      RetryJoinExhausted(
        attempts: failures, elapsed: elapsed, entries: entryStatus(at: now), seeds: lastReport?.seeds ?? SeedCounts(),
        isOneShot: isOneShot))
  }

  /// Replaces the entries. The caller must have canceled all lookups and dials.
  ///
  /// Returns true if the new entries look for different machines than the old entries.
  mutating func reload(
    _ new: [LoopEntry], among liveMembers: Int, for goal: SearchGoal, at now: Instant,
    using random: inout SeededGenerator
  ) -> Bool {
    let change = entries.reload(new, among: liveMembers, at: now, using: &random)
    schedules.reset()
    machineLists.reload(change.newIndices)
    seeds.reload(for: goal, at: now) { origin in
      switch origin {
      case .entry(let index): change.newIndices[index].map(SeedOrigin.entry)
      case .savedPeers: change.hasNewEntries ? nil : origin
      case .command: origin
      }
    }
    // The saved peers may have come from an entry that is now removed, so they must not be dialed again.
    if change.hasNewEntries { memory.forgetPeers() }
    memory.refresh(at: now)
    survey = SeedSurvey()
    lastReport = nil
    restart(at: now)
    return change.hasNewEntries
  }

  // MARK: - Lookups

  private mutating func startLookups(for goal: SearchGoal, at now: Instant) -> [RetryJoinAction] {
    let skipped = schedules.indices
    // Reset the survey only if all entries start together, because the others do not deliver their earlier pages again.
    if entries.running.isEmpty, skipped.isEmpty { survey.beginLookups() }
    entries.cancelRetries()
    return entries.all.indices.filter { !skipped.contains($0) }.flatMap { startLookup(of: $0, for: goal, at: now) }
  }

  /// Looks up the entries whose own schedule is due, after logging what their seeds have answered.
  private mutating func retryDueEntries(for goal: SearchGoal, at now: Instant) -> [RetryJoinAction] {
    let due = schedules.takeDue(at: now)
    if due.isEmpty { return [] }
    let report = RetryJoinAction.reportSeeds(seeds.counts, seeds.assumedPort(among: entries.all.map(\.entry)))
    seeds.restart(Set(due))
    return [report] + due.flatMap { startLookup(of: $0, for: goal, at: now) }
  }

  /// Starts the wait of an entry, if it may have its own schedule. Call this after its lookup and after each dial.
  private mutating func advanceSchedule(of index: Int, for goal: SearchGoal, at now: Instant) {
    guard schedules.isEnabled, !isLookingUp(index) else { return }
    schedules.advance(index, isDone: !seeds.hasUnfinishedSeeds(of: index), duringAttempt: goal == .attempt, at: now)
  }

  private mutating func startLookup(of index: Int, isRetry: Bool = false, for goal: SearchGoal, at now: Instant)
    -> [RetryJoinAction]
  {
    seeds.forgetPeer(of: index)
    switch entries.startLookup(of: index, isRetry: isRetry, at: now) {
    case .stillRunning: return []
    case .held:
      advanceSchedule(of: index, for: goal, at: now)
      return readSavedPeers(for: goal)
    case .started:
      seeds.beginLookup(of: index)
      return [.startLookup(index)]
    }
  }

  mutating func receive(_ page: [Seed], from index: Int, for goal: SearchGoal, at now: Instant) {
    guard isLookingUp(index) else { return }
    // If the lookup made an extra request for this page, dial the seeds even after the join. They may belong to another
    // part of the cluster.
    if entries.receivePage(of: page.count, from: index) { seeds.forgetPeer(of: index) }
    seeds.confirm(page, from: index)
    if entries.all[index].entry.kind == .other { machineLists.receive(page, from: index) }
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
    var actions = report.error == nil ? [] : readSavedPeers(for: goal)
    actions += entries.finishLookup(of: index, with: report, at: now, using: &random)
    machineLists.finishLookup(of: index, with: report, servers: census.servers + memory.clusters.servers.times.keys)
    if report.error == nil, !report.hasSkippedPages { seeds.completeLookup(of: index) }
    if entries.running.isEmpty, !wasRetry {
      survey.keep(afterFailure: !entries.haveAllAnswered, where: seeds.isInSearch)
    }
    // This lookup dropped seeds at a time when no seeds were wanted. The current attempt needs them, so repeat the
    // lookup.
    if goal == .attempt, entries.all[index].hasDroppedSeeds { actions += startLookup(of: index, for: goal, at: now) }
    advanceSchedule(of: index, for: goal, at: now)
    return actions
  }

  /// Returns whether this node must take part in the rejoin check that is due. That is the case if one of its entries
  /// has unread pages that may matter, or has just recovered from an outage.
  mutating func takeNeedForCheck() -> Bool {
    // If an entry has not led to a member, its unread pages may list another part of the cluster. This node cannot
    // leave those pages to other nodes, because they may not have the same entry.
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

  /// Requests the saved peers once all lookups of an attempt have ended without a join. The entries may not know the
  /// current addresses of the members.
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
    let exchange = ExchangeResult(outcome.dialResult, verdict)
    // The verdict may be the first sign that the program has restarted. A rejoin check is then out of date, because it
    // has skipped the seeds that were members before the restart.
    if goal.isJoined, let run = verdict?.run, run > memory.run.number { isOutdated = true }
    if seeds.source(of: outcome.seed) == .entry {
      survey.record(exchange, of: outcome.seed.endpoint, memory: memory.clusters)
    }
    if seeds.putBack(outcome, verdict, for: goal, at: now) { return [] }

    if outcome.dialResult.isJoined || !seeds.isRedial(of: outcome.seed) { counters.count(outcome.dialResult) }
    if verdict != nil { memory.refresh(after: exchange, at: now) }
    if case .rejoinCheck(let lifetime?) = goal {
      seeds.keepResult(outcome, verdict, until: startedAt.advanced(by: lifetime))
    }
    let origins = schedules.isEnabled ? seeds.waitingOrigins(of: outcome.seed) : []
    let actions = seeds.finishDial(outcome, verdict, for: goal, at: now, using: &random)
    for case .entry(let index) in origins { advanceSchedule(of: index, for: goal, at: now) }
    return Self.warnOfFollowing(exchange) + actions
  }

  /// Records the outcome of a dial that a manual join has made. If the seed is blocked, the loop dials it again later.
  mutating func adopt(_ outcome: SeedOutcome, _ verdict: JoinVerdict, for goal: SearchGoal, at now: Instant)
    -> [RetryJoinAction]
  {
    let exchange = ExchangeResult(outcome.dialResult, verdict)
    memory.refresh(after: exchange, at: now)
    return Self.warnOfFollowing(exchange) + seeds.adopt(outcome, verdict, for: goal, at: now)
  }

  private static func warnOfFollowing(_ exchange: ExchangeResult) -> [RetryJoinAction] {
    guard exchange.result.isJoined, let names = exchange.verdict?.abandonedMembers, !names.isEmpty else { return [] }
    return [.warn(.followedNewServers(leaving: names))]
  }

  /// Records the result of a probe. Returns true if the seed is queued to be dialed again.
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

  /// Ends the first attempt since the program started, once a search has found a node. The program's built-in join
  /// would last just as long. If there are no entries, the first attempt ends at once.
  mutating func endFirstAttemptIfDone(hasMembers: Bool, at now: Instant) {
    guard memory.run.isFirstAttempt else { return }
    if hasNoEntries || hasFoundAnswer(hasMembers: hasMembers, at: now) { memory.endFirstAttempt() }
  }

  mutating func restore(_ saved: ClusterMemory) { memory.restore(saved) }
  mutating func observe(_ census: Census, at now: Instant) {
    memory.observe(census, at: now)
    machineLists.note(census.servers)
  }
  mutating func loseTrackOfMembers(at now: Instant) { memory.loseTrackOfMembers(at: now) }
  mutating func retrySave(at now: Instant) { memory.retrySave(at: now) }
  /// Saves even without a change, because the system's clock may have been set since the file got its times.
  mutating func saveAtStop(at now: Instant) -> [RetryJoinAction] {
    memory.isInUse ? [memory.save(at: now)] : []
  }
}
