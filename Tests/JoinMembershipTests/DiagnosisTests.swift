import Foundation
import JoinMembership
import Testing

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

  @Test("Equal findings become one, with the worse severity and one detail for each subject")
  func merge() {
    let findings = [
      Finding(.rpcBlocked, "closed", details: [.init("a", cause: "first")], severity: .pending),
      Finding(.rpcBlocked, "closed", details: [.init("a", cause: "second"), .init("b", cause: "third")]),
    ]
    let diagnosis = Diagnosis(findings, calmHeadline: "")
    #expect(diagnosis.problems.map(\.message) == ["closed | a: first | b: third"])
  }

  @Test("The remedy of the running agent replaces that of a test")
  func agentsRemedy() {
    var agent = Finding(.program, "no answer", remedy: "restart it")
    agent.seconds = 5
    let diagnosis = Diagnosis([Finding(.program, "no answer", remedy: "correct the port"), agent], calmHeadline: "")
    #expect(diagnosis.findings.map(\.remedy) == ["restart it"])
  }

  @Test("A thousand details take a few lines, without control characters")
  func manyDetails() {
    let details = (1...1000).map { Finding.Detail("n\($0)\u{1B}", cause: $0 <= 500 ? "down" : "cause\n\($0)") }
    let lines = Finding(.refused, "", details: details).detailLines
    #expect(lines.prefix(2) == ["n1, n2, n3 and 497 more: down", "n501: cause 501"])
    #expect(lines.suffix(from: 8) == ["and 493 more"])
  }

  @Test("A kind of a later release can be read")
  func laterKind() throws {
    let text = #"{"kind":"new","severity":"note","summary":"news","details":[]}"#
    #expect(try JSONDecoder().decode(Finding.self, from: Data(text.utf8)).kind == .unknown)
  }

  @Test(
    "A detail does not repeat its subject",
    arguments: [("db", "db: x", "x"), ("db:1", "db: x", "x"), ("db2", "db: x", "db: x"), ("db:a", "db: x", "db: x")])
  func repeatedSubject(subject: String, cause: String, shown: String) {
    #expect(Finding.Detail(subject, cause: cause).cause == shown)
  }

  @Test("An error without a remedy ends with its cause")
  func noRemedy() {
    #expect(MembershipError(.unavailable, "it failed", remedy: "").description == "it failed")
  }
}
