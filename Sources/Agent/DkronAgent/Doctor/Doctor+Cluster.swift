internal import AgentAPI
internal import DkronRPC
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import NodeAddress
internal import SidecarMembership

// Whether the cluster works: its members, their RPC ports, its leader and its votes.
extension Doctor {
  /// How long it waits for the end of an election.
  private static let electionTime: Duration = .seconds(8)
  /// How long it waits for a voter to get the leader's log. Raft pauses for up to 10 s while a server is away.
  private static let catchUpTime: Duration = .seconds(15)

  mutating func checkCluster(
    _ examiner: SeedExaminer, _ examination: Examination, from local: LocalNode, connectTimeout: Duration
  ) async throws {
    guard let cluster = examiner.homeCluster(in: examination) else {
      return examination.clusters.isEmpty ? () : report.skip(["the members and their votes"])
    }
    let connect: @Sendable (HostPort) async -> String? = { await $0.connectFailure(within: connectTimeout * 2) }
    async let leaderships: [Leadership] = Self.leaderships(
      of: ServerGroup.all(in: cluster, memory: examiner.terms.memory), VoteClient(connectTimeout: connectTimeout))
    let members: [MemberResult] = try await examiner.examineMembers(
      of: cluster, after: examination, clock: ContinuousClock(), connect: connect)
    let votes: [Leadership] = try await leaderships
    var isRPCInDoubt: Bool = false
    // Behind a NAT, a machine may not reach the address that it advertises.
    if let program = examiner.programNode?.member, let own = program.rpcEndpoint, case .address(let address) = own.host,
      address.isOnMachine(with: local.interfaces), let cause = await connect(own)
    {
      let explanation = Explanation(
        "\(examiner.subject) advertises the RPC address \(own), but does not answer there: \(cause)",
        remedy: "advertise the port at which it listens, or open that in the firewall")
      // Without any answer of a server, the members may only have the tags of the product.
      isRPCInDoubt = !votes.contains(where: \.isChecked)
      report.findings.append(
        Finding(.rpcBlocked, explanation, severity: isRPCInDoubt ? .note : .problem, about: [.rpcPort(program.name)]))
    }
    report.add(members, isRPCInDoubt: isRPCInDoubt)
    let isMember: Bool = cluster.node.map(cluster.lists) == true
    let status: JoinStatus? = isMember ? await agent?.status() : nil
    var facts = agentFacts ?? LocalFacts(program: ProgramName.current)
    if agentFacts == nil, !report.hasProblem { facts.entries = .allJoined }
    for leadership in votes { report.add(leadership, of: cluster, agent: status, local: facts) }
    if let mixture = Finding.mixedVersions(in: cluster) { report.findings.append(mixture) }
    report.skipUntested(in: cluster)
  }

  /// Returns for how long a healthy cluster can give such answers.
  private static func settlingTime(of leadership: Leadership) -> Duration {
    if !leadership.divergedVoters.isEmpty || !leadership.strayVoters.isEmpty { return catchUpTime }
    return leadership.lacksSingleLeader && !leadership.isFirstStart ? electionTime : .zero
  }

  private static func leaderships(of groups: [ServerGroup], _ client: VoteClient) async throws -> [Leadership] {
    let clock = ContinuousClock()
    let stopwatch: Stopwatch = .start(clock)
    var results: [Leadership] = []
    try await groups.concurrently { group -> Leadership in
      while true {
        let result = Leadership(group, answers: await client.ask(group))
        guard stopwatch.elapsed < settlingTime(of: result) else { return result }
        try await clock.sleep(for: .seconds(1))
      }
    } receive: {
      results.append($1)
    }
    return results.sorted { $0.servers.id < $1.servers.id }
  }
}
