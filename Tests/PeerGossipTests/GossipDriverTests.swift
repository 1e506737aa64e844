import JoinPrimitives
import JoinTestKit
import PeerDiscovery
import PeerGossip
import Testing

@Suite("The gossip driver of the library", .realTime, .timeLimit(.minutes(60)))
struct GossipDriverTests {
  private let log = LogCapture()

  /// Creates a node on any free port of the loopback interface.
  private func makeNode(
    _ name: String, joining entries: [String] = [], bindAddress: String = "127.0.0.1:0", advertiseAddress: String? = nil
  ) async throws -> (node: ClusterNode, driver: GossipDriver) {
    let key = Secret("MDEyMzQ1Njc4OWFiY2RlZg==")
    let driver = try await GossipDriver(
      configuration: .init(
        name: name, bindAddress: bindAddress, advertiseAddress: advertiseAddress, encryptionKey: key,
        clusterLabel: "blue"),
      logger: log.logger)
    return (try await ClusterNode(joining: entries, driver: driver, discovery: Discovery(logger: log.logger)), driver)
  }

  private func endpoint(of node: ClusterNode) async throws -> String {
    "\(try #require(await node.memberUpdates.first { !$0.isEmpty }?.first).endpoint)"
  }

  @Test("A node sees another one join, change its tags and leave, and can remove it")
  func twoNodes() async throws {
    let (first, firstDriver) = try await makeNode("first")
    async let firstRun: Void = first.run()
    let (second, driver) = try await makeNode("second", joining: [endpoint(of: first)])
    async let secondRun: Void = second.run()
    func waitForSecond(where condition: (Member) -> Bool) async {
      #expect(await first.memberUpdates.contains { $0.contains { $0.name == "second" && condition($0) } })
    }

    await waitForSecond { $0.status == .alive }
    try await driver.setTags(["role": "web"])
    await waitForSecond { $0.tags == ["role": "web"] }
    await second.leave()
    await waitForSecond { $0.status == .left }
    try await firstDriver.forceLeave("second", prune: true)
    #expect(await first.memberUpdates.contains { $0.map(\.name) == ["first"] })
    await first.leave()
    _ = try await (firstRun, secondRun)
    #expect(log.text.contains("encryption=AES-128"))
  }

  @Test("A node behind a NAT dials a seed without a port at its advertised port", .ownAddresses)
  func advertisedPort() async throws {
    let driver = try await GossipDriver(
      configuration: .init(bindAddress: "\(ownAddress):7001", advertiseAddress: "127.0.0.1:7002"), logger: log.logger)
    let node = try await ClusterNode(
      joining: ["\(ownAddress)"], driver: driver, discovery: Discovery(logger: log.logger),
      configuration: .init(retryMax: 1))
    // At its bound port, the node would find only itself, and never give up.
    let error = await #expect(throws: RetryJoinExhausted.self) {
      try await withDeadline(for: "the end of the node") { try await node.run() }
    }
    #expect(error?.description.contains("\(ownAddress):7002") == true)
  }

  @Test("A node that has joined is ready only if members reach its advertised address", arguments: [true, false])
  func readiness(isAddressRight: Bool) async throws {
    let first = try await makeNode("first").node
    async let firstRun: Void = first.run()
    let advertised = isAddressRight ? nil : "\(ownAddress):1"
    let second = try await makeNode("second", joining: [endpoint(of: first)], advertiseAddress: advertised).node
    async let secondRun: Void = second.run()
    try await eventually("the join") { second.status.phase == .joined && second.isReady == isAddressRight }
    #expect(first.isReady)
    await second.leave()
    await first.leave()
    _ = try await (firstRun, secondRun)
  }

  @Test("A node whose port is in use throws, and names the port")
  func portInUse() async throws {
    let first = try await makeNode("first").node
    async let run: Void = first.run()
    let address = try await endpoint(of: first)
    let second = try await makeNode("second", joining: [address], bindAddress: address).node
    let error = await #expect(throws: MembershipError.self) { try await second.run() }
    #expect(error?.message.contains("cannot bind the gossip port \(address)") == true)
    await first.leave()
    try await run
  }

  @Test(
    "A join ends with a failure if the driver cannot run, whether it began before or after", arguments: [false, true])
  func joinAfterFailure(isEarly: Bool) async throws {
    let listener = try LoopbackListener()
    let driver = try await makeNode("node", bindAddress: "127.0.0.1:\(listener.port)").driver
    func join() -> AsyncStream<SeedOutcome> {
      driver.join(
        AsyncStream { seeds in
          seeds.yield([Seed(.loopbackV4, port: 1)])
          seeds.finish()
        })
    }
    let early = isEarly ? join() : nil
    await #expect(throws: MembershipError.self) { try await driver.run() }
    let results = await (early ?? join()).reduce(into: []) { $0.append($1.result) }
    #expect(results == [.failed(reason: "this node could not start")])
    withExtendedLifetime(listener) {}
  }

  static let mistakes: [(GossipDriver.Configuration, String)] = [
    (.init(name: ""), "invalid name"), (.init(encryptionKey: Secret("canary")), "invalid encryptionKey"),
    (.init(clusterLabel: String(repeating: "x", count: 256)), "invalid clusterLabel"),
    (.init(tags: ["a": String(repeating: "x", count: 512)]), "invalid tags"),
    (.init(advertiseAddress: "0.0.0.0"), "invalid advertiseAddress"),
    (.init(advertiseAddress: ":8946"), "invalid advertiseAddress"),
    (.init(bindAddress: "10.0.0.5:99999"), "'99999' is not a port"),
    (.init(bindAddress: "{{ GetPrivateIp }}"), "did you mean 'GetPrivateIP'"),
  ]

  @Test("An invalid configuration throws at once, and names the mistake", arguments: mistakes)
  func invalid(configuration: GossipDriver.Configuration, mistake: String) async throws {
    let error = try await #require(throws: MembershipError.self) {
      try await GossipDriver(configuration: configuration, logger: log.logger)
    }
    #expect(error.code == .configuration)
    #expect(error.message.contains(mistake), "\(error)")
    #expect(!error.description.contains("canary"))
  }
}
