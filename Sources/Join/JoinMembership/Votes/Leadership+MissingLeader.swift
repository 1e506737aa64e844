import JoinPrimitives

// The findings that explain why this node finds no leader. This node may be cut off from the leader. So unless all
// voters have answered, the messages only say what this node sees.
extension Leadership {
  private typealias Reason = (details: [Finding.Detail], remedy: String?)

  /// The remedy for a lost majority. It advises recovering Raft only as a last resort, because a recovery on one side
  /// of a network partition would create a second leader.
  private static let majorityRemedy: String =
    "start the dead voters with their data, or repair the network; only if they are gone for good, recover Raft with "
    + "peers.json"

  /// Returns the finding that explains why the group has no leader. Returns nil if there is no sign of a fault: no
  /// server has answered, but gossip shows enough live servers.
  func missingLeader(_ local: LocalFacts) -> Finding? {
    if isChecked, voters.isEmpty, silentServers.isEmpty, let fault = servers.bootstrapFault {
      let exception = fault == .missing ? ", unless the entries miss a running cluster" : ""
      return bootstrapFinding(
        "has no leader, since \(fault.cause)", remedy: BootstrapFault.remedy + exception,
        delay: fault == .missing ? Self.firstStartTime : Self.restartTime)
    }
    // Servers that leave at the same time keep their votes, so servers that have left can also cost the majority.
    if servers.lacksMajority || isChecked && servers.seemsTooSmall, renaming == nil { return missingServers(local) }
    if isChecked {
      let (details, remedy) = renaming ?? whyLeaderless
      return finding(
        .noLeader, leaderlessState, details: details, remedy: remedy, about: isFirstStart ? "start" : "",
        delay: isFirstStart ? Self.firstStartTime : Self.restartTime)
    }
    guard let example = replacedTooLate.first else { return nil }
    return finding(
      .noLeader, "\(servers.id) probably has no leader",
      details: details(of: replacedTooLate, "failed before a replacement could get a vote", about: subjects(ofLost:)),
      remedy:
        "\(Self.majorityRemedy); if \(ownCommand) shows a leader, remove each, as with \(SuggestedCommand.forceLeave(example))",
      delay: .zero)
  }

  /// The summary for a missing leader. It is definite only if all voters have answered. A silent voter may be leading
  /// on the other side of a partition, or at a new address where no server marks it as the leader.
  private var leaderlessState: String {
    if silentServers.isEmpty, deadVoters.isEmpty { return "\(servers.id) has no leader, so no job runs" }
    return "this node finds no leader of \(servers.id); no job runs, unless a server leads that it cannot reach"
  }

  /// The explanation for a missing leader if servers seem to have restarted under new names; otherwise nil.
  ///
  /// Raft identifies a server by its name. The default name is the host name, which changes with each new container.
  /// The remedy is conditional, because a server whose vote was removed looks just like a renamed server, and must not
  /// take over another server's name.
  private var renaming: Reason? {
    guard lacksVoters, !selfOmittingServers.isEmpty else { return nil }
    let dead = deadVoters.map(\.name)
    let former = dead.count == 1 ? "'\(dead.abridged)'" : "one of the dead voters (\(dead.abridged))"
    let remedy = "if it ran as \(former) before, as with another host name, restart it with that node-name"
    return (
      details(of: selfOmittingServers, "its data has votes only for other names", remedy: remedy),
      "otherwise \(Self.majorityRemedy)"
    )
  }

  private var whyLeaderless: Reason {
    let live = servers.live.map(\.name)
    if lacksVoters { return missingVoters }
    if dialsOldAddresses { return oldAddresses }
    let starting = servers.live.filter { DkronTags.markStart($0.tags) }.map(\.name)
    if !starting.isEmpty {
      return (
        details(of: starting, "it \(JoinObstacle.startingDkronCause)") { [.member($0)] },
        JoinObstacle.startingDkronRemedy
      )
    }
    if !silentServers.isEmpty {
      return (
        silentServers.map {
          Finding.Detail($0.name, cause: "it cannot be asked (\($0.reason))", about: [.rpcPort($0.name)])
        },
        "open the RPC port between all servers, or correct advertise-rpc-port"
      )
    }
    if voters.count == 1 {
      return (
        details(of: voters.map(\.name), "it is the only voter, but has stopped leading"),
        "see its log, and check the free space of its data-dir"
      )
    }
    if !voters.isEmpty {
      return (
        details(of: live, "alive, but no leader is elected"),
        "open the RPC port between all servers, check that they have kept their data, and see their logs"
      )
    }
    if let expected = servers.live.expectedServers, live.count < expected {
      return (
        details(of: live, "bootstrap-expect is \(expected), but only \(live.count) servers have met"),
        "start the others, check that the entries find them, or lower the value on all and restart them"
      )
    }
    return (
      details(of: live, "the servers have met, but began no election"),
      "open the RPC port between all servers, and restart one"
    )
  }

