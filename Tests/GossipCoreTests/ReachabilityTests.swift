import Testing

@testable import GossipCore

@Suite("Whether the cluster reaches a node")
struct ReachabilityTests {
  /// Returns a node that the seed `n2` lists, beside the member `n3`, and that nobody has pinged.
  private func listedNode() throws -> TestNode {
    var test = try JoinTests().announceNode(toClusterOf: [TestNode.record(2), TestNode.record(3)])
    test.receive(.alive(test.node.peers.local.alive))
    let isAccepted = test.node.isAccepted
    try #require(isAccepted)
    return test
  }

  private static func ping(from name: String) -> Ping {
    Ping(sequence: 7, node: "local", source: name.isEmpty ? nil : TestNode.peerAddress(9), sourceName: name)
  }

  private static func isRead(_ stream: OutgoingStream) -> Bool {
    if case .witnessRead = stream.purpose { true } else { false }
  }

  /// Lets time pass while all members answer the node's probes, and while `pinger` pings it each second.
  private func run(_ test: inout TestNode, seconds: Int, pinger: String? = nil) {
    for _ in 0..<seconds * 10 {
      test.advance(by: .milliseconds(100))
      if let probe = test.node.prober.probe { test.receive(.ack(Ack(sequence: probe.sequence))) }
      if let pinger { test.receive(.ping(Self.ping(from: pinger))) }
    }
  }

  /// The members that the node has asked to ping it.
  private func asked(_ test: TestNode) -> [PeerAddress] {
    test.sent.compactMap { message, receiver in
      guard case .indirectPing(let request) = message, request.node == "local" else { return nil }
      #expect(request.target == TestNode.address)
      return receiver
    }
  }

  @Test("A node that is only listed is not reachable, and asks its seed for a ping at once")
  func listed() throws {
    let test = try listedNode()
    #expect(!test.node.isReachable)
    #expect(asked(test) == [JoinTests.seed])
  }

  @Test(
    "A node that is not accepted does not ask, because the answer would look like its acceptance",
    arguments: [false, true])
  func notAccepted(wasAcceptedBefore: Bool) throws {
    var test = try JoinTests().announceNode { if wasAcceptedBefore { $0.node.acceptance.confirm() } }
    run(&test, seconds: wasAcceptedBefore ? 1 : 3)
    #expect(asked(test).isEmpty)
  }

  @Test(
    "The first ping must come from the seed, over UDP or TCP",
    arguments: [("n2", true), ("n3", false), ("stranger", false), ("local", false)], [false, true])
  func firstPing(example: (sender: String, counts: Bool), isStream: Bool) throws {
    var test = try listedNode()
    let ping = Self.ping(from: example.sender)
    if isStream { _ = try test.receiveOnStream(.ping(ping)) } else { test.receive(.ping(ping)) }
    #expect(test.node.isReachable == example.counts)
  }

  @Test("A packet without a name counts by its address", arguments: [(2, true), (9, false)] as [(UInt8, Bool)])
  func withoutName(host: UInt8, counts: Bool) throws {
    var test = try listedNode()
    test.receive(.ping(Self.ping(from: "")), from: host)
    #expect(test.node.isReachable == counts)
  }

  @Test("Without pings, a node asks for one, and is unreachable when members would declare it failed")
  func silence() throws {
    var test = try listedNode()
    test.receive(.ping(Self.ping(from: "n2")))
    test.effects = []
    run(&test, seconds: 20, pinger: "n3")
    run(&test, seconds: 2)
    #expect(asked(test).isEmpty && test.node.isReachable)
    run(&test, seconds: 3)
    #expect(asked(test).count == 2 && test.node.isReachable)
    run(&test, seconds: 2)
    #expect(!test.node.isReachable)
    test.effects = []
    test.receive(.ping(Self.ping(from: "n3")))
    // The state of that member would show a failure, which the node can then refute.
    #expect(test.node.isReachable && test.openedStreams.map(\.to) == [TestNode.peerAddress(3)])
  }

  @Test(
    "The pings of others count once the seed has kept the node alive, without a refutation",
    arguments: [
      (PeerState.alive, 0, true), (.alive, 1, false), (.suspect, 0, false), (.dead, 0, false), (nil, 0, false),
    ] as [(PeerState?, UInt32, Bool)])
  func keptAlive(state: PeerState?, refutations: UInt32, counts: Bool) throws {
    var test = try listedNode()
    let incarnation = test.node.peers.local.incarnation
    for round in 1...5 {
      for _ in 0..<14 where !test.node.streams.outgoing.values.contains(where: Self.isRead) {
        run(&test, seconds: 1, pinger: "n3")
      }
      #expect(!test.node.isReachable)
      let read = try #require(test.node.streams.outgoing.first { Self.isRead($0.value) }).key
      // Only the third read shows the example.
      let own = (round == 3 ? state : .alive).map {
        TestNode.record(1, name: "local", incarnation: incarnation + (round < 3 ? 0 : refutations), state: $0)
      }
      test.step(.stream(read, .opened))
      test.step(.stream(read, .message(.pushPull(PushPull(isJoin: false, nodes: own.map { [$0] } ?? [])))))
    }
    #expect(test.node.isReachable == counts)
  }

  @Test("The pings of others count once the seed has left")
  func seedLeaves() throws {
    var test = try listedNode()
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n2")))
    run(&test, seconds: 2, pinger: "n3")
    #expect(test.node.isReachable)
  }
}
