internal import Glibc
internal import JoinPrimitives

/// Runs programs on this machine. Each of them has a thread that waits for it.
@_documentation(visibility: internal)
public struct LocalCommandRunner: CommandRunner {
  /// Creates a runner.
  public init() {}

  /// Runs a program until it ends; see `CommandRunner`.
  public func run(_ command: Command) async throws(CommandError) -> [UInt8] {
    let cancellation: WakeupPipe
    do {
      cancellation = try WakeupPipe()
    } catch {
      throw CommandError(program: command.program, reason: .notStarted(SystemError.message(error.code)))
    }
    let result = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        DetachedThread.start { continuation.resume(returning: Self.run(command, cancellation)) }
      }
    } onCancel: {
      cancellation.wakeUp()
    }
    return try result.get()
  }

  private static func run(_ command: Command, _ cancellation: WakeupPipe) -> Result<[UInt8], CommandError> {
    if cancellation.isWokenUp { return .failure(CommandError(program: command.program, reason: .cancelled)) }
    let process: SpawnedProcess
    do throws(SystemError) {
      let path = try SpawnedProcess.path(of: command.program, environment: command.environment)
      process = try SpawnedProcess(
        path: path, argumentZero: command.program, arguments: command.arguments, environment: command.environment)
    } catch {
      return .failure(CommandError(program: command.program, reason: reason(of: error)))
    }
    var watch = ProcessWatch(process, command: command, cancellation: cancellation)
    return watch.result()
  }

  private static func reason(of error: SystemError) -> CommandError.Reason {
    switch error.code {
    case ENOENT, ENOTDIR: .notFound
    case EACCES, EPERM: .denied
    default: .notStarted(SystemError.message(error.code))
    }
  }
}
