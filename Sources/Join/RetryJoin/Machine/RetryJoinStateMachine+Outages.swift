import JoinDiscovery
import JoinMembership

// Passes the results of lookups to the `LookupRetry` of each entry, and starts the retries.
extension RetryJoinStateMachine {
  var lookupProblem: Problem? {
    let failing: [EntryState<Instant>] = entries.filter { $0.retry.lastingCause != nil }
    guard let first = failing.first, let cause = first.retry.lastingCause else { return nil }
    let others: String = failing.count > 1 ? " and \(failing.count - 1) more" : ""
    return Problem(
      .lookupFailed,
      "lookups of \(UntrustedText.excerpt(first.label, limit: 200))\(others) keep failing, so this node may not find "
        + "new members: \(cause)", delay: .zero)
  }

  /// Begins, continues or ends the outage of an entry whose lookup has ended.
  mutating func updateOutage(of index: Int, with report: EntryReport, _ now: Instant) {
    guard let cause = entries[index].lastErrorText else {
      entries[index].retry.recordSuccess()
      if entries[index].needsCheck, timers[.rejoinCheck] != nil { timers[.rejoinCheck] = now }
      return
    }
    // The name of a node that has not started, or is down, is no fault of the lookup.
    if report.error?.isMissingName == true,
      !entries[index].retry.hasEverAnswered || report.found > 0 || entries.contains(where: \.hasSeeds)
    {
      return entries[index].retry.forgetOutage()
    }
    entries[index].retry.recordFailure(cause, at: now)
  }

  /// Returns the time of the next retry. Where no lookup follows, outages are forgotten, since nothing could end them.
  mutating func planRetries(_ now: Instant) -> Instant? {
    switch phase {
    case .attempting, .waiting: return nil
    case .idle, .joined, .exhausted, .stopped: break
    }
    let isSentinel: Bool = budget.isSentinel(among: liveMembers, memory.census)
    var times: [Instant] = []
    for index in entries.indices where !entries[index].isRunning {
      if timers[.rejoinCheck] == nil { entries[index].retry.forgetOutage() }
      if !isSentinel { entries[index].retry.leaveToOthers() }
      let hold: Duration = entries[index].hold.remaining(at: now) ?? .zero
      if let time = entries[index].retry.plan(after: hold, at: now, using: &random) { times.append(time) }
    }
    return times.min()
  }

  mutating func retryLookups(_ now: Instant) {
    for index in entries.indices where !entries[index].isRunning {
      guard case .planned(let time) = entries[index].retry.state, time <= now else { continue }
      startLookup(index, now)
      if entries[index].isRunning { entries[index].retry.state = .running }
    }
  }
}
