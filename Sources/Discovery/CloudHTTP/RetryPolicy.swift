import JoinDiscovery
import JoinPrimitives
import Synchronization

/// The number of attempts for a request within one lookup, and the delays between them.
package struct RetryPolicy: Sendable, Equatable {
  /// The maximum number of attempts, including the first.
  var attempts: Int = 3
  /// The maximum random delay before the second attempt. It doubles for each further attempt.
  var baseDelay: Duration = .seconds(1)
  /// Whether to repeat a request that got no response. False for services that may not exist.
  var repeatsUnansweredRequests: Bool = true
  /// Whether to repeat a request that has used up its time. False if the lookup needs the rest for other requests.
  package var repeatsStalledRequests: Bool = true

  /// The longest `Retry-After` to wait for, in addition to the random delay. If the service asks for more, the request
  /// is not repeated.
  private static let retryAfterLimit: Duration = .seconds(10)

  /// Three attempts.
  package static let standard = RetryPolicy()
  /// One attempt.
  package static let none = RetryPolicy(attempts: 1)
  /// Three attempts with short delays, for metadata services. A request that has used up its time is not repeated.
  package static let metadata = RetryPolicy(baseDelay: .milliseconds(200), repeatsStalledRequests: false)
  /// The policy for metadata services that may not exist: like `metadata`, but a request without a response is not
  /// repeated.
  package static let metadataProbe = RetryPolicy(baseDelay: .milliseconds(200), repeatsUnansweredRequests: false)

  /// Returns whether a request without a complete response is repeated.
  func repeats(after error: HTTPTransportError) -> Bool {
    error.code.isTransient && repeatsUnansweredRequests && (repeatsStalledRequests || error.cause != .stalled)
  }

  /// Returns the time to wait after an attempt, of which the first has the number 1; nil if no other one follows.
  func delay(after error: DiscoveryError, attempt: Int) -> Duration? {
    guard attempt < attempts else { return nil }
    var generator = SeededGenerator(seed: .random(in: .min ... .max))
    let jitter = generator.duration(from: .zero, to: baseDelay * (1 << (attempt - 1)))
    guard let retryAfter = error.retryAfter else { return jitter }
    return retryAfter <= Self.retryAfterLimit ? retryAfter + jitter : nil
  }
}

/// Limits the retries of a provider, so that an overloaded service does not get many more requests than usual.
///
/// The budget starts with ten retries, which is also its maximum. Each new request adds a tenth of a retry.
final class RetryBudget: Sendable {
  /// The maximum budget, in tenths of a retry.
  private static let limit: Int = 100

  /// The retries that are left, in tenths.
  private let tenths: Mutex<Int> = Mutex(RetryBudget.limit)

  /// Adds a tenth of a retry for a new request.
  func recordRequest() {
    tenths.withLock { $0 = min($0 + 1, Self.limit) }
  }

  /// Takes one retry from the budget. Returns false if none is left.
  func takeRetry() -> Bool {
    tenths.withLock { tenths in
      guard tenths >= 10 else { return false }
      tenths -= 10
      return true
    }
  }
}
