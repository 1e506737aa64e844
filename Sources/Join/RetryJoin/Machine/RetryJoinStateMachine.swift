import HashTreeCollections
import JoinMembership
import JoinPrimitives

/// The logic of joining and rejoining a cluster, without any I/O.
///
/// The state machine takes an event and the current time, and returns the actions that `RetryJoinRunner` performs. It
/// connects four independent parts: `RetryLoop`, `Search`, `MemberWatch` and `JoinedNode`. Read `RetryLoop` first. All
/// random numbers come from one `SeededGenerator`, so a test can replay every schedule.
package struct RetryJoinStateMachine<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// Decides when attempts begin and end.
  private(set) var loop: RetryLoop<Instant>
  /// Looks up the entries and dials the seeds, for an attempt or a rejoin check.
  private(set) var search: Search<Instant>
  /// Tracks the other live members.
  private(set) var members: MemberWatch<Instant>
  /// Decides when a rejoin check is due, and when this node counts as isolated. Nil unless this node has joined.
  private(set) var joined: JoinedNode<Instant>?
  private(set) var history: AttemptHistory<Instant> = .init()
  private var random: SeededGenerator
  /// The actions collected so far for the event that is being handled.
  private var actions: [RetryJoinAction] = []

  /// Creates a state machine that has not started.
  ///
  /// Pass true for `checksSeeds` if the driver can detect that a different node now has the address of a former member.
  package init(
    entries: [LoopEntry], configuration: RetryJoinConfiguration, canProbe: Bool = false, checksSeeds: Bool = false,
    seed: UInt64, now: Instant
  ) {
    loop = RetryLoop(configuration, hasEntries: !entries.isEmpty, at: now)
    search = Search(entries, canProbe: canProbe, checksSeeds: checksSeeds, at: now)
    members = MemberWatch(budget: LookupBudget(seed: seed), canProbe: canProbe)
    random = SeededGenerator(seed: seed)
  }

  /// Handles an event, and returns the actions to perform, in order.
  package mutating func handle(_ event: RetryJoinEvent, now: Instant) -> [RetryJoinAction] {
    if loop.phase == .stopped { return [] }
    switch event {
    case .started: take(loop.start(hold: search.remainingHold(at: now), at: now), at: now)
    case .manualJoin: take(loop.resume(hold: search.remainingHold(at: now), at: now), at: now)
    case .reloaded(let entries, let configuration): reload(entries, configuration ?? loop.configuration, at: now)
    case .driverRecovered: recover(at: now)
    case .timerFired(let timer): fire(timer, at: now)
    case .stopRequested:
      loop.stop()
      joined = nil
      return search.saveAtStop(at: now)

    case .remembered(let memory): search.restore(memory)
    case .saveFailed: search.retrySave(at: now)
    case .pageRequested(let index): search.expectPage(from: index)
    case .page(let index, let page): search.receive(page, from: index, for: goal, at: now)
    case .lookupFinished(let index, let report):
      guard search.isLookingUp(index) else { break }
      actions += search.finishLookup(of: index, with: report, for: goal, at: now, using: &random)
      if search.hasEndedOutage(of: index) { joined?.bringCheckForward(to: now) }
      endSearchIfDone(at: now)
    case .local(let local):
      search.update(local, for: goal, at: now)
      endSearchIfDone(at: now)
    case .savedPeers(let peers):
      search.receiveSavedPeers(peers, for: goal, at: now)
      endSearchIfDone(at: now)

    case .seedOutcome(let outcome, let verdict):
      actions += search.finishDial(outcome, verdict, for: goal, at: now, using: &random)
      if case .joined = outcome.dialResult { join(at: now) }
      actions += search.dialQueuedSeeds(using: &random)
      endSearchIfDone(at: now)
    case .manualOutcome(let outcome, let verdict): actions += search.adopt(outcome, verdict, for: goal, at: now)
    case .probeOutcome(let seed, let isUp):
      members.finishProbe(of: seed, isUp: isUp)
      if search.finishProbe(of: seed, isUp: isUp, for: goal, at: now) { joined?.resumeCheck() }

    case .census(let census): search.observe(census, at: now)
    case .members(let count, let endpoints): updateMembers(count, endpoints, at: now)
    case .membersUnknown:
      members.loseTrack()
      search.loseTrackOfMembers(at: now)
      joined?.loseTrackOfMembers()
    }
    settle(at: now)
    return exchange(&actions, with: [])
  }

  private mutating func fire(_ timer: RetryJoinTimer, at now: Instant) {
    // The timer may have been canceled or moved since the runner scheduled it.
    guard let time = timers[timer], time <= now else { return }
    switch timer {
    case .wait: take(loop.beginAttempt(hold: search.remainingHold(at: now), at: now), at: now)
    case .attemptEnd: take(loop.endAttempt(progress(at: now), at: now, using: &random), at: now)
    case .deadline: take(loop.reachDeadline(progress(at: now), at: now, using: &random), at: now)
    case .joinReport: reportJoin(at: now)
    case .rejoinCheck: beginRejoinCheck(at: now)
    case .isolation: loseAllMembers(at: now)
    case .memberProbe: actions += members.probeAgain(at: now)
    case .gather, .localPoll, .probe, .patience, .redial, .save, .lookupRetry, .entrySchedule, .slowLookups:
      actions += search.fire(timer, for: goal, at: now, using: &random)
    }
  }

  /// Does the follow-up work after every event, such as dialing postponed seeds and planning retries of failed lookups.
  private mutating func settle(at now: Instant) {
    // A rejoin check does not dial current members, so it sees too few seeds to choose a cluster for a program that has
    // restarted. Drop the postponed seeds, and leave that choice to the next lookup.
    if joined?.isChecking == true, !isSearchReliable, search.dropPostponedSeeds() { endSearchIfDone(at: now) }
    actions += search.settle(for: goal, at: now)
    if isSearchReliable || search.hasNoEntries { search.endFirstAttemptIfDone(hasMembers: members.count > 0, at: now) }
    guard goal != .attempt, goal != .betweenAttempts else { return }
    if joined?.hasChecks == true {
      search.planRetries(isSentinel: members.isSentinel(search.census), at: now, using: &random)
    } else {
      search.forgetOutages()
    }
  }

  // MARK: - Attempts

  private mutating func take(_ steps: [RetryLoop<Instant>.Step], at now: Instant) {
    for step in steps {
      switch step {
      case .search:
        actions += search.beginAttempt(
          entryBackoff: loop.entryBackoff, limit: loop.attemptLimit, random: random, at: now)
      case .searchSavedPeers: actions += search.beginWithoutLookups(at: now)
      case .addSavedPeers: actions += search.readSavedPeers(for: goal)
      case .probeSeeds: search.beginProbes(at: now, using: &random)
      case .stopDialing: search.stopDialing()
      case .beginRejoinChecks:
        search.restart(at: now)
        joined?.restartChecks(every: loop.rejoinInterval, at: now, using: &random)
      case .report(let conclusion, let nextAttempt): report(conclusion, nextAttempt: nextAttempt, at: now)
      case .warn(let warning): actions.append(.warn(warning))
      case .giveUp(let failures, let elapsed):
        let isOneShot = loop.configuration.isOneShot
        actions.append(search.giveUp(failures: failures, elapsed: elapsed, isOneShot: isOneShot, at: now))
      }
    }
  }

  /// Ends or reports the current attempt or rejoin check, if its lookups and dials are done.
  private mutating func endSearchIfDone(at now: Instant) {
    if search.hasUnfinishedSeeds { return }
    switch loop.phase {
    case .attempting(_, let isLastChance):
      if isSearchReliable { actions += search.fallBackOnSavedPeers() }
      guard !search.isReadingSavedPeers, isLastChance || search.hasFinishedLookups else { return }
      take(loop.endAttempt(progress(at: now), at: now, using: &random), at: now)
    case .waiting(let end):
      guard search.hasFinishedLookups, search.hasReportedTooEarly else { return }
      report(.finishedLate, nextAttempt: max(now.duration(to: end), .zero), at: now)
    case .joined:
      guard search.hasFinishedLookups else { return }
      if joined?.isReported == false {
        reportJoin(at: now)
      } else if joined?.isChecking == true {
        joined?.endCheck()
        report(.rejoinChecked, nextAttempt: nil, at: now)
      }
    case .idle, .exhausted, .stopped: break
    }
  }

  private mutating func report(_ conclusion: AttemptReport.Conclusion, nextAttempt: Duration?, at now: Instant) {
    var report = AttemptReport(
      number: loop.attempt, conclusion: conclusion, liveMembers: members.count, nextAttempt: nextAttempt)
    search.complete(&report, at: now)
    history.append(report, at: now)
    actions.append(.report(report))
  }

  /// Replaces the entries and the configuration. The node stays in its cluster, and throttled entries stay paused.
  private mutating func reload(_ entries: [LoopEntry], _ configuration: RetryJoinConfiguration, at now: Instant) {
    let hasNewEntries = search.reload(entries, among: members.count, for: goal, at: now, using: &random)
    let hold = search.remainingHold(at: now)
    take(loop.reload(configuration, hasEntries: !entries.isEmpty, hold: hold, at: now), at: now)
    guard joined != nil else { return }
    // The members of a cluster are often reloaded together. A random delay keeps them from all doing lookups at once.
    let delay = Backoff.stagger(among: members.count, using: &random)
    joined?.endCheck()
    joined?.restartChecks(
      every: loop.rejoinInterval, hasNewEntries: hasNewEntries, after: delay, at: now, using: &random)
  }

  /// Handles the recovery of the driver by trying again soon, because earlier dials may have failed only while the
  /// driver was unavailable.
  ///
  /// A joined node repeats the early rejoin checks. Its membership layer may have restarted, and may now know only a
  /// part of the cluster.
  private mutating func recover(at now: Instant) {
    if goal != .nothing { search.outdate(for: goal, at: now) }
    take(loop.recover(hold: search.remainingHold(at: now), at: now), at: now)
    joined?.restartChecks(every: loop.rejoinInterval, hasNewEntries: true, at: now, using: &random)
  }

  // MARK: - A joined node

  private mutating func updateMembers(_ count: Int, _ endpoints: TreeSet<HostPort>, at now: Instant) {
    let hasLostMember = members.update(count: count, endpoints: endpoints)
    if hasLostMember, joined?.hasChecks == true {
      joined?.recordLoss(at: now, using: &random)
      search.forgetRecentResults()
    }
    search.update(members: endpoints)
    joined?.update(liveMembers: count, at: now, using: &random)
    guard count > 0 else { return }
    join(at: now)
    actions += members.probe(at: now)
  }

  /// Records that another live member has accepted this node.
  private mutating func join(at now: Instant) {
    if joined == nil {
      search.recordJoin(for: goal)
      loop.join()
      joined = JoinedNode(liveMembers: members.areKnown ? members.count : nil, at: now)
      joined?.restartChecks(every: loop.rejoinInterval, hasNewEntries: search.isOutdated, at: now, using: &random)
    }
    endSearchIfDone(at: now)
  }

  private mutating func reportJoin(at now: Instant) {
    guard let time = joined?.takeUnreportedJoin() else { return }
    report(.joined(after: max(search.startedAt.duration(to: time), .zero)), nextAttempt: nil, at: now)
  }

  private mutating func beginRejoinCheck(at now: Instant) {
    guard let check = joined?.takeDueCheck(at: now, using: &random) else { return }
    let isNeeded = search.takeNeedForCheck() || check.hasNewEntries
    guard members.takesPartInCheck(search.census, using: &random) || isNeeded else { return search.skipCheck() }
    joined?.beginCheck()
    actions += search.beginCheck(probingUntil: check.probeEnd, for: goal, at: now)
    endSearchIfDone(at: now)
  }

  private mutating func loseAllMembers(at now: Instant) {
    reportJoin(at: now)
    members.recordIsolation(at: now)
    // The running lookups of a rejoin check have skipped the addresses of the members that are now lost. The next
    // attempt needs those addresses, so the lookups must be repeated.
    if joined?.isChecking == true { search.repeatRunningLookups() }
    joined = nil
    take(loop.loseAllMembers(hold: search.remainingHold(at: now), at: now), at: now)
  }
}
