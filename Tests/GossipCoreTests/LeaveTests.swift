import JoinMembership
import Testing

@testable import GossipCore

@Suite("Leaving")
struct LeaveTests {
  @Test("A node announces its intent, then that it has left, and for a while still answers pings, but refutes nothing")
  func graceful() {
    var test = TestNode()
    test.addMembers(2)
    test.advance(by: .seconds(2))
    test.effects = []
    test.step(.leave)
    #expect(test.changes == ["leaving local"])
    let leaveMessage = PacketMessage.dead(Accusation(incarnation: 1, node: "local", from: "local"))
    test.advance(by: .milliseconds(900))
    #expect(test.sentSerfMessages == [SerfMessage](repeating: .leave(LeaveIntent(time: 1, node: "local")), count: 4))
    #expect(!test.sentMessages.contains(leaveMessage))
    test.advance(by: .milliseconds(1100))
    #expect(test.sentMessages.contains(leaveMessage))
    #expect(!test.effects.contains(.left))

    test.effects = []
    test.receive(.alive(TestNode.alive(1, name: "local", incarnation: 5)))
    test.receive(.suspect(Accusation(incarnation: 5, node: "local", from: "n2")))
    #expect(test.node.statistics.refutations == 0)
    test.receive(.ping(Ping(sequence: 9, node: "local")))
    #expect(test.sentMessages.contains(.ack(Ack(sequence: 9))))
    test.advance(by: .seconds(2))
    #expect(test.effects.contains(.left))
    #expect(test.node.nextDeadline == nil)
  }

  @Test("The only other live member receives the leave intent eight times, and the leave message four times")
  func twoMembers() {
    var test = TestNode { $0.timing = .local }
    test.addMembers(2, 3, 4)
    for dead in ["n3", "n4"] { test.receive(.dead(Accusation(incarnation: 1, node: dead, from: "n2"))) }
    test.advance(by: .seconds(2))
    test.effects = []
    test.step(.leave)
    test.advance(by: .seconds(3))
    #expect(test.effects.contains(.left))
    let received = test.sent.filter { $0.to == TestNode.peerAddress(2) }.map(\.message)
    let intent = PacketMessage.user(SerfMessage.leave(LeaveIntent(time: 1, node: "local")).encoded)
    let leaveMessage = PacketMessage.dead(Accusation(incarnation: 1, node: "local", from: "local"))
    #expect(received.count { $0 == leaveMessage } == 4)
    #expect(received.count { $0 == intent } == 8)
    #expect(test.sent.count { $0.message == intent } == 8, "failed members do not receive it")
  }

  @Test("A member that learns of a leave by a push/pull sees the node as leaving, then as left")
  func stateWhileLeaving() throws {
    var test = TestNode { $0.timing.gossipInterval = .seconds(3600) }
    test.addMembers(2)
    test.step(.leave)
    let state = try #require(try test.receiveOnStream(.pushPull(PushPull(isJoin: false)))?.pushPull)
    var other = TestNode { $0.name = "other" }
    _ = try other.receiveOnStream(.pushPull(state))
    #expect(other.status("local") == .leaving)
    other.receive(.dead(Accusation(incarnation: 1, node: "local", from: "local")))
    #expect(other.status("local") == .left)
  }

  @Test("A node without other members leaves at once")
  func alone() {
    var test = TestNode()
    test.step(.leave)
    #expect(test.effects.contains(.left))
  }

  @Test("A leave whose messages cannot be sent ends after its timeouts")
  func timeout() {
    var test = TestNode { configuration in
      configuration.timing.gossipInterval = .seconds(3600)
      configuration.timing.probeInterval = .seconds(3600)
    }
    test.addMembers(2)
    test.step(.leave)
    test.advance(by: .seconds(10))
    #expect(!test.effects.contains(.left))
    test.advance(by: .milliseconds(1500))
    #expect(test.effects.contains(.left))
  }

  @Test("A node that is not leaving answers a leave intent about itself with a newer join intent")
  func unwantedLeave() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.leave(LeaveIntent(time: 30, node: "local")))
    test.advance(by: .milliseconds(300))
    #expect(test.sentSerfMessages.contains(.join(JoinIntent(time: 31, node: "local"))))
    #expect(test.status("local") == .alive)
  }

  @Test("A forced leave marks a failed member as left, and removes it with prune", arguments: [false, true])
  func force(prune: Bool) {
    var test = TestNode()
    test.addMembers(2, 3)
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    test.step(.forceLeave(name: "n2", prune: prune))
    #expect(test.status("n2") == (prune ? nil : .left))
    test.advance(by: .milliseconds(300))
    #expect(test.sentSerfMessages.contains(.leave(LeaveIntent(time: 1, node: "n2", prune: prune))))
  }

  @Test("A live member cannot be forced to leave, and no intent prunes it")
  func forceAlive() {
    var test = TestNode()
    test.addMembers(2)
    test.step(.forceLeave(name: "n2", prune: true))
    #expect(test.status("n2") == .alive)
    #expect(test.logEvents.contains { if case .commandRejected = $0 { true } else { false } })
    test.receive(.leave(LeaveIntent(time: 5, node: "n2", prune: true)))
    #expect(test.status("n2") == .leaving)
  }

  @Test("Only new intents are passed on")
  func newIntents() {
    var test = TestNode()
    test.addMembers(2, 3)
    test.receive(.leave(LeaveIntent(time: 5, node: "n2")))
    test.receive(.join(JoinIntent(time: 4, node: "n2")))
    #expect(test.status("n2") == .leaving)
    #expect(test.node.broadcasts[.intents].count == 1)
    test.receive(.join(JoinIntent(time: 6, node: "n2")))
    #expect(test.status("n2") == .alive)
    test.receive(.join(JoinIntent(time: 6, node: "n2")))
    #expect(test.node.broadcasts[.intents].count == 2)
  }

  @Test("An intent that arrives before the alive message of its node is kept for five minutes")
  func earlyIntent() {
    var test = TestNode()
    test.receive(.leave(LeaveIntent(time: 5, node: "n2")))
    test.advance(by: .seconds(299))
    test.addMembers(2)
    #expect(test.status("n2") == .leaving)
    test.receive(.leave(LeaveIntent(time: 6, node: "n3")))
    test.advance(by: .seconds(320))
    test.addMembers(3)
    #expect(test.status("n3") == .alive)
  }

  @Test("A failed member is removed after the reconnect timeout")
  func reaping() {
    var test = TestNode { $0.reconnectTimeout = .seconds(60) }
    test.addMembers(2)
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    test.advance(by: .seconds(59))
    #expect(test.status("n2") == .failed)
    test.advance(by: .seconds(20))
    #expect(test.status("n2") == nil)
    #expect(test.changes.last == "removed n2")
  }

  @Test("The node tries to reconnect to a failed member")
  func reconnecting() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    test.effects = []
    test.advance(by: .seconds(31))
    #expect(test.openedStreams.contains { $0.to == TestNode.peerAddress(2) })
  }

  @Test("A leave ends as soon as the last other member has left or failed", arguments: ["n3", "n2"], [0, 500, 1000])
  func lastMember(accuser: String, milliseconds: Int) {
    var test = TestNode()
    test.addMembers(2, 3)
    test.step(.leave)
    test.advance(by: .milliseconds(milliseconds))
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n2")))
    #expect(!test.effects.contains(.left))
    test.receive(.dead(Accusation(incarnation: 1, node: "n3", from: accuser)))
    #expect(test.effects.contains(.left))
  }
}
