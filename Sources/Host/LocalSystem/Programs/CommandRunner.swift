package import JoinPrimitives

/// Runs programs without a shell, for example those that print credentials.
package protocol CommandRunner: Sendable {
  /// Runs a program until it ends, and returns its standard output. Throws if the program cannot start or fails.
  /// Cancelling the task kills the program. The processes in its process group end with it.
  func run(_ command: Command) async throws(CommandError) -> [UInt8]
}

/// A program with its arguments and environment. Both may contain secrets, so `description` omits them.
package struct Command: Sendable {
  /// A path, or a name to look up in the `PATH` of `environment`.
  package var program: String
  /// The arguments after the program's name.
  package var arguments: [String]
  /// All environment variables of the program.
  package var environment: [String: String]
  /// The secrets in the environment. They are masked in error messages, like those in the arguments.
  package var secrets: [Secret]
  /// How long the program may run.
  package var timeout: Duration
  /// The maximum size of its standard output, in bytes.
  var outputLimit: Int = 1 << 20

  /// Creates a command. By default, it may run for 60 s and write 1 MiB.
  package init(
    program: String, arguments: [String] = [], environment: [String: String] = [:], secrets: [Secret] = [],
    timeout: Duration = .seconds(60)
  ) {
    self.program = program
    self.arguments = arguments
    self.environment = environment
    self.secrets = secrets
    self.timeout = timeout
  }
}

extension Command {
  /// Returns the start of a command line that may be shown. A space, `=` or `:` ends it, even in quotes: such a word
  /// may be a whole command, a variable with its value, or a URL.
  package static func shownProgram(_ text: Substring) -> Substring {
    text.prefix { !$0.isWhitespace && !"=:\"'".contains($0) }
  }

  /// The parts of the arguments that may be secrets. Names of options, ordinary words and paths are left out.
  var argumentSecrets: [Secret] {
    var secrets: [Secret] = []
    var previousOption: String?
    for argument in arguments {
      let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      let isOption = argument.hasPrefix("-")
      // The name is in the same argument in `--user=VALUE` and `USER=VALUE`, and in the previous one in `--user VALUE`.
      let name = isOption || parts.count == 2 ? parts[0] : previousOption
      var values = Array(parts.dropFirst())
      // The whole argument may also be a secret: `VALUE` or `-pVALUE`, but not `--password` or `-p`.
      let isLongOption = argument.hasPrefix("--")
      let isSingleLetterOption = isOption && argument.count == 2
      if !isLongOption && !isSingleLetterOption { values.append(argument) }
      secrets += values.filter { !Self.isHarmless($0, for: name) }.map { Secret($0) }
      previousOption = isOption ? parts[0] : nil
    }
    return secrets
  }

  /// Returns whether a value is an ordinary word or path, such as `eu-west-1`, and `name` does not suggest a secret.
  private static func isHarmless(_ value: String, for name: String?) -> Bool {
    // Without a name, a word with a digit may be a secret.
    guard let name else { return value.wholeMatch(of: /[a-z\/][a-z.\/_-]*/) != nil }
    // An option with a single letter, such as `-p`, may mean a password.
    let maySuggestSecret = name.count == 2 || Secret.isSecretName(name)
    return !maySuggestSecret && value.wholeMatch(of: /[a-z0-9\/][a-z0-9.\/_-]*/) != nil
      && !Secret.looksLikeToken(value)
  }
}

extension Command: CustomStringConvertible, CustomReflectable {
  /// The program.
  package var description: String { program }
  /// A mirror that contains only the program.
  package var customMirror: Mirror { Mirror(self, children: ["program": program]) }
}

/// The error thrown if a program cannot be run or fails.
package struct CommandError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The cause of the error.
  package enum Reason: Sendable, Equatable {
    /// The program does not exist.
    case notFound
    /// The user may not run the program.
    case denied
    /// The program did not start, or cannot work here. The string is the cause.
    case notStarted(String)
    /// The program exited with this code, which is not 0.
    case exited(code: Int32)
    /// This signal killed the program.
    case killed(signal: Int32)
    /// The program ran longer than this timeout.
    case timedOut(Duration)
    /// The program wrote more than this number of bytes.
    case tooMuchOutput(limit: Int)
    /// The task was cancelled.
    case cancelled
  }

  /// The `program` of the command.
  package let program: String
  /// The cause of the error.
  package let reason: Reason
  /// The last part of the program's standard error on one line, without secrets.
  package let stderrTail: String
  /// What to do; nil if that depends on the purpose of the program.
  package let remedy: String?

  /// Creates an error.
  package init(program: String, reason: Reason, stderrTail: String = "", remedy: String? = nil) {
    self.program = program
    self.reason = reason
    self.stderrTail = stderrTail
    self.remedy = remedy
  }

  /// The program, the cause and `stderrTail`.
  package var description: String {
    // The name of a program that exists is no secret.
    let start = Command.shownProgram(program[...])
    let exists = reason != .notFound && (program.hasPrefix("/") || !program.contains("="))
    let program = (exists || start == program ? program : "\(start) …").escapingControls
    let message =
      switch reason {
      case .notFound:
        program.contains("/") ? "\(program) does not exist" : "\(program) was not found in PATH"
      case .denied: "\(program) cannot be run by \(ProcessUser.name): permission denied"
      case .notStarted(let cause): "\(program) cannot be started: \(cause)"
      case .exited(let code): "\(program) exited with code \(code)"
      case .killed(let signal): "\(program) was killed by signal \(signal)"
      case .timedOut(let timeout): "\(program) timed out after \(GoDuration.format(timeout))"
      case .tooMuchOutput(let limit): "\(program) wrote more than \(limit) bytes"
      case .cancelled: "\(program) was cancelled"
      }
    return stderrTail.isEmpty ? message : "\(message): \(stderrTail)"
  }
}
