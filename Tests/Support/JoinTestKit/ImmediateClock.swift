internal import Synchronization

/// A clock on which every sleep ends immediately and advances the time by its length.
package final class ImmediateClock: Clock {
  package typealias Instant = ManualClock.Instant

  private let state = Mutex((now: Instant(), sleeps: [Duration]()))

  package init() {}

  package var now: Instant { state.withLock { $0.now } }
  package var minimumResolution: Duration { .zero }
  /// The lengths of all sleeps so far.
  package var sleeps: [Duration] { state.withLock { $0.sleeps } }

  package func sleep(until deadline: Instant, tolerance: Duration?) async throws {
    try Task.checkCancellation()
    state.withLock { state in
      state.sleeps.append(state.now.duration(to: deadline))
      state.now = max(state.now, deadline)
    }
  }
}
