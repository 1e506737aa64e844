import AgentAPI
import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent

@Suite("What doctor makes of the votes at one moment, and of the running agent")
struct DiagnosisTests {
  @Test(
    "What is wrong with the agent is a problem, and stands once",
    arguments: [
      // The agent's phase, seeds and problems; the problems of the tests; whether these are a trial; the result.
      (.joined, 1, [], [], true, []), (.alone, 1, [], [], false, []), (.standalone, 0, [], [], false, []),
      (.trying, 1, [], [], false, ["not_joined"]), (.alone, 0, [], [], true, ["not_joined"]),
      (.trying, 1, ["other_cluster"], [], true, ["other_cluster"]),
      (.trying, 1, ["other_cluster"], ["other_key"], false, ["other_key"]),
      (.trying, 1, [], ["refused"], true, ["refused", "not_joined"]),
      (.joined, 1, ["unreachable", "udp_blocked"], ["udp_blocked"], false, ["udp_blocked", "unreachable"]),
    ] as [(JoinStatus.Phase, Int, [String], [String], Bool, [String])])
  func agent(phase: JoinStatus.Phase, found: Int, lasting: [String], tested: [String], isTrial: Bool, all: [String]) {
    let agent = JoinStatus(
      node: "a", membership: "gossip", phase: phase, attempt: 1, peers: 0,
      entries: [.init(entry: "a.example", result: "", found: found)],
      problems: lasting.map { .init(kind: $0, message: "", seconds: 0) })
    var diagnosis = Diagnosis(problems: tested.map { .init(kind: $0, message: "") })
    diagnosis.add(agent, isTrial: isTrial)
    #expect(diagnosis.problems.map(\.kind) == all)
  }

  @Test("A node that finds only itself, and failed members, are warnings")
  func warnings() {
    let agent = JoinStatus(
      node: "a", membership: "gossip", phase: .alone, attempt: 1, peers: 0,
      entries: [.init(entry: "localhost", result: "", found: 1)], hint: "check the entries")
    var diagnosis = Diagnosis()
    diagnosis.add(agent, isTrial: false)
    diagnosis.addFailures(
      among: [Member.Status.alive, .failed, .left].map {
        Member(name: "\($0)", address: .loopbackV4, port: 1, status: $0)
      })
    #expect(diagnosis.problems.isEmpty)
    #expect(
      diagnosis.warnings.map { $0.prefix { $0 != ";" } } == [
        "the entries find only this node", "failed members: failed",
      ])
  }

  @Test(
    "A first start and a restart are only warnings, until the running agent has seen them last",
    arguments: [
      // The servers in gossip, of which capital ones have just failed; the voters; whether `a` leads; this node.
      ("abc", "abc", true, "a", nil), ("ab", "", false, "a", "warning"), ("abC", "abc", true, "a", "warning"),
      ("ab", "abc", true, "a", "dead_voter"), ("aBC", "abc", false, "a", "no_servers"),
      ("aBC", "abc", false, "b", "warning"), ("ade", "abc", false, "a", "no_leader"),
      ("aBC", "abc", false, "d", "no_servers"),
    ] as [(String, String, Bool, Character, String?)])
  func severity(servers: String, voters: String, hasLeader: Bool, node: Character, result: String?) {
    func server(_ letter: Character) -> Member {
      Member(
        name: letter.lowercased(), address: .loopbackV4, port: 1,
        tags: ["role": "dkron", "server": "true", "expect": "3"],
        status: letter.isUppercase ? .failed : .alive)
    }
    var (cluster, diagnosis) = (ClusterView(servers.map(server)), Diagnosis())
    cluster.node = server(node)
    let list = voters.map { Voter(name: "\($0)", address: "", isLeader: hasLeader && $0 == "a") }
    let leadership = Leadership(ServerGroup.all(in: cluster)[0], answers: ["a": .success(list)])
    var later = Diagnosis()
    let all = Problem.Kind.allCases.map { JoinStatus.Problem(kind: $0.rawValue, message: "", seconds: 0) }
    let agent = JoinStatus(node: "", membership: "", phase: .joined, attempt: 1, peers: 1, entries: [], problems: all)
    later.add(leadership, of: cluster, agent: agent)
    #expect(later.warnings.isEmpty && later.problems.isEmpty == (result == nil))
    diagnosis.add(leadership, of: cluster, agent: nil)
    #expect(diagnosis.problems.map(\.kind) + diagnosis.warnings.map { _ in "warning" } == [result].compactMap(\.self))
  }

  @Test("A presumed leader is a warning, unless the agent has waited for it in vain", arguments: [[], ["no_leader"]])
  func presumedLeader(lasting: [String]) {
    let servers = (1...3).map {
      let tags = ["role": "dkron", "server": "true", "expect": "3", "rpc_addr": "10.0.0.\($0 == 1 ? 9 : $0):6868"]
      return Member(name: "s\($0)", address: .loopbackV4, port: 1, tags: tags)
    }
    let list = (1...3).map { Voter(name: "s\($0)", address: "10.0.0.\($0):6868", isLeader: false) }
    let cluster = ClusterView(servers)
    let leadership = Leadership(ServerGroup.all(in: cluster)[0], answers: ["s1": .success(list), "s2": .success(list)])
    var agent = JoinStatus(
      node: "", membership: "", phase: .joined, attempt: 1, peers: 1, entries: [],
      problems: [.init(kind: "no_leader", message: "of this region, or of another one", seconds: 0)])
    let seen = Leadership(leadership.servers, answers: leadership.answers, isMarkOverdue: !lasting.isEmpty)
    agent.votes = [VoteStatus(seen)]
    var diagnosis = Diagnosis()
    diagnosis.add(leadership, of: cluster, agent: agent)
    #expect(diagnosis.problems.map(\.kind) == lasting && diagnosis.warnings.count == 1 - lasting.count)
    #expect(diagnosis.votes.flatMap(\.leaders) == (lasting.isEmpty ? ["s1"] : []))
  }
}
