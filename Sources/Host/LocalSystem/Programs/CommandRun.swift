internal import CGlibc
internal import Dispatch
internal import Glibc
internal import JoinPrimitives
internal import Synchronization

/// One run of a command. It has a thread of its own, because the start can hang on a mount.
final class CommandRun: Sendable {
  enum Failure: Error {
    case program(CommandError.Reason)
    case fault(Explanation)
    case shortage(Shortage)
  }

  private enum Phase {
    case idle
    case starting(thread: pid_t)
    case running(process: pid_t)
  }

  private struct State {
    var phase: Phase = .idle
    var isKilled: Bool = false
    var errors: [UInt8] = []
    var caller: CheckedContinuation<Result<[UInt8], Failure>, Never>?
  }

  /// How many bytes at the end of standard error are kept.
  private static let errorLimit: Int = 4096
  /// How long a caller waits for the end of a killed program. Some mounts do not even release a killed process.
  private static let killTimeout: DispatchTimeInterval = .seconds(1)
  /// How many such runs of one program may remain. More would in time use up the turns of all programs.
  private static var stuckLimit: Int { min(4, Share.programs.limit / 2) }
  /// The runs that have a thread; nil after `killAll`.
  private static let active = Mutex<[CommandRun]?>([])

  private let command: Command
  private let state = Mutex(State())

  init(_ command: Command) {
    self.command = command
  }

  /// The end of standard error so far.
  var errors: [UInt8] { state.withLock { $0.errors } }

  private var isStuck: Bool { state.withLock { $0.isKilled && $0.caller == nil } }

  static func killAll() {
    // The lock keeps a second caller from ending the process before all programs are killed.
    active.withLock { for run in $0.take() ?? [] { run.kill() } }
  }

  /// Returns the standard output of a program that exits with code 0. Cancellation kills the program.
  func result(in turn: Turns.Turn) async -> Result<[UInt8], Failure> {
    await withTaskCancellationHandler {
      await withCheckedContinuation { caller in
        state.withLock { $0.caller = caller }
        do throws(Failure) { try start(in: turn) } catch { finish(with: .failure(error)) }
      }
    } onCancel: {
      kill()
      DispatchQueue.global().asyncAfter(deadline: .now() + Self.killTimeout) { [weak self] in
        // The first try may have come just before the process existed.
        self?.kill()
        self?.finish(with: .failure(.program(.cancelled)))
      }
    }
  }

  private func start(in turn: Turns.Turn) throws(Failure) {
    try Self.active.withLock { active throws(Failure) in
      guard let stuckCount = active?.count(where: { $0.command.program == command.program && $0.isStuck }) else {
        throw .program(.cancelled)
      }
      guard stuckCount < Self.stuckLimit else {
        throw .program(.notStarted("an earlier run still hangs on a disk or file server"))
      }
      do throws(Shortage) {
        try DetachedThread.start { [self] in
          let result = Result { () throws(Failure) in try output() }
          Self.active.withLock { $0?.removeAll { $0 === self } }
          withExtendedLifetime(turn) { finish(with: result) }
        }
      } catch {
        throw .shortage(error)
      }
      active?.append(self)
    }
  }

  private func finish(with result: Result<[UInt8], Failure>) {
    // The process is ending. A caller would report the kill as a failed lookup, and exit first, with its own code.
    guard Self.active.withLock({ $0 != nil }) else { return }
    state.withLock { $0.caller.take() }?.resume(returning: result)
  }

  /// Kills the program and its group. The lock keeps the process from being reaped, so its number is still its own.
  private func kill() {
    state.withLock { state in
      state.isKilled = true
      switch state.phase {
      case .idle: break
      case .starting(let thread): SpawnedProcess.killStart(on: thread)
      case .running(let process): SpawnedProcess.kill(process)
      }
    }
  }

  /// Enters a phase. Returns false if the run has been killed.
  @discardableResult
  private func enter(_ phase: Phase) -> Bool {
    state.withLock { state in
      state.phase = phase
      return !state.isKilled
    }
  }

  /// Blocks until the program has ended.
  private func output() throws(Failure) -> [UInt8] {
    defer { enter(.idle) }
    guard enter(.starting(thread: gettid())) else { throw .program(.cancelled) }
    let process = try SpawnedProcess(command)
    if !enter(.running(process: process.id)) { kill() }
    var output: [UInt8] = []
    let hasEnded: Bool = process.readUntilExit { bytes in
      if output.count <= command.outputLimit { output += bytes }
      if output.count > command.outputLimit { kill() }
    } errors: { bytes in
      state.withLock { $0.errors = ($0.errors + bytes.suffix(Self.errorLimit)).suffix(Self.errorLimit) }
    }
    enter(.idle)
    let failure: CommandError.Reason? = process.reap()
    if output.count > command.outputLimit { throw .program(.tooMuchOutput(limit: command.outputLimit)) }
    guard hasEnded else { throw .fault(ProgramFault.needsTerminal) }
    if case .exited? = failure, let fault = ProgramFault.find(in: process.path, errors: errors) { throw .fault(fault) }
    if let failure { throw .program(failure) }
    return output
  }
}
