import JoinMembership
import Testing

@testable import DkronAgent

@Suite("The headline of join-status")
struct JoinStatusTextTests {
  @Test(
    "It ends with the worst fault, but not with a note",
    arguments: [(.problem, "; no leader"), (.pending, "; no leader"), (.note, "")] as [(Finding.Severity, String)])
  func headline(severity: Finding.Severity, end: String) {
    let diagnosis = Diagnosis([Finding(.noLeader, "no leader", severity: severity)], calmHeadline: "a has joined")
    let status = JoinStatus(
      node: "a", membership: "gossip", phase: .joined, attempt: 4, peers: 2, entries: [], diagnosis: diagnosis)
    #expect(status.headline == "a: joined, attempt 4, 2 other live members\(end)")
  }
}
