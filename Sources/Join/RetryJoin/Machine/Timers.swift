/// A timer of the retry loop. Of two that are due together, the earlier case fires first.
package enum RetryJoinTimer: Int, Sendable, CaseIterable {
  /// Seeds that were found at the same time are dialed together, in one random order.
  case gather
  /// The attempt ends, even if an entry is slow.
  case attemptEnd
  /// The next attempt begins.
  case wait
  /// A join is reported, even if further seeds are still being dialed.
  case joinReport
  /// `askLocal` is repeated, since seeds still lack the join port.
  case localPoll
  /// `retry-deadline` has passed.
  case deadline
  /// No other live member has been listed for some time.
  case isolation
  /// The next rejoin check is due.
  case rejoinCheck
  /// Seeds that were down in the last attempt or rejoin check are probed.
  case probe
  /// Postponed seeds are dialed, even if others have not been read yet.
  case patience
  /// Blocked seeds are dialed again.
  case redial
  /// The memory is written to the peers file.
  case save
  /// A joined node looks up the entries again that have failed.
  case lookupRetry
  /// A member is probed, since all were lost repeatedly.
  case memberProbe
}

/// The timers that are set. Each part of the state machine derives its own from its state.
struct Timers<Instant: InstantProtocol>: ExpressibleByDictionaryLiteral {
  private var times: [(timer: RetryJoinTimer, at: Instant)]

  /// Creates the timers whose time is not nil.
  init(dictionaryLiteral elements: (RetryJoinTimer, Instant?)...) {
    times = elements.compactMap { timer, time in time.map { (timer, $0) } }
  }

  subscript(timer: RetryJoinTimer) -> Instant? { times.first { $0.timer == timer }?.at }

  /// The one that fires first.
  var next: (timer: RetryJoinTimer, at: Instant)? {
    times.min { ($0.at, $0.timer.rawValue) < ($1.at, $1.timer.rawValue) }
  }

  static func + (left: consuming Timers, right: Timers) -> Timers {
    left.times += right.times
    return left
  }
}
