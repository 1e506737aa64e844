import HashTreeCollections
import JoinMembership
import Testing

@testable import GossipCore

@Suite("Membership rules")
struct MembershipRuleTests {
  @Test("A new node becomes a member, and its alive message is passed on")
  func newMember() {
    var test = TestNode()
    test.addMembers(2)
    #expect(test.changes == ["joined n2"])
    test.advance(by: .milliseconds(300))
    #expect(test.sentMessages.contains(.alive(TestNode.alive(2))))
  }

  @Test(
    "An alive message changes a live member only with a higher incarnation",
    arguments: [(UInt32(4), false), (5, false), (6, true)])
  func incarnations(incarnation: UInt32, isNewer: Bool) {
    var test = TestNode()
    test.addMembers(2, incarnation: 5)
    test.receive(.alive(TestNode.alive(2, incarnation: incarnation, tags: ["a": "b"])))
    #expect(test.node.member("n2")?.tags == (isNewer ? ["a": "b"] : [:]))
    #expect(test.changes == (isNewer ? ["joined n2", "updated n2"] : ["joined n2"]))
  }

  @Test(
    "Invalid alive messages are ignored",
    arguments: [
      TestNode.alive(2, incarnation: 0), TestNode.alive(2, name: ""),
      TestNode.alive(2, versions: .unknown),
    ])
  func invalidAlive(message: Alive) {
    var test = TestNode()
    test.receive(.alive(message))
    #expect(test.changes.isEmpty)
    #expect(test.node.members.count == 1)
  }

  @Test("Port 0 in an alive message means the port of this node")
  func missingPort() {
    var test = TestNode()
    var alive = TestNode.alive(2)
    alive.address = PeerAddress(alive.address.address, port: 0)
    test.receive(.alive(alive))
    #expect(test.node.member("n2")?.endpoint == TestNode.peerAddress(2).endpoint)
  }

  @Test("An IPv4 address in 16 bytes equals the one in 4 bytes, and is passed on unchanged")
  func mappedAddress() throws {
    var test = TestNode()
    test.addMembers(2)
    var alive = TestNode.alive(2, incarnation: 2)
    let mapped = [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF, 10, 0, 0, 2]
    alive.address = try #require(PeerAddress(bytes: mapped, port: 8946))
    test.effects = []
    test.receive(.alive(alive))
    #expect(test.logEvents.isEmpty)
    test.advance(by: .milliseconds(300))
    #expect(test.sentMessages.contains(.alive(alive)))
  }

