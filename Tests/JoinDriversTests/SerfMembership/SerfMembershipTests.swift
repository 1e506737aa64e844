import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDrivers

@Suite("Membership through a Serf agent", .realTime)
struct SerfMembershipTests {
  let logs = LogCapture()
  let clock = ManualClock()
  let local = Member(name: "a", address: .loopbackV4, port: 7946)
  let other = Member(name: "b", address: .loopbackV4, port: 7947, tags: ["role": "web"])

  private func configuration(_ agent: FakeSerfAgent, key: String? = nil) -> SerfMembershipConfiguration {
    SerfMembershipConfiguration(agent: agent.address, jitterSeed: 7) { key.map { Secret($0) } }
  }

  /// Runs a driver and a fake agent during `body`.
  private func withDriver(
    _ script: FakeSerfAgent.Script? = nil, key: String? = nil,
    _ body:
      @escaping @Sendable (SerfMembership, FakeSerfAgent, inout AsyncStream<MembershipEvent>.Iterator) async throws
      -> Void
  ) async throws {
    try await FakeSerfAgent.serve(script ?? .init(members: [local, other])) { agent in
      let driver = SerfMembership(configuration(agent, key: key), clock: clock, logger: logs.logger)
      let logs = logs
      try await withDeadline(for: "the test", seen: { "\(logs.text)\n\(agent.requests.map(\.command))" }) {
        try await withThrowingTaskGroup(of: Void.self) { group in
          group.addTask { try await driver.run() }
          defer { group.cancelAll() }
          var events = driver.events.makeAsyncIterator()
          try await body(driver, agent, &events)
        }
      }
    }
  }

  @Test("After it has connected, the driver reports and lists the members")
  func session() async throws {
    try await withDriver { driver, agent, events in
      #expect(await events.next() == .available)
      #expect(await events.next() == .changed([local, other]))
      let members = try await driver.members()
      #expect(members == [local, other])
      #expect(await driver.localMember == local)
      #expect(agent.requests.prefix(4).map(\.command) == ["handshake", "stats", "stream", "members"])
    }
  }

  @Test("Without a connection, the members are unavailable")
  func beforeRun() async throws {
    let driver = SerfMembership(.init(jitterSeed: 7), clock: clock, logger: logs.logger)
    #expect(await driver.localMember == nil)
    let error = await #expect(throws: MembershipError.self) { try await driver.members() }
    #expect(error?.code == .unavailable)
  }

  @Test("The driver authenticates with the key, and does not log it")
  func key() async throws {
    try await withDriver(.init(key: "canary-7", members: [local]), key: "canary-7") { driver, agent, events in
      #expect(await events.next() == .available)
      #expect(agent.requests.prefix(3).map(\.command) == ["handshake", "auth", "stats"])
    }
    #expect(!logs.text.contains("canary"))
  }

  @Test(
    "If the key is wrong or missing, the error names --serf-rpc-auth, and the driver waits 15 seconds",
    arguments: ["wrong", nil])
  func wrongKey(key: String?) async throws {
    try await withDriver(.init(key: "right", members: [local]), key: key) { driver, agent, events in
      let reason = await events.next()?.unavailableReason ?? ""
      #expect(reason.contains("--serf-rpc-auth"))
      #expect(reason.contains("\(agent.address)"))
      let error = await #expect(throws: MembershipError.self) { try await driver.members() }
      #expect(error?.code == .denied)
      // This is the wait before the next connection. The sleeps of the command deadlines have ended.
      try await clock.waitForSleepers(count: 1)
      clock.advance(by: .seconds(13))
      #expect(agent.requests.count { $0.command == "handshake" } == 1)
      agent.change { $0.key = key }
      clock.advance(by: .seconds(4))
      #expect(await events.next() == .available)
    }
    #expect(!logs.text.contains("wrong"))
  }

  @Test("If the agent cannot be reached, the error has a remedy, and the driver connects once the agent is back")
  func restart() async throws {
    try await withDriver { driver, agent, events in
      _ = await events.next()
      _ = await events.next()
      try await agent.stop()
      let reason = await events.next()?.unavailableReason ?? ""
      #expect(reason.contains("the agent closed it"))
      try await clock.waitForSleepers(count: 1)
      clock.advance(by: .seconds(2))
      let refused = await events.next()?.unavailableReason ?? ""
      #expect(refused.contains("connection refused"))
      #expect(refused.contains("--serf-rpc-addr"))
      #expect(refused.contains("\(agent.address)"))
      try await agent.start()
      agent.change { $0.members = [local] }
      try await clock.waitForSleepers(count: 1)
      clock.advance(by: .seconds(15))
      #expect(await events.next() == .available)
      #expect(await events.next() == .changed([other.with(.failed)]))
      #expect(try await driver.members() == [local])
      agent.push("member-join", [other])
      #expect(await events.next() == .changed([other]))
    }
  }

