internal import AgentAPI
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import SidecarMembership

extension DoctorReport {
  /// Adds the results of the members.
  ///
  /// - Parameter isRPCInDoubt: whether the program itself has no open port where its tags say. A closed one then
  ///   proves nothing about the network.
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
        findings.append(Finding(.memberUnreachable, "a member is suspected", details: [detail], severity: .pending))
      } else if fault.kind == .rpcBlocked {
        var finding = Finding.rpcBlocked(member, cause: fault.explanation.cause)
        if isRPCInDoubt { finding.severity = .note }
        findings.append(finding)
      } else {
        findings.append(Finding(fault, of: label, about: subjects))
      }
    }
  }

  /// Adds the leader and the votes. It sees only one moment, so what a start or a restart explains is pending.
  ///
  /// - Parameter agent: the status of the running agent, which has seen more than that moment.
  mutating func add(_ leadership: Leadership, of cluster: ClusterView, agent: JoinStatus?, local: LocalFacts) {
    var leadership: Leadership = leadership
    let agentVotes: VoteStatus? = agent?.votes?.first { $0.checked && $0.region == leadership.servers.id.place }
    let hasWaited = agent?.shownDiagnosis.problems.contains { $0.kind == .noLeader } == true
    // From one moment, doctor would assume a leader that is not marked. The agent may know better: it has waited for
    // the mark in vain, or has seen a single voter lose it.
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

  /// Returns whether a healthy cluster can have this finding for a while.
  private static func mayPass(
    _ finding: Finding, of leadership: Leadership, in cluster: ClusterView, agent: JoinStatus?
  )
    -> Bool
  {
    if finding.kind.has(.passesAtFirstStart) { return awaitsServers(leadership, in: cluster) }
    if finding.kind.has(.passesWithRestart) {
      // Gossip has the record of a member for about 30 s after its failure.
      return agent?.votes?.contains(where: \.checked) == true
        || leadership.deadVoters.allSatisfy { cluster.gone[$0.name] != nil || cluster.leavers.contains($0.name) }
    }
    // The leader adds and removes votes once a minute.
    return finding.kind.has(.passesWithNewVote)
      && !leadership.voters.contains { $0.name == finding.details.first?.subject }
  }

  /// Returns whether the missing servers have never run, or this one is missing and about to join.
  private static func awaitsServers(_ leadership: Leadership, in cluster: ClusterView) -> Bool {
    if let node = cluster.node, node.isServer, !cluster.lists(node) {
      return leadership.voters.isEmpty || leadership.voters.contains { $0.name == node.name }
    }
    // A failed member of which only the name is left may have been a server.
    return leadership.isFirstStart
      && (leadership.isChecked
        || cluster.names.subtracting(cluster.leavers).allSatisfy { cluster.live[$0] ?? cluster.gone[$0] != nil })
  }

  /// Adds what the tests of a cluster have left out to `notChecked`.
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
