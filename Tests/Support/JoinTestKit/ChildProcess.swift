internal import Glibc
internal import JoinPrimitives
package import LocalSystem
internal import NIOCore
internal import NIOPosix

/// A program that a test has started with `withChildProcess`.
package final class ChildProcess: Sendable {
  fileprivate struct State {
    var output: [UInt8] = []
    var errors: [UInt8] = []
    /// The number of open pipes. There is one for standard output and one for standard error.
    var openPipeCount = 2
    var status: ExitStatus?
  }

  /// The process ID.
  package let id: Int32
  private let state = AwaitableValue(State())

  fileprivate init(id: Int32) {
    self.id = id
  }

  /// The standard output so far.
  package var output: String { String(decoding: state.current.output, as: UTF8.self) }
  /// The standard error so far.
  package var errors: String { String(decoding: state.current.errors, as: UTF8.self) }
  /// The exit status; nil while the process runs.
  package var status: ExitStatus? { state.current.status }

  /// Sends a signal if the process is still running.
  package func send(_ signal: Int32) {
    state.change { state in
      if state.status == nil { _ = kill(id, signal) }
    }
  }

  /// Waits for a line that contains `fragment` on standard output or standard error, and returns the line.
  @discardableResult
  package func waitForLine(containing fragment: String, within limit: Duration = .seconds(60)) async throws -> String {
    let purpose = "a line with '\(fragment)'"
    return try await withDeadline(limit, for: purpose, seen: { self.output + self.errors }) {
      let line = try await self.state.first { state -> String?? in
        for bytes in [state.output, state.errors] {
          // While the process runs, the text after the last line feed may be a part of a line.
          let end = state.openPipeCount == 0 ? bytes.endIndex : bytes.lastIndex(of: UInt8(ascii: "\n")) ?? 0
          let lines = String(decoding: bytes[..<end], as: UTF8.self).split(whereSeparator: \.isNewline)
          if let line = lines.first(where: { $0.contains(fragment) }) { return String(line) }
        }
        // `.some(nil)` ends the wait without a line, because no more output can come. `nil` continues the wait.
        return state.openPipeCount == 0 ? .some(nil) : nil
      }
      guard let line else { throw WaitError(purpose: purpose, seen: self.output + self.errors) }
      return line
    }
  }

  /// Waits until the process has ended and its output is complete.
  @discardableResult
  package func waitForExit(within limit: Duration = .seconds(60)) async throws -> ExitStatus {
    try await withDeadline(limit, for: "the end of process \(id)", seen: { self.output + self.errors }) {
      try await self.state.first { $0.openPipeCount == 0 ? $0.status : nil }
    }
  }

  /// Adds everything that comes from a pipe to `stream`.
  fileprivate func read(_ pipe: Int32, into stream: any WritableKeyPath<State, [UInt8]> & Sendable) async {
    defer { state.change { $0.openPipeCount -= 1 } }
    let channel = try? await NIOPipeBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .takingOwnershipOfDescriptor(input: pipe) { channel in
        channel.eventLoop.makeCompletedFuture {
          try NIOAsyncChannel<ByteBuffer, Never>(wrappingChannelSynchronously: channel)
        }
      }
    try? await channel?.executeThenClose { inbound in
      for try await buffer in inbound {
        self.state.change { $0[keyPath: stream] += buffer.readableBytesView }
      }
    }
  }

  /// Blocks until the process has ended, and records how.
  fileprivate func waitForStatus() {
    // `waitpid` releases the process ID, which the system may then give to another process. `send` must not signal that
    // one, so `waitpid` runs under the lock. It does not block, because `waitid` has waited before.
    var information = siginfo_t()
    while waitid(P_PID, id_t(id), &information, WEXITED | WNOWAIT) != 0, errno == EINTR {}
    state.change { state in
      var status: Int32 = 0
      state.status = waitpid(id, &status, 0) == id ? ExitStatus(waitStatus: status) : .code(-1)
    }
  }
}

/// Starts a program, runs `body`, and kills the program. The program gets no environment variables but those in
/// `environment`, and its standard input is empty.
package func withChildProcess<Result: Sendable>(
  _ program: String, arguments: [String] = [], environment: [String: String] = [:],
  _ body: (ChildProcess) async throws -> Result
) async throws -> Result {
  let spawned: SpawnedProcess
  do throws(SystemError) {
    let path = try SpawnedProcess.path(of: program, environment: environment)
    spawned = try SpawnedProcess(path: path, argumentZero: program, arguments: arguments, environment: environment)
  } catch {
    throw IOError(errnoCode: error.code, reason: "cannot start \(program)")
  }
  let child = ChildProcess(id: spawned.id)
  return try await withThrowingTaskGroup(of: Void.self) { group in
    group.addTask { await child.read(spawned.output, into: \.output) }
    group.addTask { await child.read(spawned.errors, into: \.errors) }
    group.addTask {
      // Cancellation does not end this wait, because the system keeps the process until `waitpid` is called.
      await withCheckedContinuation { continuation in
        DetachedThread.start {
          child.waitForStatus()
          continuation.resume()
        }
      }
    }
    defer {
      child.send(SIGKILL)
      group.cancelAll()
    }
    return try await body(child)
  }
}

/// Runs a program until it ends, and returns its exit status and output.
package func runChildProcess(
  _ program: String, arguments: [String] = [], environment: [String: String] = [:],
  within limit: Duration = .seconds(60)
) async throws -> (status: ExitStatus, output: String, errors: String) {
  try await withChildProcess(program, arguments: arguments, environment: environment) { child in
    let status = try await child.waitForExit(within: limit)
    return (status, child.output, child.errors)
  }
}