  private var missingVoters: Reason {
    let names = deadVoters.map(\.name)
    let dead = names.filter { !servers.liveNames.contains($0) }
    let source = listOwner.map { " according to \($0.prefix(64)); other servers list other voters" } ?? ""
    let cause = "dead or cut off, with \(dead.count) of \(voters.count) votes\(source)"
    return (
      details(of: dead, cause, about: subjects(ofLost:))
        + details(
          of: names.filter(servers.liveNames.contains), Self.formerServerCause,
          remedy: "it has a vote, so start it as a server of this region again"),
      "only a leader can give new servers votes, so \(Self.majorityRemedy)"
    )
  }

  private var oldAddresses: Reason {
    (
      movedVoters.prefix(Finding.memberLimit).map { voter, newAddress in
        Finding.Detail(voter.name, cause: "it is at \(newAddress), but Dkron 3 dials its old address \(voter.address)")
      },
      "give the servers their old addresses, or stop them all, list their new ones in raft/peers.json in each "
        + "data-dir, and start them again; Dkron 4 follows servers that move"
    )
  }

  private func missingServers(_ local: LocalFacts) -> Finding {
    let share = servers.live.isEmpty ? "no live server" : servers.liveShare
    let consequence = servers.live.isEmpty ? "" : isChecked ? ", and no leader" : ", too few for a leader"
    let summary = "this node sees \(share) of \(servers.id)\(consequence)"
    let lost = details(of: servers.failed, "failed, or cut off from this node") + details(of: servers.left, "left")
    if !lost.isEmpty {
      let remedy = "start the servers, or if they run, repair the network between them and this node"
      return finding(.noServers, summary, details: lost, remedy: remedy)
    }
    let (details, remedy) = otherPlace ?? whyNeverSeen(local)
    var result = finding(
      .noServers, summary, details: details, remedy: remedy, about: "start", delay: Self.firstStartTime)
    if servers.liveNames.count <= 1, isNew { result.explainedBy = Set(Finding.Kind.all(.blocksJoin)) }
    return result
  }

  /// The explanation for missing servers if live servers exist in another region or datacenter than this node's;
  /// otherwise nil.
  private var otherPlace: Reason? {
    if servers.elsewhere.isEmpty { return nil }
    let setting = servers.id.product == .consulLAN ? "datacenter" : "region"
    let own = servers.id.place.prefix(64)
    let details = servers.elsewhere.map { server in
      let place = RaftGroup(of: server)?.place.prefix(64) ?? ""
      return Finding.Detail(server.name, cause: "a live server, but its \(setting) is '\(place)', not '\(own)'")
    }
    return (
      details, "give the nodes of a cluster the same \(setting) and restart them, or start the servers of '\(own)'"
    )
  }

  private func whyNeverSeen(_ local: LocalFacts) -> Reason {
    let lowering = isFirstStart && !servers.live.isEmpty ? "; or lower bootstrap-expect and restart the servers" : ""
    switch local.entries {
    case .missing:
      let remedy = "add entries that find the servers, and run \(SuggestedCommand.text("reload"))"
      return ([Finding.Detail("retry-join", cause: "there are no entries")], remedy + lowering)
    case .allJoined:
      let cause = "no \(servers.live.isEmpty ? "" : "further ")server is among the seeds"
      let remedy = "start the servers, or if they run, let the entries find them, and check that they run as servers"
      return ([Finding.Detail("retry-join", cause: cause)], remedy + lowering)
    case .incomplete:
      let remedy =
        "start the servers, or if they run, check that the entries find them and that the gossip port is open"
      return ([], remedy + lowering)
    }
  }

  private func details(
    of names: [String], _ cause: String, remedy: String? = nil,
    about subjects: (String) -> [Finding.Subject] = { _ in [] }
  ) -> [Finding.Detail] {
    names.prefix(Finding.memberLimit).map { Finding.Detail($0, cause: cause, remedy: remedy, about: subjects($0)) }
  }

  private func details(of lost: [KnownNode], _ cause: String) -> [Finding.Detail] {
    lost.prefix(Finding.memberLimit).map {
      Finding.Detail("\($0.name.prefix(64))@\($0.endpoint)", cause: cause, about: subjects(ofLost: $0.name))
    }
  }
}
