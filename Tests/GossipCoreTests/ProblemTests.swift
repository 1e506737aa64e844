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
      #expect(test.node.problems.map(\.kind) == (incarnation < 3 ? [] : [.unreachable]))
    }
    #expect(test.node.problems.first?.message.contains("advertised address 10.0.0.1:8946") == true)
    #expect(test.logEvents.count { $0 == .refutedOften(at: TestNode.address) } == 1)
    test.advance(by: .seconds(121))
    #expect(test.node.problems == [])
  }

  @Test("A suspicion before this node has met a member means an earlier run, and does not count")
  func earlierRun() {
    var test = TestNode()
    test.receive(.suspect(Accusation(incarnation: 1, node: "local", from: "n2")))
    test.addMembers(2)
    for incarnation in UInt32(2)...4 {
      test.receive(.suspect(Accusation(incarnation: incarnation, node: "local", from: "n2")))
      #expect(test.node.problems.map(\.kind) == (incarnation < 4 ? [] : [.unreachable]))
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
    #expect(test.node.problems.map(\.kind) == (isBlocked ? [.udpBlocked] : []))
    test.node.lastStreamOnlyProbe = test.now.advanced(by: .seconds(-15))
    #expect(test.node.problems == [])
  }

  @Test(
    "A claim of a name is a problem once it has lasted, until one node is gone",
    arguments: ["dies", "renamed", "silent"])
  func nameConflict(end: String) {
    var test = TestNode()
    test.addMembers(2)
    for expected in [[], [Problem.Kind.nameConflict]] {
      test.now = test.now.advanced(by: .seconds(60))
      test.node.timers = TimerQueue()
      test.receive(.alive(TestNode.alive(9, name: "n2")))
      #expect(test.node.problems.map(\.kind) == expected)
    }
    switch end {
    case "dies": test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    case "renamed": test.addMembers(9)
    default:
      test.now = test.now.advanced(by: .seconds(600))
      test.addMembers(2)
    }
    #expect(test.node.problems == [])
  }
}
