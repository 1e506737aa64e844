import JoinMembership
import JoinPrimitives

// An attempt, and the wait after it.
extension RetryJoinStateMachine {
  /// Looks up every entry that is neither held nor still running.
  mutating func beginAttempt(_ now: Instant) {
    downSeeds? = DownSeeds()
    memory.refresh(at: now)
    if let wait = remainingHold(at: now) { return waitForHold(wait, now) }
    attempt = Attempt(number: attempt.number + 1, startedAt: now)
    phase = .attempting(isLastChance: false)
    // Only the queued seeds of running lookups are kept. The others may be out of date.
    let entries = entries
    seeds.removeUndialedSeeds(except: { if case .entry(let index) = $0 { entries[index].isRunning } else { false } })
    seeds.beginAttempt()
    // A seed needs some time to answer, however short the interval is.
    timers[.attemptEnd] = now.advanced(by: max(configuration.interval, .seconds(1)))
    send(.askLocal)
    startLookups(now)
    gatherSeeds(now)
  }

  /// Waits because all entries are held. The saved peers are dialed meanwhile.
  private mutating func waitForHold(_ wait: Duration, _ now: Instant) {
    send(.warn("all lookups paused next_attempt=\(AttemptLine.format(wait))"))
    attempt = Attempt(number: attempt.number, startedAt: now)
    beginWait(wait, now)
    seeds.beginAttempt()
    send(.askLocal)
    readSavedPeers()
  }

  /// False if dials of this attempt may have failed only because the program of a sidecar was not up.
  var hasTestedSeeds: Bool { knowsMembers && !attempt.isOutdated }

  /// Returns whether the program's first attempt ends now. Like its own join, that lasts until a seed has answered.
  func endsFirstAttempt(_ now: Instant) -> Bool {
    guard memory.run.isFirstAttempt else { return false }
    if entries.isEmpty { return true }
    guard hasTestedSeeds, !expectsSeeds, !seeds.hasUnfinishedSeeds, entries.contains(where: \.hasSuccessfulLookup)
    else {
      return false
    }
    if liveMembers > 0 { return !held.awaitsStart(at: now) }
    let findsItself: Bool = entries.indices.contains { seeds.result(of: .entry($0))?.thisNode ?? 0 > 0 }
    return held.waiting.isEmpty && (findsItself || lastReport?.hasOtherCluster == true)
  }

  /// Ends or reports what the current phase waits for, if all lookups and dials are done. The last chance does not wait
  /// for lookups.
  mutating func endAttemptIfDone(_ now: Instant) {
    guard !seeds.hasUnfinishedSeeds else { return }
    let isRunning = entries.contains { $0.isRunning && !$0.isRetry }
    switch phase {
    case .attempting(let isLastChance):
      // The entries may not know the members, or only their former addresses.
      if !isRunning, checksSeeds, hasTestedSeeds, !memory.clusters.peers.isEmpty, !held.awaitsEntry {
        readSavedPeers()
      }
      if attempt.savedPeers != .requested, isLastChance || !isRunning { endAttempt(now) }
    case .waiting(let until):
      // A node that is alone stays alone if its saved peers do not answer.
      guard !isRunning, let lastReport, lastReport.conclusion != .alone, lastReport.seeds.unfinished > 0 else { return }
      report(.finishedLate, nextAttempt: max(now.duration(to: until), .zero), now)
    case .joined(let joined):
      if isRunning { return }
      if timers[.joinReport] != nil {
        reportJoin(now)
      } else if joined.check.isActive {
        endRejoinCheck(now)
      }
    case .idle, .exhausted, .stopped: break
    }
  }

  mutating func endAttempt(_ now: Instant) {
    guard case .attempting(let isLastChance) = phase, !takeLastChance(now) else { return }
    // An entry that is slower than an attempt counts as failed.
    if entries.contains(where: \.isRunning) { readSavedPeers() }
    let isAlone = isAlone
    if !isAlone { failures += 1 }
    if configuration.isOneShot, isAlone {
      report(.alone, nextAttempt: nil, now)
      phase = .exhausted(hasGivenUp: false)
      return removeUnwantedSeeds()
    }
    if configuration.isOneShot || hasUsedUpAttempts || (isLastChance && !isAlone) { return giveUp(now) }
    // `retry-deadline` begins again for the first node of a cluster.
    if isAlone, timers[.deadline] == nil { startDeadline(now) }
    let wait = nextWait(now)
    report(isAlone ? .alone : .failed, nextAttempt: wait, now)
    beginWait(wait, now)
  }

  /// Whether the entries lead to no other node.
  ///
  /// The other nodes may start only when this one is ready, as in a StatefulSet of Kubernetes. Until then, their DNS
  /// names do not exist, and nothing listens at the addresses of the saved peers. So neither counts as another node.
  ///
  /// A missing name is still a failure if no entry leads to this node, because all names may be wrong, and if this is
  /// the only attempt, because this node would not notice when the name exists.
  ///
  /// A cloud lists its machines whether or not a node runs on them, so it should list at least this one. Any other
  /// source may be empty until this node is ready.
  private var isAlone: Bool {
    if entries.allSatisfy(\.findsNoMachine) { return false }
    let counts = seeds.counts(where: { $0 != .savedPeers })
    guard counts.possibleMembers == 0, !held.awaitsCluster else { return false }
    let acceptsMissingNames = counts.thisNode > 0 && !configuration.isOneShot && !seeds.hasOtherCluster
    return entries.allSatisfy { $0.hasSuccessfulLookup || acceptsMissingNames && $0.isMissingName }
  }

  /// Reports the attempt, and removes its finished seeds.
  mutating func report(_ conclusion: AttemptReport.Conclusion, nextAttempt: Duration?, _ now: Instant) {
    var report = AttemptReport(
      number: attempt.number, conclusion: conclusion,
      entries: conclusion == .finishedLate ? [] : entries.map { $0.reported(at: now) },
      peers: seeds.peers, liveMembers: liveMembers, seeds: seeds.counts, nextAttempt: nextAttempt)
    report.assumedPort =
      entries.indices.lazy.compactMap { [entries, seeds] index in
        AssumedPort(entries[index].entry, seeds.result(of: .entry(index)), seeds.local)
      }.first
    report.hasOtherCluster = seeds.hasOtherCluster
    lastReport = report
    history.append(report, at: now)
    counters.count(conclusion)
    send(.report(report))
    if isJoined || report.conclusion == .alone && report.seeds.thisNode > 0 { warnOfEmptyQueries() }
    seeds.removeFinishedSeeds()
  }

  mutating func beginWait(_ wait: Duration, _ now: Instant) {
    let until = now.advanced(by: wait)
    phase = .waiting(until: until)
    timers[.wait] = until
    scheduleProbe(now)
  }

  private mutating func nextWait(_ now: Instant) -> Duration {
    let wait = if case .exceeded = limits { slowWait() } else { backoff.next(using: &random) }
    return max(attempt.isOutdated ? min(wait, .seconds(1)) : wait, remainingHold(at: now) ?? .zero)
  }

  /// Returns the wait of a loop that continues after a limit is reached.
  mutating func slowWait() -> Duration {
    Backoff.spread(configuration.interval * 10, using: &random)
  }

  /// Returns the time until the first hold ends; nil unless all entries are held.
  func remainingHold(at now: Instant) -> Duration? {
    let holds = entries.map { $0.isRunning ? nil : $0.hold.remaining(at: now) }
    return holds.contains(nil) ? nil : holds.compactMap(\.self).min()
  }
}
