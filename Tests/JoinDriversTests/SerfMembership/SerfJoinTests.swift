import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinDrivers

@Suite("Joining through a Serf agent", .realTime)
struct SerfJoinTests {
  let clock = ManualClock()
  let local = Member(name: "a", address: .loopbackV4, port: 7946)

  /// Returns a dialer for seeds that accept connections, except at the ports in `failures`.
  private func dialer(_ failures: [UInt16: DialResult] = [:]) -> SeedDialer {
    SeedDialer(clock: clock) { failures[$0.port ?? 0] }
  }

  private let context = JoinContext(terms: { _ in JoinTerms() })

  private func member(_ port: UInt16, _ status: Member.Status = .alive) -> Member {
    Member(name: "n\(port)", address: .loopbackV4, port: port, status: status)
  }

  private func join(
    _ script: FakeSerfAgent.Script, _ seeds: [Seed], failures: [UInt16: DialResult] = [:]
  ) async throws -> (outcomes: [UInt16: DialResult], joins: [String]) {
    try await FakeSerfAgent.serve(script) { agent in
      let seedJoin = SerfSeedJoin(
        configuration: SerfMembershipConfiguration(agent: agent.address, jitterSeed: 7), dialer: dialer(failures),
        clock: clock, context: context)
      let outcomes = AwaitableValue<[UInt16: DialResult]>([:])
      try await withDeadline(for: "the join") {
        await seedJoin.run(.list(seeds)) { outcome in
          outcomes.change { $0[outcome.seed.port ?? 0] = outcome.dialResult }
        }
      }
      let joins = agent.requests.filter { $0.command == "join" }
        .compactMap { $0.body["Existing"]?.array?.compactMap(\.string).joined(separator: ",") }
      return (outcomes.current, joins)
    }
  }

  private func seeds(_ ports: UInt16...) -> [Seed] { ports.map { Seed(.loopbackV4, port: $0) } }

