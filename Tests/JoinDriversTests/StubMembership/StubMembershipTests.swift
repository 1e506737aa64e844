import JoinDrivers
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@Suite("Stub membership", .realTime, .ownAddresses)
struct StubMembershipTests {
  let logs = LogCapture()
  let a = HostPort(.loopbackV4, port: 1001)
  let b = HostPort(.loopbackV4, port: 1002)
  let c = HostPort(.loopbackV4, port: 1003)

  /// Creates a driver. Seeds that are neither accepting nor failing time out.
  private func stub(
    at address: IPAddress = .loopbackV4, accepting: Set<HostPort> = [], failing: [HostPort: DialResult] = [:]
  ) -> StubMembership {
    StubMembership(
      name: "local", address: address, port: 8946, tags: ["dc": "x"],
      dialer: SeedDialer(clock: ContinuousClock()) { seed in
        accepting.contains(seed.endpoint) ? nil : failing[seed.endpoint] ?? .timedOut
      },
      logger: logs.logger)
  }

  private func outcomes(_ stub: StubMembership, _ ports: UInt16...) async -> [UInt16: DialResult] {
    var results: [UInt16: DialResult] = [:]
    for await outcome in stub.join(ports.map { Seed(.loopbackV4, port: $0) }) {
      results[outcome.seed.port ?? 0] = outcome.dialResult
    }
    return results
  }

  @Test("A seed that accepts connections becomes a member")
  func join() async {
    let stub = stub(accepting: [a], failing: [b: .refused, c: .failed(reason: "no route to the host")])
    let results = await outcomes(stub, 1001, 1002, 1003, 1004, 8946)
    #expect(
      results == [
        8946: .thisNode, 1001: .joined(name: "stub-127.0.0.1:1001"), 1002: .refused,
        1003: .failed(reason: "no route to the host"), 1004: .timedOut,
      ])
    #expect(await stub.members().map(\.name) == ["local", "stub-127.0.0.1:1001"])
  }

  @Test("Every member has the tag driver=stub, and every log line contains stub")
  func marks() async throws {
    let stub = stub(at: ownAddress, accepting: [a])
    _ = await outcomes(stub, 1001)
    await stub.setTags(["driver": "serf", "role": "web"])
    await stub.set(Member(name: "n", address: .loopbackV4, port: 1))
    #expect(await stub.members().allSatisfy { $0.tags["driver"] == "stub" })
    #expect(await stub.localMember?.tags["role"] == "web")
    let run = Task { try await stub.run() }
    try await logs.waitForEntry(containing: "started")
    run.cancel()
    try await run.value
    await stub.leave()
    #expect(logs.entries.allSatisfy { $0.text.contains("stub") })
  }

  @Test("A member that refuses a connection counts as failed")
  func failedMember() async {
    let stub = stub(failing: [a: .refused])
    await stub.set(Member(name: "n", address: .loopbackV4, port: 1001))
    #expect(await outcomes(stub, 1001) == [1001: .refused])
    #expect(await stub.members().last?.status == .failed)
  }

  @Test("Each change of a member is reported once, in order")
  func events() async {
    let stub = stub()
    await stub.set(Member(name: "n", address: .loopbackV4, port: 1))
    await stub.set(Member(name: "n", address: .loopbackV4, port: 1))
    await stub.set(Member(name: "n", address: .loopbackV4, port: 1, status: .failed))
    var statuses: [Member.Status] = []
    for await event in stub.events {
      guard case .changed(let members) = event else { continue }
      statuses += members.map(\.status)
      if statuses.count == 2 { break }
    }
    #expect(statuses == [.alive, .failed])
  }

  @Test("After the node has left, no seed is dialed")
  func leave() async {
    let stub = stub(accepting: [a])
    await stub.leave()
    #expect(await outcomes(stub, 1001) == [1001: .failed(reason: "this stub node has left")])
    #expect(await stub.localMember?.status == .left)
  }

  @Test(
    "No address that leads to the stub's own port is joined, and each other one is",
    arguments: [
      ("127.0.0.1", "0.0.0.0", true), ("::1", "::", true), ("0.0.0.0", "127.0.1.1", true), ("::", "127.0.0.1", true),
      ("::", "::1", true), ("127.0.0.1", "127.0.0.2", false), ("127.0.0.2", "0.0.0.0", false),
      ("127.0.0.1", "::", false), ("0.0.0.0", "::1", false), ("0.0.0.0", "240.0.0.7", false),
    ])
  func ownAddresses(bound: String, seed: String, isOwn: Bool) async throws {
    let seed = Seed(try #require(IPAddress(seed)), port: 8946)
    let stub = stub(at: try #require(IPAddress(bound)), accepting: [seed.endpoint])
    let outcome = await stub.join([seed]).first { _ in true }
    #expect(outcome?.result == (isOwn ? .thisNode : .joined(name: "stub-\(seed.endpoint)")))
  }

  @Test("While it runs, the stub closes each connection without a byte, and afterwards refuses them")
  func listens() async throws {
    let port = try FreePort.find()
    let stub = StubMembership(name: "local", address: ownAddress, port: port, logger: logs.logger)
    let run = Task { try await stub.run() }
    defer { run.cancel() }
    try await logs.waitForEntry(containing: "started")
    #expect(try await exchange([], withPort: port).isEmpty)
    #expect(await stub.members().count == 1)
    run.cancel()
    try await run.value
    // A process that another test is starting has a copy of the socket until it runs its program.
    try await eventually("a refused connection") { await !SeedDialer().isUp(Seed(ownAddress, port: port)) }
    #expect(logs.texts(.warning).isEmpty)
  }

  @Test("If its port is taken, the stub warns, and still joins seeds")
  func takenPort() async throws {
    let (taken, seed) = (try LoopbackListener(), try LoopbackListener())
    let stub = StubMembership(name: "local", address: .loopbackV4, port: taken.port, logger: logs.logger)
    let run = Task { try await stub.run() }
    defer { run.cancel() }
    try await logs.waitForEntry(containing: "started")
    let warning = "cannot bind the stub's port 127.0.0.1:\(taken.port): another program listens there already; "
    #expect(logs.texts(.warning).map { $0.hasPrefix(warning) } == [true])
    let results = await outcomes(stub, taken.port, seed.port)
    #expect(results == [taken.port: .thisNode, seed.port: .joined(name: "stub-127.0.0.1:\(seed.port)")])
    run.cancel()
    try await run.value
  }

  @Test("By default, seeds are dialed over TCP")
  func realDial() async throws {
    let stub = StubMembership(name: "local", address: .loopbackV4, port: 1, logger: logs.logger)
    let seed = Seed(ownAddress, port: try FreePort.find())
    #expect(await stub.join([seed]).first { _ in true }?.result == .refused)
  }
}
