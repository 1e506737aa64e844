import Foundation
import FoundationEssentials
import JoinPrimitives
import Testing

@testable import JoinMembership

@Suite("Merging and ordering findings")
struct DiagnosisTests {
  @Test("A cause stands before its consequences, but the headline is the worst of them")
  func order() {
    let diagnosis = Diagnosis(
      [
        Finding(.configuration, "a note", severity: .note), Finding(.program, "pending", severity: .pending),
        Finding(.noLeader, "no leader"), Finding(.udpBlocked, "UDP"), Finding(.reloadFailed, "reload"),
      ], calmHeadline: "calm")
    #expect(diagnosis.findings.map(\.summary) == ["reload", "UDP", "no leader", "pending", "a note"])
    #expect(diagnosis.headline == "no leader")
    #expect(diagnosis.severity == .problem)
  }

  @Test("A fault leaves out what it explains, but a note does not", arguments: Finding.Severity.allCases)
  func consequence(severity: Finding.Severity) {
    let findings = [
      Finding(.notJoined, "cause", severity: severity), Finding(.noServers, "", explainedBy: [.notJoined]),
    ]
    #expect(Diagnosis(findings, calmHeadline: "").findings.count == (severity == .note ? 2 : 1))
  }

  @Test(
    "Findings merge by kind and subject, whatever their texts",
    arguments: [
      // The kind, the text and the subject of a finding beside (.refused, "a", .nodes); the number of results.
      (.refused, "b", .nodes, 1), (.refused, "a", .nodes, 1), (.refused, "a", .workers, 2), (.refused, "a", nil, 2),
      (.timedOut, "a", .nodes, 2),
    ] as [(Finding.Kind, String, Finding.Subject?, Int)], [true, false])
  func identity(other: (kind: Finding.Kind, text: String, subject: Finding.Subject?, count: Int), folds: Bool) {
    let lists = [Finding(.refused, "a", subject: .nodes), Finding(other.kind, other.text, subject: other.subject)]
    let singles = lists.map { Finding($0.kind, $0.summary, about: [$0.subject].compactMap(\.self)) }
    for findings in [lists, singles] {
      #expect(Diagnosis(findings, calmHeadline: "", foldsSymptoms: folds).findings.count == other.count)
    }
  }

  @Test("Two seeds with the same name stay in one finding")
  func namesakes() {
    let findings = ["a", "b"].map { seed in
      let detail = Finding.Detail(seed, cause: "", about: [.member("n1")])
      return Finding(.otherCluster, "the obstacle of \(seed)", details: [detail], subject: .nodes)
    }
    let problems = Diagnosis(findings, calmHeadline: "").problems
    #expect(problems.map { $0.details.map(\.subject) } == [["a", "b"]])
    #expect(problems.map(\.summary) == ["the obstacle of a"])
  }

  @Test("A merged finding has the worse severity, and one detail for each node")
  func merge() {
    let details = [("a", "first"), ("a", "second"), ("b", "third")].map { Finding.Detail($0, cause: $1) }
    let findings = [
      Finding(.rpcBlocked, "closed", details: [details[0]], severity: .pending, subject: .workers),
      Finding(.rpcBlocked, "blocked", details: [details[1], details[2]], subject: .workers),
    ]
    #expect(Diagnosis(findings, calmHeadline: "").problems.map(\.details) == [[details[0], details[2]]])
  }

  @Test("The remedy of the running agent replaces that of a test", arguments: [true, false])
  func agentsRemedy(folds: Bool) {
    var agent = Finding(.program, "no answer", remedy: "restart it", about: [.program])
    agent.seconds = 5
    let tested = Finding(.program, "refused", remedy: "correct the port", about: [.program])
    #expect(Diagnosis([tested, agent], calmHeadline: "", foldsSymptoms: folds).findings == [agent])
  }

  @Test("A thousand details take a few lines, without control characters")
  func manyDetails() {
    let details = (1...1000).map { Finding.Detail("n\($0)\u{1B}", cause: $0 <= 500 ? "down" : "cause\n\($0)") }
    let lines = Finding(.refused, "", details: details).detailLines
    #expect(lines.prefix(2) == ["n1, n2, n3 and 497 more: down", "n501: cause 501"])
    #expect(lines.suffix(from: 8) == ["and 493 more"])
  }

  @Test("Subjects with the same cause and remedy share a line")
  func sharedLine() {
    let details = [("a", "one", "fix"), ("b", "two", "fix"), ("c", "one", "fix")].map {
      Finding.Detail($0, cause: $1, remedy: $2)
    }
    let lines = Finding(.refused, "", details: details).detailLines
    #expect(lines == ["a, c: one; fix", "b: two; fix"])
  }

  @Test(
    "A deeper finding about the same subject explains another one, and the worse of them has the summary",
    arguments: [
      // The kinds of two findings; whether they are about the same seed; the kinds and the causes of the result.
      ([.otherKey, .notJoined], true, ["not_joined: other_key"]),
      ([.otherKey, .notJoined], false, ["other_key: other_key", "not_joined: not_joined"]),
      ([.udpBlocked, .otherCluster], true, ["udp_blocked: udp_blocked", "other_cluster: other_cluster"]),
      ([.timedOut, .deadVoter], true, ["dead_voter: dead_voter"]),
      ([.otherKey, .deadVoter], true, ["dead_voter: other_key"]),
      ([.udpBlocked, .wrongAddress], true, ["udp_blocked: udp_blocked", "wrong_address: wrong_address"]),
    ] as [([Finding.Kind], Bool, [String])])
  func bySubject(kinds: [Finding.Kind], isSameSeed: Bool, result: [String]) {
    let findings = kinds.map { kind in
      Finding(kind, "", details: [.init("", cause: kind.rawValue, about: [.member(isSameSeed ? "" : kind.rawValue)])])
    }
    let merged = Diagnosis(findings, calmHeadline: "", foldsSymptoms: true).findings
    #expect(merged.map { "\($0.kind.rawValue): \($0.details.map(\.cause).joined())" } == result)
  }

  @Test(
    "A suggested command quotes a member's name, unless it would be a flag",
    arguments: [
      ("db-1.eu", "db-1.eu"), ("a b", #""a b""#), ("$(id)", #"\$\(id\)"#), ("a';id", #"a\'\;id"#), ("--prune", "NAME"),
    ])
  func argument(name: String, shown: String) {
    #expect(SuggestedCommand.forceLeave(name) == "'dkron force-leave \(shown)'")
  }

  @Test(
    "The advice about a port does not name the one that was dialed as the correction",
    arguments: [
      (8946, 8946, .dkron, "service mesh"), (9000, 9000, .dkron, "service mesh"), (8946, 9000, .dkron, "service mesh"),
      (8080, 8946, .dkron, "usually 8946"), (8500, 8301, .consulLAN, "usually 8301"), (80, 7946, .serf, "such as 8946"),
    ] as [(UInt16, UInt16, Product, String)])
  func port(dialed: UInt16, own: UInt16, product: Product, words: String) {
    #expect(GossipPort(dialed, own: own, product: product).remedy().contains(words))
  }

  @Test("A kind that only ranks differently is reported under the name of another")
  func reportedKinds() throws {
    let finding = Finding(.noRoute, "")
    #expect(finding.kind == .unreachable && finding.rank > Finding(.timedOut, "").rank)
    #expect(try JSONDecoder().decode(Finding.self, from: JSONEncoder().encode(finding)).code == .unreachable)
  }

  @Test("An error without a remedy ends with its cause")
  func noRemedy() {
    #expect(MembershipError(.unavailable, "it failed", remedy: "").description == "it failed")
  }
}
