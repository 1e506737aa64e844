import JoinDiscovery
import JoinMembership
import JoinPrimitives
import Logging
import Testing

@testable import RetryJoin

@Suite("The fields of an attempt in JSON logs")
struct AttemptDetailsTests {
  private static let report = {
    var seeds = SeedCounts()
    seeds.count(.refused, of: Seed.host(5, port: 8946).endpoint)
    seeds.count(.failed(reason: "no route"), of: Seed.host(6, port: 8946).endpoint)
    seeds.thisNode = 1
    return AttemptReport(
      number: 3, conclusion: .failed,
      entries: [
        .init("db.example", .running(found: 2)),
        .init("10.0.0.5", .answered(EntryReport(entry: "10.0.0.5", found: 1))),
      ], seeds: seeds,
      nextAttempt: .milliseconds(2345))
  }()

  @Test("Each fact is a separate field")
  func fields() {
    let expected: Logger.Metadata = [
      "attempt": .stringConvertible(3), "result": "failed", "next_attempt_ms": .stringConvertible(2345),
      // Addresses are left out, because their seeds show the result.
      "entries": [["entry": "db.example", "result": "2 found, more to come"]],
      "outcomes": [
        ["outcome": "this_node", "count": .stringConvertible(1)],
        ["outcome": "refused", "count": .stringConvertible(1), "seeds": ["10.0.0.5:8946"]],
        ["outcome": "failed", "count": .stringConvertible(1), "seeds": ["10.0.0.6:8946"], "reason": "no route"],
      ],
      "hint":
        "refused: start the node there, correct the port, or open it in firewalls; 'dkron doctor' tests all seeds",
    ]
    #expect(AttemptDetails(report: Self.report).fields == expected)
  }

  @Test("A repeated result omits the entries, the outcomes and the hint")
  func repeats() {
    let expected: Logger.Metadata = [
      "attempt": .stringConvertible(3), "result": "failed", "next_attempt_ms": .stringConvertible(2345),
      "repeats": .stringConvertible(7),
    ]
    #expect(AttemptDetails(report: Self.report, repeats: 7).fields == expected)
  }
}
