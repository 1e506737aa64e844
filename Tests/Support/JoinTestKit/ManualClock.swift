/// A clock whose time advances only when a test says so.
///
/// A typical test starts the code under test, waits for its sleep with `nextSleep()`, checks the length, and ends the
/// sleep with `advance(by:)`.
package final class ManualClock: Clock {
  /// A point in time on a `ManualClock` or an `ImmediateClock`.
  package struct Instant: InstantProtocol {
    /// The time since the clock was created.
    package let offset: Duration

    /// Creates a point in time, by default the creation of the clock.
    package init(offset: Duration = .zero) {
      self.offset = offset
    }

    package func advanced(by duration: Duration) -> Instant { Instant(offset: offset + duration) }
    package func duration(to other: Instant) -> Duration { other.offset - offset }
    package static func < (left: Instant, right: Instant) -> Bool { left.offset < right.offset }
  }

  private struct Sleep {
    let id: Int
    let deadline: Instant
    let length: Duration
    /// Whether `nextSleep()` has returned it.
    var isReported = false
  }

  private struct State {
    var now = Instant()
    var sleeps: [Sleep] = []
    var lastID = 0

    mutating func advance(by duration: Duration) {
      now = now.advanced(by: duration)
      sleeps.removeAll { [now] in $0.deadline <= now }
    }
  }

  private let state = AwaitableValue(State())

  package init() {}

  package var now: Instant { state.current.now }
  package var minimumResolution: Duration { .zero }

  /// Waits until a test has advanced the clock to `deadline`. Throws `CancellationError` if the task is cancelled.
  package func sleep(until deadline: Instant, tolerance: Duration? = nil) async throws {
    try Task.checkCancellation()
    let id = state.change { state in
      state.lastID += 1
      let length = state.now.duration(to: deadline)
      if length > .zero { state.sleeps.append(Sleep(id: state.lastID, deadline: deadline, length: length)) }
      return state.lastID
    }
    defer { state.change { state in state.sleeps.removeAll { $0.id == id } } }
    try await state.waitUntil { $0.now >= deadline }
  }

  /// Advances the clock, and ends all sleeps whose deadline has come. Does not wait for the tasks that slept.
  package func advance(by duration: Duration) {
    state.change { $0.advance(by: duration) }
  }

  /// Returns the length of the next sleep, and waits for it if necessary. Skips sleeps that have already ended, and
  /// returns each sleep only once.
  package func nextSleep() async throws -> Duration {
    try await state.first { state in
      guard let index = state.sleeps.firstIndex(where: { !$0.isReported }) else { return nil }
      state.sleeps[index].isReported = true
      return state.sleeps[index].length
    }
  }

  /// Waits until at least `count` tasks sleep.
  package func waitForSleepers(count: Int) async throws {
    try await state.waitUntil { $0.sleeps.count >= count }
  }

  /// The number of tasks that sleep now.
  package var sleeperCount: Int { state.current.sleeps.count }

  /// Waits until a task sleeps, advances the clock to the earliest deadline, and returns by how much.
  @discardableResult
  package func advanceToNextDeadline() async throws -> Duration {
    try await waitForSleepers(count: 1)
    return state.change { state in
      guard let deadline = state.sleeps.map(\.deadline).min() else { return .zero }
      let duration = state.now.duration(to: deadline)
      state.advance(by: duration)
      return duration
    }
  }
}
