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
