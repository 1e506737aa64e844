import JoinMembership
import Testing

@testable import GossipCore

@Suite("The problems of a node")
struct ProblemTests {
  @Test("Three suspicions are a problem, which is logged once, and ends after a calm time")
  func suspicions() {
    var test = TestNode()
    test.addMembers(2)
    for incarnation in UInt32(1)...7 {
      test.receive(.suspect(Accusation(incarnation: incarnation, node: "local", from: "n2")))
      test.advance(by: .seconds(30))
      #expect(test.findingsAfterPing() == (incarnation < 3 ? [] : [.unreachable]))
    }
    // Without a ping, `isReachable` already says more.
    #expect(test.node.findings() == [])
    #expect(test.logEvents.count { $0 == .refutedOften(at: TestNode.address) } == 1)
    test.advance(by: .seconds(121))
    #expect(test.findingsAfterPing() == [])
  }

  @Test(
    "The suspicions of a member that loses its network do not count, as long as the pings of others arrive",
    arguments: [(true, true, false), (true, false, true), (false, true, true)], [true, false])
  func memberWithoutNetwork(example: (isPinged: Bool, isMemberInTrouble: Bool, counts: Bool), accusesFirst: Bool) {
    var test = TestNode()
    test.addMembers(2, 3)
    for round in UInt32(1)...3 {
      test.now = test.now.advanced(by: .seconds(20))
      test.node.timers = TimerQueue()
      if example.isPinged { test.receive(.ping(Ping(sequence: round, node: "local", source: nil, sourceName: "n2"))) }
      let accusation = PacketMessage.suspect(Accusation(incarnation: round, node: "local", from: "n3"))
      let trouble = PacketMessage.suspect(Accusation(incarnation: round, node: "n3", from: "n2"))
      let back = PacketMessage.alive(TestNode.alive(3, incarnation: round + 1))
      let others = example.isMemberInTrouble ? [trouble, back] : []
      for message in accusesFirst ? [accusation] + others : others + [accusation] { test.receive(message) }
    }
    #expect(test.findingsAfterPing() == (example.counts ? [.unreachable] : []))
  }

  @Test("A suspicion before this node has met a member means an earlier run, and does not count")
  func earlierRun() {
    var test = TestNode()
    test.receive(.suspect(Accusation(incarnation: 1, node: "local", from: "n2")))
    test.addMembers(2)
    for incarnation in UInt32(2)...4 {
      test.receive(.suspect(Accusation(incarnation: incarnation, node: "local", from: "n2")))
      #expect(test.findingsAfterPing() == (incarnation < 4 ? [] : [.unreachable]))
    }
  }

  @Test(
    "UDP is blocked while a quarter of the members, and two or the only one, answer only over streams",
    arguments: [(1, 1, true), (2, 1, false), (5, 2, true), (1, 0, false), (40, 9, false), (40, 10, true)]
      as [(UInt8, Int, Bool)])
  func udp(members: UInt8, streamOnly: Int, isBlocked: Bool) {
    var test = TestNode()
    for host in 2...members + 1 { test.addMembers(host) }
    for host in 2..<2 + streamOnly { _ = test.node.prober.noteStreamOnly("n\(host)", among: test.node.peers) }
    test.node.lastStreamOnlyProbe = test.now
    #expect(test.findingsAfterPing() == (isBlocked ? [.udpBlocked] : []))
    test.node.lastStreamOnlyProbe = test.now.advanced(by: .seconds(-15))
    #expect(test.findingsAfterPing() == [])
  }

  @Test(
    "A claim of a name is a problem once it has lasted, until one node is gone",
    arguments: ["dies", "renamed", "silent"])
  func nameConflict(end: String) {
    var test = TestNode()
    test.addMembers(2)
    for expected in [[], [Finding.Kind.nameConflict]] {
      test.now = test.now.advanced(by: .seconds(60))
      test.node.timers = TimerQueue()
      test.receive(.alive(TestNode.alive(9, name: "n2")))
      #expect(test.node.findings().map(\.kind) == expected)
    }
    switch end {
    case "dies": test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    case "renamed": test.addMembers(9)
    default:
      test.now = test.now.advanced(by: .seconds(600))
      test.addMembers(2)
    }
    #expect(test.node.findings() == [])
  }
}