  @Test("Each change is reported once, and a reap is not reported")
  func events() async throws {
    try await withDriver { driver, agent, events in
      _ = await events.next()
      _ = await events.next()
      agent.push("member-failed", [other.with(.failed)])
      agent.push("member-failed", [other.with(.failed)])
      agent.push("member-reap", [other.with(.failed)])
      agent.push("member-join", [other])
      #expect(await events.next() == .changed([other.with(.failed)]))
      #expect(await events.next() == .changed([other]))
    }
  }

  @Test("The members are read every 30 seconds, in case an event was lost")
  func refresh() async throws {
    try await withDriver { driver, agent, events in
      _ = await events.next()
      _ = await events.next()
      agent.change { $0.members = [local, other.with(.left)] }
      while try await clock.nextSleep() != .seconds(30) {}
      clock.advance(by: .seconds(30))
      #expect(await events.next() == .changed([other.with(.left)]))
    }
  }

  @Test("Tags are set and removed, other tags stay, and a restarted agent gets the tags again")
  func tags() async throws {
    let tagged = Member(name: "a", address: .loopbackV4, port: 7946, tags: ["other": "1", "dc": "x"])
    try await withDriver(.init(members: [tagged])) { driver, agent, events in
      _ = await events.next()
      _ = await events.next()
      try await driver.setTags(["dc": "x", "role": "web"])
      #expect(await driver.localMember?.tags == ["other": "1", "dc": "x", "role": "web"])
      try await driver.setTags(["dc": "y"])
      #expect(await driver.localMember?.tags == ["other": "1", "dc": "y"])
      let before = agent.requests.count { $0.command == "tags" }
      try await driver.setTags(["dc": "y"])
      #expect(agent.requests.count { $0.command == "tags" } == before, "the tags are the same")
      await agent.closeConnections()
      agent.change { $0.members = [tagged] }
      while let event = await events.next() {
        if case .unavailable = event { break }
      }
      try await clock.waitForSleepers(count: 1)
      clock.advance(by: .seconds(2))
      try await agent.waitForRequests("tags", count: before + 1)
      #expect(agent.requests.last { $0.command == "tags" }?.body["Tags"]?.stringMap == ["dc": "y"])
    }
  }

  @Test("After a leave, no seed is joined, and the agent stays in the cluster")
  func leave() async throws {
    try await withDriver { driver, agent, events in
      _ = await events.next()
      await driver.leave()
      for await outcome in driver.join([Seed(.loopbackV4, port: 1)]) {
        #expect(outcome.result == .failed(reason: "this program is stopping"))
      }
      #expect(!agent.requests.contains { $0.command == "leave" || $0.command == "join" })
    }
    #expect(logs.text.contains("its node stays in the cluster"))
  }

  @Test("The agent may be given by a name")
  func hostName() async throws {
    try await FakeSerfAgent.serve(.init(members: [local])) { agent in
      guard case .address(let address) = agent.address.host else { return }
      var configuration = configuration(agent)
      configuration.agent = HostPort(host: .name("serf.example"), port: agent.address.port)
      configuration.resolver = ScriptedResolver(addresses: ["serf.example": [address]])
      let session = try await SerfSession.open(configuration, clock: clock)
      defer { session.close() }
      #expect(try await session.members() == [local])
    }
  }

  @Test(
    "A missing name of the agent and failing name servers are two errors",
    arguments: [
      (.notFound, "no address record; check the name, or wait until it is published"),
      (.timedOut, "the name servers did not answer in time"),
    ] as [(NameResolutionError.Reason, String)])
  func failedLookup(reason: NameResolutionError.Reason, text: String) async {
    var configuration = SerfMembershipConfiguration(
      agent: HostPort(host: .name("serf.example"), port: nil), jitterSeed: 7)
    configuration.resolver = ScriptedResolver(["serf.example": .failure(reason)])
    let error = await #expect(throws: MembershipError.self) { try await SerfSession.open(configuration, clock: clock) }
    #expect(error?.description == "cannot find the Serf agent at serf.example:7373: \(text)")
  }
}

extension MembershipEvent {
  fileprivate var unavailableReason: String? {
    if case .unavailable(let reason) = self { reason } else { nil }
  }
}

extension Member {
  func with(_ status: Member.Status) -> Member {
    Member(name: name, address: address, port: port, tags: tags, status: status)
  }
}
