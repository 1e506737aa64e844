package import JoinPrimitives

/// What a node knows about itself that changes its advice about the servers.
package struct LocalFacts: Sendable {
  /// What the entries say about servers that this node has never seen.
  package enum Entries: Sendable {
    case missing
    /// All lookups have succeeded, and each seed is a member or this node.
    case allJoined
    /// A lookup or a seed has failed, or has no result yet.
    case incomplete
  }

  /// The name of this program.
  let program: String
  package var entries: Entries = .incomplete
  /// The setting `sidecar-remove-dead-servers`; zero if the sidecar removes no server.
  package var removalDelay: Duration = .zero
  /// Why the sidecar keeps the servers that have been dead for that time; nil if it has no objection.
  package var removalObjection: Explanation?
  /// The servers that have stopped leading, for each group in which a running sidecar sees that happen again and again.
  package var changingLeaders: [RaftGroup: [String]] = [:]

  package init(program: String) {
    self.program = program
  }

  /// Returns the command that marks a member as left, in quotes.
  package func forceLeave(_ name: String) -> String { "'\(program) force-leave \(name.asArgument)'" }
}
