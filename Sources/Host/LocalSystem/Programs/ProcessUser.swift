import Glibc
import JoinPrimitives
import Synchronization

/// How messages about permissions name the user of this process, and what they advise.
///
/// The messages of an agent are also shown by commands, which may run as root. There, "this user" would mean root.
package enum ProcessUser {
  /// What the process is.
  package enum Role: UInt8, AtomicRepresentable, Sendable {
    case library, agent, command
  }

  private static let role: Atomic<Role> = Atomic(.library)
  /// Whether this is the user of the packaged service, which has the name of the program.
  private static let isServiceUser: Bool = getpwnam(ProgramName.current)?.pointee.pw_uid == geteuid()

  /// `this user`, or `the agent's user`.
  package static var name: String { role.load(ordering: .relaxed) == .agent ? "the agent's user" : "this user" }

  /// How a command gets the permissions of the agent.
  package static var commandRemedy: String {
    "run the command \(geteuid() == 0 ? "" : "with sudo or ")as the agent's user"
  }

  /// Records what this process is.
  package static func set(_ role: Role) { self.role.store(role, ordering: .relaxed) }

  /// Returns the remedy for a file that this user may not read. A file can hold a key, so `granting`, the advice to
  /// change its permissions, is not given to the user of a command, unless that is the user of the service.
  package static func remedy(granting: String) -> String {
    role.load(ordering: .relaxed) == .command && !isServiceUser ? commandRemedy : granting
  }
}
