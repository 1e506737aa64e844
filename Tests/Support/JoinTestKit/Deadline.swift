/// The error of a test that waits without success.
package struct WaitError: Error, CustomStringConvertible {
  /// The event that the test waits for, for example "the end of the join".
  let purpose: String
  /// Output or state that helps to find the cause.
  let seen: String

  package var description: String { "gave up waiting for \(purpose)\(seen.isEmpty ? "" : "; seen so far:\n\(seen)")" }
}

/// Runs `operation`. If it takes longer than `limit`, cancels it and throws a `WaitError` with `purpose` and the result
/// of `seen`.
package func withDeadline<Result: Sendable>(
  _ limit: Duration = .seconds(60), for purpose: String, seen: @escaping @Sendable () -> String = { "" },
  _ operation: @escaping @Sendable () async throws -> Result
) async throws -> Result {
  try await withThrowingTaskGroup(of: Result.self) { group in
    group.addTask(operation: operation)
    group.addTask {
      // While other tests occupy all threads, each step takes longer, and so does each step of the operation.
      var remaining: Duration = limit
      while remaining > .zero {
        try await ContinuousClock().sleep(for: min(remaining, .seconds(1)))
        remaining -= .seconds(1)
      }
      throw WaitError(purpose: purpose, seen: seen())
    }
    defer { group.cancelAll() }
    guard let result = try await group.next() else { throw CancellationError() }
    return result
  }
}

/// Checks `condition` until it is true, with pauses that grow from 50 to 400 ms. This is for the state of other
/// processes, which cannot notify a test.
package func eventually(
  _ purpose: String, within limit: Duration = .seconds(60), seen: @escaping @Sendable () -> String = { "" },
  _ condition: @escaping @Sendable () async throws -> Bool
) async throws {
  try await withDeadline(limit, for: purpose, seen: seen) {
    var pause: Duration = .milliseconds(50)
    while try await !condition() {
      try await ContinuousClock().sleep(for: pause)
      pause = min(pause * 2, .milliseconds(400))
    }
  }
}

/// Waits until the task is cancelled. Fakes use it to simulate an operation that never ends.
package func suspendUntilCancelled() async {
  let cancellation = AsyncStream<Never> { _ in }
  for await _ in cancellation {}
}
