import AgentAPI
import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent

@Suite("What doctor makes of the votes at one moment")
struct DiagnosisTests {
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
}
