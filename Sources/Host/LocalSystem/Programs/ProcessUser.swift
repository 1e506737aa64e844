import Synchronization

/// How messages about permissions name the user of this process.
///
/// The messages of an agent are also shown by commands, which may run as root. There, "this user" would mean root.
package enum ProcessUser {
  private static let isAgent: Atomic<Bool> = Atomic(false)

  /// `this user`, or `the agent's user`.
  package static var name: String { isAgent.load(ordering: .relaxed) ? "the agent's user" : "this user" }

  /// Records that this process is an agent.
  package static func setAgent() { isAgent.store(true, ordering: .relaxed) }
}
