package import JoinDiscovery

/// The time for which an entry is not looked up, after an error that more requests would make worse.
///
/// Without Retry-After, each hold is twice as long as the last one for the same reason, up to a limit, until a lookup
/// succeeds. A refused token or role first gets a few short holds, because a new one takes up to 30 s to become valid.
package struct Hold<Instant: InstantProtocol>: Sendable, Equatable where Instant.Duration == Duration {
  private enum Reason: Sendable, Equatable {
    /// The service has asked for fewer requests. A reload does not shorten this hold.
    case throttled
    /// The credentials were refused. A reload ends this hold.
    case refused
  }

  /// The longest hold, whatever Retry-After says.
  private static var longestRequested: Duration { .seconds(3600) }
  /// The holds after the first refusals of a token or role.
  private static var shortRefusals: [Duration] { [.seconds(5), .seconds(10), .seconds(15), .seconds(20)] }
  /// The time after the first refusal in which holds are short.
  private static var shortRefusalTime: Duration { .seconds(60) }

  private var throttledStep: Duration?
  /// The last long hold for a refusal.
  private var refusedStep: Duration?
  private var firstRefusal: Instant?
  private var shortRefusalCount = 0
  /// The reason for the current or last hold.
  private var reason: Reason?
  /// The end of that hold.
  private var until: Instant?

  /// Creates a state without a hold.
  package init() {}

  /// Returns the time until the end of the hold; nil if there is none.
  package func remaining(at now: Instant) -> Duration? {
    guard let until, until > now else { return nil }
    return now.duration(to: until)
  }

  /// Records the end of a lookup. Returns true for the first long hold for a refusal since a success.
  package mutating func record(_ error: DiscoveryError?, at now: Instant) -> Bool {
    guard let error else {
      self = Hold()
      return false
    }
    let wasRefused = refusedStep != nil
    switch error.code {
    case .denied:
      let step = nextRefusalStep(mayLockAccount: error.mayLockAccount, at: now)
      hold(.refused, for: max(step, error.retryAfter ?? .zero), from: now)
    case .throttled where error.retryAfter == nil:
      let step = min(throttledStep.map { $0 * 2 } ?? .seconds(5), .seconds(300))
      throttledStep = step
      hold(.throttled, for: step, from: now)
    case .throttled, .configuration, .noCredentials, .unreachable, .proxy, .timedOut, .cancelled, .badResponse,
      .serverFault:
      if let wait = error.retryAfter { hold(.throttled, for: wait, from: now) }
    }
    return refusedStep != nil && !wasRefused
  }

  private mutating func nextRefusalStep(mayLockAccount: Bool, at now: Instant) -> Duration {
    let first = firstRefusal ?? now
    firstRefusal = first
    if !mayLockAccount, refusedStep == nil, first.duration(to: now) < Self.shortRefusalTime,
      let step = Self.shortRefusals.dropFirst(shortRefusalCount).first
    {
      shortRefusalCount += 1
      return step
    }
    let step = min(refusedStep.map { $0 * 2 } ?? .seconds(300), .seconds(1800))
    refusedStep = step
    return step
  }

  private mutating func hold(_ reason: Reason, for wait: Duration, from now: Instant) {
    self.reason = reason
    until = now.advanced(by: min(max(wait, .zero), Self.longestRequested))
  }

  /// Returns the hold that ends later.
  package func later(of other: Hold) -> Hold {
    guard let until else { return other }
    return other.until.map { $0 > until } == true ? other : self
  }

  /// Returns the hold after a reload.
  package func afterReload() -> Hold {
    reason == .throttled ? self : Hold()
  }
}
