internal import JoinPrimitives

/// Runs programs on this machine, each in a process group of its own that ends with it.
package struct LocalCommandRunner: CommandRunner {
  private static let turns = Turns(.programs, of: "programs")

  /// Creates a runner.
  package init() {}

  /// Runs a program until it ends; see `CommandRunner`. If many programs run, it waits for its turn first.
  package func run(_ command: Command) async throws(CommandError) -> [UInt8] {
    let run = CommandRun(command)
    let result: Result<[UInt8], CommandRun.Failure>?
    do {
      result = try await withTimeLimit(command.timeout, clock: ContinuousClock()) {
        guard let turn = await Self.turns.take() else { throw CancellationError() }
        return await run.result(in: turn)
      }
    } catch {
      result = nil
    }
    let reason: CommandError.Reason
    var remedy: String?
    switch result {
    case .success(let output): return output
    case _ where Task.isCancelled: reason = .cancelled
    case nil: reason = .timedOut(command.timeout)
    case .failure(.program(let cause)):
      reason = cause
      // Where there is no terminal at all, as under systemd, only its own words show that a program has missed one.
      if ["/dev/tty", "terminal"].contains(where: { run.errors.contains($0.utf8) }) {
        remedy =
          "correct that problem; if it needs a terminal, which a lookup cannot give it, "
          + ProgramFault.needsTerminal.remedy
      }
    case .failure(.fault(let fault)): (reason, remedy) = (.notStarted(fault.cause), fault.remedy)
    case .failure(.shortage(let shortage)):
      shortage.note()
      reason = .notStarted(shortage.cause)
    }
    throw CommandError(
      program: command.program, reason: reason, stderrTail: Self.tail(of: run.errors, for: command), remedy: remedy)
  }

  /// Kills all programs with their process groups, and starts no further ones. A process calls this before it ends,
  /// since the signals of a terminal do not reach these groups. From then on, no run returns.
  package static func killAll() { CommandRun.killAll() }

  /// Returns the last lines of standard error, without secrets.
  private static func tail(of errors: [UInt8], for command: Command) -> String {
    let limit: Int = 200
    let mask = SecretMask(command.secrets + command.argumentSecrets)
    let text: Substring = Secret.withoutTokens(mask.apply(to: String(decoding: errors, as: UTF8.self)))
      .trimming(while: \.isWhitespace)
    let tail: Substring = text.suffix(limit)
    let start: String.Index? = text.count > limit ? tail.firstIndex(where: \.isNewline) : nil
    return tail[(start ?? tail.startIndex)...].excerpt()
  }
}
