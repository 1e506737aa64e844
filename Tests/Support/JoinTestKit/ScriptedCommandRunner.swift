internal import JoinDiscovery
package import LocalSystem

/// A command runner that calls a closure instead of running programs, and records all commands.
package final class ScriptedCommandRunner: CommandRunner {
  /// Returns the standard output of a command.
  package typealias Script = @Sendable (Command) async throws(CommandError) -> String

  private let script: Script
  private let record = AwaitableValue<[Command]>([])

  /// Creates a runner. `script` is called for each command, also for several at the same time.
  package init(_ script: @escaping Script) {
    self.script = script
  }

  /// Creates a runner for which no program exists.
  package convenience init() {
    self.init { (command) throws(CommandError) in throw CommandError(program: command.program, reason: .notFound) }
  }

  /// All commands so far.
  package var received: [Command] { record.current }

  /// Records the command, and returns the output from the script.
  package func run(_ command: Command) async throws(CommandError) -> [UInt8] {
    record.change { $0.append(command) }
    return Array(try await script(command).utf8)
  }
}
