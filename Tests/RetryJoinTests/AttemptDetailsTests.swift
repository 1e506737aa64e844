import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import RetryJoin

@Suite("The fields of an attempt")
struct AttemptDetailsTests {
  private static let report = {
    var seeds = SeedCounts()
    seeds.count(.refused, of: Seed.host(5, port: 8946).endpoint)
    seeds.count(.failed(.general("no route", remedy: "add one")), of: Seed.host(6, port: 8946).endpoint)
    seeds.thisNode = 1
    return AttemptReport(
      number: 3, conclusion: .failed,
      entries: [
        .init(source: "db.example", isRunning: true),
        .init(source: "10.0.0.5", answer: EntryReport(entry: "10.0.0.5", found: 1)),
      ], seeds: seeds,
      nextAttempt: .milliseconds(2345))
  }()

  @Test("Each fact is a separate field")
  func fields() {
    let expected: Logger.Metadata = [
      "attempt": .stringConvertible(3), "result": "failed", "next_attempt_ms": .stringConvertible(2345),
      // Addresses are left out, because their seeds show the result.
      "entries": [["entry": "db.example", "result": "no answer yet"]],
      "outcomes": [
        ["outcome": "this_node", "count": .stringConvertible(1)],
        ["outcome": "refused", "count": .stringConvertible(1), "seeds": ["10.0.0.5:8946"]],
        [
          "outcome": "failed", "count": .stringConvertible(1), "seeds": ["10.0.0.6:8946"],
          "reason": "no route; add one",
        ],
      ],
      "hint": "add one",
    ]
    #expect(AttemptDetails(report: Self.report).fields == expected)
  }

  private static let peers = zip(UInt8(5)..., ["n5", nil, "", "n8", "n9"]).map {
    AttemptReport.Peer(name: $1, endpoint: Seed.host($0, port: 1).endpoint)
  }

  @Test(
    "The text has no results and no hint",
    arguments: [
      (report, "attempt=3 next_attempt=2.3s"),
      (AttemptReport(number: 1, conclusion: .failed), "attempt=1 next_attempt=none"),
      (
        AttemptReport(number: 2, conclusion: .finishedLate, nextAttempt: .seconds(302.4)),
        "attempt=2 late=true next_attempt=5m2s"
      ),
      (
        AttemptReport(number: 3, conclusion: .joined(after: .milliseconds(950)), peers: peers),
        "attempt=3 elapsed=950ms peers=n5@10.0.0.5:1,10.0.0.6:1,10.0.0.7:1,+2"
      ),
      (AttemptReport(number: 0, conclusion: .joined(after: .zero), liveMembers: 1), "elapsed=0s live_members=1"),
      (AttemptReport(number: 1, conclusion: .rejoinChecked, peers: [peers[0]]), "joined=n5@10.0.0.5:1"),
    ])
  func text(report: AttemptReport, text: String) {
    #expect(AttemptDetails(report: report).description == text)
  }

  @Test("Of many entries, eight are shown, and the others are counted")
  func manyEntries() {
    let entries = (0..<20).map { RetryJoinStatus.Entry(source: LoopEntry(text: "host\($0)")) }
    let fields = AttemptDetails(report: AttemptReport(number: 1, conclusion: .failed, entries: entries)).fields
    #expect(fields["more_entries"] == .stringConvertible(12))
  }

  @Test("The named seeds are the first by address, in whatever order the results come")
  func namedSeeds() {
    var group = SeedGroup()
    for host: UInt8 in [9, 2, 7, 1, 5] { group.add(Seed.host(host, port: 1).endpoint) }
    #expect(group.words == "10.0.0.1:1, 10.0.0.2:1, 10.0.0.5:1 and 2 more")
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
