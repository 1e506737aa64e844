package import JoinPrimitives

/// An interface through which the program beside a sidecar can be told to join by itself, such as Serf's RPC.
///
/// The methods throw `MembershipError` or `CancellationError`.
package protocol ProgramAPI: Sendable {
  /// Returns the name of the node that answers, which need not be the sidecar's program.
  func nodeName() async throws -> String
  /// Lets that node join a seed, and ignore the earlier events of the seed's cluster.
  func join(_ seed: HostPort) async throws
}
