// The rule for a node that has lost all its servers.
//
// A server that was only cut off dials its workers as soon as the network is back, and no message can prevent that. A
// worker that has followed other servers meanwhile would then merge the two clusters. So silence is never enough.
extension JoinDecision {
  func serversLost(_ facts: JoinFacts) throws(RollCall) -> JoinVerdict {
    if facts.seed.isStranger { return refusal(facts, by: .serversLost) }
    if let verdict = waitForFailure(facts) { return verdict }
    if let verdict = try demandEvidence(facts) { return verdict }
    var verdict = start(facts, as: .serversLost)
    // In a large cluster, only a few nodes have met a neighboring cluster and remember it as a stranger. So an unknown
    // cluster may be such a neighbor, even if its servers have familiar names.
    let isUnknownCluster = facts.seed.isCluster && !facts.seed.listsThisNode && !facts.isConnected
    if verdict.answer == .join, isUnknownCluster, mayServersReturn(facts), !hasWaitedForRestart(by: .serversLost) {
      verdict.answer = .wait(.serversMayReturn(facts.rememberedServers.sorted(), seed: seed.node.map(KnownNode.init)))
      verdict.rule = .serversLost
    }
    return verdict
  }

  /// Returns a verdict to wait if this node's servers do not answer, but are still listed as alive. They may be cut off
  /// only briefly, and they cannot be marked as left yet.
  func waitForFailure(_ facts: JoinFacts) -> JoinVerdict? {
    guard facts.answeringServers.isEmpty, !facts.seed.servers.isEmpty else { return nil }
    return facts.servers.first(where: own.lists).map { JoinVerdict(.wait(.silentServer($0)), by: .serversLost) }
  }

  /// Returns the names of the failed members that this node gives up if it follows the seed's servers.
  func failedMembers(_ facts: JoinFacts) -> [String] {
    let groups = Set(own.servers.keys).union(terms.memory.servers.all.compactMap(\.group))
    // The members of other regions are clusters of their own, which may only be cut off.
    func belongsToGroup(_ name: String) -> Bool {
      if let member = own.gone[name] { return [nil, facts.group].contains(RaftGroup(serving: member)) }
      return groups.isSubset(of: [facts.group]) || facts.servers.contains { $0.name == name }
    }
    return own.names.subtracting(own.leavers).filter { own.live[$0] == nil && seed.live[$0] == nil }
      .filter(belongsToGroup).sorted()
  }

  /// Returns nil if the join is not a move to other servers, or if each of the old servers has stopped.
  private func demandEvidence(_ facts: JoinFacts) throws(RollCall) -> JoinVerdict? {
    guard facts.wouldFollow, !terms.followsWithoutEvidence else { return nil }
    // The program forgets failed members after some time, but they may not have forgotten this node.
    let areForgotten = facts.servers.isEmpty && !facts.rememberedServers.contains { own.names.contains($0.name) }
    let unproven = try meeting.possiblyRunning(areForgotten ? facts.rememberedServers : facts.servers)
    if unproven.isEmpty { return nil }
    guard terms.mayPostpone, terms.lacksLookup else {
      return JoinVerdict(.refuse(.serversMayRun(unproven.sorted(), seed: facts.seed.servers)), by: .serversLost)
    }
    // A list shows only at its end that it no longer has a server.
    var verdict = JoinVerdict(.wait(.unreadSeeds), by: .serversLost)
    verdict.pause = Self.longWait
    return verdict
  }

  /// Returns whether a lost server may come back. That requires that the entries still find the server or a lookup is
  /// incomplete, and that no member on the seed's side has the server's address.
  private func mayServersReturn(_ facts: JoinFacts) -> Bool {
    facts.rememberedServers.contains { server in
      let isFound = terms.survey.foundServers.contains(server) || terms.lacksLookup
      return isFound && !seed.live.values.contains { $0.endpoint == server.endpoint }
    }
  }
}
