internal import JoinMembership
internal import JoinPrimitives
internal import PeerGossip

extension DoctorReport {
  /// Adds the test result of each member, and a finding for each member that failed its test.
  ///
  /// - Parameter isRPCInDoubt: whether even the program beside this sidecar does not answer at the RPC address in its
  ///   tags. If so, a member's closed RPC port does not prove a network problem, and is only a note.
  mutating func add(_ results: [MemberResult], isRPCInDoubt: Bool) {
    for result in results {
      let member: JoinMembership.Member = result.member
      members.append(
        Member(name: member.name, address: "\(member.endpoint)", result: result.fault?.kind.rawValue ?? "ok"))
      guard let fault = result.fault else { continue }
      let label = "\(member.name.prefix(32))@\(member.endpoint)"
      let subjects: [Finding.Subject] = [.member(member.name), .node(member.endpoint)]
      if result.isSuspected {
        let detail = Finding.Detail(
          label, cause: "neither this machine nor the cluster reaches it",
          remedy: "unless it has just stopped, check its firewall and its advertised address", about: subjects)
        findings.append(
          Finding(
            .memberUnreachable, "a member is suspected", details: [detail], severity: .pending, subject: .suspects))
      } else if fault.kind == .rpcBlocked {
        var finding = Finding.rpcBlocked(member, cause: fault.explanation.cause)
        if isRPCInDoubt { finding.severity = .note }
        findings.append(finding)
      } else {
        findings.append(fault.finding(of: label, about: subjects))
      }
    }
  }

  /// Adds the Raft leader and the voters of one group of servers, with the findings about them.
  ///
  /// The tests see only a snapshot of the cluster. So a fault is reported as pending if a server that is starting or
  /// restarting could explain it.
  ///
  /// - Parameter agent: the status of the running agent, which has watched the cluster for longer than the tests.
  mutating func add(_ leadership: Leadership, of cluster: ClusterView, agent: JoinStatus?, local: LocalFacts) {
    var leadership: Leadership = leadership
    let agentVotes: VoteStatus? = agent?.votes.first { $0.checked && $0.region == leadership.servers.id.place }
    let hasWaited = agent?.diagnosis.problems.contains { $0.kind == .noLeader } == true
    // If no server's answer marks a voter as the leader, the tests may still presume that there is a leader. Do not
    // presume that if the running agent knows better. The agent may have waited in vain for a leader to be marked, or
    // it may have seen the only voter stop being marked.
    if agentVotes?.leaders.isEmpty == true, hasWaited || agentVotes?.voters.count == 1 {
      leadership = Leadership(leadership.servers, answers: leadership.answers, requiresMark: true)
    }
    votes.append(VoteStatus(leadership))
    for var finding in leadership.findings(local) {
      if finding.severity == .problem, Self.mayPass(finding, of: leadership, in: cluster, agent: agent) {
        finding.severity = .pending
      }
      findings.append(finding)
    }
  }

  /// Returns whether the finding may be temporary, because even a healthy cluster can have it for a while.
  private static func mayPass(
    _ finding: Finding, of leadership: Leadership, in cluster: ClusterView, agent: JoinStatus?
  ) -> Bool {
    switch finding.kind {
    case .noServers, .noLeader: awaitsServers(leadership, in: cluster)
    // Gossip keeps the record of a member for about 30 seconds after the member fails. So a dead voter that still has a
    // record may just be restarting.
    case .deadVoter:
      agent?.votes.contains(where: \.checked) == true
        || leadership.deadVoters.allSatisfy { cluster.gone[$0.name] != nil || cluster.leavers.contains($0.name) }
    // The leader updates the list of voters only once a minute, so a new server may not be a voter yet.
    case .notFollowing: finding.subject == .newServers(leadership.servers.id)
    default: false
    }
  }

  /// Returns whether the cluster is just waiting for servers to arrive. That is the case if the missing servers have
  /// never run, or if this node is a missing server that is about to join.
  private static func awaitsServers(_ leadership: Leadership, in cluster: ClusterView) -> Bool {
    if let node = cluster.node, node.isServer, !cluster.lists(node) {
      return leadership.voters.isEmpty || leadership.voters.contains { $0.name == node.name }
    }
    // If only the name of a failed member is known, that member may have been a server. So unless a server has
    // answered, assume a first start only if there is no member like that.
    return leadership.isFirstStart
      && (leadership.isChecked
        || cluster.names.subtracting(cluster.leavers).allSatisfy { cluster.live[$0] ?? cluster.gone[$0] != nil })
  }

  /// Adds the parts of the cluster that were not tested to `notChecked`.
  mutating func skipUntested(in cluster: ClusterView) {
    let tested: Set<String> = Set(members.map(\.address))
    let asSeeds: Set<String?> = Set(seeds.flatMap { [$0.address, $0.advertised] })
    let rest: [JoinMembership.Member] = cluster.live.values.filter {
      $0.name != cluster.node?.name && !tested.contains("\($0.endpoint)")
    }
    let count: Int = rest.count { !asSeeds.contains("\($0.endpoint)") }
    let hasSkippedPorts: Bool = rest.contains { cluster.node?.calls($0) == true && asSeeds.contains("\($0.endpoint)") }
    let parts: [String?] = [
      votes.allSatisfy(\.checked) ? nil : "the votes",
      count == 0 ? nil : "\(count) of \(cluster.live.count) members",
      node?.product == nil && !votes.isEmpty ? "the RPC ports" : hasSkippedPorts ? "some RPC ports" : nil,
    ]
    skip(parts.compactMap(\.self))
  }

  mutating func skip(_ parts: [String]) {
    if !parts.isEmpty { notChecked = parts.joined(separator: ", ") + ", and " + notChecked }
  }
}
