import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore

@Suite("Joining")
struct JoinTests {
  static let id = JoinID(1)
  static let seed = TestNode.peerAddress(2)

  /// Returns a node that has requested the state of the seed, and the stream of the request.
  func startJoin() throws -> (TestNode, StreamID) {
    var test = TestNode()
    test.step(.join(Self.id, Self.seed))
    let stream = try #require(test.openedStreams.first)
    #expect(stream.to == Self.seed)
    test.step(.stream(stream.id, .opened))
    return (test, stream.id)
  }

  /// Returns a node that has exchanged its state with the seed, but that the cluster has not accepted yet.
  ///
  /// - Parameter beforeReply: runs after the seed has received the state.
  func announceNode(
    toClusterOf nodes: [NodeState] = [TestNode.record(2)], beforeReply: (inout TestNode) -> Void = { _ in }
  ) throws -> TestNode {
    var (test, read) = try startJoin()
    test.step(.stream(read, .message(.pushPull(PushPull(isJoin: false, nodes: nodes)))))
    // The join first pings another address that the cluster has for this node's name.
    if let check = test.openedStreams.last, check.to != Self.seed {
      test.step(.stream(check.id, .failed(.refused)))
      let read = try #require(test.openedStreams.last)
      test.step(.stream(read.id, .opened))
      test.step(.stream(read.id, .message(.pushPull(PushPull(isJoin: false, nodes: nodes)))))
    }
    let announcement = try #require(test.openedStreams.last)
    test.step(.stream(announcement.id, .opened))
    beforeReply(&test)
    test.step(.stream(announcement.id, .message(.pushPull(PushPull(isJoin: true, nodes: nodes)))))
    return test
  }

  func outcome(_ test: TestNode) -> DialResult? {
    for case .joinFinished(Self.id, let result) in test.effects { return result }
    return nil
  }

  @Test("A join reads the state of the seed before it announces this node")
  func steps() throws {
    var (test, read) = try startJoin()
    let first = try #require(try test.sentMessage(on: read)?.pushPull)
    #expect(first.nodes.isEmpty && first.userState.isEmpty && !first.isJoin)
    test.step(.stream(read, .message(.pushPull(PushPull(isJoin: false, nodes: [TestNode.record(2)])))))
    #expect(test.node.members.map(\.name) == ["local"])
    let announcement = try #require(test.openedStreams.last)
    test.step(.stream(announcement.id, .opened))
    let second = try #require(try test.sentMessage(on: announcement.id)?.pushPull)
    #expect(second.nodes.map(\.name) == ["local"] && second.isJoin)
  }

  @Test(
    "A node that leaves before the seed has replied to its join still tells the members that it has left",
    arguments: [false, true])
  func leaveWhileJoining(isCancelled: Bool) throws {
    var test = try announceNode { test in
      if isCancelled { test.step(.cancelJoin(Self.id)) }
      test.step(.leave)
    }
    test.advance(by: .seconds(4))
    let leaveMessage = PacketMessage.dead(Accusation(incarnation: 1, node: "local", from: "local"))
    #expect(test.sent.contains { $0.message == leaveMessage && $0.to == Self.seed })
    #expect(test.effects.last == .left)

    var silent = try announceNode { test in
      test.step(.leave)
      test.advance(by: .seconds(1))
    }
    #expect(silent.effects.contains(.left))
    silent.advance(by: .seconds(9))
    #expect(silent.node.nextDeadline == nil)
  }

  @Test("A ping from a member confirms the join")
  func acceptedByPing() throws {
    var test = try announceNode()
    // The node has announced its join, but does not know yet whether members can reach it.
    #expect(test.node.broadcasts[.intents].count == 1)
    #expect(outcome(test) == nil)
    test.receive(.ping(Ping(sequence: 1, node: "local", source: Self.seed, sourceName: "n2")))
    #expect(outcome(test) == .joined(name: "n2"))
  }

  @Test("This node's alive message from another member confirms the join")
  func acceptedByEcho() throws {
    var test = try announceNode(toClusterOf: [TestNode.record(2), TestNode.record(3)])
    test.receive(.alive(test.node.peers.local.alive), from: 3)
    #expect(outcome(test) == .joined(name: "n2"))
  }

