import AgentAPI
import JoinMembership
import Testing

@testable import DkronAgent

@Suite("The list of problems")
struct ProblemListTests {
  private static let servers = Problem(.noServers, "no server", delay: .seconds(30))

  @Test("A problem begins once, after it has lasted without a break, and ends once")
  func lifetime() {
    var list = ProblemList()
    let seen = [0: true, 25: true, 30: false, 35: true, 60: true, 65: true, 70: true, 75: false, 80: false]
    let changes = seen.sorted { $0.key < $1.key }.flatMap {
      list.update(with: $0.value ? [Self.servers] : [], at: .seconds($0.key))
    }
    let status = { JoinStatus.Problem(kind: "no_servers", message: "no server", seconds: $0) }
    #expect(changes == [.began(status(30)), .ended(status(35))])
    #expect(list.current == [])
  }

  @Test("Servers that restart one after the other do not add up", arguments: [("aabbcc", 0), ("aabbbc", 1)])
  func subjects(servers: String, changes: Int) {
    var list = ProblemList()
    let all = servers.enumerated().flatMap {
      list.update(with: [Problem(.deadVoter, "", delay: .seconds(60), subject: ["\($1)"])], at: .seconds($0 * 30))
    }
    #expect(all.count == changes)
  }

  @Test("Replacements that bring no leader change the problem without a gap")
  func changedCause() {
    var list = ProblemList()
    for second in [0, 30] { _ = list.update(with: [Self.servers], at: .seconds(second)) }
    _ = list.update(with: [Problem(.noLeader, "", delay: .seconds(30))], at: .seconds(35))
    #expect(list.current == [.init(kind: "no_leader", message: "", seconds: 35)])
  }

  @Test(
    "After a join, a problem of the entries ends with its cause, before the next update",
    arguments: [Problem.Kind.notJoined, .otherCluster, .lookupFailed])
  func solved(kind: Problem.Kind) {
    var list = ProblemList()
    let problem = Problem(kind, "", delay: .zero)
    _ = list.update(with: [problem, Problem(.noLeader, "", delay: .zero)], at: .zero)
    #expect(list.current(afterJoinWith: [problem]).map(\.kind) == ["no_leader", kind.rawValue])
    #expect(list.current(afterJoinWith: []).map(\.kind) == ["no_leader"])
  }

  @Test("The most severe problem comes first, with its latest message as plain text")
  func content() {
    var list = ProblemList()
    _ = list.update(with: [Problem(.udpBlocked, "old", delay: .zero), Self.servers], at: .zero)
    let changes = list.update(
      with: [Problem(.udpBlocked, "a\u{1B}\nb", delay: .seconds(99)), Self.servers], at: .seconds(30))
    #expect(changes.count == 1)
    #expect(list.current.map(\.message) == ["no server", "a b"])
  }
}
