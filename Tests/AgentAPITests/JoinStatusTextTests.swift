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

  @Test(
    "The headline of a joined node counts the entries that lead to no member",
    arguments: [
      (0, nil, true), (1, ["timed_out": 1], true), (2, ["refused": 1, "joined": 1], false), (1, nil, false),
      (1, ["this_node": 1], false),
    ] as [(Int, [String: Int]?, Bool)])
  func fruitlessEntries(found: Int, seeds: [String: Int]?, isCounted: Bool) {
    let status = JoinStatus(
      node: "a", membership: "gossip", phase: .joined, attempt: 1, peers: 1,
      entries: [.init(entry: "db", result: "", found: found, seeds: seeds)])
    #expect(status.headline.hasSuffix("; 1 entry leads to no member") == isCounted)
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
