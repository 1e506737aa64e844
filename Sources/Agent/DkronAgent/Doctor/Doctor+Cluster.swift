internal import JoinMembership
internal import JoinPrimitives
internal import PeerGossip

// Tests whether the cluster works, by checking its members, their RPC ports, its Raft leader and its voters.
extension Doctor {
  /// The maximum time to wait for a leader election to finish.
  private static let electionTime: Duration = .seconds(8)
  /// The maximum time to wait for a voter to catch up with the leader's log. While a server is unreachable, Raft waits
  /// up to 10 seconds between attempts to send it the log.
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
    let votes: [Leadership] = await leaderships
    var isRPCInDoubt: Bool = false
    // Test the advertised RPC address only if it belongs to this machine. Behind a NAT, a machine may be unable to
    // reach its own advertised address.
    if let program = examiner.programNode?.member, let own = program.rpcEndpoint, case .address(let address) = own.host,
      address.isOnMachine(with: local.interfaces), let cause = await connect(own)
    {
      let explanation = Explanation(
        "\(examiner.subject) advertises the RPC address \(own), but does not answer there: \(cause)",
        remedy: "advertise the port at which it listens, or open that in the firewall")
      // If no server has answered an RPC, the members may just carry the tags of a product such as Dkron, without
      // running that product. A closed RPC port is then only a note.
      isRPCInDoubt = !votes.contains(where: \.isChecked)
      report.findings.append(
        Finding(.rpcBlocked, explanation, severity: isRPCInDoubt ? .note : .problem, about: [.rpcPort(program.name)]))
    }
    report.add(members, isRPCInDoubt: isRPCInDoubt)
    let isMember: Bool = cluster.node.map(cluster.lists) == true
    let status: JoinStatus? = isMember ? await agent?.status() : nil
    var facts = agentFacts ?? LocalFacts()
    if agentFacts == nil, !report.hasProblem { facts.entries = .allJoined }
    for leadership in votes { report.add(leadership, of: cluster, agent: status, local: facts) }
    if let mixture = Finding.mixedVersions(in: cluster) { report.findings.append(mixture) }
    report.skipUntested(in: cluster)
  }

  /// Returns how long to keep asking the servers before `leadership` is accepted as the result. Even a healthy cluster
  /// can briefly have no leader, or have voters that lag behind.
  private static func settlingTime(of leadership: Leadership) -> Duration {
    if !leadership.divergedVoters.isEmpty || !leadership.strayVoters.isEmpty { return catchUpTime }
    return leadership.lacksSingleLeader && !leadership.isFirstStart ? electionTime : .zero
  }

  private static func leaderships(of groups: [ServerGroup], _ client: VoteClient) async -> [Leadership] {
    let clock = ContinuousClock()
    let stopwatch: Stopwatch = .start(clock)
    return await groups.concurrentMap { group -> Leadership in
      while true {
        let result = Leadership(group, answers: await client.ask(group))
        guard stopwatch.elapsed < settlingTime(of: result), (try? await clock.sleep(for: .seconds(1))) != nil else {
          return result
        }
      }
    }
  }
}
