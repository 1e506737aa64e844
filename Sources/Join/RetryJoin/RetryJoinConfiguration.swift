/// The intervals and limits of the retry loop.
@_documentation(visibility: internal)
public struct RetryJoinConfiguration: Sendable, Equatable {
  /// The action when `maxAttempts` or `deadline` is reached before the first join.
  public enum ExhaustedPolicy: String, Sendable, CaseIterable {
    /// The service ends with `RetryJoinExhausted`.
    case exit
    /// The loop goes on, at ten times the interval.
    case `continue`
    /// The loop looks nothing up until a reload or a manual join.
    case standalone
  }

  /// The longest usual wait between two attempts, and the longest time that an attempt waits for slow entries. At least
  /// 100 ms.
  public var interval: Duration {
    didSet { interval = max(interval, Self.shortestInterval) }
  }
  /// The number of attempts that may fail before the first join; 0 for no limit.
  public var maxAttempts: Int
  /// The time within which the first join must succeed; zero for no limit.
  public var deadline: Duration
  /// The interval of rejoin checks, in which about eight nodes of a cluster take part; zero for none.
  public var rejoinInterval: Duration
  /// The action when `maxAttempts` or `deadline` is reached.
  public var onExhausted: ExhaustedPolicy
  /// Whether there is only one attempt, and its failure is only a warning, as for the option `join`.
  public var isOneShot = false

  private static let shortestInterval = Duration.milliseconds(100)

  /// Creates a configuration.
  public init(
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
  public static func oneShot(timeout: Duration = .seconds(30)) -> RetryJoinConfiguration {
    var configuration = RetryJoinConfiguration(interval: timeout, maxAttempts: 1, onExhausted: .standalone)
    configuration.isOneShot = true
    return configuration
  }
}
