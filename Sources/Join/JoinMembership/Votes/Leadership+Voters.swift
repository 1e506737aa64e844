internal import JoinPrimitives

// The findings about individual servers, for a group that has one leader or may have one.
extension Leadership {
  /// How long a single server may be absent before its absence becomes a problem.
  private static let absenceTime: Duration = .seconds(60)

  func voterFindings(_ local: LocalFacts) -> [Finding] {
    divergedVoters.map(diverged) + strayVoters.map(stray) + serversWithoutVote.map(waiting)
      + deadVoters.map { dead($0.name, local) }
  }

  private func diverged(_ name: String) -> Finding {
    let cause = "it lists other voters than the leader \(leaders.abridged)"
    return finding(
      .differentVoters, "\(servers.id) has servers that disagree with the leader about the voters",
      details: [Finding.Detail(name, cause: cause, about: [.rpcPort(name)])],
      remedy:
        "check that the leader reaches their RPC port; if it does, two clusters were merged, and the jobs of these "
        + "servers no longer run: save their /v1/jobs, restart them one at a time with an empty data-dir and without "
        + "bootstrap-expect, and add the jobs again", about: name)
  }

  private func stray(_ name: String) -> Finding {
    let state = voterNames(listedBy: name) == nil ? "lists no voters" : "knows no leader"
    let port = servers.live.first { $0.name == name }?.rpcEndpoint.map { " at \($0)" } ?? ""
    let detail = Finding.Detail(
      name, cause: "it \(state), while other servers follow \(leaders.abridged)",
      remedy: "check that the leader reaches its RPC port\(port), and see its log", about: [.rpcPort(name)])
    return finding(
      .notFollowing, "\(servers.id) has a server that does not follow the leader", details: [detail], about: name)
  }

  private func waiting(_ name: String) -> Finding {
    let detail = Finding.Detail(
      name, cause: "it has no vote yet, and the leader adds votes once a minute",
      about: [.rpcPort(name)])
    return finding(
      .notFollowing, "\(servers.id) has a server that waits for its vote", details: [detail],
      remedy: "do not stop another server meanwhile; if it takes more than two minutes, see the leader's log",
      about: name, delay: Self.removalTime, subject: .newServers(servers.id))
  }

  private func dead(_ name: String, _ local: LocalFacts) -> Finding {
    let names = deadVoters.map(\.name).filter { !servers.liveNames.contains($0) }
    let risk = deadVoters.count < (voters.count - 1) / 2 ? "" : ", so the next failure stops all jobs"
    if !names.contains(name) { return formerServer(name, risk: lacksVoters ? "" : risk) }
    let hasLeft = servers.left.contains { $0.name == name }
    let delay = hasLeft ? Self.removalTime : Self.absenceTime
    if lacksVoters {
      return finding(
        .deadVoter, "\(servers.id) has a leader, so some of the voters that seem dead (\(names.abridged)) still run",
        remedy: "open the gossip port between the servers, give all the same key, and let the entries find them",
        about: name, delay: delay)
    }
    let subject = names.count == 1 ? "a dead server with a vote" : "dead servers with votes"
    let explanation = hasLeft ? voterThatHasLeft(name) : failedVoter(name, local)
    return finding(
      .deadVoter, "\(servers.id) has \(subject) (\(names.abridged))\(risk)",
      details: [Finding.Detail(name, explanation, about: subjects(ofLost: name))], about: name, delay: delay)
  }

  /// Returns the finding for a voter that is alive, but is no longer a server of this group. The remedy does not
  /// suggest `force-leave`, because that command cannot mark a live member as left.
  private func formerServer(_ name: String, risk: String) -> Finding {
    let remedy = "start it as a server of this region again, or run \(removePeer(name))"
    return finding(
      .deadVoter, "\(servers.id) has a vote for a member that is no longer its server\(risk)",
      details: [Finding.Detail(name, cause: Self.formerServerCause, remedy: remedy)], about: name,
      delay: Self.absenceTime, subject: .member(name))
  }

  private func voterThatHasLeft(_ name: String) -> Explanation {
    Explanation(
      "it has left", remedy: "the leader usually removes its vote within a minute; if not, run \(removePeer(name))")
  }

  private func removePeer(_ name: String) -> String {
    let leader = servers.live.first { $0.name == leaders.first }?.rpcEndpoint?.description.shellWord ?? "LEADER:PORT"
    return "Dkron's own 'dkron raft remove-peer --rpc-addr \(leader) --peer-id \(name.asArgument)'"
  }

  private func failedVoter(_ name: String, _ local: LocalFacts) -> Explanation {
    let hasReplacement =
      servers.live.count >= servers.live.expectedServers ?? .max
      || servers.live.contains { server in !voters.contains { $0.name == server.name } }
    let restart = "start it again with its node-name, or if it is gone for good, "
    let removal = "run \(SuggestedCommand.forceLeave(name)) beside a live server"
    let byHand = hasReplacement ? removal : "start a replacement and \(removal)"
    // The sidecars remove a server only by the list of a known leader.
    guard local.removalDelay > .zero, !isLeaderUnknown else {
      return Explanation("it has failed", remedy: restart + byHand)
    }
    if let objection = local.removalObjection {
      // If there is no replacement server, the objection only says so, and `byHand` already includes that step.
      let steps = hasReplacement && !objection.remedy.isEmpty ? "\(objection.remedy), or \(removal)" : byHand
      return Explanation("it has failed, and this sidecar keeps it, since \(objection.cause)", remedy: restart + steps)
    }
    return Explanation(
      "it has failed",
      remedy: restart + "replace it: the sidecars remove it once it has been dead for "
        + "\(GoDuration.format(local.removalDelay)), if a server with a new name has joined, and the entries no longer "
        + "find it")
  }
}