  @Test("Its own gossip to the former owner of its address does not confirm the join")
  func ownEcho() throws {
    var test = try announceNode(toClusterOf: [TestNode.record(2), TestNode.record(1, name: "former")])
    test.receive(.alive(test.node.peers.local.alive), from: 1)
    #expect(outcome(test) == nil)
    #expect(!test.node.isAccepted)
  }

  @Test("A ping from an unknown address does not confirm the join")
  func unknownSender() throws {
    var test = try announceNode()
    test.receive(.ping(Ping(sequence: 1, node: "local")), from: 77)
    #expect(outcome(test) == nil)
    #expect(!test.node.isAccepted)
    test.receive(.ping(Ping(sequence: 1, node: "local")), from: 2)
    #expect(test.node.isAccepted)
  }

  @Test("Without a confirmation, the join reads the state of the seed again after one probe interval")
  func recheck() throws {
    var test = try announceNode()
    test.effects = []
    test.advance(by: .seconds(1))
    let stream = try #require(test.openedStreams.last)
    let entry = test.node.peers.local.record
    test.step(
      .stream(stream.id, .message(.pushPull(PushPull(isJoin: false, nodes: [TestNode.record(2), entry])))))
    #expect(outcome(test) == .joined(name: "n2"))
  }

  @Test("A join without a confirmation fails after two probe intervals with the likely cause")
  func ignored() throws {
    var test = try announceNode()
    test.advance(by: .milliseconds(1990))
    #expect(outcome(test) == nil)
    test.advance(by: .milliseconds(20))
    let reason = try #require(outcome(test)?.failureReason)
    #expect(reason.contains("not accepted") && reason.contains("10.0.0.1:8946"))
  }

  static let replies: [([NodeState], DialResult)] = [
    ([TestNode.record(1, name: "local")], .thisNode),
    ([], .refused),
    ([TestNode.record(2, state: .left), TestNode.record(3, state: .dead)], .refused),
    ([TestNode.record(2, state: .left), TestNode.record(1, name: "local", state: .dead)], .refused),
    ([TestNode.record(2, state: .left), TestNode.record(1, name: "local")], .refused),
  ]

  @Test("A join needs a seed that knows another live member", arguments: replies)
  func noOtherMember(nodes: [NodeState], expected: DialResult) throws {
    var (test, read) = try startJoin()
    test.step(.stream(read, .message(.pushPull(PushPull(isJoin: false, nodes: nodes)))))
    #expect(outcome(test) == expected)
  }

  @Test("A join through a member that is leaving ends like a refused connection", arguments: [PeerState.alive, .left])
  func leavingSeed(state: PeerState) throws {
    var (test, read) = try startJoin()
    let serf = SerfState(time: 1, leftMembers: state == .alive ? ["n2"] : [], eventTime: 1, queryTime: 1)
    let reply = PushPull(
      isJoin: false, nodes: [TestNode.record(2, state: state), TestNode.record(3)],
      userState: SerfMessage.state(serf).encoded)
    test.step(.stream(read, .message(.pushPull(reply))))
    #expect(outcome(test) == .refused)
  }

  @Test("A join does not dial this node's own address")
  func ownAddress() {
    var test = TestNode()
    test.step(.join(Self.id, TestNode.address))
    #expect(outcome(test) == .thisNode)
    #expect(test.openedStreams.isEmpty)
  }

  @Test("A join notices if another address leads to this node")
  func ownOtherAddress() throws {
    var (test, read) = try startJoin()
    let request = try #require(try test.sentMessage(on: read))
    #expect(try test.receiveOnStream(request) == nil)
    #expect(outcome(test) == .thisNode)
  }

  @Test("Incompatible protocol versions mean another cluster, and are found before this node is announced")
  func versions() throws {
    var incompatible = ProtocolVersions.serf
    incompatible.serf = ProtocolVersions.VersionRange(min: 7, max: 8, current: 7)
    var (test, read) = try startJoin()
    let nodes = [TestNode.record(2, versions: incompatible)]
    test.step(.stream(read, .message(.pushPull(PushPull(isJoin: false, nodes: nodes)))))
    #expect(outcome(test)?.otherClusterReason?.contains("Serf protocol") == true)
    #expect(test.openedStreams.count == 1)
  }

