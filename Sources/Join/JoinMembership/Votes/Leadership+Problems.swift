// What is wrong with a group of servers. One cause is one kind of problem.
extension Leadership {
  /// The time in which an election ends, and a server that restarts is back.
  static let restartTime: Duration = .seconds(30)
  /// The time in which the servers of a new cluster all start.
  private static let firstStartTime: Duration = .seconds(180)
  /// The time for which a single server may be away.
  private static let absenceTime: Duration = .seconds(60)
  /// The time in which the leader, which looks once a minute, removes the vote of a server that has left.
  package static let removalTime: Duration = .seconds(120)
  /// A recovery on one side of a partition would create a second leader.
  private static let recoveryRemedy: String = "only if they are gone for good, recover Raft with peers.json"
  private static let majorityRemedy: String = "start them with their data, or repair the network; \(recoveryRemedy)"

  /// Whether nothing shows an earlier election, or a server that has gone.
  package var isNew: Bool { voters.isEmpty && servers.failed.isEmpty && servers.left.isEmpty }

  /// Whether servers are missing that have never been there.
  package var isFirstStart: Bool { isNew && servers.live.count < servers.live.expectedServers ?? 1 }

  /// Returns the problems, the most severe first. `program` is the name of this program.
  package func problems(program: String) -> [Problem] {
    if let fault = servers.bootstrapFault, case .severalAlone = fault {
      let text: String = "\(fault.cause); \(BootstrapFault.remedy)"
      if hasLeadersList, silentServers.isEmpty {
        return [problem(.bootstrapExpect, "can get a second leader: \(text)")]
      }
      let state: String = leaders.count > 1 ? "has \(leaders.count) leaders" : "may have several leaders"
      return [problem(.bootstrapExpect, "\(state): \(text); \(BootstrapFault.dataRemedy)")]
    }
    if leaders.count > 1 {
      let text: String =
        "has the leaders \(leaders.abridged), so jobs can run twice: two clusters were merged, or a server has started "
        + "with bootstrap-expect 1; \(BootstrapFault.dataRemedy)"
      return [problem(.severalLeaders, text)]
    }
    if leaders.isEmpty { return [missingLeader(program: program)].compactMap(\.self) }
    let text: String = deadVotersText(program: program)
    let dead: [Problem] = deadVoters.map(\.name).map { name in
      let hasLeft: Bool = servers.left.contains { $0.name == name }
      return problem(.deadVoter, text, about: name, delay: hasLeft ? Self.removalTime : Self.absenceTime)
    }
    return divergedVoters.map { problem(.differentVoters, divergedVotersText, about: $0) } + dead
  }

  /// What may be harmless, for a group without problems.
  package var warnings: [String] {
    let setting: String? = servers.bootstrapFault.map {
      "\(servers.id): \($0.cause), so an election without their data may fail; \(BootstrapFault.remedy)"
    }
    let failed: String =
      "\(servers.id) has failed servers, which may still have votes (\(servers.failed.map(\.name).abridged))"
    let expected: Int = servers.live.expectedServers ?? 0
    let few: String = "\(servers.id) has only \(servers.live.count) of \(expected) expected servers; start another one"
    let unmarked: String? = presumedLeader.map {
      "\(servers.id): no server marks the leader, probably since it is '\($0.prefix(64))', which has a new address; "
        + "a leader corrects that within a minute, so if this stays, there is none: open the RPC port between "
        + "the servers"
    }
    return [
      unmarked, setting, isChecked || servers.failed.isEmpty ? nil : failed, servers.live.count < expected ? few : nil,
    ]
    .compactMap(\.self)
  }

  private var divergedVotersText: String {
    "has servers (\(divergedVoters.abridged)) that list other voters than the leader \(leaders.abridged): two clusters "
      + "were merged, and the jobs of these no longer run, or the leader cannot reach their RPC port; if that is open, "
      + "save their /v1/jobs, restart them one at a time with an empty data-dir and without bootstrap-expect 1, and "
      + "add the jobs again"
  }

  private func deadVotersText(program: String) -> String {
    let dead: [String] = deadVoters.map(\.name)
    if lacksVoters {
      return "has a leader, so some of the voters that seem dead (\(dead.abridged)) still run; open the gossip port "
        + "between the servers, give all the same key, and let the entries find them"
    }
    let remedy: String =
      dead.allSatisfy(servers.left.map(\.name).contains)
      ? "the leader usually removes it within a minute after a leave; if not, run Dkron's own "
        + "'dkron raft remove-peer --rpc-addr LEADER:PORT --peer-id NAME'"
      : "start the server again with its node-name, or start a replacement and run "
        + "'\(program) force-leave NAME' beside a live one"
    return "has \(dead.count == 1 ? "a dead server with a vote" : "dead servers with votes") (\(dead.abridged))"
      + "\(dead.count < (voters.count - 1) / 2 ? "" : ", so the next failure stops all jobs"); \(remedy)"
  }

