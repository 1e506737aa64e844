package import JoinDiscovery
package import JoinPrimitives

/// The time for which an entry is not looked up, after an error that more requests would make worse.
///
/// That is a refused password, throttling, or any error with Retry-After. The first two double their hold each time, up
/// to a limit, until a lookup succeeds. A refused token or role has no hold, since a new one can need minutes to work.
package struct Hold<Instant: InstantProtocol>: Sendable, Equatable where Instant.Duration == Duration {
  /// The longest hold, whatever Retry-After says.
  private static var longest: Duration { .seconds(3600) }

  /// The upper limit of the last hold for throttling.
  private var throttledStep: Duration?
  /// The last hold for a password.
  private var passwordStep: Duration?
  /// Whether the current or last hold protects an account.
  private var isForPassword: Bool = false
  /// The end of that hold.
  private var until: Instant?

  /// Creates a state without a hold.
  package init() {}

  /// Returns the time until the end of the hold; nil if there is none.
  package func remaining(at now: Instant) -> Duration? {
    guard let until, until > now else { return nil }
    return now.duration(to: until)
  }

  /// Records the end of a lookup. Returns true for the first refusal of a password since a success.
  package mutating func record(_ error: DiscoveryError?, at now: Instant, using random: inout SeededGenerator) -> Bool {
    guard let error else {
      self = Hold()
      return false
    }
    let isFirstRefusal = error.mayLockAccount && passwordStep == nil
    var wait = nextWait(after: error, using: &random)
    if let requested = error.retryAfter.map({ min($0, Self.longest) }) {
      // Other nodes may have been told the same second.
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
    // Full jitter. With equal waits, nodes would return in waves, and leave the quota unused in between.
    return random.duration(from: .zero, to: step)
  }

  /// Returns the hold that ends later.
  package func later(of other: Hold) -> Hold {
    guard let until else { return other }
    return other.until.map { $0 > until } == true ? other : self
  }

  /// Returns the hold after a reload, which may bring a new password, but no new quota.
  package func afterReload() -> Hold {
    var hold = isForPassword ? Hold() : self
    hold.passwordStep = nil
    return hold
  }
}
