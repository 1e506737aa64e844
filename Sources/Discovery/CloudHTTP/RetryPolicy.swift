import JoinDiscovery
import JoinPrimitives
import Synchronization

/// The number of attempts for a request within one lookup, and the delays between them.
package struct RetryPolicy: Sendable, Equatable {
  /// The maximum number of attempts, including the first.
  package var attempts: Int
  /// The maximum random delay before the second attempt. It doubles for each further attempt.
  package var baseDelay: Duration
  /// The maximum random delay before any attempt.
  package var delayLimit: Duration
  /// The longest `Retry-After` to wait for, in addition to the random delay. If the service asks for more, the request
  /// is not repeated.
  package var retryAfterLimit: Duration
  /// The seed for random delays, for tests.
  package var jitterSeed: UInt64?
  /// Whether to repeat a request that got no response. False for services that may not exist.
  package var repeatsUnansweredRequests: Bool
  /// Whether to repeat a request that has used up its time. False if the lookup needs the rest for other requests.
  package var repeatsStalledRequests: Bool

  /// Creates a policy.
  package init(
    attempts: Int = 3, baseDelay: Duration = .seconds(1), delayLimit: Duration = .seconds(20),
    retryAfterLimit: Duration = .seconds(10), jitterSeed: UInt64? = nil, repeatsUnansweredRequests: Bool = true,
    repeatsStalledRequests: Bool = true
  ) {
    self.attempts = attempts
    self.baseDelay = baseDelay
    self.delayLimit = delayLimit
    self.retryAfterLimit = retryAfterLimit
    self.jitterSeed = jitterSeed
    self.repeatsUnansweredRequests = repeatsUnansweredRequests
    self.repeatsStalledRequests = repeatsStalledRequests
  }

  /// Three attempts.
  package static let standard = RetryPolicy()
  /// One attempt.
  package static let none = RetryPolicy(attempts: 1)
  /// Three attempts with short delays, for metadata services. A request that has used up its time is not repeated.
  package static let metadata = RetryPolicy(
    baseDelay: .milliseconds(200), delayLimit: .seconds(1), repeatsStalledRequests: false)
  /// The policy for metadata services that may not exist: like `metadata`, but a request without a response is not
  /// repeated.
  package static let metadataProbe = RetryPolicy(
    baseDelay: .milliseconds(200), delayLimit: .seconds(1), repeatsUnansweredRequests: false)

  /// Returns whether a request without a complete response is repeated.
  func repeats(after error: HTTPTransportError) -> Bool {
    error.code.isTransient && repeatsUnansweredRequests && (repeatsStalledRequests || error.cause != .stalled)
  }

  /// Returns the maximum random delay after an attempt. The first attempt has the number 1.
  func maximumDelay(after attempt: Int) -> Duration {
    // The limit of 20 doublings prevents an overflow. `delayLimit` is reached long before that.
    let doublings = min(max(attempt - 1, 0), 20)
    return min(baseDelay * (1 << doublings), delayLimit)
  }
}

/// Limits the retries of a provider, so that an overloaded service does not get many more requests than usual.
///
/// The budget starts with ten retries, which is also its maximum. Each new request adds a tenth of a retry.
final class RetryBudget: Sendable {
  private struct State {
    /// The retries that are left, in tenths.
    var tenths: Int
    var generator: SeededGenerator
  }

  /// The maximum budget, in tenths of a retry.
  private static let limit = 100

  private let state: Mutex<State>

  /// Creates a full budget. `jitterSeed` determines the random delays.
  init(jitterSeed: UInt64) {
    state = Mutex(State(tenths: Self.limit, generator: SeededGenerator(seed: jitterSeed)))
  }

  /// Adds a tenth of a retry for a new request.
  func recordRequest() {
    state.withLock { $0.tenths = min($0.tenths + 1, Self.limit) }
  }

  /// Takes one retry from the budget. Returns false if none is left.
  func takeRetry() -> Bool {
    state.withLock { state in
      guard state.tenths >= 10 else { return false }
      state.tenths -= 10
      return true
    }
  }

  /// Returns a random delay below `limit`.
  func jitter(below limit: Duration) -> Duration {
    state.withLock { $0.generator.duration(from: .zero, to: limit) }
  }
}
