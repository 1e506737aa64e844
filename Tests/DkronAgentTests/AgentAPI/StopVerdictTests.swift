import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent

@Suite("Whether a Dkron server may be stopped")
struct StopVerdictTests {
  /// Each letter is a server, and gossip lists all as alive. A capital in a list marks its leader.
  /// The server `a` asks. A server without a list does not answer.
  static let examples: [(lists: [Character: String], isSafe: Bool, reason: String)] = [
    (["a": "Abc", "b": "Abc", "c": "Abc"], true, "2 of 3 voters would remain"),
    (["b": "aBc", "c": "aBc"], true, "2 of 3 voters would remain"),
    (["a": "Bc", "b": "Bc", "c": "Bc"], true, "2 of 2 voters would remain"),
    (["a": "Abcde", "b": "Abcde", "c": "Abcde", "d": "Abcde"], true, "3 of 5 voters would remain"),
    (["a": "Abc", "b": "Abc"], false, "only 1 of 3 voters would remain; waiting for c to answer"),
    (["a": "Abcd", "b": "Abcd", "c": "Abcd"], false, "only 2 of 4 voters would remain; waiting for d to answer"),
    (["a": "Ab", "b": "Ab", "c": ""], false, "only 1 of 2 voters would remain; waiting for another server"),
    (["a": "A"], false, "only 0 of 1 voters would remain; waiting for another server"),
    (["a": "Abc", "b": "Abc", "c": ""], false, "waiting for c"),
    (["a": "Abc", "b": "Abc", "c": "Abcd"], false, "waiting for c"),
    (["a": "Abc", "b": "Abc", "c": "abc"], false, "waiting for c"),
    (["a": "abc", "b": "abc", "c": "abc"], false, "waiting for a leader"),
    (["a": "abcdE", "b": "abcdE", "c": "abcdE", "d": "abcdE"], false, "waiting for a leader"),
    (["a": "Abc", "b": "aBc", "c": "aBc"], false, "waiting for a leader"),
  ]

  @Test("The other voters that answer like the leader must be a majority", arguments: examples)
  func verdict(lists: [Character: String], isSafe: Bool, reason: String) throws {
    let tags = ["role": "dkron", "server": "true", "region": "eu", "rpc_addr": "10.0.0.1:6868"]
    let members = "abcde".map { Member(name: "\($0)", address: .loopbackV4, port: 8946, tags: tags) }
    let servers = try #require(ServerGroup.all(in: ClusterView(members, of: "a")).first)
    var answers: VoteAnswers = [:]
    for name in "abcde" {
      let voters = lists[name]?.map { Voter(name: $0.lowercased(), address: "10.0.0.1:6868", isLeader: $0.isUppercase) }
      answers["\(name)"] = voters.map { .success($0) } ?? .failure(VoteFailure("refused"))
    }
    let verdict = StopVerdict(forServer: "a", Leadership(servers, answers: answers))
    #expect(verdict.isSafe == isSafe && verdict.reason.contains(reason), "\(verdict)")
  }
}
