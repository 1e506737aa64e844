internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore
internal import Synchronization

/// Lets the agent join a cluster through seeds, over a separate connection to the agent.
///
/// This program first finds out which seeds accept connections. The agent then joins those, one at a time. It would
/// also dial a list one by one, and its response would not say which seeds have worked.
struct SerfSeedJoin: Sendable {
  /// How many times the members are read again if the seed's member is not alive yet.
  private static let rereads = 5
  private static let rereadInterval = Duration.milliseconds(200)

  let configuration: SerfMembershipConfiguration
  let dialer: SeedDialer
  let clock: any Clock<Duration>
  let context: JoinContext

  /// Reports one outcome for each seed.
  func run(_ seeds: AsyncStream<[Seed]>, report: @escaping @Sendable (SeedOutcome) -> Void) async {
    do {
      let session = try await SerfSession.open(configuration, clock: clock)
      defer { session.close() }
      let list = try await session.members()
      guard let local = list.first(where: { $0.name == session.localName }) else {
        throw SerfRPCError.violation(reason: "it does not list its own node").membershipError(
          agent: configuration.agent)
      }
      let members = Mutex(list)
      let join = SeedJoin(
        dialer: dialer, exchangeLimit: 1, context: context,
        knownResult: { seed in
          if seed.endpoint == local.endpoint { return .thisNode }
          let member = members.withLock { SerfJoinResult.liveMember(at: seed, in: $0, localName: local.name) }
          return member.map { .joined(name: $0.name) }
        },
        exchange: { seed, connection, _ in
          connection?.close()
          let before = members.withLock { $0 }
          let (result, after) = await exchange(with: seed, session, local, before)
          members.withLock { $0 = after }
          let own = ClusterView(before)
          let newcomers = ClusterView(after.filter { own.live[$0.name] == nil })
          var verdict = JoinVerdict(.join)
          verdict.strangers = own.strangers(in: newcomers)
          return ExchangeResult(result, verdict)
        })
      await join.run(seeds, report: report)
    } catch {
      if !Task.isCancelled { await seeds.fail(with: .general(error), report: report) }
    }
  }

  /// Joins through one seed. Also returns the members after the join.
  private func exchange(
    with seed: Seed, _ session: SerfSession, _ local: Member, _ members: [Member]
  ) async -> (DialResult, [Member]) {
    do {
      guard try await session.join(seed.endpoint) > 0 else {
        return (.failed(.general("the Serf agent has joined no node there")), members)
      }
      let after = try await membersAfterJoin(through: seed, session, local)
      let isOwnHost = belongsToAgentHost(seed.address)
      return (SerfJoinResult.result(of: seed, before: members, after: after, local: local, isOwnHost: isOwnHost), after)
    } catch let error as MembershipError where error.code == .rejected {
      return (.failed(.general(error.message)), members)
    } catch {
      return (.failed(.general(error)), members)
    }
  }

  private func membersAfterJoin(
    through seed: Seed, _ session: SerfSession, _ local: Member
  ) async throws -> [Member] {
    var members = try await session.members()
    for _ in 0..<Self.rereads where SerfJoinResult.isNotYetAlive(seed, in: members, localName: local.name) {
      try await clock.sleep(for: Self.rereadInterval)
      members = try await session.members()
    }
    return members
  }

  /// Whether an address leads to the host of the agent, which dials it. Loopback and 0.0.0.0 always do.
  private func belongsToAgentHost(_ address: IPAddress) -> Bool {
    if address.isLoopback || address.isUnspecified { return true }
    let devices = (try? System.enumerateDevices()) ?? []
    let interfaces = Set(devices.compactMap { $0.address?.ipAddress.flatMap { IPAddress($0) } })
    let isAgentHere =
      switch configuration.agent.host {
      case .name(let name): name == "localhost"
      case .address(let agent): agent.isLoopback || interfaces.contains(agent)
      }
    return isAgentHere && interfaces.contains(address)
  }
}
