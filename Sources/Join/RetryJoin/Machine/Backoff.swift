package import JoinPrimitives

/// The waits between attempts.
///
/// They are decorrelated jitter: each wait is random between 1 s and three times the last one, and never longer than
/// the retry interval. Within the first minute, they settle at the interval, since short ones would cost the cloud
/// lookups for ever. Without this ramp, each wait is the interval, plus or minus a tenth.
package struct Backoff: Sendable, Equatable {
  private static let floor = Duration.seconds(1)
  /// The sum of the waits at which the ramp ends. The attempts take some time too.
  private static let rampTime: Duration = .seconds(45)

  private let interval: Duration
  private let isRamping: Bool
  private var last = Backoff.floor
  private var total: Duration = .zero

  /// Creates waits.
  package init(interval: Duration, isRamping: Bool) {
    self.interval = interval
    self.isRamping = isRamping
  }

  init(_ configuration: RetryJoinConfiguration) {
    // A ramp would use up a limited number of attempts within seconds.
    self.init(interval: configuration.interval, isRamping: configuration.maxAttempts == 0)
  }

  /// Returns the next wait.
  package mutating func next(using random: inout SeededGenerator) -> Duration {
    guard isRamping else { return Self.spread(interval, using: &random) }
    guard total < Self.rampTime else { return random.duration(from: interval * 0.95, to: interval) }
    let wait = min(interval, random.duration(from: Self.floor, to: last * 3))
    last = max(wait, Self.floor)
    total += wait
    return wait
  }

  /// Starts the ramp again, after a join.
  package mutating func reset() {
    last = Self.floor
    total = .zero
  }

  /// Returns a random wait that differs from this one by up to a tenth, so that nodes that started together drift
  /// apart.
  package static func spread(_ wait: Duration, using random: inout SeededGenerator) -> Duration {
    random.duration(from: wait * 0.9, to: wait * 1.1)
  }

  /// Returns a random delay for something that all members of a cluster do for the same reason. Without it, they would
  /// all ask the same cloud at once.
  static func stagger(among members: Int, using random: inout SeededGenerator) -> Duration {
    random.duration(from: .zero, to: min(.seconds(30), .milliseconds(10) * members))
  }
}
