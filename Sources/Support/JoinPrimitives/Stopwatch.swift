/// Measures elapsed time on any clock.
package struct Stopwatch: Sendable {
  private let readElapsed: @Sendable () -> Duration

  private init<C: Clock<Duration>>(_ clock: C) {
    let start = clock.now
    readElapsed = { start.duration(to: clock.now) }
  }

  /// The time since the start.
  package var elapsed: Duration { readElapsed() }

  /// Returns a stopwatch that starts now.
  package static func start(_ clock: any Clock<Duration>) -> Stopwatch { Stopwatch(clock) }
}
