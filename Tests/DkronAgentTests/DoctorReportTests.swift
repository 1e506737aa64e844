import Foundation
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent

@Suite("What doctor makes of the votes at one moment, and of the running agent")
struct DoctorReportTests {
  private static func agent(_ phase: JoinStatus.Phase = .joined, _ findings: [Finding]) -> JoinStatus {
    JoinStatus(
      node: "a", membership: "gossip", phase: phase, attempt: 1, peers: 0,
      entries: [.init(entry: "a.example", result: "", found: 1)], diagnosis: Diagnosis(findings, calmHeadline: ""))
  }

  @Test(
    "It keeps the problems of the agent, and does not wait for a missing join",
    arguments: [
      // The agent's phase, problems and pending findings; the problems of the tests; whether these are a trial; the
      // result.
      (.joined, [], [], [], true, []), (.joined, [], [.otherCluster], [], false, []),
      (.trying, [], [.notJoined], [], false, [.notJoined]), (.trying, [.otherCluster], [], [], true, [.otherCluster]),
      (.trying, [], [.notJoined, .notApplied], [], false, [.notJoined]),
      (.trying, [.otherCluster], [], [.refused], false, [.refused, .otherCluster]),
      (.trying, [], [.notJoined], [.refused], false, [.refused]),
      (.trying, [], [.notJoined], [.refused], true, [.refused, .notJoined]),
      (.joined, [.unreachable, .udpBlocked], [], [.udpBlocked], false, [.udpBlocked, .unreachable]),
    ] as [(JoinStatus.Phase, [Finding.Kind], [Finding.Kind], [Finding.Kind], Bool, [Finding.Kind])])
  func agent(
    phase: JoinStatus.Phase, lasting: [Finding.Kind], pending: [Finding.Kind], tested: [Finding.Kind], isTrial: Bool,
    all: [Finding.Kind]
  ) {
    var report = DoctorReport()
    for kind in tested { report.fail(kind, "", about: [.ownAddress]) }
    let findings = lasting.map { Finding($0, "") } + pending.map { Finding($0, "", severity: .pending) }
    report.add(Self.agent(phase, findings), isTrial: isTrial)
    #expect(report.concluded().problems.map(\.kind) == all.map(\.rawValue))
  }

  @Test(
    "A first start and a restart are only pending, until the running agent has seen them last",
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
    var cluster = ClusterView(servers.map(server))
    cluster.node = server(node)
    let list = voters.map { Voter(name: "\($0)", address: "", isLeader: hasLeader && $0 == "a") }
    let leadership = Leadership(ServerGroup.all(in: cluster)[0], answers: ["a": .success(list)])
    var report = DoctorReport()
    report.add(leadership, of: cluster, agent: nil, local: LocalFacts())
    let first = report.concluded()
    #expect(first.problems.map(\.kind) + first.warnings.map { _ in "warning" } == [result].compactMap(\.self))
    report.add(Self.agent(.joined, leadership.findings(LocalFacts())), isTrial: false)
    #expect(report.concluded().warnings == [])
    #expect(report.concluded().problems.count == (result == nil ? 0 : 1))
  }

  @Test("A presumed leader is pending, unless the agent has waited for it in vain", arguments: [[], ["no_leader"]])
  func presumedLeader(lasting: [String]) {
    let servers = (1...3).map {
      let tags = ["role": "dkron", "server": "true", "expect": "3", "rpc_addr": "10.0.0.\($0 == 1 ? 9 : $0):6868"]
      return Member(name: "s\($0)", address: .loopbackV4, port: 1, tags: tags)
    }
    let list = (1...3).map { Voter(name: "s\($0)", address: "10.0.0.\($0):6868", isLeader: false) }
    let cluster = ClusterView(servers)
    let leadership = Leadership(ServerGroup.all(in: cluster)[0], answers: ["s1": .success(list), "s2": .success(list)])
    var agent = Self.agent(.joined, [Finding(.noLeader, "of this region, or of another one")])
    let seen = Leadership(leadership.servers, answers: leadership.answers, requiresMark: !lasting.isEmpty)
    agent.votes = [VoteStatus(seen)]
    var report = DoctorReport()
    report.add(leadership, of: cluster, agent: agent, local: LocalFacts())
    #expect(report.concluded().problems.map(\.kind) == lasting)
    #expect(report.concluded().warnings.count == 1 - lasting.count)
    #expect(report.votes.flatMap(\.leaders) == (lasting.isEmpty ? ["s1"] : []))
  }

  @Test("Its JSON has the number of skipped machines by reason")
  func skipped() throws {
    let entry = try JoinEntry.parse("a.example")
    let result = EntryReport(entry: "a.example", found: 1, rowCount: 3, skipped: ["still starting": 2])
    var report = DoctorReport()
    report.add([(entry: entry, report: result)])
    let text = String(decoding: try JSONEncoder().encode(report.concluded()), as: UTF8.self)
    #expect(text.contains(#""skipped":{"still starting":2}"#), "\(text)")
  }
}
