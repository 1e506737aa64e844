import JoinMembership
import Testing

@testable import GossipCore

@Suite("Probes")
struct ProbeTests {
  /// Returns a node that has just pinged one of the members at `hosts`, and the ping.
  private func startProbe(_ hosts: UInt8..., versions: ProtocolVersions = .serf) throws -> (TestNode, Ping) {
    var test = TestNode()
    for host in hosts { test.addMembers(host, versions: versions) }
    while test.node.prober.probe == nil { test.advance(by: .milliseconds(10)) }
    return (test, try #require(test.sentPings.last))
  }

  @Test(
    "A ping for this node or without a name is answered, one for another node is not",
    arguments: [("local", true), ("", true), ("other", false)])
  func answers(name: String, isAnswered: Bool) {
    var test = TestNode()
    test.receive(.ping(Ping(sequence: 7, node: name)))
    #expect(test.sentMessages.contains(.ack(Ack(sequence: 7))) == isAnswered)
  }

  @Test("The ack goes to the address in the ping, or to the sender if there is none")
  func answerAddress() {
    var test = TestNode()
    test.receive(.ping(Ping(sequence: 7, node: "local", source: TestNode.peerAddress(9), sourceName: "n9")), from: 2)
    test.receive(.ping(Ping(sequence: 8, node: "local")), from: 3)
    let acks = test.sent.filter { if case .ack = $0.message { true } else { false } }
    #expect(acks.map(\.to) == [TestNode.peerAddress(9), TestNode.peerAddress(3)])
  }

  @Test("A ping over a stream is answered only if it is for this node")
  func streamPing() throws {
    var test = TestNode()
    #expect(try test.receiveOnStream(.ping(Ping(sequence: 3, node: "local"))) == .ack(Ack(sequence: 3)))
    #expect(try test.receiveOnStream(.ping(Ping(sequence: 3, node: "other"))) == nil)
  }

  @Test("An ack ends the probe and lowers the awareness by one point")
  func success() throws {
    var (test, ping) = try startProbe(2)
    test.node.prober.changeAwareness(by: 3)
    test.receive(.ack(Ack(sequence: ping.sequence)))
    #expect(test.node.prober.awareness == 2)
    #expect(test.node.prober.probe == nil)
    #expect(test.status("n2") == .alive)
  }

  @Test("A member that does not answer is pinged through other members and over a stream, then suspected")
  func indirectly() throws {
    var (test, ping) = try startProbe(2, 3, 4, 5, 6)
    test.effects = []
    test.advance(by: .milliseconds(500))
    let requests = test.sentMessages.compactMap { if case .indirectPing(let request) = $0 { request } else { nil } }
    #expect(requests.count == 3)
    #expect(requests.allSatisfy { $0.sequence == ping.sequence && $0.node == ping.node && $0.requestsNack })
    #expect(test.openedStreams.count == 1)
    test.receive(.nack(Nack(sequence: ping.sequence)))
    test.advance(by: .milliseconds(500))
    #expect(test.node.peers[ping.node]?.state == .suspect)
    // Two of three nacks are missing.
    #expect(test.node.prober.awareness == 2)
  }

  @Test("The next probe begins as soon as a failed one ends")
  func nextProbe() throws {
    var (test, ping) = try startProbe(2, 3, 4)
    test.advance(by: .seconds(1))
    #expect(test.node.statistics.probes == 2)
    #expect(test.node.statistics.probesFailed == 1)
    #expect(test.node.peers[ping.node]?.state == .suspect)
  }

  @Test("An ack that another member has relayed ends the probe")
  func relayedAck() throws {
    var (test, ping) = try startProbe(2, 3)
    test.advance(by: .milliseconds(700))
    test.receive(.ack(Ack(sequence: ping.sequence)), from: ping.node == "n2" ? 3 : 2)
    #expect(test.node.prober.probe == nil)
  }

  @Test("A member that answers only over a stream stays alive, and that is logged")
  func streamFallback() throws {
    var (test, ping) = try startProbe(2)
    test.advance(by: .milliseconds(500))
    let stream = try #require(test.openedStreams.first)
    test.step(.stream(stream.id, .opened))
    #expect(try test.sentMessage(on: stream.id) == .ping(ping))
    test.step(.stream(stream.id, .message(.ack(Ack(sequence: ping.sequence)))))
    test.advance(by: .milliseconds(500))
    #expect(test.node.peers["n2"]?.state == .alive)
    #expect(test.logEvents.contains(.answersOnlyOverStreams(name: "n2")))
  }

  @Test("A ping over a stream names its target even if the probe has ended before the stream opens")
  func lateStream() throws {
    var (test, ping) = try startProbe(2)
    test.advance(by: .milliseconds(500))
    let stream = try #require(test.openedStreams.first)
    test.receive(.ack(Ack(sequence: ping.sequence)))
    #expect(test.node.prober.probe == nil)
    test.step(.stream(stream.id, .opened))
    #expect(try test.sentMessage(on: stream.id) == .ping(ping))
  }

  @Test("A member that answers only over streams is logged once, and counted until it answers a packet")
  func streamFallbackOnce() throws {
    var (test, ping) = try startProbe(2)
    for _ in 0..<3 {
      test.advance(by: .milliseconds(500))
      let stream = try #require(test.openedStreams.last)
      test.step(.stream(stream.id, .message(.ack(Ack(sequence: ping.sequence)))))
      // The next probe begins when this one ends.
      test.advance(by: .milliseconds(500))
      ping.sequence += 1
    }
    #expect(test.logEvents == [.answersOnlyOverStreams(name: "n2")])
    #expect(test.node.statistics.streamOnlyProbes == 3)
    #expect(test.node.statistics.streamOnlyMembers == 1)
    #expect(test.findingsAfterPing() == [.udpBlocked])
    test.receive(.ack(Ack(sequence: ping.sequence)))
    #expect(test.node.statistics.streamOnlyMembers == 0)
  }

  @Test("A member with an old protocol version is not asked for a nack, nor pinged over a stream")
  func oldVersion() throws {
    var old = ProtocolVersions.serf
    old.memberlist.max = 2
    var (test, _) = try startProbe(2, 3, versions: old)
    test.advance(by: .milliseconds(500))
    #expect(test.openedStreams.isEmpty)
    #expect(
      test.sentMessages.contains { if case .indirectPing(let request) = $0 { !request.requestsNack } else { false } })
  }

