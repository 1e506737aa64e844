/// The functions of the agent that the status server needs.
package protocol StatusSource: Sendable {
  /// Returns all members, including failed ones. Throws `MembershipError` if the membership layer is unavailable.
  func members() async throws -> [MemberStatus]
  /// Marks a failed member as left, or removes it with `prune`. Throws `MembershipError`.
  func forceLeave(_ name: String, prune: Bool) async throws
  /// Leaves the cluster and stops the agent. Returns when this node has left, or throws `MembershipError`.
  func leave() async throws
  /// Lists or changes the gossip keys of all members. Throws `MembershipError` or `RequestRejection`.
  func changeKeys(_ request: KeyRequest) async throws -> KeyResponse
  /// Returns the latest log lines and all new ones with at least this level; nil is the agent's own level. Throws
  /// `RequestRejection`.
  func logLines(from level: String?) throws -> LogFeed.Subscription
  /// Looks up entries and joins the members that they return, once. Throws `RequestRejection`.
  func join(_ request: JoinRequest) async throws -> JoinResponse
  /// Runs the tests of `dkron doctor`, and returns their results without secrets. Throws `RequestRejection`.
  func diagnose(_ request: DoctorRequest) async throws -> any Encodable & Sendable
  /// Returns whether this node has joined, and the result of each entry.
  func joinStatus() async -> JoinStatus
  /// Returns whether this node is configured as a Dkron server, and its cluster has real ones.
  func replacesDkronServer() async -> Bool
  /// Returns the current values of all metrics.
  func metrics() async -> [MetricFamily]
}

/// The reason why the agent rejects a request, with the remedy.
enum RequestRejection: Error, Sendable {
  /// The request is invalid.
  case invalid(String)
  /// The agent cannot serve the request now.
  case busy(String)
}
