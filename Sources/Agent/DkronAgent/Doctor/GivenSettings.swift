internal import AgentAPI
internal import AgentConfiguration
internal import LocalSystem
internal import StatusServer
internal import Synchronization

/// The settings that the user has given `dkron doctor`, as the agent sees them. Only one value may be in use at a time.
struct GivenSettings {
  private static let commandFiles: CommandFiles = .init()
  /// All commands share this, so that a file that hangs does not cost a further thread each time.
  private static let files: DetachedFileSystem = .init(commandFiles)

  /// The agent's variables and files, with those of the command.
  let environment: CommandEnvironment
  /// Whether there is nothing that could change a setting.
  let isEmpty: Bool
  private let flags: [FlagValue]
  private let configFile: String?

  init(_ request: DoctorRequest, agent: CommandEnvironment) {
    let own: Environment = agent.variables
    // The data-dir only tells which agent is meant.
    let dataDirectory: AnySetting = Settings.dataDirectory.untyped
    let variables: [String: String] = request.variables.filter {
      own.variables[$0.key] != $0.value && $0.key != dataDirectory.variable
    }
    flags = request.flags.filter { $0.key != dataDirectory.key }
    configFile = request.configFile
    isEmpty = flags.isEmpty && configFile == nil && variables.isEmpty
    var paths: DoctorRequest = request
    paths.flags = flags
    paths.variables = variables
    Self.commandFiles.request.withLock { $0 = paths }
    environment = CommandEnvironment(
      variables: Environment(own.variables.merging(variables) { $1 }, hostName: own.hostName), files: Self.files)
  }

  /// Returns the configuration with which the agent would start if it had these settings too.
  func applied(to running: AgentConfiguration) async throws(RequestRejection) -> AgentConfiguration {
    let kept: [FlagValue] = running.arguments.flags.filter { own in !flags.contains { $0.key == own.key } }
    do {
      return try await environment.load(flags: kept + flags, configFile: configFile ?? running.arguments.configFile)
    } catch {
      throw Self.rejection(for: error)
    }
  }

  /// Returns the answer to settings that are invalid, or name a file that only the command can read. The command then
  /// runs the tests itself.
  static func rejection(for failure: CommandFailure) -> RequestRejection {
    .invalid("the agent cannot use yours (\(failure.message.prefix { $0 != ";" && $0 != "\n" }))")
  }
}

/// The files of this machine, where a path that the user has typed means what it does for the command.
private final class CommandFiles: FileSystem {
  /// The paths that lead to another file in each process.
  private static let privatePaths: [String] = ["/dev/stdin", "/dev/fd/", "/proc/self/"]

  let request: Mutex<DoctorRequest?> = Mutex(nil)

  func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    guard let request = request.withLock(\.self), request.texts.contains(where: { $0.contains(path) }) else {
      return try LocalFileSystem().read(path, limit: limit)
    }
    if Self.privatePaths.contains(where: path.hasPrefix) {
      throw FileError(path: path, reason: .other("it belongs to the command"))
    }
    return try LocalFileSystem().read(path.hasPrefix("/") ? path : "\(request.folder)/\(path)", limit: limit)
  }
}
