package import JoinDiscovery
import JoinMembership
import JoinPrimitives

// Lookups of entries, and dials of the seeds that they find.
extension RetryJoinStateMachine {
  mutating func startLookups(_ now: Instant) {
    // A lookup that still runs does not deliver its earlier pages again.
    if !entries.contains(where: \.isRunning) { seeds.survey.beginLookups() }
    for index in entries.indices { startLookup(index, now) }
  }

  mutating func startLookup(_ index: Int, _ now: Instant) {
    seeds.forgetPeer(of: .entry(index))
    entries[index].retry.state = .idle
    if entries[index].isRunning { return }
    (entries[index].hasDroppedSeeds, entries[index].expectsPage) = (false, false)
    if entries[index].hold.remaining(at: now) != nil {
      entries[index].lookup = .held
      entries[index].retry.state = .failed
      return readSavedPeers()
    }
    entries[index].lookup = .running(found: 0)
    held.beginLookup(of: index)
    send(.startLookup(index))
  }

  mutating func receive(_ page: [Seed], from index: Int, _ now: Instant) {
    guard entries.indices.contains(index), case .running(let found) = entries[index].lookup else { return }
    entries[index].lookup = .running(found: found + page.count)
    let joinPort = seeds.local?.joinPort
    held.receive(page, from: index, joinPort: joinPort)
    seeds.survey.findServers(of: memory.clusters) { server in
      page.contains { $0.address == server.address && ($0.port ?? joinPort ?? server.port) == server.port }
    }
    // A page that was worth its request is dialed even after the join, since it may have another part of the cluster.
    if !page.isEmpty, exchange(&entries[index].expectsPage, with: false) { seeds.forgetPeer(of: .entry(index)) }
    guard isWanted(.entry(index)), !entries[index].isRetry else {
      entries[index].hasDroppedSeeds = true
      return
    }
    let knownResult = knownResult
    for seed in page { seeds.add(seed, from: .entry(index), knownResult: knownResult) }
    gatherSeeds(now)
    pollLocalNode(now)
  }

  /// Whether the running lookups need further pages. A node can do without them only if later rejoin checks read them,
  /// and if its servers are complete. A server must meet all others before an election.
  package var pageDemand: PageDemand {
    guard configuration.rejoinInterval > .zero, !configuration.isOneShot, memory.census.local?.isServer != true else {
      return .read
    }
    // A later page may be the one that fails.
    if entries.contains(where: \.isRetry) { return .read }
    switch phase {
    case .attempting, .waiting: return seeds.hasUnfinishedSeeds ? .undecided : .read
    case .joined(let joined) where !joined.isPassive && !joined.check.isActive && knowsMembers:
      return liveMembers == 0 ? .undecided : memory.census.hasServers ? .skip : .read
    case .joined, .idle, .exhausted, .stopped: return .read
    }
  }

  mutating func finishLookup(of index: Int, with report: EntryReport, _ now: Instant) {
    guard entries.indices.contains(index), entries[index].isRunning else { return }
    counters.count(report)
    for warning in report.warnings where entries[index].record(warning) {
      send(.warn("lookup warning | \(entries[index].label): \(warning)"))
    }
    entries[index].lookup = .ended(report)
    entries[index].lookedUpAt = now
    entries[index].hasUnreadPages = report.hasSkippedPages
    entries[index].lastError = report.error
    entries[index].lastErrorText = report.error.map { "\($0.message); \($0.remedy)" }
    if report.error == nil {
      entries[index].lastAnswer = (report.found, report.summary, report.hasSkippedPages)
      if !report.hasSkippedPages { held.completeLookup(of: index) }
    } else {
      readSavedPeers()
    }
    if !entries.contains(where: \.isRunning), !entries[index].isRetry { seeds.pruneSurvey(afterFailure: lacksLookup) }
    updateOutage(of: index, with: report, now)
    if entries[index].hold.record(report.error, at: now, using: &random), let error = report.error {
      let wait = entries[index].hold.remaining(at: now) ?? .zero
      send(.warn("lookups paused next_lookup=\(AttemptLine.format(wait)) | \(entries[index].label): \(error)"))
    }
    if isJoined { warnOfEmptyQueries() }
    // This lookup dropped seeds while none were wanted. The current attempt needs them.
    if case .attempting = phase, entries[index].hasDroppedSeeds { startLookup(index, now) }
    endAttemptIfDone(now)
  }

