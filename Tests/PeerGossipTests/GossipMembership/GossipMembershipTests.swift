import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import PeerGossip

@Suite("Gossip driver", .realTime)
struct GossipMembershipTests {
  @Test("A running node lists itself with the bound port")
  func localMember() async throws {
    let node = try TestNode("node", tags: ["a": "b"])
    #expect(node.driver.members().isEmpty)
    try await node.run { port in
      #expect(port > 0)
      let expected = Member(name: "node", address: .loopbackV4, port: port, tags: ["a": "b"])
      #expect(node.driver.localMember == expected)
      #expect(node.driver.members() == [expected])
    }
  }

  @Test("Latencies are known only while the node runs")
  func latencies() async throws {
    let node = try TestNode("node")
    #expect(await node.driver.latencies().isEmpty)
    try await node.run { _ in #expect(await node.driver.latencies().keys.sorted() == ["node"]) }
    #expect(await node.driver.latencies().isEmpty)
  }

  @Test("Two nodes join, and one sees the tags, the new tags and the leave of the other")
  func two() async throws {
    let (a, b) = (try TestNode("a"), try TestNode("b", tags: ["v": "1"]))
    try await a.run { portA in
      try await b.run { portB in
        var outcomes: [SeedOutcome] = []
        for await outcome in b.driver.join([Seed(.loopbackV4, port: portA), Seed(.loopbackV4, port: portB)]) {
          outcomes.append(outcome)
        }
        #expect(Set(outcomes.map(\.result)) == [.thisNode, .joined(name: "a")])
        #expect(b.driver.members().map(\.name) == ["a", "b"])
        try await waitFor(a, "b") { $0.tags == ["v": "1"] }
        try await b.driver.setTags(["v": "2"])
        try await waitFor(a, "b") { $0.tags == ["v": "2"] }
        await b.driver.leave()
        try await waitFor(a, "b") { $0.status == .left }
      }
    }
  }

  @Test("A join reads the state of a seed over the connection that found it")
  func oneConnection() async throws {
    let (node, seed) = (try TestNode(), try LoopbackListener())
    try await node.run { _ in
      // Only the first connection is answered.
      async let _ = try DetachedThread.result { seed.respondOnce("HTTP/1.1 400 Bad Request\r\n\r\n") }
      let outcome = await node.driver.join([seed.seed]).first { _ in true }
      let result = String(describing: outcome)
      #expect(result.contains("it answers HTTP"))
    }
  }

  private func waitFor(_ node: TestNode, _ name: String, _ match: (Member) -> Bool) async throws {
    while true {
      if let member = node.driver.members().first(where: { $0.name == name }), match(member) { return }
      try await ContinuousClock().sleep(for: .milliseconds(20))
    }
  }

  @Test("A port in use is an error with the address and a remedy")
  func portInUse() async throws {
    let first = try TestNode("a")
    try await first.run { port in
      let second = try TestNode("b", port: port)
      let error = await #expect(throws: MembershipError.self) { try await second.driver.run() }
      #expect(error?.message.contains("127.0.0.1:\(port)") == true)
      #expect(error?.remedy.contains("bind-addr") == true)
    }
  }

  @Test("After a node has stopped, its port is free, joins fail with a reason, and a leave ends at once")
  func ends() async throws {
    // On 127.0.0.1, another test could take the port in between.
    let address = try #require(IPAddress("127.83.0.1"))
    let first = try TestNode("a", address: address)
    let port = try await first.run { $0 }
    try await TestNode("b", address: address, port: port).run { #expect($0 == port) }
    var outcomes: [SeedOutcome] = []
    for await outcome in first.driver.join([Seed(.loopbackV4, port: 1)]) { outcomes.append(outcome) }
    #expect(outcomes.map(\.result) == [.failed(reason: "this node has left")])
    await first.driver.leave()
  }

  @Test("A join waits until the node runs, and can be cancelled before that")
  func early() async throws {
    let (a, b) = (try TestNode("a"), try TestNode("b"))
    try await a.run { port in
      let outcomes = b.driver.join([Seed(.loopbackV4, port: port)])
      try await b.run { _ in
        #expect(await outcomes.first { _ in true }?.result == .joined(name: "a"))
      }
      let never = try TestNode("c")
      let waiting = Task { for await _ in never.driver.join([Seed(.loopbackV4, port: port)]) {} }
      waiting.cancel()
      await waiting.value
    }
  }

  @Test("Tags with more than 512 encoded bytes are rejected with their size")
  func tagSize() async throws {
    let node = try TestNode()
    // The marker, the headers of the map and its strings, and the key take seven bytes.
    try await node.driver.setTags(["k": String(repeating: "x", count: 505)])
    let error = await #expect(throws: MembershipError.self) {
      try await node.driver.setTags(["k": String(repeating: "x", count: 506)])
    }
    #expect(error?.message.contains("513") == true)
  }

  @Test("An unknown member and the node itself cannot be forced to leave")
  func forceLeave() async throws {
    let node = try TestNode()
    try await node.run { _ in
      let unknown = await #expect(throws: MembershipError.self) {
        try await node.driver.forceLeave("unknown", prune: false)
      }
      #expect(unknown?.message.contains("'unknown'") == true)
      await #expect(throws: MembershipError.self) { try await node.driver.forceLeave("node", prune: false) }
    }
  }

  @Test("An invalid key stops the driver with the cause")
  func invalidKey() async throws {
    var configuration = GossipMembershipConfiguration(name: "a", bindAddress: .loopbackV4, port: 0, randomSeed: 1)
    configuration.key = Secret("AAAA")
    let driver = GossipMembership(configuration, logger: LogCapture().logger)
    let error = await #expect(throws: MembershipError.self) { try await driver.run() }
    #expect(error?.code == .denied)
    #expect(error?.message.contains("3 bytes") == true)
  }
}
