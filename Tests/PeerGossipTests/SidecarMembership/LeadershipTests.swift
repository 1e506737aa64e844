import JoinMembership
import JoinPrimitives
import Testing

@testable import GossipCore

/// Returns what some servers answer.
func answers(of servers: [UInt8], voters: [UInt8], leader: UInt8? = nil) -> VoteAnswers {
  let list = voters.map { Voter(name: "n\($0)", address: "10.0.0.\($0):6868", isLeader: $0 == leader) }
  return Dictionary(uniqueKeysWithValues: servers.map { ("n\($0)", .success(list)) })
}

@Suite("The leader and the votes")
struct LeadershipTests {
  private static let three = members(1...3, Tags.dkron())
  private static let silent: VoteAnswers = ["n2": .failure(VoteFailure("refused"))]

  private static func view(_ nodes: [NodeState], of name: String = "n1") -> ClusterView {
    let serf = FakeNode(nodes[0], Array(nodes[1...])).withSerf(left: nodes.filter { $0.state == .left }.map(\.name))
    return PushPull(isJoin: false, nodes: nodes, userState: serf.userState).view(of: name)
  }

  struct Case: Sendable, CustomTestStringConvertible {
    let nodes: [NodeState]
    let answers: VoteAnswers
    /// A part of the summary, the problem or another finding.
    let testDescription: String
    /// The kind of the problem with its delay, or `warning` for any other finding.
    let result: String?

    init(_ nodes: [NodeState], _ answers: VoteAnswers..., says text: String, _ result: String? = nil) {
      (self.nodes, testDescription, self.result) = (nodes, text, result)
      self.answers = answers.reduce([:]) { $0.merging($1) { $1 } }
    }
  }

  private static let led = answers(of: [1, 2, 3], voters: [1, 2, 3], leader: 1)
  private static let new = answers(of: [1, 2, 3], voters: [])
  private static let alone = members(1...2, Tags.dkron(expect: 1))
  private static let unequal = members(1...2, Tags.dkron()) + members(3...3, Tags.dkron(expect: 2))
  private static let moved = NodeState("n1", at: 9, tags: Tags.dkron(expect: 2))
  private static let oneMoved = [NodeState("n1", at: 9, tags: Tags.dkron())] + three[1...]
  private static let unmarked = answers(of: [1, 2, 3], voters: [1, 2, 3])
  private static let merged = answers(of: [1, 2, 3], voters: [1, 2, 3, 4, 5, 6], leader: 1)

