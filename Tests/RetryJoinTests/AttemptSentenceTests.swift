import JoinDiscovery
import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("The sentence of an attempt")
struct AttemptSentenceTests {
  private static let peer = AttemptReport.Peer(name: "n5", endpoint: Seed.host(5, port: 8946).endpoint)
  private static let empty = AttemptReport.Entry("a", .answered(EntryReport(entry: "a", found: 0)))
  private static let found = AttemptReport.Entry("b", .answered(EntryReport(entry: "b", found: 1)))
  private static let failed = AttemptReport.Entry("c", .answered(EntryReport(entry: "c", found: 0, error: .denied)))

  private static func report(
    _ conclusion: AttemptReport.Conclusion, _ entries: [AttemptReport.Entry] = [], peers: [AttemptReport.Peer] = [],
    seeds results: [SeedOutcome.Result] = [], open: Int = 0, withoutPort: Int = 0
  ) -> AttemptReport {
    var seeds = SeedCounts()
    for (host, result) in zip(UInt8(2)..., results) { seeds.count(result, of: Seed.host(host, port: 8946).endpoint) }
    seeds.open = open
    seeds.withoutPort = withoutPort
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
      report(.failed, [.init("a", .held(for: .seconds(3), because: .denied)), .init("b", .running(found: 0))]),
      "Could not join: 1 lookup failed; 1 lookup had not ended."
    ),
    (
      report(.finishedLate, seeds: [.refused, .timedOut]),
      "Could not join: 10.0.0.2:8946 refused the connection; 10.0.0.3:8946 did not answer."
    ),
    (
      report(.failed, [found], seeds: [.failed(reason: "no route"), .otherCluster(reason: "another key")]),
      "Could not join: 2 addresses gave an error."
    ),
    (
      report(.failed, [found], open: 2, withoutPort: 1),
      "Could not join: 2 addresses had not answered yet; 1 address had no port."
    ),
    (report(.rejoinChecked, [found]), "Checked the entries, and joined no new member."),
    (
      report(.rejoinChecked, [found, failed], peers: [peer]),
      "Checked the entries, and joined n5 (10.0.0.5:8946): 1 lookup failed."
    ),
  ]

  @Test("A report is a sentence without fields, causes or remedies", arguments: sentences)
  func sentence(report: AttemptReport, text: String) {
    #expect(AttemptSentence.text(report) == text)
  }
}
