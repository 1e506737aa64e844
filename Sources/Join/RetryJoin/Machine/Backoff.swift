import JoinPrimitives

/// Computes the waits between attempts.
///
/// The waits ramp up with decorrelated jitter: each wait is a random time between 1 s and three times the previous
/// wait, and never exceeds the retry interval. After about a minute, the waits stay close to the interval, because
/// short waits would keep up a high rate of cloud lookups forever.
///
/// If the ramp is turned off, each wait is the interval plus or minus 10%.
struct Backoff: Sendable, Equatable {
  private static let floor = Duration.seconds(1)
  /// The ramp ends once the waits add up to this time. It is less than a minute because the attempts take time too.
  private static let rampTime: Duration = .seconds(45)

  private let interval: Duration
  private let isRamping: Bool
  private var last = Backoff.floor
  private var total: Duration = .zero

  /// Creates a backoff. If `isRamping` is true, the waits start short and grow toward `interval`.
  init(interval: Duration, isRamping: Bool) {
    self.interval = interval
    self.isRamping = isRamping
  }

  init(_ configuration: RetryJoinConfiguration) {
    // If the number of attempts is limited, do not ramp up. The short waits would use up all attempts within seconds.
    self.init(interval: configuration.interval, isRamping: configuration.maxAttempts == 0)
  }

  /// Returns the next wait.
  mutating func next(using random: inout SeededGenerator) -> Duration {
    guard isRamping else { return Self.spread(interval, using: &random) }
    guard total < Self.rampTime else { return random.duration(from: interval * 0.95, to: interval) }
    let wait = min(interval, random.duration(from: Self.floor, to: last * 3))
    last = max(wait, Self.floor)
    total += wait
    return wait
  }

  /// Starts the ramp again.
  mutating func reset() {
    last = Self.floor
    total = .zero
  }

  /// Returns a random duration within 10% of `wait`, so that nodes that started together drift apart.
  static func spread(_ wait: Duration, using random: inout SeededGenerator) -> Duration {
    random.duration(from: wait * 0.9, to: wait * 1.1)
  }

  /// Returns a random delay of up to 10 ms per member, and at most 30 s.
  ///
  /// Use the delay when all members of a cluster react to the same event. Otherwise, they would all query the same
  /// cloud API at once.
  static func stagger(among members: Int, using random: inout SeededGenerator) -> Duration {
    random.duration(from: .zero, to: min(.seconds(30), .milliseconds(10) * members))
  }
}
