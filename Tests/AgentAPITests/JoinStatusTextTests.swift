import AgentAPI
import Testing

@Suite("The lines of join-status")
struct JoinStatusTextTests {
  private static func status(problems: [String]) -> JoinStatus {
    JoinStatus(
      node: "a", membership: "gossip", phase: .alone, attempt: 4, peers: 0,
      entries: [.init(entry: "db", result: "lookup failed: no address", shortResult: "lookup failed: see the problem")],
      seeds: "1 refused", hint: "check the entries", addressError: "the address is gone",
      problems: problems.map { .init(kind: "not_joined", message: $0, seconds: 60) })
  }

  @Test("The headline counts the problems", arguments: [(0, ""), (1, "; 1 problem"), (2, "; 2 problems")])
  func headline(count: Int, end: String) {
    let status = Self.status(problems: Array(repeating: "x", count: count))
    #expect(status.headline == "a: alone, attempt 4, 0 other live members\(end)")
  }

  @Test("The lines leave out what a problem states")
  func details() {
    let entry = "db: lookup failed: see the problem"
    #expect(
      Self.status(problems: ["db: no address"]).detailLines
        == ["the address is gone", entry, "seeds: 1 refused", "hint: check the entries"])
    let problems = ["the address is gone", "db: no address | seeds: 1 refused | hint: check the entries"]
    #expect(Self.status(problems: problems).detailLines == [entry])
  }
}
