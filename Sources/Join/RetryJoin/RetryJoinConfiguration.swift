/// The intervals and limits of the retry loop.
package struct RetryJoinConfiguration: Sendable, Equatable {
  /// What the loop does when `maxAttempts` or `deadline` is reached before the first join.
  package enum ExhaustedPolicy: String, Sendable, CaseIterable {
    /// The service ends with `RetryJoinExhausted`.
    case exit
    /// The loop goes on, at ten times the interval.
    case `continue`
    /// The loop makes no lookups until a reload or a manual join.
    case standalone
  }

  /// The usual wait between two attempts; the first waits may be shorter. The interval is also the maximum time that an
  /// attempt waits for slow entries. The minimum value is 100 ms.
  var interval: Duration {
    didSet { interval = max(interval, Self.shortestInterval) }
  }
  /// The maximum number of failed attempts before the first join; 0 for no limit.
  var maxAttempts: Int
  /// The time within which the first join must succeed; zero for no limit.
  package var deadline: Duration
  /// The interval of rejoin checks, in which a joined node looks up its entries again; zero turns the checks off. About
  /// eight nodes of a cluster take part in each check.
  var rejoinInterval: Duration
  /// What the loop does when `maxAttempts` or `deadline` is reached.
  var onExhausted: ExhaustedPolicy
  /// Whether the node makes only one attempt, as it does for the option `join`. A failure of that attempt is only
  /// logged as a warning.
  var isOneShot = false
  /// Whether the node may follow new servers although its lost servers may still run.
  package var followsWithoutEvidence: Bool = false

  private static let shortestInterval = Duration.milliseconds(100)

  /// Creates a configuration.
  package init(
    interval: Duration = .seconds(30), maxAttempts: Int = 0, deadline: Duration = .zero,
    onExhausted: ExhaustedPolicy = .exit, rejoinInterval: Duration = .seconds(900)
  ) {
    self.interval = max(interval, Self.shortestInterval)
    self.maxAttempts = max(maxAttempts, 0)
    self.deadline = max(deadline, .zero)
    self.onExhausted = onExhausted
    self.rejoinInterval = max(rejoinInterval, .zero)
  }

  /// Returns the configuration of a single attempt.
  package static func oneShot(timeout: Duration = .seconds(30)) -> RetryJoinConfiguration {
    var configuration = RetryJoinConfiguration(interval: timeout, maxAttempts: 1, onExhausted: .standalone)
    configuration.isOneShot = true
    return configuration
  }
}
