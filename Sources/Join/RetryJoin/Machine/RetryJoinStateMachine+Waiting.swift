package import JoinMembership
package import JoinPrimitives

// The terms of each dial, and the seeds that `JoinDecision` lets wait. No driver keeps a seed for itself.
extension RetryJoinStateMachine {
  /// These seeds count as unread. Otherwise, the nearest cluster would win.
  private var expectedProbes: [HostPort] { downSeeds?.expected ?? [] }

  var lacksLookup: Bool { !entries.allSatisfy(\.hasSuccessfulLookup) }

  /// A running lookup counts only once it is so slow that the saved peers were read.
  private var hasFailedLookup: Bool {
    entries.contains { $0.lastError != nil || $0.lookup == .held || $0.isRunning && attempt.savedPeers != .unused }
  }

  /// What the node remembers, without what only holds for one dial.
  package var terms: JoinTerms {
    var terms = JoinTerms(memory: memory.clusters)
    terms.run = memory.run
    return terms
  }

  /// Returns why a seed is being dialed.
  func source(of seed: Seed) -> JoinTerms.Source {
    let awaiting: Set<SeedOrigin> = held[seed]?.origins ?? []
    let queued = Set(seeds.origins(ofDialed: seed))
    if awaiting.contains(.command) { return .command }
    return (queued.isEmpty ? awaiting : queued) == [.savedPeers] ? .memory : .entry
  }

  /// Returns the terms for a seed that is being dialed.
  package func terms(for seed: Seed, at now: Instant) -> JoinTerms {
    var terms: JoinTerms = terms
    terms.source = source(of: seed)
    // A check from before a restart of the program has left out the seeds that were members.
    terms.lacksLookup = terms.source == .memory ? hasFailedLookup : lacksLookup || attempt.isOutdated
    terms.mayPostpone = seeds.mayPostpone(seed)
    terms.openSeeds = seeds.openSample + expectedProbes
    terms.survey = seeds.survey
    if terms.source == .memory { terms.name = memory.clusters.peerNames[seed.endpoint] }
    guard let wait = held[seed]?.wait else { return terms }
    let isOnlyAwaited: Bool = seeds.origins(ofDialed: seed).isEmpty
    // Only a lookup can say that another node at this address is wanted too.
    if isOnlyAwaited || terms.source == .command { terms.name = wait.name }
    if isOnlyAwaited { terms.lastObstacle = wait.verdict?.obstacle }
    terms.wait = wait.verdict?.rule.map { ($0, wait.since.duration(to: now)) }
    return terms
  }

  /// Dials postponed seeds once the others have been read. Until one is joined, they take turns.
  mutating func releasePostponedSeeds(_ now: Instant) {
    // A check skips the members, so it cannot choose a cluster for a restarted program. The next lookup does that.
    if seeds.patience != nil, case .joined(let joined) = phase, joined.check.isActive, !hasTestedSeeds {
      seeds.removePostponedSeeds()
      endAttemptIfDone(now)
    }
    guard let patience = seeds.patience, let end = postponedAt?.advanced(by: patience) else {
      postponedAt = nil
      timers[.patience] = nil
      return
    }
    timers[.patience] = now < end ? end : nil
    guard now >= end || !expectsSeeds && !seeds.isDialing && expectedProbes.isEmpty else { return }
    let next: [Seed] = seeds.releasePostponedSeeds()
    if !next.isEmpty { send(.dial(next)) }
  }

  /// Records the outcome of a dial, which has no origins if only a wait has caused it.
  mutating func hold(_ outcome: SeedOutcome, _ verdict: JoinVerdict?, from origins: [SeedOrigin], _ now: Instant) {
    if verdict != nil { memory.refresh(after: ExchangeResult(outcome.result, verdict), at: now) }
    let wasAwaited: Bool = origins.isEmpty && held[outcome.seed]?.wait != nil
    let isNew: Bool = held.record(outcome, verdict, from: origins, at: now)
    // The clusters may have merged during the dial, and no check dials a member again.
    if case .otherCluster = outcome.result, memberEndpoints.contains(outcome.seed.endpoint) {
      return held.forget { $0 == outcome.seed.endpoint }
    }
    let text: String = "\(outcome.seed.endpoint): \(outcome.result.explanation)"
    switch outcome.result {
    case .joined(let name) where wasAwaited:
      let peer = AttemptReport.Peer(name: name, endpoint: outcome.seed.endpoint)
      if !isJoined { seeds.add(peer) }
      send(.reportAwaited(peer))
    case .otherCluster where wasAwaited: send(.warn("awaited seed failed | \(text)"))
    // The report of a rejoin check is no warning.
    case .otherCluster: if isNew, isJoined { send(.warn("other cluster found | \(text)")) }
    default: if isNew { send(.warn("waiting for a seed | \(text)")) }
    }
  }

  mutating func dialWaitingSeeds(_ now: Instant) {
    let due: [Seed] = held.takeDue(at: now) { [seeds] record in
      // New servers must not meet while a cluster that has its own is still being read.
      let isSecondChoice: Bool = record.wait?.verdict?.side.map { !$0.isCluster || $0.isLastResort } ?? false
      let wasDown: Bool = record.wait?.verdict == nil
      return (isSecondChoice || wasDown) && seeds.hasUnfinishedSeeds || !seeds.origins(ofDialed: record.seed).isEmpty
    }
    if !due.isEmpty { send(.dial(due)) }
  }
}
