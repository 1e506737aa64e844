import Synchronization

/// Writes the commands that remedies suggest, such as `'dkron reload'`, so that they reach the right agent.
package enum SuggestedCommand {
  /// What a command needs to reach an agent.
  package struct Target: Sendable {
    private let dataDirectory: String?
    private let needsSudo: Bool

    /// Creates a target. Without `dataDirectory`, commands find their agent themselves.
    package init(dataDirectory: String? = nil, needsSudo: Bool = false) {
      self.dataDirectory = dataDirectory
      self.needsSudo = needsSudo
    }

    /// Returns the whole command with these arguments, in quotes.
    package func command(_ arguments: String) -> String {
      let flag = dataDirectory.map { " --data-dir \($0.prefix(500).shellWord)" } ?? ""
      return "'\(needsSudo ? "sudo " : "")\(ProgramName.current) \(arguments)\(flag)'"
    }
  }

  private static let target: Mutex<Target> = Mutex(Target())

  /// Sets the agent that this process is, or talks to. The libraries never call this.
  package static func aim(at agent: Target) { target.withLock { $0 = agent } }

  /// Returns the command for that agent, in quotes.
  package static func text(_ arguments: String) -> String { target.withLock { $0.command(arguments) } }

  /// Returns the command that marks a member as left.
  package static func forceLeave(_ name: String) -> String { text("force-leave \(name.asArgument)") }
}

extension String {
  /// This member name as an argument of a suggested command. The placeholder `NAME` replaces a name that cannot be
  /// typed, or that would be read as a flag.
  package var asArgument: String {
    (1...128).contains(count) && first != "-" && escapingControls == self ? shellWord : "NAME"
  }
}
