import JoinMembership
import Logging

@testable import DkronAgent

/// An agent that is ready, and has nothing to show but its members.
struct FakeStatusSource: StatusSource {
  var readMembers: @Sendable () -> [MemberStatus] = { [] }

  func members() async throws -> [MemberStatus] { readMembers() }
  func forceLeave(_ name: String, prune: Bool) async throws {}
  func leave() async throws {}
  func changeKeys(_ request: KeyRequest) async throws -> KeyResponse { KeyResponse(members: []) }
  func logLines(from level: String?) throws -> LogFeed.Subscription { LogFeed().subscribe(from: .info) }
  func join(_ request: JoinRequest) async throws -> JoinResponse {
    JoinResponse(node: "a", entries: [], warnings: [])
  }
  func joinStatus() async -> JoinStatus {
    JoinStatus(
      node: "a", membership: "stub", phase: .standalone, attempt: 0, peers: 0, entries: [],
      diagnosis: Diagnosis([], calmHeadline: ""))
  }
  func diagnose(_ request: DoctorRequest) -> any Encodable & Sendable { "" }
  func replacesDkronServer() -> Bool { false }
  func metrics() async -> [MetricFamily] { [] }
}
