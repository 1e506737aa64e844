import JoinDiscovery
import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("The log line of an attempt")
struct AttemptLineTests {
  /// A report and its line.
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let report: AttemptReport
    let line: String
  }

  private static func entry(
    _ text: String, found: Int, rows: Int? = nil, skipped: [String: Int] = [:], origin: String? = nil
  ) -> AttemptReport.Entry {
    .init(
      LoopEntry(text: text),
      .answered(EntryReport(entry: text, found: found, rowCount: rows, skipped: skipped, origin: origin)))
  }

  private static func failed(
    _ text: String, _ code: DiscoveryError.Code, _ message: String, _ remedy: String, found: Int = 0
  ) -> AttemptReport.Entry {
    let error = DiscoveryError(code, in: "aws", message, remedy: remedy)
    return .init(LoopEntry(text: text), .answered(EntryReport(entry: text, found: found, error: error)))
  }

  private static func peer(_ number: UInt8, _ name: String?) -> AttemptReport.Peer {
    .init(name: name, endpoint: Seed.host(number, port: 8946).endpoint)
  }

  private static func seeds(_ numbers: ClosedRange<UInt8>) -> SeedGroup {
    SeedGroup(numbers.map { Seed.host($0, port: 8946).endpoint })
  }

  private static func counts(_ change: (inout SeedCounts) -> Void) -> SeedCounts {
    var counts = SeedCounts()
    change(&counts)
    return counts
  }

  private static func line(_ report: AttemptReport) -> String {
    "\(AttemptLine.event(report)) \(AttemptDetails(report: report))"
  }

  private static let aws = "provider=aws tag_key=dkron secret_access_key=<secret>"

  static let examples = [
    Example(
      testDescription: "seeds that refuse or time out",
      report: AttemptReport(
        number: 1, conclusion: .failed, entries: [entry("10.0.0.5", found: 1), entry("db.example", found: 7)],
        seeds: counts {
          $0.timedOut = seeds(11...15)
          $0.refused = seeds(21...22)
          $0.thisNode = 1
        }, nextAttempt: .milliseconds(2345)),
      line: "join failed attempt=1 next_attempt=2.3s | db.example: 7 found"
        + " | seeds: 5 timed out (10.0.0.11:8946, 10.0.0.12:8946, 10.0.0.13:8946 and 2 more),"
        + " 2 refused (10.0.0.21:8946, 10.0.0.22:8946), 1 is this node"
        + " | hint: refused: start the node there, correct the port, or open it in firewalls;"
        + " timed out: check the address, and open the port in firewalls for TCP and UDP; 'dkron doctor' tests all seeds"
    ),
    Example(
      testDescription: "entries that are addresses are left out",
      report: AttemptReport(
        number: 1, conclusion: .failed, entries: [entry("10.0.0.5:8946", found: 1), entry("2001:db8::1", found: 1)],
        seeds: counts { $0.refused = seeds(5...5) }, nextAttempt: .seconds(1)),
      line: "join failed attempt=1 next_attempt=1s | seeds: 1 refused (10.0.0.5:8946)"
        + " | hint: refused: start the node there, correct the port, or open it in firewalls;"
        + " 'dkron doctor' tests all seeds"
    ),
    Example(
      testDescription: "results after the end of the attempt",
      report: AttemptReport(
        number: 2, conclusion: .finishedLate, seeds: counts { $0.timedOut = seeds(5...5) }, nextAttempt: .seconds(9)),
      line: "join failed attempt=2 late=true next_attempt=9s | seeds: 1 timed out (10.0.0.5:8946)"
        + " | hint: timed out: check the address, and open the port in firewalls for TCP and UDP; 'dkron doctor' tests all seeds"
    ),
    Example(
      testDescription: "a name that does not exist yet",
      report: AttemptReport(
        number: 2, conclusion: .failed,
        entries: [
          failed("db.example", .unreachable, "db.example is not resolvable yet", "check the name if this lasts")
        ], nextAttempt: .milliseconds(950)),
      line: "join failed attempt=2 next_attempt=950ms"
        + " | db.example: failed: db.example is not resolvable yet; check the name if this lasts"),
    Example(
      testDescription: "refused credentials",
      report: AttemptReport(
        number: 1, conclusion: .failed, entries: [failed(aws, .denied, "403 UnauthorizedOperation", "allow it")],
        nextAttempt: .seconds(302)),
      line: "join failed attempt=1 next_attempt=5m2s | \(aws): failed: 403 UnauthorizedOperation; allow it"),
    Example(
      testDescription: "a held entry",
      report: AttemptReport(
        number: 9, conclusion: .failed,
        entries: [.init(LoopEntry(text: aws), .held(for: .seconds(290), because: .denied))],
        nextAttempt: .seconds(30)),
      line: "join failed attempt=9 next_attempt=30s"
        + " | \(aws): failed, next lookup in 4m50s: the key was refused; check the key"),
    Example(
      testDescription: "a hold that has ended during the attempt",
      report: AttemptReport(
        number: 9, conclusion: .failed, entries: [.init("a", .held(for: .zero, because: .denied))],
        nextAttempt: .seconds(3)),
      line: "join failed attempt=9 next_attempt=3s | a: failed: the key was refused; check the key"),
    Example(
      testDescription: "a query that finds no machine",
      report: AttemptReport(
        number: 1, conclusion: .failed, entries: [entry(aws, found: 0, rows: 0)], nextAttempt: .seconds(2)),
      line: "join failed attempt=1 next_attempt=2s | \(aws): nothing found: no machine matched"
        + " | hint: correct the entries, or start the machines that they look for"),
    Example(
      testDescription: "no match, and an error after the first page",
      report: AttemptReport(
        number: 3, conclusion: .failed,
        entries: [
          entry(
            aws, found: 0, rows: 12, skipped: ["not running": 7, "without a private address": 5], origin: "eu-west-1"),
          failed("b", .timedOut, "no answer within 60s", "check the network", found: 40),
        ], nextAttempt: .seconds(3)),
      line: "join failed attempt=3 next_attempt=3s | \(aws): nothing found: 12 machines read,"
        + " 7 not running, 5 without a private address; eu-west-1"
        + " | b: 40 found, then failed: no answer within 60s; check the network"),
    Example(
      testDescription: "lookups and seeds without a result",
      report: AttemptReport(
        number: 4, conclusion: .failed,
        entries: [.init("slow", .running(found: 0)), .init("pages", .running(found: 900))],
        seeds: counts {
          $0.withoutPort = 3
          $0.open = 897
          $0.leftOut = 7
        }, nextAttempt: .seconds(12)),
      line: "join failed attempt=4 next_attempt=12s | slow: no answer yet | pages: 900 found, more to come"
        + " | seeds: 3 waiting for the join port (not known yet; set join-port), 897 still being dialed,"
        + " 7 not dialed, because an attempt dials at most 200000"),
    Example(
      testDescription: "several reasons, and no further attempt",
      report: AttemptReport(
        number: 1, conclusion: .failed, entries: [entry("10.0.0.5", found: 6)],
        seeds: counts {
          $0.failed = [
            "the encryption keys differ": seeds(1...3), "no route to host": seeds(4...4), "a": seeds(5...5),
            "b": seeds(6...6),
          ]
        }, nextAttempt: nil),
      line: "join failed attempt=1 next_attempt=none"
        + " | seeds: 3 failed (10.0.0.1:8946, 10.0.0.2:8946, 10.0.0.3:8946): the encryption keys differ,"
        + " 1 failed (10.0.0.5:8946): a, 1 failed (10.0.0.6:8946): b, 1 for other reasons"
        + " | hint: 'dkron doctor' tests all seeds"),
    Example(
      testDescription: "alone",
      report: AttemptReport(
        number: 1, conclusion: .alone, entries: [entry("10.0.0.1", found: 1)], seeds: counts { $0.thisNode = 1 },
        nextAttempt: .seconds(2)),
      line: "alone attempt=1 next_attempt=2s | seeds: 1 is this node"
        + " | hint: this is correct for the first node of a cluster; on any other node, check the entries"),
    Example(
      testDescription: "alone, and not even this node is found",
      report: AttemptReport(number: 1, conclusion: .alone, entries: [entry("a", found: 0)], nextAttempt: .seconds(2)),
      line: "alone attempt=1 next_attempt=2s | a: nothing found"
        + " | hint: the source lists no node yet, not even this one; if that lasts, check the entries"),
    Example(
      testDescription: "alone, and one of two entries finds this node",
      report: AttemptReport(
        number: 1, conclusion: .alone, entries: [entry("a", found: 0), entry("10.0.0.1", found: 1)],
        seeds: counts { $0.thisNode = 1 }, nextAttempt: .seconds(2)),
      line: "alone attempt=1 next_attempt=2s | a: nothing found | seeds: 1 is this node"
        + " | hint: this is correct for the first node of a cluster; on any other node, check the entries"),
    Example(
      testDescription: "joined",
      report: AttemptReport(
        number: 3, conclusion: .joined(after: .milliseconds(1234)), entries: [entry("db.example", found: 5)],
        peers: [peer(5, "n5"), peer(6, nil), peer(7, ""), peer(8, "n8"), peer(9, "n9")], liveMembers: 5,
        seeds: counts { $0.joined = 5 }),
      line: "joined attempt=3 elapsed=1.2s peers=n5@10.0.0.5:8946,10.0.0.6:8946,10.0.0.7:8946,+2"
        + " | db.example: 5 found | seeds: 5 joined"),
    Example(
      testDescription: "joined by another member, before the first attempt",
      report: AttemptReport(number: 0, conclusion: .joined(after: .zero), liveMembers: 1),
      line: "joined elapsed=0s live_members=1"),
    Example(
      testDescription: "a rejoin check that finds no missing member",
      report: AttemptReport(number: 1, conclusion: .rejoinChecked, entries: [entry("db.example", found: 3)]),
      line: "entries checked without finding a new member | db.example: 3 found"),
    Example(
      testDescription: "a rejoin check that joins a member",
      report: AttemptReport(number: 1, conclusion: .rejoinChecked, peers: [peer(5, "n5")]),
      line: "entries checked joined=n5@10.0.0.5:8946"),
  ]

  @Test("A report is described in one line", arguments: examples)
  func reportLine(example: Example) {
    #expect(Self.line(example.report) == example.line)
  }

  @Test("The line of a repeat contains neither entries nor seeds")
  func repeatedLine() {
    let report = AttemptReport(
      number: 8, conclusion: .failed, entries: [Self.entry("db.example", found: 1)],
      seeds: Self.counts { $0.refused = Self.seeds(5...5) }, nextAttempt: .seconds(24))
    #expect("\(AttemptDetails(report: report, repeats: 7))" == "attempt=8 repeats=7 next_attempt=24s")
  }

  @Test("Of many entries, the first eight are shown, and the others are counted")
  func longList() {
    var entries = (0..<20).map { Self.entry("host\($0)", found: 1) }
    entries[15] = Self.failed("host15", .timedOut, "no answer", "wait")
    let line = Self.line(AttemptReport(number: 1, conclusion: .failed, entries: entries))
    #expect(line.hasSuffix(" | host7: 1 found | 12 more entries: 11 found, 1 failed"))
  }

  @Test("An address is shown if its lookup has failed or it is held")
  func addressWithError() {
    let entries = [
      Self.failed("10.0.0.5", .unreachable, "no", "do"), .init("10.0.0.6", .held(for: .seconds(3), because: nil)),
    ]
    let line = Self.line(AttemptReport(number: 1, conclusion: .failed, entries: entries))
    let paused = "paused, next lookup in 3s: the service has asked for fewer requests"
    #expect(line.hasSuffix(" | 10.0.0.5: failed: no; do | 10.0.0.6: \(paused)"))
  }

  @Test("The named seeds are the first by address, in whatever order the results come")
  func namedSeeds() {
    let endpoints = [9, 2, 7, 1, 5].map { Seed.host($0, port: 8946).endpoint }
    #expect(SeedGroup(endpoints) == SeedGroup(endpoints.reversed()))
    #expect(SeedGroup(endpoints).words == "10.0.0.1:8946, 10.0.0.2:8946, 10.0.0.5:8946 and 2 more")
  }

  @Test("The error of a loop that gives up names attempts, entries, seeds and a remedy")
  func exhausted() {
    let error = RetryJoinExhausted(
      attempts: 1, elapsed: .seconds(1.5),
      reasons: [
        .init(entry: "10.0.0.5", reason: "1 found", kind: LoopEntry(text: "10.0.0.5").kind),
        .init(entry: "db.example", reason: "failed: x; do y", kind: LoopEntry(text: "db.example").kind),
      ],
      seeds: "1 timed out", isOneShot: false, seedRemedies: ["timed out: do z"])
    #expect(
      "\(error)" == "gave up after 1 failed attempt in 1.5s | db.example: failed: x; do y | seeds: 1 timed out"
        + " | timed out: do z; correct the cause,"
        + " or raise or remove retry-max and retry-deadline")
    let withoutSeeds = RetryJoinExhausted(
      attempts: 1, elapsed: .zero, reasons: error.reasons, seeds: "", isOneShot: true)
    #expect(
      withoutSeeds.remedy == "correct the cause; then run 'dkron join', or use retry-join instead of join")
  }
}

extension SeedGroup {
  fileprivate init(_ endpoints: [HostPort]) {
    self.init()
    for endpoint in endpoints { add(endpoint) }
  }
}
