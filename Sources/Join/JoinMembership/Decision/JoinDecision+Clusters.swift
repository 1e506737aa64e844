import JoinPrimitives

// The rules that decide whether this node and a seed belong in the same cluster. `JoinRule` defines the terms.
extension JoinDecision {
  /// The maximum time for which a seed is postponed while the other seeds are read.
  static let longWait: Duration = .seconds(10)
  /// How long a node waits for the other seeds if it has found a cluster and has no reason to expect a better one. The
  /// time is short, because a single dead seed makes every new node wait this long.
  private static let shortWait: Duration = .milliseconds(300)
  /// How long a node waits for its own cluster to come back before it joins another cluster. This is enough time for a
  /// machine to restart.
  private static let restartTime: Duration = .seconds(45)

  func start(_ facts: JoinFacts, as rule: JoinRule = .start) -> JoinVerdict {
    if facts.isConnected { return JoinVerdict(.join, by: rule) }
    if hasChosen(facts), facts.seed.isCluster || facts.seed.isStranger { return running(facts) }
    return facts.isInLiveCluster ? JoinVerdict(.join, by: rule) : choose(facts, by: rule)
  }

  private func onlyStranger(_ facts: JoinFacts) -> JoinVerdict.Answer {
    let hasOtherServer: Bool = facts.servers.contains { $0.name != own.node?.name }
    let rival: SeedSide? = terms.survey.rival(of: facts.seed)?.side
    if hasOtherServer || rival.map({ !$0.isLastResort && $0.isBetter(than: facts.seed) }) == true {
      return .refuse(twoClusters(facts))
    }
    let strangers: [KnownNode] = terms.memory.strangers.all + terms.memory.strangeWorkers.all
    let down: Set<HostPort> = terms.survey.down.subtracting(strangers.map(\.endpoint))
    if isServer(facts), let server = facts.rememberedServers.filter({ down.contains($0.endpoint) }).min() {
      return .wait(.ownClusterMayReturn(server, strangers: facts.seed.servers))
    }
    if hasWaitedForRestart(by: .onlyStranger) { return .join }
    let mayReturn: Bool = !down.isEmpty || terms.lacksLookup
    return mayReturn ? .wait(.ownClusterMayReturn(nil, strangers: facts.seed.servers)) : .join
  }

  func hasWaitedForRestart(by rule: JoinRule) -> Bool {
    // These two rules are checked last. If a seed is waiting because of either, the wait for a restart is already over.
    [.silentServer, .nameConflict].contains(terms.wait?.rule) || terms.hasWaited(Self.restartTime, for: rule)
  }

  func selfElected(_ facts: JoinFacts) -> JoinVerdict {
    if facts.isConnected || facts.missesSeed { return JoinVerdict(.join, by: .selfElected) }
    let expectsOthers: Bool = seed.voters(in: facts.group).expectedServers ?? 1 > 1
    let isSeedInCluster = facts.seed.isCluster && !facts.isSeedUnattached
    let isBarred = facts.seed.isStranger || isSeedInCluster && (expectsOthers || meeting.remembersMembers)
    if !isBarred || facts.seed.listsThisNode {
      let choice: JoinVerdict = choose(facts, by: .selfElected)
      // Do not wait for a better seed, since this rule may forbid joining that seed too. Refuse the current seed
      // instead.
      guard case .betterSeed = choice.obstacle else { return choice }
    }
    var verdict: JoinVerdict = refusal(facts, by: .selfElected)
    verdict.side = facts.seed
    return verdict
  }

  func running(_ facts: JoinFacts) -> JoinVerdict {
    let isWelcome: Bool = facts.isConnected || facts.missesSeed || facts.isSeedUnattached && !facts.seed.isStranger
    return isWelcome ? JoinVerdict(.join, by: .running) : refusal(facts, by: .running)
  }

  /// Returns the verdict for a join that an operator has asked for.
  func command(_ facts: JoinFacts) -> JoinVerdict {
    if facts.areTwoClusters, !facts.isConnected, !terms.allowsMerge { return refusal(facts, by: nil) }
    return facts.wouldFollow ? waitForFailure(facts) ?? JoinVerdict(.join) : JoinVerdict(.join)
  }

