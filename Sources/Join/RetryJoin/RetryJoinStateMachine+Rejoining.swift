import HashTreeCollections
import JoinMembership
import JoinPrimitives

// Rejoin checks: a joined node looks up its entries now and then, and joins the members that it misses.
extension RetryJoinStateMachine {
  /// The fewest nodes that count as a cluster in a merger. Fewer have probably just started.
  private static var smallestCluster: Int { 3 }
  /// For this time after a join, new members count as those of the other cluster.
  private static var mergerTime: Duration { .seconds(5) }

  mutating func scheduleRejoinCheck(_ now: Instant, after delay: Duration = .zero) {
    guard case .joined(var joined) = phase, !joined.isPassive, !configuration.isOneShot, !entries.isEmpty else {
      return
    }
    let wait = joined.schedule.nextWait(at: joined.since.duration(to: now), using: &random)
    phase = .joined(joined)
    timers[.rejoinCheck] = wait.map { now.advanced(by: $0 + delay) }
  }

  /// Schedules early checks after a member has failed or left. A check that is due sooner is not put off.
  mutating func scheduleChecksAfterLoss(_ now: Instant) {
    guard case .joined(var joined) = phase, let due = timers[.rejoinCheck] else { return }
    joined.schedule.recordLoss()
    phase = .joined(joined)
    recentResults = [:]
    scheduleRejoinCheck(now)
    timers[.rejoinCheck] = timers[.rejoinCheck].map { min($0, due) }
  }

  mutating func beginRejoinCheck(_ now: Instant) {
    guard case .joined(var due) = phase else { return }
    due.schedule.recordCheck(at: due.since.duration(to: now))
    phase = .joined(due)
    scheduleRejoinCheck(now)
    guard case .joined(var joined) = phase, joined.checkStart == nil else { return }
    let isChosen = joined.schedule.isChosen(among: liveMembers, using: &random)
    if isChosen {
      joined.checkStart = now
      joined.merger = nil
    }
    phase = .joined(joined)
    guard isChosen else { return }
    recentResults = recentResults.filter { now < $0.value.until }
    attempt = Attempt(number: attempt.number, startedAt: now)
    seeds.beginAttempt()
    send(.askLocal)
    for index in entries.indices { startLookup(index, now) }
    endAttemptIfDone(now)
  }

  mutating func endRejoinCheck(_ now: Instant) {
    guard case .joined(var joined) = phase else { return }
    joined.checkStart = nil
    phase = .joined(joined)
    report(.rejoinChecked, nextAttempt: nil, now)
  }

  /// Returns the result of a seed that a rejoin check does not dial: it is a live member, or was dialed within the last
  /// interval.
  var knownResult: (HostPort) -> SeedOutcome.Result? {
    guard case .joined(let joined) = phase, joined.checkStart != nil else { return { _ in nil } }
    return { [memberEndpoints, recentResults] endpoint in
      memberEndpoints.contains(endpoint) ? .joined(name: nil) : recentResults[endpoint]?.result
    }
  }

  mutating func recordForRejoinChecks(_ outcome: SeedOutcome, _ now: Instant) {
    guard case .joined(var joined) = phase, let checkStart = joined.checkStart else { return }
    // The replacement of a lost member may be found before it has started.
    if outcome.result != .notNeeded, !joined.schedule.followsLoss {
      // Checks that follow soon reuse the result. One that follows an interval later dials the seed again.
      let until = checkStart.advanced(by: configuration.rejoinInterval * RejoinSchedule.shortestWait)
      recentResults[outcome.seed.endpoint] = (until, outcome.result)
    }
    // The peer may belong to another cluster. The member counts of the next seconds show this.
    guard case .joined(let name) = outcome.result, joined.merger.map({ now >= $0.until }) ?? true else { return }
    joined.merger = Merger(
      peer: AttemptReport.Peer(name: name, endpoint: outcome.seed.endpoint), size: liveMembers + 1,
      member: memberEndpoints.min { "\($0)" < "\($1)" }, until: now.advanced(by: Self.mergerTime))
    phase = .joined(joined)
  }

  /// Warns once if two clusters have become one, which is rarely intended.
  mutating func reportMerger(_ live: Int, _ now: Instant) {
    guard case .joined(var joined) = phase, let merger = joined.merger, now < merger.until else { return }
    let newcomers = live + 1 - merger.size
    guard merger.size >= Self.smallestCluster, newcomers >= Self.smallestCluster else { return }
    joined.merger = nil
    phase = .joined(joined)
    let member = merger.member.map { ", including \($0)" } ?? ""
    send(
      .warn(
        "clusters merged | this cluster had \(merger.size) nodes\(member); the other one had \(newcomers), including "
          + "\(AttemptLine.describe(merger.peer)); if they must stay separate, correct the entries of both"))
  }
}

/// A join that may have connected two clusters.
struct Merger<Instant: Sendable>: Sendable {
  /// The member of the other side that was joined.
  let peer: AttemptReport.Peer
  /// The number of nodes on this side, this node included.
  let size: Int
  /// A member on this side.
  let member: HostPort?
  /// The time until which new members count as the other side.
  let until: Instant
}
