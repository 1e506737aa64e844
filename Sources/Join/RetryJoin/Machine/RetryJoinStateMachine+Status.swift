package import JoinDiscovery
package import JoinMembership
package import JoinPrimitives

// What the machine can be asked. Nothing here changes it.
extension RetryJoinStateMachine {
  /// Whether another live member has accepted this node.
  package var isJoined: Bool { joined != nil }
  /// Whether a dialed seed has no result yet.
  package var isDialing: Bool { search.isDialing }
  /// Whether more seeds may be dialed soon.
  package var expectsSeeds: Bool { search.expectsSeeds }
  /// The timer that fires next.
  package var nextTimer: (timer: RetryJoinTimer, at: Instant)? { timers.next }
  /// What the node remembers, without what only holds for one dial.
  package var terms: JoinTerms { search.terms }

  /// Returns the terms for a seed that is being dialed.
  package func terms(for seed: Seed, at now: Instant) -> JoinTerms { search.terms(for: seed, at: now) }

  var timers: Timers<Instant> {
    if loop.phase == .stopped { return [:] }
    return loop.timers + search.timers(for: goal) + members.timers + (joined?.timers ?? [:])
  }

  var goal: SearchGoal {
    switch loop.phase {
    case .attempting: .attempt
    case .waiting: .betweenAttempts
    case .idle, .joined, .exhausted, .stopped: joined?.goal ?? .nothing
    }
  }

  /// False if dials may have failed only because the program of a sidecar was not up.
  var isSearchReliable: Bool { members.areKnown && !search.isOutdated }

  func progress(at now: Instant) -> RetryLoop<Instant>.Progress {
    RetryLoop.Progress(
      isAlone: search.findsNoOtherNode(isOnlyAttempt: loop.configuration.isOneShot),
      needsSavedPeers: search.needsSavedPeers, isOutdated: search.isOutdated, hold: search.remainingHold(at: now))
  }

  /// Whether the running lookups need further pages. A node can do without them only if later rejoin checks read them,
  /// and if its servers are complete. A server must meet all others before an election.
  package var pageDemand: PageDemand {
    let configuration = loop.configuration
    guard configuration.rejoinInterval > .zero, !configuration.isOneShot, search.census.local?.isServer != true else {
      return .read
    }
    // A later page may be the one that fails.
    if search.isRetrying { return .read }
    switch loop.phase {
    case .attempting, .waiting: return search.hasUnfinishedSeeds ? .undecided : .read
    case .joined(isPassive: false) where goal == .betweenChecks && members.areKnown:
      if members.count == 0 { return .undecided }
      return search.census.hasServers ? .skip : .read
    case .joined, .idle, .exhausted, .stopped: return .read
    }
  }

  /// Returns the status of the loop.
  package func status(at now: Instant) -> RetryJoinStatus {
    var counters = search.counters
    counters.isolations = members.isolations
    // In a large cluster, other nodes make the next checks, so a result that nothing confirms must expire.
    let lifetime: Duration = joined?.hasChecks == true ? max(loop.rejoinInterval * 2, .seconds(120)) : .seconds(3600)
    let faults = search.faults(at: now, lifetime: lifetime) + [members.fault(at: now)].compactMap(\.self)
    return RetryJoinStatus(
      phase: statusPhase, attempt: loop.attempt, hasGivenUp: loop.hasGivenUp, entries: search.entryStatus(at: now),
      nextAttempt: loop.timers[.wait].map { max(now.duration(to: $0), .zero) }, liveMembers: members.count,
      seedCounts: search.lastReport?.seeds ?? SeedCounts(), hint: search.lastReport.flatMap(AttemptLine.hint),
      attempts: history.attempts(at: now), counters: counters, faults: faults, awaitsCluster: search.awaitsCluster,
      portHint: search.lastReport?.assumedPort?.hint)
  }

  private var statusPhase: RetryJoinStatus.Phase {
    switch loop.phase {
    case .idle: .idle
    case .attempting: loop.isAlone ? .alone : .attempting
    case .waiting: loop.isAlone ? .alone : .waiting
    case .joined: .joined
    case .exhausted: loop.isAlone ? .alone : .exhausted
    case .stopped: .stopped
    }
  }
}
