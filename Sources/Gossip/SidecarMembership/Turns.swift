internal import Synchronization

/// Runs asynchronous operations one after the other, in the order of their calls.
final class Turns: Sendable {
  /// The caller whose turn it is, and then those that wait. Finishing a continuation gives its caller the turn.
  private let queue: Mutex<[(id: Int, turn: AsyncStream<Never>.Continuation)]> = Mutex([])
  private let lastID: Atomic<Int> = Atomic(0)

  /// Waits for earlier operations, and runs this one. Throws `CancellationError` if the task is cancelled before.
  func take<Value: Sendable>(_ operation: @Sendable () async throws -> Value) async throws -> Value {
    let id: Int = lastID.wrappingAdd(1, ordering: .relaxed).newValue
    let (wait, turn) = AsyncStream.makeStream(of: Never.self)
    changeQueue { $0.append((id, turn)) }
    defer { changeQueue { $0.removeAll { $0.id == id } } }
    for await _ in wait {}
    try Task.checkCancellation()
    return try await operation()
  }

  private func changeQueue(_ change: (inout [(id: Int, turn: AsyncStream<Never>.Continuation)]) -> Void) {
    let first: AsyncStream<Never>.Continuation? = queue.withLock { queue in
      change(&queue)
      return queue.first?.turn
    }
    first?.finish()
  }
}
