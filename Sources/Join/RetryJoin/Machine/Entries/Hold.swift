import JoinDiscovery
import JoinPrimitives

/// A pause in the lookups of an entry, after an error that more requests would make worse.
///
/// Three kinds of errors cause a hold: a refused password, throttling, and any error with a Retry-After header. For a
/// refused password and for throttling, the maximum hold doubles with each error, up to a limit. A successful lookup
/// resets it. A refused token or role causes no hold, because new credentials can take minutes to start working.
struct Hold<Instant: InstantProtocol>: Sendable, Equatable where Instant.Duration == Duration {
  /// The maximum length of a hold, even if Retry-After asks for more.
  private static var longest: Duration { .seconds(3600) }

  /// The upper bound of the random length of the last hold for throttling.
  private var throttledStep: Duration?
  /// The length of the last hold for a refused password.
  private var passwordStep: Duration?
  /// Whether the current or last hold is for a refused password. Such a hold keeps the account from being locked.
  private var isForPassword: Bool = false
  /// The time at which the current or last hold ends.
  private var until: Instant?

  /// Creates a state without a hold.
  init() {}

  /// Returns the time until the end of the hold; nil if there is none.
  func remaining(at now: Instant) -> Duration? {
    guard let until, until > now else { return nil }
    return now.duration(to: until)
  }

  /// Records the end of a lookup, and starts a hold if `error` calls for it. Returns true if a password was refused for
  /// the first time since the last successful lookup or reload.
  mutating func record(_ error: DiscoveryError?, at now: Instant, using random: inout SeededGenerator) -> Bool {
    guard let error else {
      self = Hold()
      return false
    }
    let isFirstRefusal = error.mayLockAccount && passwordStep == nil
    var wait = nextWait(after: error, using: &random)
    if let requested = error.retryAfter.map({ min($0, Self.longest) }) {
      // Add jitter, because the service may have told other nodes to retry at the same moment.
      wait = max(wait, random.duration(from: requested, to: requested + max(requested / 10, .seconds(1))))
    }
    isForPassword = error.mayLockAccount
    until = now.advanced(by: min(wait, Self.longest))
    return isFirstRefusal
  }

  private mutating func nextWait(after error: DiscoveryError, using random: inout SeededGenerator) -> Duration {
    if error.mayLockAccount {
      let step = min(passwordStep.map { $0 * 2 } ?? .seconds(300), .seconds(1800))
      passwordStep = step
      return step
    }
    guard error.code == .throttled else { return .zero }
    let step = min(throttledStep.map { $0 * 2 } ?? .seconds(5), .seconds(60))
    throttledStep = step
    // Use full jitter. With equal waits, the nodes would all retry at once, and leave the API quota unused in between.
    return random.duration(from: .zero, to: step)
  }

  /// Returns the hold that ends later.
  func later(of other: Hold) -> Hold {
    guard let until else { return other }
    return other.until.map { $0 > until } == true ? other : self
  }

  /// Returns the hold that remains after a reload. A hold for a refused password ends, because the reload may bring a
  /// new password. Any other hold stays, because a reload does not restore the API quota.
  func afterReload() -> Hold {
    var hold = isForPassword ? Hold() : self
    hold.passwordStep = nil
    return hold
  }
}
