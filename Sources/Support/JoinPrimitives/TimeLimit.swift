/// Runs an operation for at most `limit`, then cancels it and returns nil. The operation must end soon after it is
/// cancelled. Throws the error of the operation, or `CancellationError` if the task is cancelled first.
///
/// - Parameters:
///   - discard: receives a value that the operation returns too late.
///   - onTimeout: is called before the operation is cancelled, so it can see what the operation waits for.
package func withTimeLimit<Value: Sendable>(
  _ limit: Duration, clock: any Clock<Duration>, _ operation: @escaping @Sendable () async throws -> Value,
  discard: @Sendable (Value) -> Void = { _ in }, onTimeout: () -> Void = {}
) async throws -> Value? {
  try await withThrowingTaskGroup(of: Value?.self) { group in
    group.addTask { try await operation() }
    group.addTask {
      try await clock.sleep(for: limit)
      return nil
    }
    let first = await group.nextResult() ?? .success(nil)
    if case .success(nil) = first { onTimeout() }
    group.cancelAll()
    while let late = await group.nextResult() {
      if case .success(let value?) = late { discard(value) }
    }
    return try first.get()
  }
}
