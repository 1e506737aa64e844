import HashTreeCollections
import JoinMembership
import JoinPrimitives

// Rejoin checks: a joined node looks up its entries now and then, and joins the members that it misses.
extension RetryJoinStateMachine {
  /// How long the seeds of a check after a loss are probed at most. Later, their addresses may belong to others.
  private static var probeTime: Duration { .seconds(60) }
  /// The most probes of a joined node at the same time. Its entries may find many machines that never become members.
  private static var joinedProbeLimit: Int { 4 }

  mutating func scheduleRejoinCheck(_ now: Instant, after delay: Duration = .zero) {
    guard case .joined(var joined) = phase, !joined.isPassive, !configuration.isOneShot, !entries.isEmpty else {
      return
    }
    let wait = joined.schedule.nextWait(at: joined.since.duration(to: now), using: &random)
    phase = .joined(joined)
    timers[.rejoinCheck] = wait.map { now.advanced(by: $0 + delay) }
  }

  /// Schedules frequent checks after a member has failed or left. A check that is due sooner is not put off.
  mutating func scheduleChecksAfterLoss(_ now: Instant) {
    guard case .joined(var joined) = phase, let due = timers[.rejoinCheck] else { return }
    joined.schedule.recordLoss(at: joined.since.duration(to: now))
    phase = .joined(joined)
    recentResults = [:]
    scheduleRejoinCheck(now)
    timers[.rejoinCheck] = timers[.rejoinCheck].map { min($0, due) }
  }

  mutating func beginRejoinCheck(_ now: Instant) {
    guard case .joined(var due) = phase else { return }
    let followsLoss: Bool = due.schedule.followsLoss
    due.schedule.recordCheck(at: due.since.duration(to: now))
    phase = .joined(due)
    scheduleRejoinCheck(now)
    guard case .joined(var joined) = phase, !joined.check.isActive else { return }
    // The rest of a list that has brought no peer may have another part of the cluster, and no other node this entry.
    let mayMissSeeds: Bool = entries.indices.contains { entries[$0].hasUnreadPages && seeds.lacksPeer(.entry($0)) }
    for index in entries.indices { entries[index].hasUnreadPages = false }
    let isNeeded: Bool = joined.schedule.takeNewEntries() || mayMissSeeds || entries.contains(where: \.needsCheck)
    let isChosen: Bool = budget.takesPart(among: liveMembers, memory.census, using: &random) || isNeeded
    joined.check =
      isChosen ? .running(since: now, probeEnd: followsLoss ? now.advanced(by: Self.probeTime) : nil) : .idle
    phase = .joined(joined)
    downSeeds? = DownSeeds(probeLimit: Self.joinedProbeLimit)
    guard isChosen else { return }
    memory.refresh(at: now)
    recentResults = recentResults.filter { now < $0.value.until }
    attempt = Attempt(number: attempt.number, startedAt: now)
    seeds.beginAttempt()
    send(.askLocal)
    startLookups(now)
    endAttemptIfDone(now)
  }

  mutating func endRejoinCheck(_ now: Instant) {
    guard case .joined(var joined) = phase else { return }
    joined.check = joined.check.probeEnd.map(RejoinCheck.probing) ?? .idle
    phase = .joined(joined)
    report(.rejoinChecked, nextAttempt: nil, now)
  }

  /// Returns the result of a seed that a rejoin check does not dial: it is a live member, or was dialed within the last
  /// interval.
  var knownResult: (HostPort) -> SeedOutcome.Result? {
    guard case .joined(let joined) = phase, joined.check.isActive else { return { _ in nil } }
    return { [memberEndpoints, recentResults] endpoint in
      memberEndpoints.contains(endpoint) ? .joined(name: nil) : recentResults[endpoint]?.result
    }
  }

  mutating func recordForRejoinChecks(_ outcome: SeedOutcome, _ verdict: JoinVerdict?) {
    guard case .joined(let joined) = phase, case .running(let checkStart, _) = joined.check else { return }
    // A seed that waits or is new changes soon.
    if case .failed = outcome.result, verdict?.obstacle != nil { return }
    // The replacement of a lost member may be found before it has started.
    if outcome.result != .notNeeded, !joined.schedule.followsLoss {
      // Checks that follow soon reuse the result. One that follows an interval later dials the seed again.
      let until = checkStart.advanced(by: configuration.rejoinInterval * RejoinSchedule.shortestWait)
      recentResults[outcome.seed.endpoint] = (until, outcome.result)
    }
  }
}
