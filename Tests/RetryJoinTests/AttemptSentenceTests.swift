import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The sentence of an attempt")
struct AttemptSentenceTests {
  private static let peer = AttemptReport.Peer(name: "n5", endpoint: Seed.host(5, port: 8946).endpoint)
  private static let empty = RetryJoinStatus.Entry(source: "a", answer: EntryReport(entry: "a", found: 0))
  private static let found = RetryJoinStatus.Entry(source: "b", answer: EntryReport(entry: "b", found: 1))
  private static let failed = RetryJoinStatus.Entry(source: "c", failure: .denied)

  private static func report(
    _ conclusion: AttemptReport.Conclusion, _ entries: [RetryJoinStatus.Entry] = [], peers: [AttemptReport.Peer] = [],
    seeds results: [DialResult] = [], open: Int = 0
  ) -> AttemptReport {
    var seeds = SeedCounts()
    for (host, result) in zip(UInt8(2)..., results) { seeds.count(result, of: Seed.host(host, port: 8946).endpoint) }
    seeds.open = open
    return AttemptReport(number: 1, conclusion: conclusion, entries: entries, peers: peers, seeds: seeds)
  }

  static let sentences: [(AttemptReport, String)] = [
    (report(.joined(after: .zero), [found], peers: [peer]), "Joined n5 (10.0.0.5:8946)."),
    (report(.joined(after: .zero)), "Another member joined this node."),
    (report(.alone, [empty, found], seeds: [.thisNode]), "Found only this node."),
    (report(.alone, [empty]), "Found no node, not even this one."),
    (report(.failed, [empty, empty]), "Could not join: the entries found no node."),
    (report(.failed, [empty, failed, failed]), "Could not join: 2 lookups failed."),
    (
      report(.failed, [.init(source: "a", heldFor: .seconds(3)), .init(source: "b", isRunning: true)]),
      "Could not join: 1 lookup failed; 1 lookup had not ended."
    ),
    (
      report(.finishedLate, seeds: [.refused, .timedOut]),
      "Could not join: of the seeds, 1 timed out (10.0.0.3:8946), 1 refused (10.0.0.2:8946)."
    ),
    (
      report(.failed, [found], seeds: [.failed(reason: "no route"), .otherCluster(reason: "another key")]),
      "Could not join: of the seeds, 1 failed (10.0.0.2:8946), 1 failed (10.0.0.3:8946)."
    ),
    (
      report(.failed, [found], open: 2),
      "Could not join: of the seeds, 2 still being dialed."
    ),
    (report(.rejoinChecked, [found]), "Checked the entries, and joined no new member."),
    (
      report(.rejoinChecked, [found, failed], peers: [peer]),
      "Checked the entries, and joined n5 (10.0.0.5:8946): 1 lookup failed."
    ),
  ]

  @Test("A report is a sentence without fields, causes or remedies", arguments: sentences)
  func sentence(report: AttemptReport, text: String) {
    #expect(report.sentence == text)
  }
}
