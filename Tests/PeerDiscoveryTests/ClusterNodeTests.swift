import JoinTestKit
import Logging
import PeerDiscovery
import ServiceLifecycle
import Testing

@Suite("A cluster node of the library", .realTime, .timeLimit(.minutes(60)))
struct ClusterNodeTests {
  private struct NoAnswer: Error {}

  /// A driver that cannot start, or that never finishes leaving.
  private struct BrokenDriver: MembershipDriver {
    var startError: MembershipError?
    var listsMembers = true
    let events = AsyncStream<MembershipEvent> { _ in }
    let localMember: Member? = nil

    func run() async throws {
      if let startError { throw startError }
      await suspendUntilCancelled()
    }

    func members() async throws -> [Member] {
      if !listsMembers {
        await suspendUntilCancelled()
        throw NoAnswer()
      }
      return [Member(name: "me", address: .loopbackV4, port: 1)]
    }

    func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> { AsyncStream { _ in } }
    func setTags(_ tags: [String: String]) {}
    func leave() async { await suspendUntilCancelled() }
  }

  private let log = LogCapture()
  /// The driver of the article. Only the peer 10.0.0.2 answers, and its name contains the port that was dialed.
  private let driver = HandshakeDriver(localMember: Member(name: "me", address: .loopbackV4, port: 7000)) { endpoint in
    guard "\(endpoint)".hasPrefix("10.0.0.2:"), let port = endpoint.port else { throw NoAnswer() }
    return "peer-\(port)"
  }

  private func makeNode(
    _ entries: String..., driver: (any MembershipDriver)? = nil, configuration: ClusterNode.Configuration = .init()
  ) async throws -> ClusterNode {
    try await ClusterNode(
      joining: entries, driver: driver ?? self.driver, discovery: Discovery(environment: [:], logger: log.logger),
      configuration: configuration)
  }

  @Test(
    "A seed without a port is dialed at the join port, or else at the port of this node",
    arguments: [(nil, "peer-7000"), (8000, "peer-8000")] as [(UInt16?, String)])
  func joins(joinPort: UInt16?, peer: String) async throws {
    let node = try await makeNode("10.0.0.3", "10.0.0.2", configuration: .init(joinPort: joinPort))
    async let run: Void = node.run()
    let members = await node.memberUpdates.first { $0.count == 2 }
    #expect(members?.map(\.name) == ["me", peer])
    try await eventually("the phase joined") { node.status.phase == .joined }
    await node.leave()
    try await run
  }

  @Test("The driver prepares for the seeds before they are dialed, and its own addresses are not dialed")
  func capabilities() async throws {
    let (own, peer) = (try #require(IPAddress("10.0.0.1")), try #require(IPAddress("10.0.0.2")))
    let addresses = LocalAddresses(bound: try HostPort(parsing: "0.0.0.0:7000"), interfaces: [own])
    let prepared = AwaitableValue<[String]>([])
    let (gate, opener) = AsyncStream.makeStream(of: Never.self)
    let driver = ScriptedMembership(
      localMember: Member(name: "me", address: .loopbackV4, port: 7000),
      capabilities: DriverCapabilities(localAddresses: { addresses }) { seeds, entry in
        prepared.change { $0.append("\(entry): \(seeds.map(\.endpoint))") }
        if entry == "10.0.0.2" { for await _ in gate {} }
      })
    let node = try await makeNode("10.0.0.1", "10.0.0.2", driver: driver)
    async let run: Void = node.run()
    try await prepared.waitUntil { $0.count == 2 }
    #expect(prepared.current.sorted() == ["10.0.0.1: [10.0.0.1]", "10.0.0.2: [10.0.0.2]"])
    #expect(driver.dials == [])
    opener.finish()
    #expect(try await driver.waitForDials(count: 1).first == [Seed(peer, port: 7000)])
    await node.leave()
    try await run
  }

  @Test("A node ends although its driver never lists the members")
  func hangingList() async throws {
    let node = try await makeNode(driver: BrokenDriver(listsMembers: false), configuration: .init(leaveTimeout: .zero))
    await node.leave()
    try await withDeadline(for: "the end of the node") { try await node.run() }
    #expect(node.members == [])
  }

  @Test("leave() makes the driver leave, and ends the node and all streams of members")
  func leave() async throws {
    let node = try await makeNode("10.0.0.2")
    let earlyStream = node.memberUpdates
    async let run: Void = node.run()
    _ = await node.memberUpdates.first { $0.count == 2 }
    await node.leave()
    #expect(node.members.first?.status == .left)
    #expect(node.status.phase == .stopped)
    try await run
    for stream in [earlyStream, node.memberUpdates] {
      #expect(await stream.reduce(into: []) { $0.append($1) } == [node.members])
    }
  }

  @Test("After leave() on a node that does not run yet, run() returns")
  func leaveBeforeRun() async throws {
    let node = try await makeNode("10.0.0.3")
    await node.leave()
    try await node.run()
  }

  @Test("The graceful shutdown of a service group makes the driver leave")
  func gracefulShutdown() async throws {
    let node = try await makeNode("10.0.0.2")
    let group = ServiceGroup(services: [node], logger: log.logger)
    async let run: Void = group.run()
    _ = await node.memberUpdates.first { $0.count == 2 }
    await group.triggerGracefulShutdown()
    try await run
    #expect(await driver.localMember?.status == .left)
  }

  @Test("A cancelled node returns without leaving")
  func cancellation() async throws {
    let node = try await makeNode("10.0.0.2")
    let task = Task { try await node.run() }
    _ = await node.memberUpdates.first { $0.count == 2 }
    task.cancel()
    try await task.value
    #expect(await driver.localMember?.status == .alive)
  }

  @Test("A node throws when it reaches its limit of attempts, and 0 does not mean no limit", arguments: [0, 1])
  func limit(retryMax: Int) async throws {
    let node = try await makeNode("10.0.0.3", configuration: .init(retryMax: retryMax))
    let error = await #expect(throws: RetryJoinExhausted.self) { try await node.run() }
    #expect(error?.attempts == 1)
  }

  @Test("A node throws the error of a driver that cannot start")
  func startError() async throws {
    let driver = BrokenDriver(startError: MembershipError(.unavailable, "the port is in use", remedy: "use another"))
    let node = try await makeNode("10.0.0.2:1", driver: driver)
    let error = await #expect(throws: MembershipError.self) { try await node.run() }
    #expect(error?.message == "the port is in use")
  }

  @Test("A leave that does not end is cancelled at its timeout, with a warning")
  func leaveTimeout() async throws {
    let node = try await makeNode(driver: BrokenDriver(), configuration: .init(leaveTimeout: .milliseconds(1)))
    async let run: Void = node.run()
    _ = await node.memberUpdates.first { !$0.isEmpty }
    await node.leave()
    try await run
    #expect(log.texts(.warning).contains { $0.hasPrefix("leave timed out") })
  }
}
