// `retry-max` and `retry-deadline`.
extension RetryJoinStateMachine {
  /// Starts to count attempts and time from zero, at the start and after a reload or a manual join.
  mutating func resetLimits(_ now: Instant) {
    startedAt = now
    failures = 0
    attempt = Attempt(startedAt: now)
    backoff = Backoff(configuration)
    if case .exceeded = limits { limits = .active }
    timers[.deadline] = nil
    startDeadline(now)
  }

  mutating func startDeadline(_ now: Instant) {
    guard case .active = limits, configuration.deadline > .zero, !entries.isEmpty else { return }
    timers[.deadline] = now.advanced(by: configuration.deadline)
  }

  var hasUsedUpAttempts: Bool { isLimitReached(after: failures) }

  private func isLimitReached(after failures: Int) -> Bool {
    guard case .active = limits else { return false }
    return configuration.maxAttempts > 0 && failures >= configuration.maxAttempts
  }

  /// Extends the last attempt to dial the saved peers, unless every entry has answered or the peers file was read
  /// before. Returns whether the attempt is extended.
  mutating func takeLastChance(_ now: Instant, isDeadlineOver: Bool = false) -> Bool {
    guard isDeadlineOver || configuration.isOneShot || isLimitReached(after: failures + 1) else { return false }
    guard attempt.savedPeers == .unused, entries.contains(where: \.isRunning) else { return false }
    phase = .attempting(isLastChance: true)
    readSavedPeers()
    timers[.attemptEnd] = now.advanced(by: .seconds(5))
    return true
  }

  mutating func handleDeadline(_ now: Instant) {
    // The first node of a cluster waits for others without a limit.
    if lastReport?.conclusion == .alone { return startDeadline(now) }
    if case .attempting = phase {
      if takeLastChance(now, isDeadlineOver: true) { return }
      failures += 1
    }
    giveUp(now)
  }

  /// Does what `retry-exhausted` says. A running attempt is reported first.
  mutating func giveUp(_ now: Instant) {
    let pause = configuration.onExhausted == .continue ? slowWait() : nil
    let reasons = entries.map { entry in
      RetryJoinExhausted.Reason(
        entry: entry.label, reason: AttemptLine.describe(entry.reported(at: now).result), kind: entry.entry.kind)
    }
    if case .attempting = phase { report(.failed, nextAttempt: pause, now) }
    counters.exhaustions += 1
    send(
      .giveUp(
        RetryJoinExhausted(
          attempts: failures, elapsed: startedAt.duration(to: now), reasons: reasons,
          seeds: lastReport.map { AttemptLine.describe($0.seeds) } ?? "", isOneShot: configuration.isOneShot)))
    if let pause {
      limits = .exceeded
      beginWait(pause, now)
      timers[.deadline] = nil
    } else {
      phase = .exhausted(hasGivenUp: true)
      removeUnwantedSeeds()
    }
  }

  /// Restarts a loop that has given up, unless it has only one attempt. If another member has joined this node since,
  /// only the rejoin checks start again.
  mutating func resume(_ now: Instant) {
    if configuration.isOneShot { return }
    switch phase {
    case .exhausted:
      resetLimits(now)
      beginAttempt(now)
    case .joined(var joined) where joined.isPassive:
      joined.isPassive = false
      phase = .joined(joined)
      resetLimits(now)
      scheduleRejoinCheck(now)
    default: break
    }
  }
}
