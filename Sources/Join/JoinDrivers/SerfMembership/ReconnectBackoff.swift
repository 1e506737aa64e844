internal import JoinPrimitives

/// The waits between connections to the agent.
struct ReconnectBackoff: Sendable {
  private static let minimum = Duration.milliseconds(500)
  private static let maximum = Duration.seconds(15)
  private static let minimumDenied = Duration.seconds(15)
  private static let maximumDenied = Duration.seconds(300)

  private var generator: SeededGenerator
  private var last = ReconnectBackoff.minimum
  private var nextDenied = ReconnectBackoff.minimumDenied

  init(generator: SeededGenerator) {
    self.generator = generator
  }

  /// Returns a random wait of 0.5 to 15 s. After a refused key, the waits double from 15 s to 5 minutes.
  mutating func next(isDenied: Bool) -> Duration {
    if isDenied {
      let middle = nextDenied
      nextDenied = min(Self.maximumDenied, middle * 2)
      return generator.duration(from: middle * 0.9, to: middle * 1.1)
    }
    last = min(Self.maximum, generator.duration(from: Self.minimum, to: last * 3))
    return last
  }

  /// Starts again after a successful connection.
  mutating func reset() {
    last = Self.minimum
    nextDenied = Self.minimumDenied
  }
}
