internal import JoinMembership

/// The starts of the program that the sidecar has seen. A program that crashes again and again looks well in between.
struct RecentStarts: Sendable {
  /// What a read of the program has shown. A read without an answer shows nothing, since the program may only hang.
  enum Sight: Sendable {
    /// Its port is closed.
    case absent
    case starting
    case ready
    /// It is ready, and its state shows that it has restarted since it was last ready.
    case restarted
  }

  /// The number of starts that deserves a note.
  private static let threshold: Int = 5
  /// The time within which they must happen.
  private static let window: Duration = .seconds(600)

  /// The number of all starts.
  private(set) var count: Int = 0
  private var times: [Duration] = []
  private var last: Sight?

  mutating func record(_ sight: Sight, at now: Duration) {
    switch (exchange(&last, with: sight), sight) {
    case (nil, _), (_, .absent), (.starting, _), (.ready, .ready), (.restarted, .ready): break
    case (.absent, _), (_, .starting), (_, .restarted):
      count += 1
      times = times.suffix(Self.threshold - 1) + [now]
    }
  }

  /// Returns a note if the program has started often. `subject` is its name.
  func note(about subject: @autoclosure () -> String, at now: Duration) -> Finding? {
    guard times.count == Self.threshold, now - times[0] < Self.window else { return nil }
    return Finding(
      .programRestarts, "\(subject()) has started at least five times in the last ten minutes",
      remedy: "unless you have restarted it, see its log", severity: .note)
  }
}
