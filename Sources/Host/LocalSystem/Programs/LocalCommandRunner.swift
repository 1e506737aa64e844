internal import Glibc
internal import JoinPrimitives
internal import Subprocess
internal import Synchronization
internal import SystemPackage

/// Runs programs on this machine, each in a process group of its own that ends with it.
@_documentation(visibility: internal)
public struct LocalCommandRunner: CommandRunner {
  /// Creates a runner.
  public init() {}

  /// Runs a program until it ends; see `CommandRunner`.
  public func run(_ command: Command) async throws(CommandError) -> [UInt8] {
    let run: CommandRun = CommandRun(command)
    do {
      let output: [UInt8]? = try await withTimeLimit(command.timeout, clock: ContinuousClock()) {
        try await run.output()
      }
      guard let output else { throw run.error(.timedOut(command.timeout)) }
      return output
    } catch {
      if Task.isCancelled { throw run.error(.cancelled) }
      if (error as? SubprocessError)?.code == .executableNotFound { throw run.error(.notFound) }
      // The description of a `SubprocessError` can contain the values of variables.
      let cause: Errno = (error as? SubprocessError)?.underlyingError ?? .invalidArgument
      throw error as? CommandError ?? run.error(.notStarted("\(cause)"))
    }
  }
}

/// One run of a program.
private final class CommandRun: Sendable {
  /// How many bytes at the end of standard error are kept.
  private static let errorLimit: Int = 4096

  private let command: Command
  private let errors: Mutex<[UInt8]> = Mutex([])

  init(_ command: Command) {
    self.command = command
  }

  /// Returns the standard output of a program that exits with code 0.
  func output() async throws -> [UInt8] {
    let configuration: Configuration = try await BlockingExecutor.run { try makeConfiguration() }
    try Task.checkCancellation()
    let result: ExecutionResult<[UInt8], SequenceOutput, SequenceOutput> = try await Subprocess.run(
      configuration, input: .none, output: .sequence, error: .sequence
    ) {
      execution in
      async let end: Void? = try? readErrors(execution.standardError)
      let output: [UInt8] = try await readOutput(execution.standardOutput)
      if output.count > command.outputLimit {
        await execution.teardown(using: configuration.platformOptions.teardownSequence)
      }
      await end
      return output
    }
    await Self.endGroup(result.processIdentifier.value)
    let output: [UInt8] = result.closureResult
    if output.count > command.outputLimit { throw error(.tooMuchOutput(limit: command.outputLimit)) }
    switch result.terminationStatus {
    case .exited(0): return output
    case .exited(let code): throw error(.exited(code: code))
    case .signaled(let signal): throw error(.killed(signal: signal))
    }
  }

  /// Returns an error with the last lines of standard error, without secrets.
  func error(_ reason: CommandError.Reason) -> CommandError {
    let limit: Int = 200
    let mask: SecretMask = SecretMask(command.secrets + (command.masksArguments ? command.argumentSecrets : []))
    let text: Substring = Secret.withoutTokens(mask.apply(to: String(decoding: errors.withLock { $0 }, as: UTF8.self)))
      .trimming(while: \.isWhitespace)
    let tail: Substring = text.suffix(limit)
    let start: String.Index? = text.count > limit ? tail.firstIndex(where: \.isNewline) : nil
    return CommandError(
      program: command.program, reason: reason, stderrTail: tail[(start ?? tail.startIndex)...].excerpt())
  }

  /// Reads until the output ends or exceeds its limit.
  private func readOutput(_ sequence: SubprocessOutputSequence) async throws -> [UInt8] {
    var output: [UInt8] = []
    for try await buffer in sequence {
      buffer.withUnsafeBytes { output += $0 }
      if output.count > command.outputLimit { break }
    }
    return output
  }

  private func readErrors(_ sequence: SubprocessOutputSequence) async throws {
    for try await buffer in sequence {
      let bytes: [UInt8] = buffer.withUnsafeBytes { Array($0.suffix(Self.errorLimit)) }
      errors.withLock { $0 = ($0 + bytes).suffix(Self.errorLimit) }
      try Task.checkCancellation()
    }
  }

  /// Finds the program, which may block.
  private func makeConfiguration() throws(CommandError) -> Configuration {
    var options: PlatformOptions = PlatformOptions()
    options.processGroupID = 0
    // The second step is for a program that has left its group.
    options.teardownSequence = [true, false].map {
      .send(signal: .kill, toProcessGroup: $0, allowedDurationToNextStep: .zero)
    }
    // Subprocess refuses to start a program with a variable such as 3SCALE_PORT, which Kubernetes may set.
    var variables: [Subprocess.Environment.Key: String] = [:]
    for (name, value) in command.environment where name.prefixMatch(of: /[0-9]/) == nil {
      variables[Subprocess.Environment.Key(stringLiteral: name)] = value
    }
    return Configuration(
      executable: .path(FilePath(try path())),
      arguments: Arguments(executablePathOverride: command.program, remainingValues: command.arguments),
      environment: .custom(variables), platformOptions: options)
  }

  /// Returns the path of the program. The search of Subprocess would report one that the user may not run as missing.
  /// Relative folders in PATH are skipped, because they depend on the working directory.
  private func path() throws(CommandError) -> String {
    let folders: [Substring] = (command.environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin").split(separator: ":")
    let inFolders: [String] = folders.filter { $0.hasPrefix("/") }.map { "\($0)/\(command.program)" }
    var reason: CommandError.Reason = .notFound
    for path in command.program.contains("/") ? [command.program] : inFolders {
      // All programs start on one thread of Subprocess. If a mount hangs, this call should wait instead of that thread.
      try? FileDescriptor.open(path, .readOnly, options: [.nonBlocking, .closeOnExec]).close()
      var status: stat = stat()
      let exists: Bool = stat(path, &status) == 0
      if exists, status.st_mode & S_IFMT == S_IFREG, access(path, X_OK) == 0 { return path }
      if exists || errno == EACCES { reason = .denied }
    }
    throw error(reason)
  }

  /// Kills the processes that a program has left in its group.
  private static func endGroup(_ id: pid_t) async {
    // The first process of a container inherits them, and keeps them as zombies until it waits for them.
    guard kill(-id, SIGKILL) == 0, waitpid(-id, nil, WNOHANG) >= 0 else { return }
    _ = await DetachedThread.result { while waitpid(-id, nil, 0) > 0 || errno == EINTR {} }
  }
}
