import HashTreeCollections
import JoinMembership
import JoinPrimitives

// A node that has joined, and that may lose its cluster again.
extension RetryJoinStateMachine {
  /// Peers that answer within this time are part of the same report.
  private static var joinReportDelay: Duration { .milliseconds(250) }
  /// The time in which the driver must list a member that was joined.
  private static var confirmationTime: Duration { .seconds(5) }

  /// Handles that another live member has accepted this node.
  mutating func recordJoin(_ now: Instant) {
    if isJoined { return endAttemptIfDone(now) }
    // The driver has recovered in time for all dials. A second first attempt would join what appears after the start.
    if case .attempting = phase, attempt.isOutdated, seeds.counts.failed.isEmpty { attempt.isOutdated = false }
    let isPassive = if case .exhausted = phase { true } else { false }
    phase = .joined(
      Joined(
        since: now, isPassive: isPassive, formerMembers: liveMembers,
        schedule: RejoinSchedule(interval: configuration.rejoinInterval, hasNewEntries: attempt.isOutdated)))
    limits = .lifted
    backoff.reset()
    recentResults = [:]
    downSeeds? = DownSeeds()
    timers[.probe] = nil
    removeUnwantedSeeds()
    timers[.joinReport] = now.advanced(by: Self.joinReportDelay)
    // The peer may fail before it is ever listed.
    if liveMembers == 0, knowsMembers { timers[.isolation] = now.advanced(by: Self.confirmationTime) }
    scheduleRejoinCheck(now)
    endAttemptIfDone(now)
  }

  mutating func reportJoin(_ now: Instant) {
    guard case .joined(let joined) = phase else { return }
    timers[.joinReport] = nil
    let elapsed = max(attempt.startedAt.duration(to: joined.since), .zero)
    report(.joined(after: elapsed), nextAttempt: nil, now)
  }

  mutating func updateMembers(_ live: Int, at endpoints: TreeSet<HostPort>, _ now: Instant) {
    // The number stays the same if one member is lost while another one joins.
    if live < liveMembers || !memberEndpoints.isSubset(of: endpoints) { scheduleChecksAfterLoss(now) }
    knowsMembers = true
    liveMembers = live
    memberEndpoints = endpoints
    held.forget(where: endpoints.contains)
    if live > 0 {
      timers[.isolation] = nil
      if case .joined(var joined) = phase {
        joined.formerMembers = live
        phase = .joined(joined)
      }
      recordJoin(now)
      probeMember(now)
    } else if case .joined(let joined) = phase, timers[.isolation] == nil {
      let delay = joined.formerMembers == 0 ? Self.confirmationTime : randomDelay(for: joined.formerMembers)
      timers[.isolation] = now.advanced(by: delay)
    }
  }

  /// Returns a random delay for actions that all members of a cluster take for the same reason. Without it, they would
  /// all ask the same cloud at once.
  mutating func randomDelay(for members: Int) -> Duration {
    random.duration(from: .zero, to: min(.seconds(30), .milliseconds(10) * members))
  }

  /// Handles that no other live member is left.
  mutating func loseCluster(_ now: Instant) {
    guard case .joined(let joined) = phase, liveMembers == 0 else { return }
    if timers[.joinReport] != nil { reportJoin(now) }
    counters.isolations += 1
    losses.record(at: now)
    if entries.isEmpty {
      phase = .idle
    } else if joined.isPassive || configuration.isOneShot {
      phase = .exhausted(hasGivenUp: false)
    } else {
      let isHeld = remainingHold(at: now) != nil
      send(.warn("all other members lost" + (isHeld ? "" : " | joining again")))
      // The lookups of a check have skipped the former members, which the attempt needs.
      for index in entries.indices where joined.check.isActive && entries[index].isRunning {
        entries[index].hasDroppedSeeds = true
      }
      beginAttempt(now)
    }
  }

  /// Tries again soon, since earlier joins may have failed only because of the driver. A joined node repeats the early
  /// rejoin checks, since its membership layer may have restarted and know only a part of the cluster.
  mutating func handleRecovery(_ now: Instant) {
    backoff.reset()
    switch phase {
    case .waiting: beginAttempt(now)
    case .attempting: attempt.isOutdated = true
    case .joined(var joined):
      attempt.isOutdated = true
      joined.schedule = RejoinSchedule(interval: configuration.rejoinInterval, hasNewEntries: true)
      phase = .joined(joined)
      recentResults = [:]
      scheduleRejoinCheck(now)
    case .idle, .exhausted, .stopped: break
    }
  }

  // MARK: - Status

  /// Returns the status of the loop.
  package func status(at now: Instant) -> RetryJoinStatus {
    let isAlone = lastReport?.conclusion == .alone
    var nextAttempt: Duration?
    var hasGivenUp = if case .exceeded = limits { true } else { false }
    let statusPhase: RetryJoinStatus.Phase
    switch phase {
    case .idle: statusPhase = .idle
    case .attempting: statusPhase = isAlone ? .alone : .attempting
    case .waiting(let until):
      statusPhase = isAlone ? .alone : .waiting
      nextAttempt = max(now.duration(to: until), .zero)
    case .joined: statusPhase = .joined
    case .exhausted(let value):
      statusPhase = isAlone ? .alone : .exhausted
      hasGivenUp = value
    case .stopped: statusPhase = .stopped
    }
    return RetryJoinStatus(
      phase: statusPhase, attempt: attempt.number, hasGivenUp: hasGivenUp,
      entries: entries.indices.map { index in
        let entry: EntryState<Instant> = entries[index]
        return RetryJoinStatus.Entry(
          entry: entry.label, kind: entry.entry.kind, isRunning: entry.isRunning, found: entry.lastAnswer?.found,
          hasSkippedPages: entry.lastAnswer?.hasSkippedPages ?? false, error: entry.lastErrorText,
          heldFor: entry.hold.remaining(at: now), summary: entry.lastAnswer?.summary, seeds: seedResults(of: index),
          age: entry.lookedUpAt.map { isLiveMember(entry.entry) ? .zero : $0.duration(to: now) },
          hasOutage: entry.retry.explainsMissingJoin(at: now))
      },
      nextAttempt: nextAttempt, liveMembers: liveMembers, seedCounts: lastReport?.seeds ?? SeedCounts(),
      hint: lastReport.flatMap(AttemptLine.hint), attempts: history.attempts(at: now), counters: counters,
      problems: held.problems(at: now, lifetime: resultLifetime)
        + [lookupProblem, losses.problem(at: now)].compactMap(\.self), awaitsCluster: held.awaitsCluster)
  }

  /// How long the result of a seed counts unless it is confirmed. In a large cluster, other nodes make the next checks.
  private var resultLifetime: Duration {
    timers[.rejoinCheck] == nil ? .seconds(3600) : max(configuration.rejoinInterval * 2, .seconds(120))
  }

  /// Returns the results of an entry's seeds. An address counts as joined while a live member has it.
  private func seedResults(of index: Int) -> SeedCounts? {
    guard isLiveMember(entries[index].entry) else { return seeds.result(of: .entry(index)) }
    var results = SeedCounts()
    results.joined = 1
    return results
  }

  private func isLiveMember(_ entry: LoopEntry) -> Bool {
    guard let address = entry.kind.address else { return false }
    return memberEndpoints.contains(HostPort(host: address.host, port: address.port ?? seeds.local?.joinPort))
  }
}