  /// Returns the obstacle if this node is a Dkron server whose data belongs to another cluster than the seed's.
  func otherVoters(_ facts: JoinFacts) -> JoinObstacle? {
    guard isServer(facts), !facts.isConnected, !terms.allowsMerge, !own.raftVoters.isEmpty, !seed.raftVoters.isEmpty,
      own.raftVoters.isDisjoint(with: seed.raftVoters)
    else { return nil }
    if own.hasLoneLeader(facts.group) { return twoClusters(facts) }
    return .otherVoters(own: own.raftVoters.sorted(), seed: seed.raftVoters.sorted())
  }

  var noServers: JoinVerdict {
    var verdict = JoinVerdict(.join, by: terms.source == .command ? nil : .noServers)
    // Nodes that start at the same time may briefly form separate groups. So do not record the seed's side as another
    // cluster during the first attempt.
    if !terms.run.isFirstAttempt, !seed.live.keys.contains(where: terms.memory.names.contains) {
      verdict.strangers = own.strangers(in: seed)
    }
    return verdict
  }

  /// Returns whether the node at the saved address of a former member may be joined. If the peers file has a name for
  /// that address, the caller has already checked the name.
  func savedPeer(_ facts: [JoinFacts]) -> Bool {
    if seed.node.map(own.lists) == true { return true }
    if seed.node.map({ own.leavers.contains($0.name) }) == true { return false }
    if terms.name == nil, meeting.remembersMembers, !seed.names.contains(where: terms.memory.names.contains) {
      return false
    }
    let hasOtherServers: Bool = facts.contains { facts in
      let hadServers: Bool = terms.memory.servers.all.contains { $0.group == facts.group }
      return facts.seed.isStranger || hadServers && !facts.seed.servers.isEmpty && !facts.seedHasKnownServer
    }
    let listsThisNode: Bool = facts.first?.seed.listsThisNode ?? seed.names.contains(own.node?.name ?? "")
    return !hasOtherServers && (listsThisNode || terms.lacksLookup)
  }

  // MARK: - The choice of a node that starts

  private func isServer(_ facts: JoinFacts) -> Bool { own.node.map(KnownNode.init)?.group == facts.group }

  /// Returns whether this node is committed to its own cluster and may no longer choose another, even if some servers
  /// of its cluster are still missing.
  ///
  /// A worker is committed as soon as one of its servers answers. A restarted server is free to choose during its first
  /// attempt. After that, the server is committed if it has met other members, or if the entries find one of its former
  /// servers and that server is down.
  private func hasChosen(_ facts: JoinFacts) -> Bool {
    if facts.isInLiveCluster { return true }
    guard isServer(facts) else { return !facts.answeringServers.isEmpty }
    if terms.run.isFirstAttempt || facts.seed.listsThisNode { return false }
    return facts.rememberedServers.contains { !own.isFresh || terms.survey.down.contains($0.endpoint) }
  }

  /// Returns the verdict to join the seed, unless another seed is better or may turn out to be better.
  private func choose(_ facts: JoinFacts, by rule: JoinRule) -> JoinVerdict {
    var verdict = JoinVerdict(.join, by: facts.seed.isLastResort ? .onlyStranger : rule)
    verdict.side = facts.seed
    if terms.mayPostpone, let time = timeForOtherSeeds(facts) {
      verdict.answer = .wait(.unreadSeeds)
      verdict.pause = time
      return verdict
    }
    if facts.seed.isLastResort { verdict.answer = onlyStranger(facts) }
    if case .refuse = verdict.answer { verdict.side = nil }
    guard verdict.answer == .join, let rival = terms.survey.rival(of: facts.seed), rival.side.isCluster else {
      return verdict
    }
    let isEqual: Bool = !facts.seed.isBetter(than: rival.side) && !facts.seed.listsThisNode && !facts.seed.isFamiliar
    if rival.side.isBetter(than: facts.seed) || isEqual && !facts.seed.isToldByServer {
      verdict.answer = .wait(.betterSeed(rival.seed))
    } else if isEqual {
      let both: [[KnownNode]] = [facts.seed.servers, rival.side.servers].sorted { $0.lexicographicallyPrecedes($1) }
      let isSelfElected = facts.stage == .hasElectedItself || facts.seed.hasLoneLeader && rival.side.hasLoneLeader
      verdict.answer = .refuse(.equalClusters(both[0], both[1], isSelfElected: isSelfElected))
    }
    return verdict
  }

