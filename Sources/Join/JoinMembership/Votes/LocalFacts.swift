package import JoinPrimitives

/// Facts about this node that affect which remedies it suggests for problems with the servers.
package struct LocalFacts: Sendable {
  /// The state of the `retry-join` entries, which helps to explain why this node has never seen some servers.
  package enum Entries: Sendable {
    case missing
    /// All lookups have succeeded, and each seed is a member or this node.
    case allJoined
    /// A lookup or a seed has failed, or has no result yet.
    case incomplete
  }

  package var entries: Entries = .incomplete
  /// The value of the setting `sidecar-remove-dead-servers`: how long a server must be dead before the sidecar removes
  /// it. Zero if the sidecar never removes servers.
  package var removalDelay: Duration = .zero
  /// Why the sidecar does not remove servers that have been dead for `removalDelay`; nil if nothing prevents it.
  package var removalObjection: Explanation?
  /// The names of the recent former leaders, for each group that a running sidecar has seen lose its leader repeatedly.
  package var changingLeaders: [RaftGroup: [String]] = [:]

  package init() {}
}
