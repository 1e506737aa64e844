internal import JoinPrimitives

// The findings about a group of servers. Each cause has its own kind of finding.
extension Leadership {
  /// The time allowed for an election to finish, or for a restarting server to come back.
  static let restartTime: Duration = .seconds(30)
  /// The time allowed for all servers of a new cluster to start.
  static let firstStartTime: Duration = .seconds(180)
  /// The time allowed for the leader to add or remove the vote of a server. The leader checks for this once a minute.
  package static let removalTime: Duration = .seconds(120)
  static let formerServerCause: String = "it is alive, but as a worker or in another region"

  /// Whether the cluster seems new: no voters are known, and no server has failed or left.
  var isNew: Bool { voters.isEmpty && servers.failed.isEmpty && servers.left.isEmpty }

  /// Whether the cluster seems new, and is still waiting for some of its expected servers.
  package var isFirstStart: Bool { isNew && servers.live.count < servers.live.expectedServers ?? 1 }

  /// Returns the faults of the group, the worst first. If there are no faults, returns remarks that may be harmless.
  package func findings(_ local: LocalFacts) -> [Finding] {
    let faults = faults(local)
    return ((faults.isEmpty ? remarks : faults) + (isLeaderUnknown ? [unknownLeader] : [])).map { finding in
      var finding = finding
      finding.subject = finding.subject ?? .servers(servers.id)
      return finding
    }
  }

  private func faults(_ local: LocalFacts) -> [Finding] {
    if case .severalAlone = servers.bootstrapFault {
      if hasLeadersList, silentServers.isEmpty {
        return [bootstrapFinding("can get a second leader", remedy: BootstrapFault.remedy)]
      }
      let state = leaders.count > 1 ? "has \(leaders.count) leaders" : "may have several leaders"
      return [bootstrapFinding(state, remedy: "\(BootstrapFault.remedy); \(BootstrapFault.dataRemedy)")]
    }
    if let names = local.changingLeaders[servers.id] { return [changingLeader(names)] }
    if leaders.count > 1 {
      let cause = "a leader, since two clusters were merged or new servers have elected their own"
      return [
        finding(
          .severalLeaders, "\(servers.id) has \(leaders.count) leaders, so jobs can run twice",
          details: leaders.map { Finding.Detail($0, cause: cause) }, remedy: BootstrapFault.dataRemedy)
      ]
    }
    return leaders.isEmpty && !isLeaderUnknown ? [missingLeader(local)].compactMap(\.self) : voterFindings(local)
  }

  private var remarks: [Finding] {
    var remarks: [Finding] = []
    if let presumedLeader {
      let detail = Finding.Detail(presumedLeader, cause: "it has a new address, and probably leads")
      remarks.append(
        Finding(
          .noLeader, "no server of \(servers.id) marks a leader", details: [detail],
          remedy: "a leader corrects that within a minute; if this stays, open the RPC port between the servers",
          severity: .pending))
    }
    if let fault = servers.bootstrapFault {
      remarks.append(
        Finding(
          .bootstrapExpect, "\(servers.id): \(fault.cause), so an election without their data may fail",
          remedy: BootstrapFault.remedy, severity: .note))
    }
    if !isChecked, !servers.failed.isEmpty {
      let names = servers.failed.map(\.name).abridged
      remarks.append(
        Finding(.fewServers, "\(servers.id) has failed servers, which may still have votes (\(names))", severity: .note)
      )
    } else if servers.live.count < servers.expectedCount {
      remarks.append(
        Finding(
          .fewServers, "this node sees \(servers.liveShare) of \(servers.id)",
          remedy: "start the others, unless you have retired them", severity: .note))
    } else if !isChecked, servers.seemsTooSmall {
      remarks.append(
        Finding(
          .fewServers, "most servers of \(servers.id) have left (\(servers.left.map(\.name).abridged))",
          remedy: "unless they have left one after the other, check with \(ownCommand) that their votes are gone",
          severity: .note))
    }
    return remarks
  }

  private var unknownLeader: Finding {
    Finding(
      .leaderUnknown,
      "the answers do not show whether \(servers.id) has a leader, since Dkron 3 marks none that listens at 0.0.0.0",
      remedy: "ask each server for /v1/isleader, or set bind-addr to the address of each machine", severity: .note)
  }

  private func changingLeader(_ names: [String]) -> Finding {
    finding(
      .noLeader, "\(servers.id) keeps losing its leader, although no server has started or stopped",
      details: names.map { Finding.Detail($0, cause: "it has stopped leading") },
      remedy: "see the servers' logs, and check the free space of their data-dirs, their load and their network",
      delay: .zero)
  }

  /// Returns the subjects for a finding about a dead server: its name and, if known, its gossip address.
  func subjects(ofLost name: String) -> [Finding.Subject] {
    let known = (servers.failed + servers.left).first { $0.name == name }?.endpoint
    // Gossip forgets the address of a failed member, but the list of voters still has its host.
    let host = voters.first { $0.name == name }?.endpoint?.host
    let address = known ?? host.map { HostPort(host: $0, port: servers.live.first?.port) }
    return [.member(name)] + [address].compactMap { $0.map(Finding.Subject.node) }
  }

  func bootstrapFinding(_ state: String, remedy: String, delay: Duration = restartTime) -> Finding {
    finding(
      .bootstrapExpect, "\(servers.id) \(state)", details: servers.bootstrapSettings, remedy: remedy, delay: delay)
  }

  func finding(
    _ kind: Finding.Kind, _ summary: String, details: [Finding.Detail] = [], remedy: String? = nil,
    about topic: String = "", delay: Duration = restartTime, subject: Finding.Subject? = nil
  ) -> Finding {
    Finding(
      kind, summary, details: details, remedy: remedy, delay: delay, topic: [servers.id.place, topic], subject: subject)
  }
}