  @Test("A live member keeps its name; after it has failed or left, another address can take the name")
  func conflicts() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.alive(TestNode.alive(9, name: "n2", incarnation: 7)))
    #expect(
      test.logEvents == [
        .nameConflict(name: "n2", known: TestNode.peerAddress(2), claimed: TestNode.peerAddress(9), isLasting: false)
      ])
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    test.receive(.alive(TestNode.alive(9, name: "n2", incarnation: 7)))
    #expect(test.status("n2") == .alive)
    #expect(test.node.member("n2")?.endpoint == TestNode.peerAddress(9).endpoint)

    test.addMembers(4)
    test.receive(.leave(LeaveIntent(time: 5, node: "n4")))
    test.receive(.dead(Accusation(incarnation: 1, node: "n4", from: "n4")))
    #expect(test.status("n4") == .left)
    test.receive(.alive(TestNode.alive(8, name: "n4", incarnation: 1)))
    #expect(test.status("n4") == .alive)
    #expect(test.node.member("n4")?.endpoint == TestNode.peerAddress(8).endpoint)
  }

  @Test("A name conflict is logged at once, and then once a minute")
  func lastingConflict() {
    var test = TestNode()
    test.addMembers(2)
    for second in 0..<130 {
      test.now = GossipInstant(offset: .seconds(second))
      // Otherwise n2 would fail, because it answers no pings.
      test.addMembers(2, incarnation: UInt32(second + 2))
      test.receive(.alive(TestNode.alive(9, name: "n2", incarnation: 7)))
    }
    let lasting = test.logEvents.compactMap {
      if case .nameConflict(_, _, _, let isLasting) = $0 { isLasting } else { nil }
    }
    #expect(lasting == [false, true, true])
    #expect(test.node.statistics.nameConflicts == 2)
  }

  @Test(
    "A lasting name conflict is counted at least every two minutes if messages show it that often",
    arguments: [(1, 10), (59, 5), (61, 9), (150, 4)])
  func countedConflicts(interval: Int, count: Int) {
    var test = TestNode()
    for second in stride(from: 0, through: 600, by: interval) {
      test.now = GossipInstant(offset: .seconds(second))
      test.receive(.alive(TestNode.alive(9, name: "local")))
    }
    #expect(test.node.statistics.nameConflicts == count)
  }

  @Test("A member that alternates between two addresses is not counted as a name conflict")
  func alternatingAddress() {
    var test = TestNode()
    test.addMembers(2)
    for (incarnation, host) in zip(UInt32(2)..., [9, 2, 9, 2] as [UInt8]) {
      let alive = TestNode.alive(host, name: "n2", incarnation: incarnation)
      test.receive(.alive(alive))
      test.receive(.dead(Accusation(incarnation: incarnation, node: "n2", from: "n3")))
      test.receive(.alive(alive))
      #expect(test.node.member("n2")?.endpoint == TestNode.peerAddress(host).endpoint)
      test.now = test.now.advanced(by: .seconds(90))
    }
    #expect(test.node.statistics.nameConflicts == 0)
  }

  @Test(
    "Accusations, and alive messages from an earlier run, are refuted with the next incarnation",
    arguments: [
      (PacketMessage.suspect(Accusation(incarnation: 1, node: "local", from: "n2")), UInt32(2)),
      (.suspect(Accusation(incarnation: 9, node: "local", from: "n2")), 10),
      (.dead(Accusation(incarnation: 40, node: "local", from: "local")), 41),
      // There is no higher incarnation.
      (.suspect(Accusation(incarnation: .max, node: "local", from: "n2")), .max),
      (.alive(TestNode.alive(1, name: "local", incarnation: 7, tags: ["run": "earlier"])), 8),
      (.alive(TestNode.alive(1, name: "local", incarnation: 1, tags: ["run": "earlier"])), 2),
    ])
  func refutation(message: PacketMessage, incarnation: UInt32) {
    var test = TestNode(tags: ["a": "b"])
    test.addMembers(2)
    test.receive(message)
    #expect(test.status("local") == .alive)
    #expect(test.node.statistics.refutations == 1)
    #expect(test.node.prober.awareness == 1)
    test.advance(by: .milliseconds(300))
    #expect(test.node.peers.local.incarnation == incarnation)
    #expect(test.node.localMember.tags == ["a": "b"])
    #expect(test.sentMessages.contains(.alive(test.node.peers.local.alive)))
  }

  @Test("A packet with many accusations gets one direct answer, and only for a member", arguments: ["n2", "n9"])
  func directAnswer(accuser: String) {
    var test = TestNode()
    test.addMembers(2)
    test.advance(by: .milliseconds(900))
    let before = test.node.statistics.packetsSent
    let accusation = PacketMessage.suspect(Accusation(incarnation: 0, node: "local", from: accuser))
    test.receive(accusation, accusation, accusation)
    #expect(test.node.statistics.packetsSent - before == (accuser == "n2" ? 1 : 0))
  }

  @Test("Three refutations within five minutes are logged as frequent, rarer ones are not")
  func frequentRefutations() {
    for (pause, isLogged) in [(Duration.seconds(149), true), (.seconds(151), false)] {
      var test = TestNode()
      test.addMembers(2)
      for incarnation in UInt32(1)...3 {
        test.receive(.suspect(Accusation(incarnation: incarnation, node: "local", from: "n2")))
        test.now = test.now.advanced(by: pause)
      }
      #expect(test.node.statistics.refutations == 3)
      #expect(test.logEvents.contains(.refutedOften(at: TestNode.address)) == isLogged)
    }
  }

  @Test("The log event of a refutation names the accuser, if there is one")
  func accuser() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.suspect(Accusation(incarnation: 1, node: "local", from: "n2")))
    test.receive(.alive(TestNode.alive(1, name: "local", incarnation: 7, tags: ["run": "earlier"])))
    #expect(test.logEvents == [.refuted(by: "n2", incarnation: 2), .refuted(by: nil, incarnation: 8)])
  }

  @Test("An old accusation and this node's own alive message are not refuted")
  func noRefutation() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.suspect(Accusation(incarnation: 0, node: "local", from: "n2")))
    test.receive(.alive(TestNode.alive(1, name: "local", versions: .dkron)))
    #expect(test.node.statistics.refutations == 0)
  }

  @Test("In a cluster that is too small for confirmations, a suspect fails after the shortest suspicion timeout")
  func suspicion() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.suspect(Accusation(incarnation: 1, node: "n2", from: "n9")))
    test.advance(by: .milliseconds(3990))
    #expect(test.status("n2") == .alive)
    test.advance(by: .milliseconds(20))
    #expect(test.status("n2") == .failed)
  }

  @Test("A suspect that refutes is alive again")
  func refutingSuspect() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.suspect(Accusation(incarnation: 1, node: "n2", from: "n9")))
    test.receive(.alive(TestNode.alive(2, incarnation: 2)))
    test.receive(.suspect(Accusation(incarnation: 1, node: "n2", from: "n9")))
    #expect(test.node.peers["n2"]?.state == .alive)
    #expect(test.node.suspicions.isEmpty)
  }

  static let accusers: [([String], Double)] = [
    ([], 24), (["n3"], 11.381), (["n3", "n4"], 4), (["n9", "n3", "n3"], 11.381),
  ]

  @Test("Each new accuser shortens the suspicion timeout", arguments: accusers)
  func confirmations(accusers: [String], seconds: Double) {
    var suspicion = Suspicion(by: "n9", size: 5, timing: .lan, now: GossipInstant())
    for accuser in accusers { _ = suspicion.confirm(by: accuser) }
    let milliseconds = suspicion.deadline.offset / Duration.milliseconds(1)
    #expect(abs(milliseconds - seconds * 1000) <= 1)
  }

  @Test(
    "The shortest suspicion timeout grows with the logarithm of the cluster's size",
    arguments: [(1, 4.0), (10, 4), (100, 8), (1000, 12)])
  func suspicionSize(size: Int, seconds: Double) {
    let suspicion = Suspicion(by: "x", size: size, timing: .lan, now: GossipInstant())
    #expect(abs(suspicion.shortest / Duration.seconds(1) - seconds) < 0.000_001)
  }

  @Test("A member that others declare dead has left if there is a leave intent, even a later one, else failed")
  func leaveOrFailure() {
    var test = TestNode()
    test.addMembers(2, 3, 4)
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    #expect(test.status("n2") == .failed)

    test.receive(.leave(LeaveIntent(time: 3, node: "n3")))
    #expect(test.status("n3") == .leaving)
    test.receive(.dead(Accusation(incarnation: 1, node: "n3", from: "n4")))
    #expect(test.status("n3") == .left)

    test.receive(.dead(Accusation(incarnation: 1, node: "n4", from: "n3")))
    test.receive(.leave(LeaveIntent(time: 3, node: "n4")))
    #expect(test.status("n4") == .left)
  }

  @Test("A member fails once, and is alive again only with a higher incarnation")
  func failure() {
    var test = TestNode()
    test.addMembers(2, incarnation: 5)
    test.receive(.dead(Accusation(incarnation: 4, node: "n2", from: "n3")))
    #expect(test.status("n2") == .alive)
    test.receive(.dead(Accusation(incarnation: 5, node: "n2", from: "n3")))
    test.receive(.dead(Accusation(incarnation: 5, node: "n2", from: "n4")))
    test.addMembers(2, incarnation: 5)
    #expect(test.changes == ["joined n2", "failed n2"])
    test.addMembers(2, incarnation: 6)
    #expect(test.changes == ["joined n2", "failed n2", "joined n2"])
  }

  @Test("Another address can still take the name of a failed member that the failure detector has forgotten")
  func reclaim() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    test.advance(by: .seconds(35))
    #expect(test.node.peers["n2"] == nil)
    test.receive(.alive(TestNode.alive(9, name: "n2")))
    #expect(test.node.member("n2")?.endpoint == TestNode.peerAddress(9).endpoint)
    #expect(test.status("n2") == .alive)
  }

  @Test("New tags increase the incarnation, and tags that are too long change nothing")
  func tags() {
    var test = TestNode(tags: ["a": "1"])
    test.step(.setTags(["a": "2"]))
    #expect(test.node.peers.local.incarnation == 2)
    #expect(test.node.localMember.tags == ["a": "2"])
    test.step(.setTags(["a": String(repeating: "x", count: 600)]))
    #expect(test.node.localMember.tags == ["a": "2"])
  }

  @Test("Members above the limit are dropped, and that is logged once")
  func limit() {
    var test = TestNode()
    let local = test.node.peers.local
    // Together with this node, these leave room for one more.
    let names = (2..<GossipLimits.members).map { "x\($0)" }
    test.node.peers = PeerTable(
      local: local, others: TreeDictionary(uniqueKeysWithValues: names.map { ($0, local) }), probeOrder: names)
    test.addMembers(2, 3, 4)
    #expect(test.changes == ["joined n2"])
    #expect(test.node.statistics.dropped == 2)
    #expect(test.logEvents == [.memberLimitReached])
  }
}