  private func missingLeader(program: String) -> Problem? {
    if isChecked, voters.isEmpty, silentServers.isEmpty, let fault = servers.bootstrapFault {
      return problem(
        .bootstrapExpect,
        "has no leader: \(fault.cause); \(BootstrapFault.remedy)"
          + (fault == .missing ? ", unless the entries miss a running cluster" : ""),
        delay: fault == .missing ? Self.firstStartTime : Self.restartTime)
    }
    if servers.lacksMajority, renamingCause == nil { return missingServers }
    if isChecked {
      return problem(
        .noLeader, "\(leaderlessState): \(whyLeaderless)", about: isFirstStart ? "start" : "",
        delay: isFirstStart ? Self.firstStartTime : Self.restartTime)
    }
    if replacedTooLate.isEmpty { return nil }
    return problem(
      .noLeader,
      "probably has no leader: \(replacedTooLate.abridged) had failed before their replacements could get votes; "
        + "\(Self.majorityRemedy); if \(ownCommand) shows a leader, run "
        + "'\(program) force-leave NAME' for each", delay: .zero)
  }

  /// A voter that has not answered may lead on the other side of a partition, or unmarked at a new address.
  private var leaderlessState: String {
    guard silentServers.isEmpty else { return "has no leader that this node can find" }
    return "has no leader, so no job runs"
      + (deadVoters.isEmpty ? "" : ", unless a voter leads that this node does not see")
  }

  /// Raft knows a server by its name, which is the host name by default, and so changes with each new container.
  /// A server whose vote was removed gives the same answer, and must not take the name of another one.
  private var renamingCause: String? {
    guard lacksVoters, !selfOmittingServers.isEmpty else { return nil }
    let dead: [String] = deadVoters.map(\.name)
    let former: String = dead.count == 1 ? "'\(dead.abridged)'" : "one of the dead voters (\(dead.abridged))"
    let subject: String = selfOmittingServers.count == 1 ? "it" : "a server"
    return "the data of \(selfOmittingServers.abridged) has votes only for other names; if \(subject) ran as \(former) "
      + "before, as with another host name, restart it with that node-name; otherwise start the dead voters, or repair "
      + "the network; \(Self.recoveryRemedy)"
  }

  private var whyLeaderless: String {
    if let renamingCause { return renamingCause }
    if lacksVoters {
      return "\(deadVoters.count) of \(voters.count) voters are dead or cut off (\(deadVoters.map(\.name).abridged)), "
        + "and only a leader can give new servers votes; \(Self.majorityRemedy)"
    }
    if let server = servers.live.first(where: { DkronTags.markStart($0.tags) }) {
      return "'\(server.name.prefix(64))' \(JoinObstacle.startingDkronCause); \(JoinObstacle.startingDkronRemedy)"
    }
    if let (name, reason) = silentServers.first {
      return "the server '\(name.prefix(64))' cannot be asked (\(reason)); open the RPC port between all servers, or "
        + "correct its advertise-rpc-port"
    }
    if !voters.isEmpty {
      return "most voters are alive, but elect none; open the RPC port between all servers, check that they have kept "
        + "their data, and see their logs"
    }
    if let expected = servers.live.expectedServers, servers.live.count < expected {
      return "bootstrap-expect is \(expected), but only \(servers.live.count) servers are alive; start the others, "
        + "check that the entries find them, or lower the value on all"
    }
    return "the servers have met, but began no election; open the RPC port between all servers, and restart one"
  }

  private var missingServers: Problem {
    let (live, lost): ([Member], [KnownNode]) = (servers.live, servers.failed + servers.left)
    let cause: String =
      live.isEmpty ? "no live server" : "only \(live.count) of \(live.expectedServers ?? 0) expected servers alive"
    let names: String = lost.isEmpty ? "" : " (failed or left: \(ClusterView.describe(lost)))"
    return problem(
      .noServers,
      "has \(cause)\(names), so it \(isChecked ? "" : "probably ")has no leader; start the servers, or check that the "
        + "entries find them and that the gossip port is open"
        + (isFirstStart && !live.isEmpty ? ", or lower bootstrap-expect" : ""),
      about: lost.isEmpty ? "start" : "", delay: lost.isEmpty ? Self.firstStartTime : Self.restartTime)
  }

  private func problem(_ kind: Problem.Kind, _ text: String, about subject: String = "", delay: Duration = restartTime)
    -> Problem
  {
    Problem(kind, "\(servers.id) \(text)", delay: delay, subject: [servers.id.place, subject])
  }
}
