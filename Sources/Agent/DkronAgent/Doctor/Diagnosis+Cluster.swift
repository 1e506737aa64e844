internal import AgentAPI
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import SidecarMembership

extension Diagnosis {
  /// Adds the results of the members.
  ///
  /// - Parameter isRPCInDoubt: whether the program itself has no open port where its tags say. A closed one then
  ///   proves nothing about the network.
  mutating func add(_ findings: [MemberFinding], isRPCInDoubt: Bool) {
    var (suspects, doubtful): ([String], [String]) = ([], [])
    for finding in findings {
      let member: JoinMembership.Member = finding.member
      members.append(
        Member(name: member.name, address: "\(member.endpoint)", result: finding.fault?.kind.rawValue ?? "ok"))
      guard let fault = finding.fault else { continue }
      let address: HostPort = fault.kind == .rpcBlocked ? member.rpcEndpoint ?? member.endpoint : member.endpoint
      let label: String = "\(member.name.prefix(32))@\(address)"
      if finding.isSuspected {
        suspects.append(label)
      } else if fault.kind == .rpcBlocked, isRPCInDoubt {
        doubtful.append(label)
      } else if let index = problems.firstIndex(where: { $0.message == fault.message }) {
        problems[index].affected.append(label)
      } else {
        problems.append(Problem(kind: fault.kind.rawValue, message: fault.message, affected: [label]))
      }
    }
    if !suspects.isEmpty {
      warnings.append(
        "\(suspects.abridged): neither this machine nor the cluster reaches it; unless it has just stopped, check its "
          + "firewall and its advertised address")
    }
    if !doubtful.isEmpty { warnings.append("\(doubtful.abridged): the RPC port is closed there too") }
  }

  /// Adds the leader and the votes. It sees only one moment, so what a start or a restart explains is a warning.
  ///
  /// - Parameter agent: the status of the running agent, which has seen more than that moment.
  mutating func add(_ leadership: Leadership, of cluster: ClusterView, agent: JoinStatus?) {
    let lasting: [JoinStatus.Problem] = agent?.problems ?? []
    let known: JoinStatus.Problem? = lasting.first { $0.kind == JoinMembership.Problem.Kind.noLeader.rawValue }
    var leadership: Leadership = leadership
    let agentVotes: VoteStatus? = agent?.votes?.first { $0.checked && $0.region == leadership.servers.id.place }
    if leadership.presumedLeader != nil, known != nil, agentVotes?.leaders.isEmpty == true {
      leadership = Leadership(leadership.servers, answers: leadership.answers, isMarkOverdue: true)
    }
    votes.append(VoteStatus(leadership))
    guard let problem = leadership.problems(program: ProgramName.current).first else {
      guard !leadership.isChecked, !leadership.servers.failed.isEmpty, let known
      else { return warnings += leadership.warnings }
      return problems.insert(Problem(kind: known.kind, message: known.message), at: 0)
    }
    let mayPass: Bool =
      switch problem.kind {
      case .noServers, .noLeader: Self.awaitsServers(leadership, in: cluster)
      // Gossip has the record of a member for about 30 s after its failure.
      case .deadVoter:
        agent?.votes?.contains(where: \.checked) == true
          || leadership.deadVoters.allSatisfy { cluster.gone[$0.name] != nil || cluster.leavers.contains($0.name) }
      default: false
      }
    // A node that cannot join lacks its servers for that reason.
    if cluster.live.count == 1, leadership.voters.isEmpty, cluster.node.map(cluster.lists) == true, !problems.isEmpty {
      return
    }
    if mayPass, !lasting.contains(where: { $0.kind == problem.kind.rawValue }) {
      warnings.append(problem.message)
    } else {
      problems.insert(Problem(kind: problem.kind.rawValue, message: problem.message), at: 0)
    }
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
