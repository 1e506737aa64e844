internal import AgentConfiguration
internal import LocalSystem
internal import Synchronization

/// The settings that the user passed to `dkron doctor`, prepared for use inside the running agent.
///
/// Only one instance may be in use at a time, because all instances share static state.
struct GivenSettings {
  private static let paths: TypedPaths = .init()
  /// Runs the external commands of entries. A relative path that the user typed is resolved against the working
  /// directory of the `doctor` command.
  static var commands: any CommandRunner { paths }

  /// The agent's environment variables and files, combined with the variables and paths from the `doctor` command.
  let environment: CommandEnvironment
  /// Whether the user passed no flag, configuration file or environment variable that could change a setting.
  let isEmpty: Bool
  private let flags: [FlagValue]
  private let configFile: String?

  init(_ request: DoctorRequest, agent: CommandEnvironment) {
    let own: Environment = agent.variables
    // Ignore the user's data-dir. It only selects the agent, and is not a setting to test.
    let dataDirectory: AnySetting = Settings.dataDirectory.untyped
    let variables: [String: String] = request.variables.filter {
      own.variables[$0.key] != $0.value && $0.key != dataDirectory.variable
    }
    flags = request.flags.filter { $0.key != dataDirectory.key }
    configFile = request.configFile
    isEmpty = flags.isEmpty && configFile == nil && variables.isEmpty
    var typed: DoctorRequest = request
    typed.flags = flags.filter { $0.key != Settings.tags.key }
    typed.variables = variables
    Self.paths.request.withLock { $0 = typed }
    Self.paths.firstFailure.withLock { $0 = nil }
    environment = CommandEnvironment(
      variables: Environment(own.variables.merging(variables) { $1 }, hostName: own.hostName), files: Self.paths)
  }

  /// The reason why the agent could not read or run a file that the user named; nil if there was no such failure.
  var unusableFile: String? { Self.paths.firstFailure.withLock { $0 } }

  /// Returns the configuration that the agent would start with if the user's settings were added to its own.
  func applied(to running: AgentConfiguration) async throws(RequestRejection) -> AgentConfiguration {
    let kept: [FlagValue] = running.arguments.flags.filter { own in !flags.contains { $0.key == own.key } }
    do {
      return try await environment.load(flags: kept + flags, configFile: configFile ?? running.arguments.configFile)
    } catch {
      throw Self.rejection(because: error.firstCause)
    }
  }

  /// Returns whether `text` contains a path such as `/dev/stdin`. These paths refer to a different file in each
  /// process, and can usually be read only once.
  static func namesPipe(_ text: String) -> Bool {
    ["/dev/stdin", "/dev/fd/", "/proc/self/"].contains { text.contains($0) }
  }

  /// Returns the error with which the agent rejects the user's settings. The agent rejects settings that are invalid,
  /// or that name a file that only the `doctor` command can read. The command then runs the tests itself.
  static func rejection(because cause: String) -> RequestRejection {
    .invalid("the agent cannot use yours (\(cause))")
  }
}

/// Reads files and runs commands inside the agent on behalf of `dkron doctor`.
///
/// A relative path that the user typed is resolved against the working directory of the `doctor` command. All other
/// paths are used unchanged.
private final class TypedPaths: FileSystem, CommandRunner {
  private static let pipeOfCommand: FileError.Reason = .other("it belongs to the command")

  let request: Mutex<DoctorRequest?> = Mutex(nil)
  /// A message about the first path that the user typed and that the agent is not allowed to read or run.
  let firstFailure: Mutex<String?> = Mutex(nil)

  func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    guard let typed = resolve(path) else { return try LocalFileSystem().read(path, limit: limit) }
    do throws(FileError) {
      if GivenSettings.namesPipe(path) { throw FileError(path: path, reason: Self.pipeOfCommand) }
      return try LocalFileSystem().read(typed, limit: limit)
    } catch {
      if [.denied, Self.pipeOfCommand].contains(error.reason) { noteFailure("it cannot read", path) }
      throw error
    }
  }

  func run(_ command: Command) async throws(CommandError) -> [UInt8] {
    // A program name without a slash is looked up in PATH, so it is not relative to the working directory.
    guard command.program.contains("/"), let typed = resolve(command.program) else {
      return try await LocalCommandRunner().run(command)
    }
    var resolved: Command = command
    resolved.program = typed
    do {
      return try await LocalCommandRunner().run(resolved)
    } catch {
      if error.reason == .denied { noteFailure("it cannot run", command.program) }
      throw error
    }
  }

  /// Records the failure, unless an earlier failure is already recorded.
  ///
  /// Pass `path` exactly as the user typed it. The user may have typed a secret in place of a path. With a directory in
  /// front, the secret would look like a real path and would not be hidden in the message.
  private func noteFailure(_ cause: String, _ path: String) {
    firstFailure.withLock { $0 = $0 ?? "\(cause) \(FileError.shownPath(path))" }
  }

  /// Returns the absolute form of a path that the user typed. Returns nil if `path` does not occur in the request as a
  /// complete value.
  private func resolve(_ path: String) -> String? {
    guard let request = request.withLock(\.self), request.texts.contains(where: { Self.text($0, names: path) }) else {
      return nil
    }
    return path.hasPrefix("/") ? path : "\(request.folder)/\(path)"
  }

  private static func text(_ text: String, names path: String) -> Bool {
    text.ranges(of: path).contains { range in
      let before: Character = text[..<range.lowerBound].last ?? "="
      let after: Character = text[range.upperBound...].first ?? " "
      return "=:\"'".contains(before) && " ,\"'".contains(after)
    }
  }
}
