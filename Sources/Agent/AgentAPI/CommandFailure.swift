package import AgentConfiguration

/// The failure of a command: its exit code and the lines on standard error.
package struct CommandFailure: Error, Sendable {
  /// The exit code of the process.
  package let code: ExitCode
  /// The messages, each with place, cause and remedy. In a message with several lines, all but the first are indented.
  /// Empty if the problems were already reported.
  package let problems: [String]
  /// The format for the problems of an invalid configuration, as far as `log-format` could be read; nil for other
  /// failures.
  package let logFormat: LogFormat?

  /// Creates a failure with one problem, or with none if `message` is empty.
  package init(_ code: ExitCode, _ message: String) {
    self.init(code, problems: message.isEmpty ? [] : [message])
  }

  /// Creates a failure with any number of problems.
  package init(_ code: ExitCode, problems: [String], logFormat: LogFormat? = nil) {
    self.code = code
    self.problems = problems
    self.logFormat = logFormat
  }

  /// Creates a failure for an error that must be a bug in this program.
  package init(unexpected error: any Error) {
    self.init(.software, "unexpected error: \(error); please report it")
  }

  /// All problems, each on its own lines.
  package var message: String { problems.joined(separator: "\n") }
}

/// The exit codes of the program, which follow `sysexits.h` where it has a code.
package enum ExitCode: Int32, Sendable {
  /// Success.
  case success = 0
  /// `agent`: the last allowed attempt to join has failed; `join-status`: not joined yet; `join`: joined no member;
  /// `doctor`: there are problems.
  case notJoined = 1
  /// `join-status`: the agent gave up.
  case gaveUp = 2
  /// An unknown flag or subcommand.
  case usage = 64
  /// For example, a lookup failed and nothing was found, no agent answers, or the HTTP server cannot start.
  case unavailable = 69
  /// A bug in this program.
  case software = 70
  /// A temporary problem, such as a missing address or a port in use. A restart may help.
  case temporary = 75
  /// An invalid value, key or entry.
  case configuration = 78
}
