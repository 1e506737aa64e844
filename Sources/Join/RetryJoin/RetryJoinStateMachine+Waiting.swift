package import JoinMembership
package import JoinPrimitives

// The terms of each dial, and the seeds that `JoinDecision` lets wait. No driver keeps a seed for itself.
extension RetryJoinStateMachine {
  /// The time in which even a single worker suspects all servers that have died.
  private static var detectionTime: Duration { .seconds(120) }

  /// These seeds count as unread. Otherwise, the nearest cluster would win.
  private var expectedProbes: [HostPort] { downSeeds?.expected ?? [] }

  /// Returns the terms for a seed that is being dialed.
  package func terms(for seed: Seed, at now: Instant) -> JoinTerms {
    let record: HeldSeeds<Instant>.Record? = held[seed]
    let queued: [SeedOrigin] = seeds.origins(ofDialed: seed)
    let origins: Set<SeedOrigin> = queued.isEmpty ? record?.origins ?? [] : Set(queued)
    var terms = JoinTerms(source: origins == [.savedPeers] ? .memory : .entry, memory: memory)
    if record?.origins.contains(.command) == true { terms.source = .command }
    // Only a lookup can say that another node at this address is wanted too.
    if queued.isEmpty || terms.source == .command { terms.name = record?.wait?.verdict.name }
    if queued.isEmpty { terms.lastObstacle = record?.wait?.verdict.obstacle }
    if let wait = record?.wait, case .silentServer = wait.verdict.obstacle {
      terms.trustsLists = wait.since.duration(to: now) >= Self.detectionTime
    }
    guard terms.source != .command else { return terms }
    terms.mayPostpone = seeds.mayPostpone(seed)
    (terms.openSeeds, terms.candidates) = (seeds.openSample + expectedProbes, seeds.candidates)
    terms.awaited = held.waiting.filter { $0.seed.endpoint != seed.endpoint }
      .compactMap { other in other.wait?.verdict.rank.map { (seed: other.seed.endpoint, rank: $0) } }
      .filter(\.rank.isEstablished).max { $0.rank < $1.rank }
    if entries.allSatisfy(\.hasSuccessfulLookup) {
      terms.found = Set(
        entries.flatMap(\.found).map { HostPort(host: $0.host, port: $0.port ?? seeds.local?.joinPort) })
      if let local = census.local, entries.indices.contains(where: { seeds.result(of: .entry($0))?.thisNode ?? 0 > 0 })
      {
        terms.found?.insert(local.endpoint)
      }
    }
    return terms
  }

  /// Dials postponed seeds once the others have been read. Until one is joined, they take turns.
  mutating func releasePostponedSeeds(_ now: Instant) {
    guard let patience = seeds.patience, let end = postponedAt?.advanced(by: patience) else {
      return (postponedAt, timers[.patience]) = (nil, nil)
    }
    timers[.patience] = now < end ? end : nil
    guard now >= end || !expectsSeeds && !seeds.isDialing && expectedProbes.isEmpty else { return }
    let next: [Seed] = seeds.releasePostponedSeeds()
    if !next.isEmpty { send(.dial(next)) }
  }

  /// Records the outcome of a dial, which has no origins if only a wait has caused it.
  mutating func hold(_ outcome: SeedOutcome, _ verdict: JoinVerdict?, from origins: [SeedOrigin], _ now: Instant) {
    var verdict: JoinVerdict? = verdict
    // An operator has chosen one of the clusters that the entries find.
    if origins == [.command], let chosen = verdict?.nodes, verdict?.answer == .join {
      verdict?.strangers += seeds.candidates.filter { !$0.contains(where: chosen.contains) }.joined().filter { server in
        chosen.contains { $0.group == server.group } && !memory.servers.contains(server)
      }
    }
    changeMemory(now) { $0.learn(from: ExchangeResult(outcome.result, verdict), at: $1) }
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
      record.wait?.verdict.rank?.isEstablished == false && seeds.hasUnfinishedSeeds
        || !seeds.origins(ofDialed: record.seed).isEmpty
    }
    if !due.isEmpty { send(.dial(due)) }
  }
}