  @Test("Only seeds that accept connections are passed to the agent")
  func liveSeeds() async throws {
    let script = FakeSerfAgent.Script(members: [local], joins: ["127.0.0.1:2": (1, [member(2)])])
    let (outcomes, joins) = try await join(
      script, seeds(1, 2, 3, 4), failures: [1: .refused, 3: .timedOut, 4: .failed(reason: "no route")]
    )
    #expect(
      outcomes == [1: .refused, 2: .joined(name: "n2"), 3: .timedOut, 4: .failed(reason: "no route")]
    )
    #expect(joins == ["127.0.0.1:2"])
  }

  @Test("A join that brings three nodes to three others names them as strangers", arguments: [2, 3])
  func merger(count: UInt16) async throws {
    let script = FakeSerfAgent.Script(
      members: [local, member(8), member(9)], joins: ["127.0.0.1:1": (1, (1...count).map { member($0) })])
    _ = try await join(script, seeds(1))
    let verdict = context.takeVerdict(of: SeedOutcome(seed: seeds(1)[0], result: .joined(name: nil)))
    #expect(verdict?.strangers.count == (count == 3 ? 3 : 0))
  }

  @Test("The agent is not asked to join its own address")
  func thisNode() async throws {
    let (outcomes, joins) = try await join(.init(members: [local]), seeds(7946))
    #expect(outcomes == [7946: .thisNode])
    #expect(joins.isEmpty)
  }

  @Test("If the agent joins itself, the seed is this node")
  func joinsItself() async throws {
    let local = Member(name: "a", address: try #require(IPAddress("10.0.0.9")), port: 7946)
    let script = FakeSerfAgent.Script(members: [local], joins: ["127.0.0.1:7946": (1, [])])
    let (outcomes, joins) = try await join(script, seeds(7946))
    #expect(outcomes == [7946: .thisNode])
    #expect(joins.count == 1)
  }

  @Test("If the join adds no member, the reason names both addresses of a possible name conflict")
  func nameConflict() async throws {
    let script = FakeSerfAgent.Script(members: [local], joins: ["127.0.0.1:5": (1, [])])
    let (outcomes, _) = try await join(script, seeds(5))
    guard case .failed(let fault)? = outcomes[5] else {
      Issue.record("unexpected outcomes: \(outcomes)")
      return
    }
    #expect(["'a'", "127.0.0.1:5", "127.0.0.1:7946"].allSatisfy(fault.explanation.description.contains))
  }

  @Test("The agent is not asked to join a live member")
  func liveMember() async throws {
    let (outcomes, joins) = try await join(.init(members: [local, member(2)]), seeds(2))
    #expect(outcomes == [2: .joined(name: "n2")])
    #expect(joins.isEmpty)
  }

  @Test("A seed counts as joined if the join adds a member at another address")
  func otherAddress() async throws {
    let script = FakeSerfAgent.Script(members: [local], joins: ["127.0.0.1:5": (1, [member(6)])])
    #expect(try await join(script, seeds(5)).outcomes == [5: .joined(name: "n6")])
  }

  @Test("A restarted member counts as joined once it is alive again in the agent's list")
  func refutation() async throws {
    let reads = AwaitableValue(0)
    let (local, failed, alive) = (local, member(2, .failed), member(2))
    let script = FakeSerfAgent.Script(members: [local, failed], joins: ["127.0.0.1:2": (1, [])]) { request in
      guard request.command == "members" else { return nil }
      let read = reads.change { count in
        count += 1
        return count
      }
      return .answer(body: .fields(["Members": FakeSerfAgent.list([local, read < 4 ? failed : alive])]))
    }
    let advancing = Task {
      while !Task.isCancelled {
        if try await clock.nextSleep() == .milliseconds(200) { clock.advance(by: .milliseconds(200)) }
      }
    }
    defer { advancing.cancel() }
    #expect(try await join(script, seeds(2)).outcomes == [2: .joined(name: "n2")])
    #expect(reads.current == 4)
  }

  @Test("Once enough members are joined, the other seeds are not needed")
  func fanOut() async throws {
    let ports = [UInt16](10..<60)
    var script = FakeSerfAgent.Script(members: [local])
    for port in ports { script.joins["127.0.0.1:\(port)"] = (1, [member(port)]) }
    let (outcomes, joins) = try await join(
      script, ports.map { Seed(.loopbackV4, port: $0) }
    )
    // The number depends on how many seeds have answered when the third one is joined.
    #expect((3...7).contains(joins.count))
    #expect(outcomes.values.count { $0 == .notNeeded } == 50 - joins.count)
    #expect(outcomes.count == 50)
  }

  @Test("If the first join adds the whole cluster, no other seed is joined")
  func wholeCluster() async throws {
    let ports = [UInt16](10..<60)
    var script = FakeSerfAgent.Script(members: [local])
    for port in ports { script.joins["127.0.0.1:\(port)"] = (1, ports.map { member($0) }) }
    let (outcomes, joins) = try await join(script, ports.map { Seed(.loopbackV4, port: $0) })
    #expect(joins.count == 1)
    #expect(ports.allSatisfy { outcomes[$0] == .joined(name: "n\($0)") })
  }

  @Test("If the agent refuses a join, only that seed fails")
  func refusedJoin() async throws {
    let script = FakeSerfAgent.Script(members: [local], joins: ["127.0.0.1:2": (1, [member(2)])])
    let (outcomes, _) = try await join(script, seeds(1, 2))
    #expect(outcomes[2] == .joined(name: "n2"))
    guard case .failed(let fault)? = outcomes[1] else {
      Issue.record("unexpected outcomes: \(outcomes)")
      return
    }
    #expect(fault.explanation.cause.contains("Failed to join 127.0.0.1:1"))
  }

  @Test("Without an agent, all seeds fail, with the reason and a remedy")
  func noAgent() async throws {
    let closedPort = HostPort(.loopbackV4, port: try FreePort.find())
    let seedJoin = SerfSeedJoin(
      configuration: SerfMembershipConfiguration(agent: closedPort, jitterSeed: 7),
      dialer: dialer(), clock: clock, context: context)
    let outcomes = AwaitableValue<[SeedOutcome]>([])
    await seedJoin.run(.list(seeds(1, 2))) { outcome in outcomes.change { $0.append(outcome) } }
    #expect(outcomes.current.map(\.seed.port) == [1, 2])
    for outcome in outcomes.current {
      guard case .failed(let reason) = outcome.result else {
        Issue.record("unexpected outcome: \(outcome)")
        return
      }
      #expect(reason.contains("connection refused") && reason.contains("--serf-rpc-addr"))
    }
  }

  @Test("If the agent closes the connection during a join, the remaining seeds fail")
  func closedConnection() async throws {
    let script = FakeSerfAgent.Script(members: [local]) { $0.command == "join" ? .bytesThenClose([0x82]) : nil }
    let (outcomes, joins) = try await join(script, seeds(1, 2, 3))
    #expect(joins.count == 1)
    #expect(outcomes.count == 3)
    #expect(outcomes.values.allSatisfy { if case .failed = $0 { true } else { false } })
  }

  @Test("A join ends at once when its reader stops")
  func cancelled() async throws {
    let script = FakeSerfAgent.Script(members: [local]) { $0.command == "join" ? .silence : nil }
    try await FakeSerfAgent.serve(script) { agent in
      let driver = SerfMembership(
        SerfMembershipConfiguration(agent: agent.address, jitterSeed: 7), dialer: dialer(), clock: clock,
        logger: LogCapture().logger
      )
      let reader = Task { for await _ in driver.join(seeds(1, 2)) {} }
      try await agent.waitForRequests("join")
      reader.cancel()
      try await withDeadline(.seconds(5), for: "the reader") { await reader.value }
      try await withDeadline(.seconds(5), for: "the end of all sleeps") {
        while clock.sleeperCount > 0 { await Task.yield() }
      }
    }
  }
}