  /// Returns a preliminary verdict that postpones the seed without any pings; nil unless this node is new.
  ///
  /// Pings may take seconds. This verdict tells the retry loop about the seed's cluster at once, so that the loop does
  /// not join a worse seed in the meantime.
  func firstImpression() -> JoinVerdict? {
    guard terms.mayPostpone, terms.source == .entry, own.isFresh, let group = meeting.groups.first else { return nil }
    var hasty: Meeting = meeting
    hasty.assumesSilence = true
    var verdict = JoinVerdict(.wait(.unreadSeeds), by: .start)
    verdict.side = try? JoinFacts(of: group, in: hasty).seed
    verdict.pause = Self.longWait
    return verdict
  }

  /// Returns the maximum time to postpone this seed while the other seeds are read; nil if no other seed can change the
  /// decision.
  ///
  /// Without this wait, new servers that met each other first would elect a leader, even though another seed may belong
  /// to a cluster that already has a leader.
  private func timeForOtherSeeds(_ facts: JoinFacts) -> Duration? {
    let side: SeedSide = facts.seed
    if side.isStranger { return Self.longWait }
    if !side.isCluster { return side.servers.isEmpty && facts.answeringServers.isEmpty ? nil : Self.longWait }
    let hasMoved: Bool = !side.servers.contains(where: facts.rememberedServers.contains)
    if facts.stage == .starts, !facts.rememberedServers.isEmpty { return hasMoved ? Self.longWait : nil }
    let hasAllSeeds: Bool = Set(terms.openSeeds).isSubset(of: seed.live.values.map(\.endpoint))
    // A single server that forms a cluster by itself may be a forgotten leftover, so wait longer for the other seeds.
    if seed.isFresh, !hasAllSeeds || terms.lacksLookup { return Self.longWait }
    return hasAllSeeds ? nil : Self.shortWait
  }

  // MARK: - Refusals

  /// Returns the verdict that refuses the seed. If the seed is in another cluster, the verdict reports that cluster and
  /// lists its nodes to be remembered. Any other seed is a newcomer, which must join through its own entries.
  func refusal(_ facts: JoinFacts, by rule: JoinRule?) -> JoinVerdict {
    guard facts.areTwoClusters || facts.seed.isStranger else {
      return JoinVerdict(.refuse(.newcomer(facts.seed.servers.first ?? seed.node.map(KnownNode.init))), by: rule)
    }
    var verdict = JoinVerdict(.refuse(twoClusters(facts)), by: rule)
    verdict.strangers =
      facts.seed.servers + [seed.node].compactMap { $0.map(KnownNode.init) }.filter { $0.group == nil }
    return verdict
  }

  private func twoClusters(_ facts: JoinFacts) -> JoinObstacle {
    let group: RaftGroup = facts.group
    let remedy: JoinObstacle.Remedy =
      if facts.answeringServers.isEmpty {
        .follow
      } else if terms.source == .command {
        .confirm
      } else {
        facts.areBothComplete && (own.hasLoneLeader(group) || seed.hasLoneLeader(group)) ? .correctExpect : .merge
      }
    let strangers: [KnownNode] = terms.memory.strangers.all.filter { $0.group == group }
    return .twoClusters(
      group.product, own: facts.servers.isEmpty ? facts.rememberedServers : facts.servers,
      seed: facts.seed.servers.isEmpty ? strangers : facts.seed.servers, remedy)
  }
}
