import JoinMembership
import Testing

@testable import GossipCore

@Suite("Members that return after a leave")
struct DoubtTests {
  /// Returns a node that knows `n2` and `n3`, and suspects neither for a minute although they answer no ping.
  private func node() -> TestNode {
    var test = TestNode { $0.timing.suspicionFactor = 1000 }
    test.addMembers(2, 3)
    return test
  }

  private func receiveState(_ state: SerfState, nodes: [NodeState] = [], in test: inout TestNode) throws {
    _ = try test.receiveOnStream(
      .pushPull(PushPull(isJoin: false, nodes: nodes, userState: SerfMessage.state(state).encoded)))
  }

  /// The receivers of the leave intents about `n2` with this time.
  private func receivers(ofChallenge time: UInt64, in test: TestNode) -> [PeerAddress] {
    test.sent.filter { $0.message == .user(SerfMessage.leave(LeaveIntent(time: time, node: "n2")).encoded) }.map(\.to)
  }

  @Test("A clean stop is no failure, in whichever order its messages arrive", arguments: [[0, 1], [1, 0], [1]])
  func order(_ order: [Int]) {
    let messages: [PacketMessage] = [
      .user(SerfMessage.leave(LeaveIntent(time: 1, node: "n2")).encoded),
      .dead(Accusation(incarnation: 1, node: "n2", from: "n2")),
    ]
    var test = node()
    test.effects = []
    for index in order { test.receive(messages[index]) }
    #expect(test.changes.filter { $0 != "leaving n2" } == ["left n2"])
    #expect(test.node.broadcasts[.intents].count == order.count - 1, "Serf agents still need the intent")
  }

  @Test("A state that has missed the return of a member does not make it leave", arguments: [true, false])
  func outdatedState(hasRecord: Bool) throws {
    var test = node()
    test.addMembers(2, incarnation: 2)
    let state = SerfState(
      time: 9, statusTimes: ["n2": 8, "n4": 8], leftMembers: ["n2", "n4"], eventTime: 1, queryTime: 1)
    try receiveState(state, nodes: hasRecord ? [TestNode.record(2, state: .left)] : [], in: &test)
    test.addMembers(4)
    #expect(test.status("n2") == .alive && test.status("n4") == .alive)
  }

  @Test("Only the member itself is asked whether it runs, until it answers", arguments: [true, false])
  func challenge(hasLeft: Bool) {
    var test = node()
    test.receive(.leave(LeaveIntent(time: 5, node: "n2")))
    if hasLeft {
      test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n2")))
      test.addMembers(2, incarnation: 2)
    }
    test.receive(.join(JoinIntent(time: 5, node: "n2")))
    test.advance(by: .seconds(17))
    let asked = receivers(ofChallenge: 21, in: test)
    #expect(asked.count >= 2 && Set(asked) == [TestNode.peerAddress(2)])
    test.receive(.join(JoinIntent(time: 22, node: "n2")))
    #expect(test.status("n2") == .alive)
    #expect(test.node.doubts.isEmpty && !test.node.timers.isScheduled(.doubt("n2")))
  }

  @Test("A doubt ends if the member is gone, or is alive and never answers", arguments: [true, false])
  func limit(returns: Bool) {
    var test = node()
    test.receive(.leave(LeaveIntent(time: 5, node: "n2")))
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n2")))
    if returns { test.addMembers(2, incarnation: 2) }
    test.advance(by: .seconds(60))
    #expect(receivers(ofChallenge: 21, in: test).isEmpty != returns)
    #expect(test.node.doubts.isEmpty)
  }

  @Test("A node outranks an intent about itself that it has not sent, since a Serf agent may list it as leaving")
  func foreignIntent() throws {
    var test = node()
    try receiveState(SerfState(time: 9, statusTimes: ["local": 8], eventTime: 1, queryTime: 1), in: &test)
    test.advance(by: .seconds(30))
    #expect(Set(test.sentSerfMessages) == [.join(JoinIntent(time: 25, node: "local"))])
  }
}
