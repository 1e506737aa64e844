internal import Synchronization

/// A value behind a lock. Tasks can wait until it meets a condition.
package final class AwaitableValue<Value: Sendable>: Sendable {
  private typealias Continuation = @Sendable () -> Void

  private struct Waiter {
    let id: Int
    /// Returns a closure that resumes the task, or nil if the value does not meet the condition.
    let check: @Sendable (inout Value) -> Continuation?
    let cancel: Continuation
  }

  private struct State {
    var value: Value
    var waiters: [Waiter] = []
    var lastID = 0
  }

  private let state: Mutex<State>

  /// Creates an object with an initial value.
  package init(_ value: Value) {
    state = Mutex(State(value: value))
  }

  /// The current value.
  package var current: Value { state.withLock { $0.value } }

  /// Changes the value and resumes the tasks whose conditions it now meets, first the task that has waited longest.
  package func change<Result: Sendable>(_ body: (inout Value) throws -> Result) rethrows -> Result {
    let (result, continuations) = try state.withLock { state in
      let result = try body(&state.value)
      var continuations: [Continuation] = []
      state.waiters.removeAll { waiter in
        guard let continuation = waiter.check(&state.value) else { return false }
        continuations.append(continuation)
        return true
      }
      return (result, continuations)
    }
    for resume in continuations { resume() }
    return result
  }

  /// Waits until the value meets a condition. Throws `CancellationError` if the task is cancelled.
  package func waitUntil(_ condition: @escaping @Sendable (Value) -> Bool) async throws {
    try await first { condition($0) ? () : nil }
  }

  /// Waits until `match` returns a result, and returns it. `match` may also change the value. Throws
  /// `CancellationError` if the task is cancelled.
  package func first<Result: Sendable>(_ match: @escaping @Sendable (inout Value) -> Result?) async throws -> Result {
    let id = state.withLock { state in
      state.lastID += 1
      return state.lastID
    }
    return try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Result, any Error>) in
        let check: @Sendable (inout Value) -> Continuation? = { value in
          guard let result = match(&value) else { return nil }
          return { continuation.resume(returning: result) }
        }
        let cancel: Continuation = { continuation.resume(throwing: CancellationError()) }
        let resume: Continuation? = state.withLock { state in
          if Task.isCancelled { return cancel }
          if let resume = check(&state.value) { return resume }
          state.waiters.append(Waiter(id: id, check: check, cancel: cancel))
          return nil
        }
        resume?()
      }
    } onCancel: {
      let waiter = state.withLock { state in
        state.waiters.firstIndex { $0.id == id }.map { state.waiters.remove(at: $0) }
      }
      waiter?.cancel()
    }
  }
}
