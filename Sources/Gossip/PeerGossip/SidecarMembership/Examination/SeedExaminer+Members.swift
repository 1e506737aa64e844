internal import GossipCore
package import JoinMembership
package import JoinPrimitives

/// The result for a member, at the addresses that it advertises.
package struct MemberResult: Sendable {
  package let member: Member
  package var fault: SeedFault?
  /// Whether its cluster suspects it too, so that it has probably just stopped.
  package var isSuspected: Bool = false
}

// A seed is only the way in. After the join, gossip and calls go to the members.
extension SeedExaminer {
  /// The maximum number of members to test, not counting servers and seeds.
  static let sampleSize: Int = 16
  private static let serverLimit: Int = 64
  /// The time in which a cluster suspects a member that has stopped, and in which a Dkron ends its start.
  private static let suspicionTime: Duration = .seconds(4)

  /// Returns the cluster that this node is in, or else the only one that it would join; nil if there is none.
  package func homeCluster(in examination: Examination) -> ClusterView? {
    let node: Member? = (program?.view ?? ownView)?.node
    let others: [ClusterView] = examination.clusters.filter { node.map($0.lists) != true }
    var home: ClusterView? = examination.clusters.first { node.map($0.lists) == true }
    if var own = program?.view {
      if let home { own.formUnion(home) }
      home = own
    }
    let isRefused: Bool = examination.seeds.contains { $0.faults.contains { $0.kind == .otherCluster } }
    if home?.live.count ?? 0 <= 1, others.count == 1, !isRefused { home = others[0] }
    home?.node = node
    return home
  }

  /// Tests the servers of a cluster and some other members, unless they have already failed as seeds.
  ///
  /// - Parameter connect: opens and closes a TCP connection, and returns why that has failed.
  package func examineMembers(
    of cluster: ClusterView, after examination: Examination, clock: any Clock<Duration>,
    connect: @escaping @Sendable (HostPort) async -> String?
  ) async throws -> [MemberResult] {
    let seeds: Set<HostPort> = Set(examination.seeds.map(\.address))
    let faulty: Set<HostPort?> = Set(
      examination.seeds.filter { !$0.faults.isEmpty }.flatMap { [$0.address, $0.node?.endpoint] })
    let members: [Member] = cluster.live.values.filter { member in
      member.name != cluster.node?.name && !faulty.contains(member.endpoint)
        && (!seeds.contains(member.endpoint) || neededRPCEndpoint(of: member) != nil)
    }.sorted { ($0.address, $0.port) < ($1.address, $1.port) }
    // Evenly spread addresses are from many subnets.
    let others: [Member] = members.filter { !$0.isServer && !Self.isStarting($0) }
    let count: Int = min(others.count, Self.sampleSize)
    let chosen: [Member] =
      members.filter { $0.isServer || Self.isStarting($0) }.prefix(Self.serverLimit)
      + (0..<count).map { others[$0 * others.count / count] }

    var results: [MemberResult] = chosen.map { MemberResult(member: $0) }
    func test(_ indices: [Int]) async throws {
      try await indices.concurrently { index -> SeedFault? in
        if !seeds.contains(chosen[index].endpoint), let fault = try await gossipFault(of: chosen[index]) {
          return fault
        }
        guard let endpoint = neededRPCEndpoint(of: chosen[index]) else { return nil }
        return await connect(endpoint).map { SeedFault(.rpcBlocked, "an RPC port is closed", Explanation($0)) }
      } receive: {
        results[$0].fault = $1
      }
    }
    try await test(Array(chosen.indices))
    let absent: [Int] = results.indices.filter {
      [.memberUnreachable, .rpcBlocked].contains(results[$0].fault?.kind) || Self.isStarting(chosen[$0])
    }
    if absent.isEmpty { return results }
    try await clock.sleep(for: Self.suspicionTime)
    try await test(absent)
    let witnesses: [Member] = examination.seeds.filter(\.faults.isEmpty).compactMap(\.node).filter(cluster.lists)
    guard let witness = witnesses.first.map({ PeerAddress($0.address, port: $0.port) }) ?? program?.address,
      let state = try? await answeredClient(at: witness).read(witness)
    else { return results }
    for index in absent {
      let record: NodeState? = state.nodes[chosen[index].name]
      results[index].isSuspected = record?.state != .alive
      if let record, Self.isStarting(Member(record, in: state)) {
        results[index].fault = results[index].fault ?? .startingMember
      }
    }
    return results
  }

  /// Agents of this program may share Dkron's role, but have no tag for a version.
  private static func isStarting(_ member: Member) -> Bool {
    DkronTags.markStart(member.tags) && member.tags["version"] != nil
  }

  private func neededRPCEndpoint(of member: Member) -> HostPort? {
    programNode?.member.calls(member) == true ? member.rpcEndpoint : nil
  }

  private func gossipFault(of member: Member) async throws -> SeedFault? {
    let address = PeerAddress(member.address, port: member.port)
    let (client, fault): Contact = try await contact(address)
    guard let client else { return fault?.kind == .otherKey ? fault : .memberUnreachable }
    // On each machine, another node may have an address such as that of Docker's bridge.
    return (try? await client.identify(address, among: [member.name])) == nil ? .memberUnreachable : fault
  }
}