  @Test("Each point of awareness extends a probe by one interval")
  func awareness() {
    var test = TestNode()
    test.addMembers(2)
    test.node.prober.changeAwareness(by: 2)
    while test.node.prober.probe == nil { test.advance(by: .milliseconds(10)) }
    test.advance(by: .milliseconds(2900))
    #expect(test.node.peers["n2"]?.state == .alive)
    test.advance(by: .milliseconds(200))
    #expect(test.node.peers["n2"]?.state == .suspect)
  }

  @Test("A suspect receives the suspicion together with the ping")
  func suspectedTarget() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.suspect(Accusation(incarnation: 1, node: "n2", from: "n9")))
    test.effects = []
    while test.node.prober.probe == nil { test.advance(by: .milliseconds(10)) }
    #expect(test.sentMessages.contains(.suspect(Accusation(incarnation: 1, node: "n2", from: "local"))))
  }

  @Test("An indirect ping is passed on to its target, and the ack goes back with the original number")
  func relaying() throws {
    var test = TestNode()
    let request = IndirectPing(
      sequence: 77, target: TestNode.peerAddress(5), node: "n5", requestsNack: true, source: TestNode.peerAddress(3),
      sourceName: "n3")
    test.receive(.indirectPing(request), from: 3)
    #expect(test.sent.map(\.to) == [TestNode.peerAddress(5)])
    let ping = try #require(test.sentPings.first)
    test.receive(.ack(Ack(sequence: ping.sequence)), from: 5)
    #expect(test.sent.last?.to == TestNode.peerAddress(3))
    #expect(test.sentMessages.contains(.ack(Ack(sequence: 77))))
    test.advance(by: .milliseconds(600))
    #expect(!test.sentMessages.contains(.nack(Nack(sequence: 77))))
  }

  @Test("Only packets to members at their known addresses carry gossip", arguments: [true, false])
  func packetsWithGossip(isMember: Bool) {
    var test = TestNode()
    test.addMembers(3, 4)
    test.effects = []
    let (name, address) = ("n3", TestNode.peerAddress(isMember ? 3 : 66))
    test.receive(.ping(Ping(sequence: 5, node: "local", source: address, sourceName: name)))
    for (node, target) in [(name, address), ("n9", TestNode.peerAddress(99))] {
      test.receive(
        .indirectPing(
          IndirectPing(
            sequence: 7, target: target, node: node, requestsNack: true, source: address, sourceName: name)))
    }
    let sent = test.effects.compactMap { effect -> (PeerAddress, Int)? in
      if case .sendPacket(let bytes, let address) = effect {
        (address, Packet(decoding: bytes).messages.count)
      } else {
        nil
      }
    }
    #expect(sent.map(\.0) == [address, address, TestNode.peerAddress(99)])
    #expect(sent.map { $0.1 > 1 } == [isMember, isMember, false])
  }

  @Test("A packet to this node itself or to a member that has left carries no gossip", arguments: ["local", "n3"])
  func packetsWithoutGossip(name: String) {
    var test = TestNode()
    test.addMembers(3, 4)
    test.receive(.dead(Accusation(incarnation: 1, node: "n3", from: "n3")))
    test.effects = []
    let address = TestNode.peerAddress(name == "local" ? 1 : 3)
    test.receive(.ping(Ping(sequence: 5, node: "local", source: address, sourceName: name)))
    let packets = test.effects.compactMap { effect -> [UInt8]? in
      if case .sendPacket(let bytes, address) = effect { bytes } else { nil }
    }
    #expect(packets.map { Packet(decoding: $0).messages.count } == [1])
  }

  @Test("If the target of an indirect ping does not answer, a nack is sent if requested", arguments: [true, false])
  func relayedNack(requestsNack: Bool) {
    var test = TestNode()
    let request = IndirectPing(
      sequence: 77, target: TestNode.peerAddress(5), node: "n5", requestsNack: requestsNack, source: nil, sourceName: ""
    )
    test.receive(.indirectPing(request), from: 3)
    test.advance(by: .milliseconds(499))
    #expect(!test.sentMessages.contains(.nack(Nack(sequence: 77))))
    test.advance(by: .milliseconds(1))
    #expect(test.sentMessages.contains(.nack(Nack(sequence: 77))) == requestsNack)
  }
}
