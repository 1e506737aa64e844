package import JoinDiscovery
package import JoinMembership
package import JoinPrimitives

// Read-only queries about the state machine.
extension RetryJoinStateMachine {
  /// Whether another live member has accepted this node.
  package var isJoined: Bool { joined != nil }
  /// Whether any dial is still in progress.
  package var isDialing: Bool { search.isDialing }
  /// Whether more seeds may be dialed soon, because seeds are queued, a lookup is running, or the peers file is being
  /// read.
  package var expectsSeeds: Bool { search.expectsSeeds }
  /// The timer that fires next.
  package var nextTimer: (timer: RetryJoinTimer, at: Instant)? { timers.next }
  /// The join terms that all dials share: what the node remembers, and the current run of its program.
  package var terms: JoinTerms {
    var terms = search.terms
    terms.followsWithoutEvidence = loop.configuration.followsWithoutEvidence
    return terms
  }

  /// Returns the facts that the driver needs to decide whether to join a seed that is being dialed.
  package func terms(for seed: Seed, at now: Instant) -> JoinTerms {
    var terms = terms
    search.complete(&terms, for: seed, at: now)
    return terms
  }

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

  /// Whether the results of the search can be trusted. False if dials may have failed only because the driver was
  /// unavailable, for example while the program next to a sidecar was down.
  var isSearchReliable: Bool { members.areKnown && !search.isOutdated }

  func progress(at now: Instant) -> RetryLoop<Instant>.Progress {
    RetryLoop.Progress(
      isAlone: search.findsNoOtherNode(isOnlyAttempt: loop.configuration.isOneShot),
      needsSavedPeers: search.needsSavedPeers, isOutdated: search.isOutdated, hold: search.remainingHold(at: now))
  }

  /// Whether the running lookups should request further pages of results.
  ///
  /// A node may skip pages only if later rejoin checks will read them, and if the servers that the node needs are
  /// alive. A server never skips pages, because it must meet all other servers before an election.
  package var pageDemand: PageDemand {
    let configuration = loop.configuration
    guard configuration.rejoinInterval > .zero, !configuration.isOneShot, search.census.local?.isServer != true else {
      return .read
    }
    // A retry reads all pages, because the failure that it tests may occur only on a later page.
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
    // In a large cluster, this node may not take part in the next rejoin checks. So a fault about another cluster must
    // expire if no new dial confirms it.
    let lifetime: Duration = joined?.hasChecks == true ? max(loop.rejoinInterval * 2, .seconds(120)) : .seconds(3600)
    let faults = search.faults(at: now, lifetime: lifetime) + [members.fault(at: now)].compactMap(\.self)
    return RetryJoinStatus(
      phase: statusPhase, attempt: loop.attempt, hasGivenUp: loop.hasGivenUp, entries: search.entryStatus(at: now),
      nextAttempt: loop.timers[.wait].map { max(now.duration(to: $0), .zero) }, liveMembers: members.count,
      seedCounts: search.lastReport?.seeds ?? SeedCounts(), hint: search.lastReport?.hint,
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