  private static let cases = [
    Case(three, led, says: "leader n1, 3 votes (n1, n2, n3)"),
    Case(
      members(1...4, Tags.dkron()), led, answers(of: [4], voters: []), says: "without a vote: n4", "not_following 120"),
    // The leader listens at 0.0.0.0, or has a new address.
    Case(three, led, answers(of: [1], voters: [1, 2, 3]), says: "leader n1, 3"),
    Case([.init("n1", at: 9, tags: Tags.dkron(expect: 1))], answers(of: [1], voters: [1]), says: "leader n1, 1 vote"),
    Case([moved] + members(2...2, Tags.dkron(expect: 2)), answers(of: [1, 2], voters: [1, 2]), says: "leader n1, 2"),
    Case(oneMoved, unmarked, says: "leader n1 (presumed), 3 votes", "warning"),
    Case(oneMoved, unmarked, answers(of: [3], voters: []), says: "leader n1 (presumed)", "warning"),
    Case(oneMoved, unmarked, answers(of: [2], voters: [1, 2, 3], leader: 2), says: "leader n2, 3", "not_following 30"),
    Case(oneMoved, unmarked, answers(of: [2, 3], voters: []), says: "alive, but no leader is elected", "no_leader 30"),
    Case(
      oneMoved[..<2] + [.init("n3", at: 8, tags: Tags.dkron())], unmarked, says: "has no leader, so no job runs",
      "no_leader 30"),
    Case(Array(three[..<2]), unmarked, says: "no job runs, unless a server leads", "no_leader 30"),
    // Servers are back with their data, but under new names.
    Case([alone[0]], answers(of: [1], voters: [7]), says: "if it ran as 'n7' before", "no_leader 30"),
    Case([three[0]], answers(of: [1], voters: [7, 8, 9]), says: "dead voters (n7, n8, n9) before", "no_leader 30"),
    Case(three, answers(of: [1, 2, 3], voters: [1, 7, 8]), says: "n2, n3: its data has", "no_leader 30"),
    Case([alone[0]], answers(of: [1], voters: [7]), says: "restart it with that node-name", "no_leader 30"),
    // One whose vote was removed while it ran looks the same.
    Case(Array(three[..<2]), answers(of: [1, 2], voters: [1, 3]), says: "otherwise start the dead", "no_leader 30"),
    // Two clusters were merged.
    Case(
      members(1...6, Tags.dkron()), merged, answers(of: [4, 5, 6], voters: [4, 5, 6]),
      says: "n4: it lists other voters than the leader n1", "different_voters 30"),
    Case(
      members(1...5, Tags.dkron()), merged, answers(of: [4], voters: [1, 4, 5, 6], leader: 1),
      says: "a dead server with a vote (n6)", "different_voters 30"),
    Case(three, led, answers(of: [3], voters: []), silent, says: "n3: it lists no voters", "not_following 30"),
    Case(three, led, silent, says: "leader n1, 3 votes"),
    Case(three, led, answers(of: [3], voters: [1, 2, 3]), says: "n3: it knows no leader", "not_following 30"),
    // A server whose vote was removed while it was down still lists itself.
    Case(
      three, answers(of: [1], voters: [1, 2, 3, 4]), answers(of: [2], voters: [2, 3], leader: 2), says: "2 votes",
      "not_following 120"),
    Case(Array(three[..<2]), led, says: "with a vote (n3), so the next failure", "dead_voter 60"),
    Case(three[..<2] + members(3...3, Tags.dkron(), .left), led, says: "within a minute", "dead_voter 120"),
    Case(
      three, answers(of: [1], voters: [1, 7, 8]), answers(of: [2, 3], voters: []),
      says: "n7, n8: dead or cut off, with 2 of 3 votes", "no_leader 30"),
    Case(three, answers(of: [1, 2, 3], voters: [1, 2, 3]), says: "no leader is elected", "no_leader 30"),
    Case([three[0]], led, says: "still run; open the gossip port", "dead_voter 60"),
    Case(Array(three[..<2]), answers(of: [1], voters: [1, 2], leader: 1), says: "only 2 of 3", "warning"),
    Case(three, new, silent, says: "n2: it cannot be asked (refused)", "no_leader 30"),
    Case(three, new, says: "began no election", "no_leader 30"),
    Case(Array(three[..<2]), new, says: "bootstrap-expect is 3, but only 2", "no_leader 180"),
    Case([three[0]], new, says: "only 1 of 3", "no_servers 180"),
    Case(three, led, answers(of: [3], voters: [3], leader: 3), says: "n1, n3: a leader", "several_leaders 30"),
    Case(
      alone, answers(of: [1], voters: [1]), answers(of: [2], voters: [2]), says: "2 leaders", "bootstrap_expect 30"),
    Case(
      alone, answers(of: [1, 2], voters: [1, 2], leader: 1), says: "a second leader",
      "bootstrap_expect 30"),
    Case(members(1...2, Tags.nomad(expect: 1)), says: "may have several leaders", "bootstrap_expect 30"),
    Case(unequal, new, says: "differ in bootstrap-expect (2, 3)", "bootstrap_expect 30"),
    Case(unequal, led, says: "differ in bootstrap-expect", "warning"),
    Case(members(1...3, Tags.dkron(expect: nil)), new, says: "no server has bootstrap-expect", "bootstrap_expect 180"),
    Case(members(1...3, Tags.dkron(expect: nil)), led, says: "no server has bootstrap", "warning"),
    Case(three, silent, says: "votes not checked (n2: refused)"),
    Case(three + members(4...4, Tags.dkron(), .dead), silent, says: "may still have votes (n4)", "warning"),
    Case(members(1...3, Tags.consul()), says: "not checked; run 'consul operator raft list-peers'"),
    Case(members(1...3, Tags.nomad()), says: "not checked; run 'nomad operator raft list-peers'"),
  ]

