internal import Glibc
internal import Subprocess
internal import SystemPackage

/// How a process has ended.
package enum ExitStatus: Sendable, Equatable {
  /// It exited with this code.
  case code(Int32)
  /// A signal killed it.
  case signal(Int32)
}

/// A program that a test has started with `withChildProcess`.
package final class ChildProcess: Sendable {
  fileprivate struct State {
    var output: [UInt8] = []
    var errors: [UInt8] = []
    /// Nil until the process has ended and its output is complete.
    var status: ExitStatus?
  }

  /// The process ID.
  package let id: Int32
  fileprivate let state = AwaitableValue(State())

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

  /// Waits until an agent logs that it has joined, in an attempt or between two, and returns the line.
  @discardableResult
  package func waitForJoin(within limit: Duration = .seconds(60)) async throws -> String {
    try await waitForLine(containing: "INFO  joined ", within: limit)
  }

  /// Waits for a line that contains `fragment` on standard output or standard error, and returns the line.
  @discardableResult
  package func waitForLine(containing fragment: String, within limit: Duration = .seconds(60)) async throws -> String {
    let purpose = "a line with '\(fragment)'"
    return try await withDeadline(limit, for: purpose, seen: { self.output + self.errors }) {
      let line = try await self.state.first { state -> String?? in
        for bytes in [state.output, state.errors] {
          // While the process runs, the text after the last line feed may be a part of a line.
          let end = state.status != nil ? bytes.endIndex : bytes.lastIndex(of: UInt8(ascii: "\n")) ?? 0
          let lines = String(decoding: bytes[..<end], as: UTF8.self).split(whereSeparator: \.isNewline)
          if let line = lines.first(where: { $0.contains(fragment) }) { return String(line) }
        }
        // `.some(nil)` ends the wait without a line, because no more output can come. `nil` continues the wait.
        return state.status != nil ? .some(nil) : nil
      }
      guard let line else { throw WaitError(purpose: purpose, seen: self.output + self.errors) }
      return line
    }
  }

  /// Waits until the process has ended and its output is complete.
  @discardableResult
  package func waitForExit(within limit: Duration = .seconds(60)) async throws -> ExitStatus {
    try await withDeadline(limit, for: "the end of process \(id)", seen: { self.output + self.errors }) {
      try await self.state.first { $0.status }
    }
  }

  /// Adds everything that comes from a pipe to `stream`.
  fileprivate func read(_ pipe: SubprocessOutputSequence, into stream: any WritableKeyPath<State, [UInt8]> & Sendable)
    async throws
  {
    for try await buffer in pipe {
      state.change { state in buffer.withUnsafeBytes { state[keyPath: stream] += $0 } }
    }
  }
}

/// Starts a program, runs `body`, and kills the program. The program gets no environment variables but those in
/// `environment`, and its standard input is empty.
package func withChildProcess<Result: Sendable>(
  _ program: String, arguments: [String] = [], environment: [String: String] = [:],
  _ body: (ChildProcess) async throws -> Result
) async throws -> Result {
  var options = PlatformOptions()
  options.processGroupID = 0
  let configuration = Configuration(
    executable: program.contains("/") ? .path(FilePath(program)) : .name(program), arguments: Arguments(arguments),
    environment: .custom(
      Dictionary(uniqueKeysWithValues: environment.map { (.init(stringLiteral: $0.key), $0.value) })),
    platformOptions: options)
  let (children, started) = AsyncThrowingStream.makeStream(of: ChildProcess.self)
  return try await withThrowingTaskGroup(of: Void.self) { group in
    group.addTask {
      do {
        let result = try await run(configuration, input: .none, output: .sequence, error: .sequence) { execution in
          let child = ChildProcess(id: execution.processIdentifier.value)
          started.yield(child)
          async let errors: Void = child.read(execution.standardError, into: \.errors)
          _ = try await (child.read(execution.standardOutput, into: \.output), errors)
          return child
        }
        result.closureResult.state.change { state in
          switch result.terminationStatus {
          case .exited(let code): state.status = .code(code)
          case .signaled(let signal): state.status = .signal(signal)
          }
        }
      } catch {
        started.finish(throwing: error)
      }
    }
    // Cancellation kills the program.
    defer { group.cancelAll() }
    guard let child = try await children.first(where: { _ in true }) else { throw CancellationError() }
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
