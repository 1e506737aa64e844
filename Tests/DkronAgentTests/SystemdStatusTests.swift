import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent

@Suite("The status for systemd")
struct SystemdStatusTests {
  private static func status(_ event: String, number: Int?, error: String? = nil) -> JoinStatus {
    let finding =
      error.map { Finding(.program, Explanation($0, remedy: "start it")) }
      ?? Finding(.notJoined, "this node has not joined")
    return JoinStatus(
      node: "a", membership: "gossip", phase: .trying, attempt: 1, peers: 0, entries: [], membershipError: error,
      attempts: [.init(secondsAgo: 1, number: number, event: event, details: "details", summary: "")],
      diagnosis: Diagnosis([finding], calmHeadline: ""))
  }

  static let lines: [(JoinStatus, String)] = [
    (status("join failed", number: 1), "join failed details"),
    (status("rejoin check", number: nil), "a: trying, attempt 1, 0 other live members; this node has not joined"),
    (
      status("joined", number: 1, error: "no answer"),
      "a: trying, attempt 1, 0 other live members (last known); no answer | start it"
    ),
  ]

  @Test("A node that has lost its members does not show its last success", arguments: lines)
  func line(status: JoinStatus, text: String) {
    #expect(SystemdService.describe(status) == text)
  }
}
