internal import Glibc
internal import JoinPrimitives
internal import Synchronization

/// Wakes a thread that waits in `poll`, once and for good.
final class WakeupPipe: Sendable {
  /// Becomes readable with `wakeUp()`, and remains so, because the pipe is never read.
  let readEnd: Int32
  private let writeEnd: Int32
  private let state = Atomic(false)

  init() throws(SystemError) {
    (readEnd, writeEnd) = try SpawnedProcess.pipe()
  }

  deinit {
    _ = close(readEnd)
    _ = close(writeEnd)
  }

  var isWokenUp: Bool { state.load(ordering: .acquiring) }

  func wakeUp() {
    state.store(true, ordering: .releasing)
    _ = write(writeEnd, "!", 1)
  }
}

/// Waits on the calling thread until a process ends, and collects its output. Kills the process when it exceeds a limit
/// or is cancelled.
struct ProcessWatch {
  /// The maximum size of `stderrTail`, in bytes.
  private static let stderrLimit = 4096
  /// How often to check whether the process has ended, in milliseconds. Waiting for the end of its output is not
  /// enough, because its children may keep it open.
  private static let checkInterval: Int32 = 20

  private let process: SpawnedProcess
  private let command: Command
  private let cancellation: WakeupPipe
  private let start: Duration
  private var output: [UInt8] = []
  private var stderrTail: [UInt8] = []
  private var isOutputOpen = true
  private var isStderrOpen = true

  init(_ process: SpawnedProcess, command: Command, cancellation: WakeupPipe) {
    self.process = process
    self.command = command
    self.cancellation = cancellation
    start = Self.now
    for descriptor in [process.output, process.errors] { _ = fcntl(descriptor, F_SETFL, O_NONBLOCK) }
  }

  /// The output of a process that exits with code 0. Closes its descriptors.
  mutating func result() -> Result<[UInt8], CommandError> {
    defer {
      _ = close(process.output)
      _ = close(process.errors)
    }
    guard let reason = waitForFailure() else { return .success(output) }
    return .failure(CommandError(program: command.program, reason: reason, stderrTail: stderrExcerpt))
  }

  /// Waits for the end of the process; nil if it succeeds.
  private mutating func waitForFailure() -> CommandError.Reason? {
    while true {
      if cancellation.isWokenUp { return kill(because: .cancelled) }
      if Self.now - start >= command.timeout { return kill(because: .timedOut(command.timeout)) }
      let status = exitStatus()
      readOutput()
      if output.count > command.outputLimit {
        let reason = CommandError.Reason.tooMuchOutput(limit: command.outputLimit)
        return status == nil ? kill(because: reason) : reason
      }
      switch status {
      case .code(0)?: return nil
      case .code(let code)?: return .exited(code: code)
      case .signal(let signal)?: return .killed(signal: signal)
      case nil: waitForEvent()
      }
    }
  }

  private func waitForEvent() {
    var sources = [pollfd(fd: cancellation.readEnd, events: Int16(POLLIN), revents: 0)]
    if isOutputOpen { sources.append(pollfd(fd: process.output, events: Int16(POLLIN), revents: 0)) }
    if isStderrOpen { sources.append(pollfd(fd: process.errors, events: Int16(POLLIN), revents: 0)) }
    _ = poll(&sources, nfds_t(sources.count), Self.checkInterval)
  }

  private mutating func readOutput() {
    // One byte more shows that the limit is exceeded.
    let maximumCount = command.outputLimit + 1
    isOutputOpen = isOutputOpen && Self.read(process.output) { output += $0.prefix(maximumCount - output.count) }
    isStderrOpen =
      isStderrOpen
      && Self.read(process.errors) { chunk in
        stderrTail += chunk
        stderrTail.removeFirst(max(0, stderrTail.count - Self.stderrLimit))
      }
  }

  /// Reads what is available, at most 1 MiB, so that a flood of output cannot delay the deadline. Returns false at the
  /// end of the output.
  private static func read(_ descriptor: Int32, _ handle: (ArraySlice<UInt8>) -> Void) -> Bool {
    var chunk = [UInt8](repeating: 0, count: 16384)
    for _ in 0..<64 {
      let count = chunk.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if count == 0 { return false }
      if count < 0 { return errno == EAGAIN || errno == EINTR }
      handle(chunk[..<count])
    }
    return true
  }

  /// How the process has ended; nil while it runs.
  private func exitStatus() -> ExitStatus? {
    var status: Int32 = 0
    let found = waitpid(process.id, &status, WNOHANG)
    if found == process.id { return ExitStatus(waitStatus: status) }
    // Other code has already waited for the process, so its exit code is lost.
    return found < 0 && errno == ECHILD ? .code(-1) : nil
  }

  private mutating func kill(because reason: CommandError.Reason) -> CommandError.Reason {
    process.kill()
    var status: Int32 = 0
    while waitpid(process.id, &status, 0) < 0, errno == EINTR {}
    readOutput()
    return reason
  }

  /// The last lines of standard error, without secrets.
  private var stderrExcerpt: String {
    let limit = 200
    let mask = SecretMask(command.secrets + (command.masksArguments ? command.argumentSecrets : []))
    let text = Secret.withoutTokens(mask.apply(to: String(decoding: stderrTail, as: UTF8.self)))
      .trimming(while: \.isWhitespace)
    guard text.count > limit else { return text.excerpt() }
    let tail = text.suffix(limit)
    return (tail.firstIndex(where: \.isNewline).map { tail[$0...] } ?? tail).excerpt()
  }

  private static var now: Duration {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
