package import AgentConfiguration
package import JoinPrimitives

/// The failure of a command: its exit code and the lines on standard error.
package struct CommandFailure: Error, Sendable {
  /// One reason for the failure.
  package struct Reason: Sendable, CustomStringConvertible {
    package let explanation: Explanation
    /// Further lines, which are indented. They show the place of a mistake, or list the choices.
    package let lines: [String]

    init(_ explanation: Explanation, lines: [String] = []) {
      self.explanation = explanation
      self.lines = lines
    }

    /// Creates a reason whose lines show the place of a mistake.
    init(_ explanation: Explanation, details: [String]) {
      self.init(explanation, lines: details.map { "    \($0)" })
    }

    package var description: String { (["\(explanation)"] + lines).joined(separator: "\n") }
  }

  /// The exit code of the process.
  package let code: ExitCode
  /// Empty if the problems were already reported.
  let reasons: [Reason]
  /// The format for the problems of an invalid configuration, as far as `log-format` could be read; nil for other
  /// failures.
  package let logFormat: LogFormat?

  package init(_ code: ExitCode, reasons: [Reason], logFormat: LogFormat? = nil) {
    self.code = code
    self.reasons = reasons
    self.logFormat = logFormat
  }

  /// Creates a failure with one problem, or with none if `message` is empty.
  package init(_ code: ExitCode, _ message: String, remedy: String = "") {
    self.init(code, reasons: message.isEmpty ? [] : [Reason(Explanation(message, remedy: remedy))])
  }

  /// Creates a failure with any number of finished messages.
  package init(_ code: ExitCode, problems: [String]) {
    self.init(code, reasons: problems.map { Reason(Explanation($0)) })
  }

  /// Creates a failure for an error that must be a bug in this program.
  package init(unexpected error: any Error) {
    self.init(.software, "unexpected error: \(error)", remedy: "please report it")
  }

  /// The messages, each with place, cause and remedy.
  package var problems: [String] { reasons.map(\.description) }

  /// The cause of the first problem, without its remedy.
  var firstCause: String { reasons.first?.explanation.cause ?? "" }

  /// All problems, each on its own lines.
  package var message: String { problems.joined(separator: "\n") }
}
