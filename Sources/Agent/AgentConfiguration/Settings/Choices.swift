import JoinPrimitives

/// The program that takes part in gossip (`membership`).
package enum MembershipChoice: String, Sendable, CaseIterable {
  /// This node, with Serf's protocol.
  case gossip
  /// A Serf agent, which this node controls.
  case serf
  /// Another program that is built on memberlist, which this agent joins to its cluster.
  case sidecar
  /// No gossip at all. Each seed with an open TCP port counts as a member, which is enough to test the entries.
  case stub

  /// The choice without the setting. It depends on the name of the program.
  static let `default`: MembershipChoice = ProgramName.isSidecar ? .sidecar : .gossip

  /// The default port of the HTTP server. A sidecar leaves port 8080 to Dkron.
  package var httpPort: Int { self == .sidecar ? 8947 : 8080 }
}

/// The reaction when `retry-max` or `retry-deadline` is reached (`retry-exhausted`).
package enum RetryExhausted: String, Sendable, CaseIterable {
  /// The agent exits with code 1.
  case exit
  /// The agent tries again at ten times the interval.
  case `continue`
  /// The agent runs, but makes no attempt until a reload or a manual join.
  case standalone
}

/// The moment when systemd regards the agent as started (`notify-ready`).
package enum NotifyReady: String, Sendable, CaseIterable {
  /// The agent answers other members, HTTP requests and commands.
  case started
  /// The node has also joined, or does not have to join.
  case joined
}

/// The timeouts for gossip and dials (`profile`).
package enum TimingProfile: String, Sendable, CaseIterable {
  /// For a local network.
  case lan
  /// For slow or distant networks.
  case wan
  /// For a single machine.
  case local
}

/// The minimum severity of log lines (`log-level`).
package enum LogLevel: String, Sendable, CaseIterable {
  /// Everything.
  case trace
  /// Details of each lookup and dial.
  case debug
  /// The result of each attempt, and changes in the cluster.
  case info
  /// Problems that need attention.
  case warn
  /// Errors.
  case error
  /// Only errors that end the agent.
  case fatal
  /// The same as `fatal`. Dkron has both.
  case panic
}

/// The format of log lines (`log-format`).
package enum LogFormat: String, Sendable, CaseIterable {
  /// Plain text.
  case text
  /// One JSON object per line.
  case json
}