  /// Warns once of each query that finds no machine. Without that, other entries would hide its mistake.
  mutating func warnOfEmptyQueries() {
    for index in entries.indices where entries[index].findsNoMachine && !entries[index].hasWarnedOfNoMachine {
      entries[index].hasWarnedOfNoMachine = true
      send(.warn("lookup warning | \(entries[index].label): \(entries[index].lastAnswer?.summary ?? "")"))
    }
  }

  // MARK: - Saved peers

  /// Reads the peers file, at most once per attempt.
  mutating func readSavedPeers() {
    guard isWanted(.savedPeers), attempt.savedPeers == .unused else { return }
    attempt.savedPeers = .requested
    send(.readSavedPeers)
  }

  mutating func dialSavedPeers(_ peers: [Seed], _ now: Instant) {
    attempt.savedPeers = .read
    if isWanted(.savedPeers) {
      let remembered: [Seed] = checksSeeds ? memory.clusters.peers.compactMap(Seed.init(saved:)) : []
      for seed in peers + remembered.sorted(by: { $0.isOrdered(before: $1) }) { seeds.add(seed, from: .savedPeers) }
      gatherSeeds(now)
    }
    endAttemptIfDone(now)
  }

  // MARK: - Seeds

  mutating func update(_ local: LocalNode, _ now: Instant) {
    let knownResult = knownResult
    seeds.update(local, knownResult: knownResult)
    gatherSeeds(now)
    pollLocalNode(now)
    endAttemptIfDone(now)
  }

  /// Asks for the join port every second while seeds wait for it.
  private mutating func pollLocalNode(_ now: Instant) {
    guard seeds.local != nil, seeds.hasWaitingSeeds, timers[.localPoll] == nil else { return }
    timers[.localPoll] = now.advanced(by: .seconds(1))
  }

  /// Dials queued seeds a moment later, so that those of several entries are dialed in one random order. Otherwise, all
  /// nodes of a cluster could dial the same seed first.
  mutating func gatherSeeds(_ now: Instant) {
    guard seeds.hasQueuedSeeds, timers[.gather] == nil else { return }
    timers[.gather] = now.advanced(by: .milliseconds(10))
  }

  mutating func dialSeeds() {
    let next = seeds.next(using: &random)
    if !next.isEmpty { send(.dial(next)) }
  }

  mutating func handle(_ outcome: SeedOutcome, _ verdict: JoinVerdict?, _ now: Instant) {
    // The verdict may be the first news of a restart, after which a rejoin check lacks the seeds that it has skipped.
    if isJoined, let run = verdict?.run, run > memory.run.number { attempt.isOutdated = true }
    if source(of: outcome.seed) == .entry {
      seeds.survey.record(ExchangeResult(outcome.result, verdict), of: outcome.seed.endpoint, memory: memory.clusters)
    }
    if let verdict, verdict.obstacle == .unreadSeeds, seeds.postpone(outcome.seed, verdict) {
      postponedAt = postponedAt ?? now
      if timers[.gather] == nil { dialSeeds() }
      return
    }
    if isJoined, seeds.requeueIfNeeded(outcome) { return gatherSeeds(now) }
    let lackedPeer: (SeedOrigin) -> Bool = seeds.lacksPeer
    let origins = seeds.finish(outcome)
    let hasJoined = if case .joined = outcome.result { true } else { false }
    if hasJoined || !origins.isEmpty || held[outcome.seed] == nil { counters.count(outcome.result) }
    hold(outcome, verdict, from: origins, now)
    recordForRejoinChecks(outcome, verdict)
    if verdict?.obstacle == nil { recordForProbes(outcome, from: origins, now) }
    if hasJoined {
      if isJoined, origins.contains(where: lackedPeer) { removeUnwantedSeeds() }
      recordJoin(now)
    }
    if timers[.gather] == nil { dialSeeds() }
    endAttemptIfDone(now)
  }

  /// Removes the queued seeds that are not dialed in the current phase.
  mutating func removeUnwantedSeeds() {
    let isWanted = isWanted
    seeds.removeUndialedSeeds(except: isWanted)
    if case .exhausted = phase { seeds.removePostponedSeeds() }
  }

  /// Whether the seeds of an origin are dialed. A joined node dials only those of entries that have not brought a peer,
  /// because they may know another part of the cluster. A rejoin check dials the seeds of all entries.
  var isWanted: (SeedOrigin) -> Bool {
    switch phase {
    case .attempting, .waiting: { _ in true }
    case .joined(let joined) where joined.check.isActive: { $0 != .savedPeers }
    case .joined: seeds.lacksPeer
    case .idle, .exhausted, .stopped: { _ in false }
    }
  }
}