  @Test("Each state has its words, and its first problem", arguments: cases)
  func decision(_ state: Case) {
    let leadership = Leadership(ServerGroup.all(in: Self.view(state.nodes))[0], answers: state.answers)
    let findings = leadership.findings(LocalFacts())
    let result = findings.first.map {
      $0.severity == .problem ? "\($0.kind.rawValue) \($0.delay.components.seconds)" : "warning"
    }
    #expect(result == state.result)
    let text = (findings.map(\.message) + [leadership.summary]).joined()
    #expect(text.contains(state.testDescription))
    #expect(!text.contains("dkron join"))
  }

  @Test("A presumed leader that has not corrected its address after a minute is none")
  func presumption() {
    var watch = LeadershipWatch()
    watch.update(Self.view(Self.oneMoved), memory: ClusterMemory())
    for (second, isMarked, hasLeader) in [
      (0, false, true), (60, false, true), (75, false, false), (900, false, false), (905, true, true),
      (920, false, true),
    ] {
      watch.record(isMarked ? Self.led : Self.unmarked, of: watch.leaderships[0].servers.id, at: .seconds(second))
      #expect(watch.leaderships[0].problemKinds == (hasLeader ? [] : [.noLeader]), "\(second)")
      // Nobody is removed on a presumption.
      #expect(watch.leaderships[0].hasLeadersList == isMarked)
    }
  }

  @Test("The calls do not grow with the workers and observers", arguments: [1, 40] as [UInt8])
  func calls(count: UInt8) {
    let nodes = Self.three + members(11...10 + count, Tags.worker) + members(101...100 + count, ["rpc_addr": "none"])
    var rounds = 0
    for node in nodes {
      var watch = LeadershipWatch()
      let view = Self.view(nodes, of: node.name)
      for second in stride(from: 0, to: 60, by: 5) {
        watch.update(view, memory: ClusterMemory())
        for group in watch.advance(to: .seconds(second)) {
          watch.record(Self.led, of: group.id, at: .seconds(second))
          rounds += 1
        }
      }
    }
    #expect(rounds == 5 * 4)
  }

  @Test(
    "Without answers, a majority that was lost for 30 s returns only with its own servers",
    arguments: [
      ("AFF", 30, "AFFAA", true), ("AFF", 25, "AFFAA", false), ("AFF", 30, "AAFA", false), ("AFF", 30, "ALLAA", false),
      ("AFF", 30, "FFFAAA", false), ("AAF", 30, "AFFAA", false), ("AFFFFF", 30, "AAAFFF", false),
    ])
  func lostMajority(before: String, seconds: Int, after: String, hasProblem: Bool) {
    var watch = LeadershipWatch()
    // A letter for each server: alive, failed or left.
    for (states, second) in [(before, 0), (before, seconds), (after, 35), (after, 900)] {
      let servers = zip(1...9 as ClosedRange<UInt8>, states).flatMap {
        members($0...$0, Tags.dkron(), $1 == "A" ? .alive : $1 == "F" ? .dead : .left)
      }
      watch.update(Self.view(servers + members(20...20, Tags.worker), of: "n20"), memory: ClusterMemory())
      _ = watch.advance(to: .seconds(second))
    }
    #expect(watch.leaderships[0].problemKinds == (hasProblem ? [.noLeader] : []))
  }
}

extension Leadership {
  fileprivate var problemKinds: [Finding.Kind] {
    findings(LocalFacts()).filter { $0.severity == .problem }.map(\.kind)
  }
}
