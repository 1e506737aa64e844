import AgentConfiguration
import ArgumentParser
import CGlibc
import DkronAgent
import Glibc
import JoinPrimitives
import LocalSystem
import Logging

@main
enum Main {
  static func main() async {
    ProgramName.set(from: CommandLine.arguments.first ?? "")
    // Otherwise, the agent would end together with the program that reads its log.
    signal(SIGPIPE, SIG_IGN)
    // A write beyond the limit of file sizes (ulimit -f) then fails like one to a full disk.
    signal(SIGXFSZ, SIG_IGN)
    // A parent process may have ignored this signal. The system would then discard the exit codes of credential
    // programs.
    signal(SIGCHLD, SIG_DFL)
    // A heap for each thread would take more memory and system calls, and the threads seldom work at the same time.
    mallopt(M_ARENA_MAX, 1)
    reserveStandardStreams()
    let arguments = GoFlagSyntax.normalize(Array(CommandLine.arguments.dropFirst()))
    let isAgent = arguments.first == AgentCommand._commandName
    ProcessUser.set(isAgent && !arguments.contains("--print-config") ? .agent : .command)
    if isAgent { handleEarlySignals() } else { keepFreedMemory() }
    do throws(CommandFailure) {
      try Runtime.start(command: arguments.first)
    } catch {
      let style: LogStyle = isAgent ? agentStyle(for: error, arguments: arguments) : .text
      StandardError.write(error.formatted(as: style))
      ProcessEnd.end(with: error.code)
    }
    if !isAgent { CommandSignals.handle() }
    do {
      if let failure = ArgumentSpelling.failure(in: arguments) { throw failure }
      var command = try await Dkron.asyncParseAsRoot(arguments)
      if var asynchronous = command as? any AsyncParsableCommand {
        try await asynchronous.run()
      } else {
        try command.run()
      }
      // All output is written. The usual exit would let OpenSSL and libcurl free their tables first.
      if !isAgent { ProcessEnd.end(with: .success) }
    } catch {
      // ArgumentParser returns its general code for errors that it does not know. Those are bugs in this program.
      let failure =
        error as? CommandFailure ?? (Dkron.exitCode(for: error) == .failure ? CommandFailure(unexpected: error) : nil)
      let code = failure?.code.rawValue ?? Dkron.exitCode(for: error).rawValue
      // Code 0 is a request for help or the version, which ArgumentParser prints to standard output.
      guard code != 0 else { Dkron.exit(withError: error) }
      let message: String
      if isAgent {
        let style: LogStyle = agentStyle(for: failure, arguments: arguments)
        let cause = ArgumentSpelling.corrected(Dkron.message(for: error))
        let usageError = style.format == .json ? CommandFailure(.usage, cause) : nil
        message =
          (failure ?? usageError)?.formatted(as: style)
          ?? style.withPriority(ArgumentSpelling.corrected(Dkron.fullMessage(for: error)), of: .critical)
        // A supervisor must see that the agent has failed, even if no program reads the message.
        ExitWatchdog(logger: nil).expectExit(within: .seconds(1), after: failure ?? CommandFailure(.usage, ""))
      } else {
        message =
          failure?.formatted(as: .text) ?? ArgumentSpelling.corrected(Dkron.fullMessage(for: error))
      }
      if !message.isEmpty { StandardError.write(message.hasSuffix("\n") ? message : message + "\n") }
      LocalCommandRunner.killAll()
      exit(code)
    }
  }

  /// Returns the style for the last message of the agent.
  private static func agentStyle(for failure: CommandFailure?, arguments: [String]) -> LogStyle {
    let isJSON = (failure?.logFormat ?? logFormat(for: arguments)) == .json && !arguments.contains("--print-config")
    return LogStyle(isJSON ? .json : .text, isForJournal: StandardError.isJournal)
  }

  /// Returns the log format of the flag or the variable, for errors before the configuration is loaded.
  private static func logFormat(for arguments: [String]) -> LogFormat? {
    let flag = "--\(Settings.logFormat.untyped.flag)"
    let index = arguments.lastIndex { $0 == flag || $0.hasPrefix("\(flag)=") }
    let value = index.flatMap { index in
      arguments[index] == flag ? arguments[(index + 1)...].first : String(arguments[index].dropFirst(flag.count + 1))
    }
    return (value ?? CommandEnvironment().variables[Settings.logFormat.untyped.variable])
      .flatMap { LogFormat(rawValue: $0.lowercased()) }
  }

  /// Opens standard streams that are closed. Otherwise, the next file or socket could get the number of standard error,
  /// and the log would be written to it.
  private static func reserveStandardStreams() {
    var descriptor: Int32
    repeat { descriptor = open("/dev/null", O_RDONLY) } while STDIN_FILENO...STDERR_FILENO ~= descriptor
    close(descriptor)
  }

  /// Lets a command use the memory of one page of a list for the next. The C library would return it to the system each
  /// time, which only an agent lives long enough to gain from.
  private static func keepFreedMemory() {
    mallopt(M_MMAP_THRESHOLD, 2 << 20)
    mallopt(M_TRIM_THRESHOLD, 4 << 20)
  }

  /// Handles signals until the agent does so itself. Until then, there is nothing to reload and no cluster to leave.
  private static func handleEarlySignals() {
    signal(SIGHUP, SIG_IGN)
    for number in [SIGTERM, SIGINT] { signal(number) { _ in _exit(0) } }
  }
}
