/// A timer of the retry loop. If two timers are due at the same time, the timer that is declared first fires first.
package enum RetryJoinTimer: Int, Sendable, CaseIterable {
  /// Ends the short wait in which newly found seeds are collected. The collected seeds are then shuffled and dialed.
  case gather
  /// The attempt ends, even if an entry is slow.
  case attemptEnd
  /// The next attempt begins.
  case wait
  /// Entries that do not wait for the next attempt may be due.
  case entrySchedule
  /// The entries that have not answered in the first attempt are logged.
  case slowLookups
  /// A join is reported, even if further seeds are still being dialed.
  case joinReport
  /// The action `askLocal` is repeated, because some seeds have no port and the join port is still unknown.
  case localPoll
  /// `retry-deadline` has passed.
  case deadline
  /// This node counts as isolated, because the driver has listed no other live member for some time.
  case isolation
  /// The next rejoin check is due.
  case rejoinCheck
  /// Seeds that were down in the last attempt or rejoin check are probed.
  case probe
  /// Postponed seeds have waited long enough. They are dialed even if other seeds have not answered yet.
  case patience
  /// Seeds that a `JoinRule` has blocked are dialed again.
  case redial
  /// What the node remembers is written to the peers file.
  case save
  /// A joined node retries the lookups that have failed.
  case lookupRetry
  /// A member is probed to see whether it is reachable, because this node has repeatedly lost all members.
  case memberProbe
}

/// A set of scheduled timers. Each part of the state machine computes its timers from its current state.
struct Timers<Instant: InstantProtocol>: ExpressibleByDictionaryLiteral {
  private var times: [(timer: RetryJoinTimer, at: Instant)]

  /// Creates a set of timers. Timers whose time is nil are left out.
  init(dictionaryLiteral elements: (RetryJoinTimer, Instant?)...) {
    times = elements.compactMap { timer, time in time.map { (timer, $0) } }
  }

  subscript(timer: RetryJoinTimer) -> Instant? { times.first { $0.timer == timer }?.at }

  /// The timer that fires first.
  var next: (timer: RetryJoinTimer, at: Instant)? {
    times.min { ($0.at, $0.timer.rawValue) < ($1.at, $1.timer.rawValue) }
  }

  static func + (left: consuming Timers, right: Timers) -> Timers {
    left.times += right.times
    return left
  }
}
