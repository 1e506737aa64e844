import JoinDiscovery
import JoinMembership

/// The lookups of an entry that have failed in a row.
struct LookupOutage<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  let firstFailure: Instant
  let lastFailure: Instant
  /// The last error, with its remedy.
  let cause: String
  /// When a joined node looks up the entry again; nil until that is planned.
  var nextRetry: Instant?

  private var length: Duration { firstFailure.duration(to: lastFailure) }

  /// Time alone makes no problem: a further lookup must have failed.
  var isProblem: Bool { length >= .seconds(60) }

  /// Returns whether it is the cause of a missing join. That is known before the minute after which this is reported.
  func isLasting(at now: Instant) -> Bool { firstFailure.duration(to: now) >= .seconds(45) }

  /// The time between two retries. It is short for two minutes, so that the end of a short outage is noticed soon.
  var pause: Duration { length < .seconds(120) ? .seconds(15) : min(length / 2, .seconds(300)) }
}

// In a large cluster, a node's next rejoin check may be days away. So a joined node retries a failed entry by itself,
// to learn whether the failure lasts. A retry dials nothing, and involves no other entry.
extension RetryJoinStateMachine {
  var lookupProblem: Problem? {
    let failing: [EntryState<Instant>] = entries.filter { $0.outage?.isProblem == true }
    guard let first = failing.first, let cause = first.outage?.cause else { return nil }
    let others: String = failing.count > 1 ? " and \(failing.count - 1) more" : ""
    return Problem(
      .lookupFailed,
      "lookups of \(UntrustedText.excerpt(first.label, limit: 200))\(others) keep failing, so this node may not find "
        + "new members: \(cause)", delay: .zero)
  }

  /// Begins, continues or ends the outage of an entry whose lookup has ended.
  mutating func updateOutage(of index: Int, with report: EntryReport, _ now: Instant) {
    let entry: EntryState<Instant> = entries[index]
    (entries[index].isRetry, entries[index].outage) = (false, nil)
    if let cause = entry.lastErrorText {
      // The name of a node that has not started, or is down, is no fault of the lookup.
      if report.error?.isMissingName == true,
        !entry.hasEverAnswered || report.found > 0 || entries.contains(where: \.hasSeeds)
      {
        return
      }
      entries[index].outage = .init(firstFailure: entry.outage?.firstFailure ?? now, lastFailure: now, cause: cause)
    } else {
      entries[index].hasEverAnswered = true
      // Make up for the check that has failed.
      if entry.isRetry, timers[.rejoinCheck] != nil { (entries[index].needsCheck, timers[.rejoinCheck]) = (true, now) }
    }
  }

  /// Plans the retries. Where no lookup follows, outages are forgotten, since nothing could end them.
  mutating func scheduleRetries(_ now: Instant) {
    timers[.lookupRetry] = nil
    switch phase {
    case .attempting, .waiting: return
    case .idle, .joined, .exhausted, .stopped: break
    }
    for index in entries.indices {
      guard let outage = entries[index].outage, !entries[index].isRunning else { continue }
      guard timers[.rejoinCheck] != nil else {
        entries[index].outage = nil
        continue
      }
      let hold: Duration = entries[index].hold.remaining(at: now) ?? .zero
      let due: Instant = outage.nextRetry ?? now.advanced(by: hold + Backoff.spread(outage.pause, using: &random))
      entries[index].outage?.nextRetry = due
      timers[.lookupRetry] = min(timers[.lookupRetry] ?? due, due)
    }
  }

  mutating func retryLookups(_ now: Instant) {
    for index in entries.indices where !entries[index].isRunning {
      guard let due = entries[index].outage?.nextRetry, due <= now else { continue }
      entries[index].outage?.nextRetry = nil
      startLookup(index, now)
      entries[index].isRetry = entries[index].isRunning
    }
  }

  /// Keeps the outages of the entries that a reload has kept, and retries them soon, since it may bring new secrets.
  mutating func keepOutages(of former: [EntryState<Instant>], at indices: [Int?], _ now: Instant) {
    for case (let entry, let index?) in zip(former, indices) {
      entries[index].hasEverAnswered = entry.hasEverAnswered
      guard var outage = entry.outage else { continue }
      outage.nextRetry = now.advanced(by: randomDelay(for: liveMembers))
      entries[index].outage = outage
    }
  }
}
