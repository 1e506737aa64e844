/// Decides whether to join a seed. The sidecar, the gossip node and `doctor` all use this type.
///
/// The decision gathers the `JoinFacts`, and then applies the rules. Each `JoinRule` is implemented by a method or
/// property of the same name.
package struct JoinDecision {
  let meeting: Meeting

  var own: ClusterView { meeting.own }
  var seed: ClusterView { meeting.seed }
  var terms: JoinTerms { meeting.terms }

  /// Returns the verdict about a seed.
  ///
  /// - Throws: `RollCall` if nodes must be pinged first. Ping them, add the results to `answers`, and call again.
  package static func verdict(own: ClusterView, seed: ClusterView, terms: JoinTerms, answers: [KnownNode: PingResult])
    throws(RollCall) -> JoinVerdict
  {
    var verdict = try JoinDecision(meeting: Meeting(own: own, seed: seed, terms: terms, answers: answers)).verdict()
    verdict.name = seed.node?.name
    verdict.run = terms.run.number
    verdict.allowsMerge = terms.allowsMerge
    if verdict.obstacle != .unreadSeeds { verdict.pause = seed.readInterval }
    return verdict
  }

  /// Checks a join in progress against updated views. Returns the reason to stop the join, or nil if it may continue.
  package static func interruption(own: ClusterView, seed: ClusterView) -> JoinObstacle? {
    let decision = JoinDecision(meeting: Meeting(own: own, seed: seed, terms: JoinTerms(), answers: [:]))
    return decision.unfinishedStart ?? decision.twins.map { .duplicateName(own: $0, seed: $1, bothAnswer: false) }
  }

  private func verdict() throws(RollCall) -> JoinVerdict {
    if let name = terms.name, !meeting.isSeed(named: name) {
      return JoinVerdict(.refuse(.unknownNode), by: terms.source == .memory ? .savedPeer : nil)
    }
    if let otherProduct { return JoinVerdict(.refuse(otherProduct), by: .otherProduct) }
    let facts: [JoinFacts]
    do {
      facts = try meeting.groups.map { group throws(RollCall) in try JoinFacts(of: group, in: meeting) }
    } catch {
      guard let verdict = firstImpression() else { throw error }
      return verdict
    }
    if terms.source == .memory, !savedPeer(facts) { return JoinVerdict(.refuse(.unknownNode), by: .savedPeer) }

    let verdicts: [JoinVerdict] = try facts.map(verdict)
    var verdict: JoinVerdict = verdicts.first { $0.answer != .join } ?? verdicts.first ?? noServers
    if let unfinishedStart { verdict.wait(for: unfinishedStart) }
    if verdict.answer == .join, let conflict = try nameConflict() { verdict.wait(for: conflict) }
    if verdict.answer == .join, let server = try silentServer() { verdict.wait(for: .silentServer(server)) }
    if verdict.answer == .join { verdict.abandonedMembers = facts.filter(\.wouldFollow).flatMap(failedMembers) }
    return verdict
  }

  /// Returns the verdict for one group of servers, such as one Dkron region.
  private func verdict(on facts: JoinFacts) throws(RollCall) -> JoinVerdict {
    var verdict: JoinVerdict =
      switch facts.stage {
      case _ where terms.source == .command: command(facts)
      case .starts: start(facts)
      case .hasElectedItself: selfElected(facts)
      case .runs: running(facts)
      case .hasLostServers: try serversLost(facts)
      }
    if case .refuse = verdict.answer { return verdict }
    if let obstacle = otherVoters(facts) { return JoinVerdict(.refuse(obstacle), by: .otherVoters) }
    guard verdict.answer == .join, !facts.isConnected else { return verdict }
    verdict.side = facts.seed
    // Servers without an `expect` tag may just have been waiting for a server that elects itself. So the join counts as
    // a merge of two clusters only if both sides are complete, or if an operator has asked for it.
    let isMerge: Bool = facts.areTwoClusters && (terms.source == .command || facts.areBothComplete)
    if isMerge, !facts.seed.servers.contains(where: terms.memory.strangers.contains) {
      verdict.strangers = facts.seed.servers
    }
    return verdict
  }
}
