import Glibc
import JoinDrivers
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite("Membership through a real Serf agent", .realTime, .ownAddresses, .needsSerf)
struct SerfAgentTests {
  let logs = LogCapture()

  private func driver(_ agent: SerfAgent, key: String? = nil) -> SerfMembership {
    SerfMembership(
      SerfMembershipConfiguration(agent: agent.rpcAddress, jitterSeed: 7) { key.map { Secret($0) } },
      logger: logs.logger)
  }

  /// Runs the driver for as long as `body` runs.
  private func run<Result: Sendable>(
    _ driver: SerfMembership, _ body: @escaping @Sendable () async throws -> Result
  ) async throws -> Result {
    try await withDeadline(for: "the test", seen: { [logs] in logs.text }) {
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { try await driver.run() }
        defer { group.cancelAll() }
        return try await body()
      }
    }
  }

  /// Joins through the seeds and returns their results by port.
  private func join(_ seeds: [Seed], with driver: SerfMembership) async -> [UInt16: SeedOutcome.Result] {
    var results: [UInt16: SeedOutcome.Result] = [:]
    for await outcome in driver.join(seeds) { results[outcome.seed.port ?? 0] = outcome.result }
    return results
  }

  /// Returns the reason in the driver's first event, or an empty string if the event is not `unavailable`.
  private func unavailableReason(_ driver: SerfMembership) async -> String {
    var events = driver.events.makeAsyncIterator()
    guard case .unavailable(let reason)? = await events.next() else { return "" }
    return reason
  }

  @Test(
    "The driver returns a result for each seed, reports members that fail, and leaves its agent running",
    arguments: [nil, "s3cret-canary"])
  func joins(key: String?) async throws {
    let a = try SerfAgent("a", key: key)
    let b = try SerfAgent("b")
    let closed = try FreePort.find()
    try await SerfAgent.run([a, b]) { processes in
      let driver = driver(a, key: key)
      try await run(driver) {
        var events = driver.events.makeAsyncIterator()
        #expect(await events.next() == .available)
        let local = try #require(await driver.localMember)
        #expect(local.name == "a")
        #expect(local.endpoint == a.seed.endpoint)

        let results = await join([Seed(ownAddress, port: closed), a.seed, b.seed], with: driver)
        #expect(results == [closed: .refused, a.gossipPort: .thisNode, b.gossipPort: .joined(name: "b")])
        let members = try await driver.members()
        #expect(members.map(\.name) == ["a", "b"])
        #expect(members.allSatisfy { $0.status == .alive })

        processes[1].send(SIGKILL)
        while let event = await events.next() {
          guard case .changed(let members) = event else { continue }
          if members.contains(where: { $0.name == "b" && $0.status == .failed }) { break }
        }
        #expect(try await driver.members().last?.status == .failed)
      }
      #expect(processes[0].status == nil)
      #expect(try await a.members()["a"]?.status == "alive")
    }
    #expect(!logs.text.contains("canary"))
  }

  @Test("The error for a wrong or missing RPC key names the option", arguments: ["wrong", nil])
  func wrongKey(key: String?) async throws {
    let a = try SerfAgent("a", key: "right")
    try await a.run { _ in
      let driver = driver(a, key: key)
      try await run(driver) {
        let reason = await unavailableReason(driver)
        #expect(reason.contains("--serf-rpc-auth"))
        #expect(reason.contains("\(a.rpcAddress)"))
        let results = await join([Seed(.loopbackV4, port: 1)], with: driver)
        guard case .failed(let failure)? = results[1] else {
          Issue.record("expected a failed join, not \(results)")
          return
        }
        #expect(failure.contains("--serf-rpc-auth"))
      }
    }
  }

  @Test("After a restart of its agent, the driver connects again, sets its tags again and can join")
  func restart() async throws {
    let a = try SerfAgent("a")
    let b = try SerfAgent("b")
    try await b.run { _ in
      let driver = driver(a)
      try await run(driver) {
        var events = driver.events.makeAsyncIterator()
        try await a.run { process in
          while let event = await events.next(), event != .available {}
          #expect(await join([b.seed], with: driver) == [b.gossipPort: .joined(name: "b")])
          try await driver.setTags(["dc": "x"])
          #expect(await driver.localMember?.tags["dc"] == "x")
          process.send(SIGKILL)
          try await process.waitForExit()
        }
        while let event = await events.next() {
          if case .unavailable(let reason) = event {
            #expect(reason.contains("\(a.rpcAddress)"))
            break
          }
        }
        let error = await #expect(throws: MembershipError.self) { _ = try await driver.members() }
        #expect(error?.code == .unavailable)
        try await a.run { _ in
          while let event = await events.next(), event != .available {}
          #expect(await driver.localMember?.name == "a")
          while await driver.localMember?.tags["dc"] != "x" { _ = await events.next() }
          #expect(await join([b.seed], with: driver) == [b.gossipPort: .joined(name: "b")])
          let members = try await driver.members()
          #expect(members.filter { $0.status == .alive }.map(\.name) == ["a", "b"])
        }
      }
    }
  }

  @Test("The driver does not count the address of its own agent as joined")
  func thisNode() async throws {
    let a = try SerfAgent("a")
    try await a.run { _ in
      let driver = driver(a)
      let results = try await run(driver) { await join([a.seed], with: driver) }
      #expect(results == [a.gossipPort: .thisNode])
    }
  }

  @Test("A live seed after thirty that never answer is joined before Serf gives up on the first of them", .alone)
  func silentSeeds() async throws {
    let (a, b) = (try SerfAgent("a", profile: "lan"), try SerfAgent("b"))
    let silent = try LoopbackListener(isFull: true)
    let seeds = (0..<30).map { Seed(.loopbackV4, port: silent.port, name: "\($0)") } + [b.seed]
    try await SerfAgent.run([a, b]) { _ in
      let driver = driver(a)
      // With the profile lan, Serf waits ten seconds for each address.
      let outcome = try await withDeadline(.seconds(9), for: "the join") {
        for await outcome in driver.join(seeds) where outcome.result != .timedOut { return outcome }
        throw CancellationError()
      }
      #expect(outcome == SeedOutcome(seed: b.seed, result: .joined(name: "b")))
    }
  }

  @Test("If the driver connects to the gossip port of its agent, the error says to use the RPC port")
  func gossipPort() async throws {
    let a = try SerfAgent("a")
    try await a.run { _ in
      let driver = SerfMembership(
        SerfMembershipConfiguration(agent: a.seed.endpoint, jitterSeed: 7), logger: logs.logger)
      let reason = try await run(driver) { await unavailableReason(driver) }
      #expect(reason.contains("RPC port"))
    }
  }

  @Test("A join also adds the members that the seed knows")
  func membersOfSeed() async throws {
    let (a, b, c) = (try SerfAgent("a"), try SerfAgent("b"), try SerfAgent("c"))
    try await SerfAgent.run([a, b, c]) { _ in
      #expect(await join([c.seed], with: driver(b)) == [c.gossipPort: .joined(name: "c")])
      let driver = driver(a)
      #expect(await join([b.seed], with: driver) == [b.gossipPort: .joined(name: "b")])
      try await run(driver) {
        for await event in driver.events {
          guard case .changed = event else { continue }
          if try await driver.members().count == 3 { break }
        }
      }
    }
  }
}