  static let failures: [(StreamEvent, DialResult)] = [
    (.failed(.refused), .refused), (.failed(.timedOut), .timedOut),
    (.failed(.otherCluster(reason: "no key fits")), .otherCluster(reason: "no key fits")),
    (.failed(.failed(reason: "no route")), .failed(reason: "no route")),
  ]

  @Test("A failed stream ends the join with its reason")
  func streamFailures() throws {
    for (event, expected) in Self.failures {
      var (test, read) = try startJoin()
      test.step(.stream(read, event))
      #expect(outcome(test) == expected)
    }
  }

  @Test(
    "A seed that reports an encryption error belongs to another cluster",
    arguments: [
      "remote state is encrypted and encryption is not configured", "No installed keys could decrypt the message",
    ])
  func encryption(error: String) throws {
    var (test, read) = try startJoin()
    test.step(.stream(read, .message(.error(error))))
    #expect(outcome(test)?.otherClusterReason != nil)
  }

  @Test("A seed that does not answer is silent, and one that does not accept the connection has timed out")
  func silence() throws {
    let (silent, _) = try startJoin()
    var unreachable = TestNode()
    unreachable.step(.join(Self.id, Self.seed))
    for (var test, expected) in [
      (silent, DialResult.failed(.silent(at: GossipPort(8946, own: nil)))), (unreachable, .timedOut),
    ] {
      test.advance(by: .seconds(11))
      #expect(outcome(test) == expected)
      #expect(test.node.streams.outgoing.isEmpty)
    }
  }

  @Test("After the timeout, a silent seed receives an empty line, which a web server would answer")
  func emptyLine() throws {
    var (test, read) = try startJoin()
    test.advance(by: .milliseconds(9999))
    #expect(!test.effects.contains(.sendEmptyLine(read)))
    test.advance(by: .milliseconds(1))
    #expect(test.effects.contains(.sendEmptyLine(read)))
    test.step(.stream(read, .failed(.failed(reason: "it answers HTTP"))))
    #expect(outcome(test) == .failed(reason: "it answers HTTP"))
  }

  @Test(
    "If a seed closes the connection without an answer, the reason names the likely cause for its port",
    arguments: [(6868, "use the seed's gossip port"), (8946, "cluster-label")])
  func closed(port: UInt16, cause: String) throws {
    var test = TestNode()
    test.step(.join(Self.id, PeerAddress(Self.seed.address, port: port)))
    let stream = try #require(test.openedStreams.first).id
    test.step(.stream(stream, .opened))
    test.step(.stream(stream, .closed))
    #expect(outcome(test)?.failureReason?.contains(cause) == true)
  }

  @Test("A seed whose cluster does not accept this node is logged once for several joins")
  func repeatedFailure() throws {
    var test = TestNode()
    let state = PushPull(isJoin: false, nodes: [TestNode.record(2)])
    for number in UInt64(1)...2 {
      test.step(.join(JoinID(number), Self.seed))
      // The first stream reads the state of the seed, and the second one announces this node.
      for _ in 1...2 {
        let stream = try #require(test.openedStreams.last)
        test.step(.stream(stream.id, .message(.pushPull(state))))
      }
      test.advance(by: .seconds(2))
    }
    #expect(test.node.statistics.joinsIgnored == 2)
    #expect(test.logEvents == [.unreachableFrom(seed: Self.seed)])
  }

  @Test("A cancelled join closes its stream and has no result")
  func cancelled() throws {
    var (test, read) = try startJoin()
    test.step(.cancelJoin(Self.id))
    #expect(test.effects.contains(.closeStream(read)))
    test.step(.stream(read, .failed(.refused)))
    #expect(outcome(test) == nil)
  }
}

extension DialResult {
  /// The reason of a failure; nil for other results.
  var failureReason: String? { if case .failed(let fault) = self { "\(fault.explanation)" } else { nil } }

  /// The reason why the seed belongs to another cluster; nil for other results.
  var otherClusterReason: String? { if case .otherCluster(let fault) = self { fault.explanation.cause } else { nil } }
}
