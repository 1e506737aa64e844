import JoinPrimitives

/// The lookups of one entry that have failed in a row, and their retries.
///
/// In a large cluster, a node's next rejoin check may be days away. So the sentinels of the `LookupBudget` retry a
/// failed entry, to learn whether the failure lasts. A retry dials nothing, and involves no other entry.
struct LookupRetry<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  enum State: Sendable, Equatable {
    case idle
    /// The last lookup has failed or was held. Without an outage, only a reload causes a retry.
    case failed
    case planned(Instant)
    case running
    /// The outage has ended, and a rejoin check must make up for the one that has failed.
    case succeeded
  }

  private struct Outage: Sendable {
    let start: Instant
    /// The time from the first failure to the last.
    let length: Duration
    /// The last error, with its remedy.
    let cause: String

    /// The time between two retries. It is short for two minutes, so that the end of a short outage is noticed soon.
    var pause: Duration { length < .seconds(120) ? .seconds(15) : min(length / 2, .seconds(120)) }
  }

  var state: State = .idle
  /// Whether a lookup has succeeded, also before a reload.
  private(set) var hasEverAnswered: Bool = false
  private var outage: Outage?
  /// How often a new entry may still fail before it is left to the sentinels, which may not have it.
  private var firstTries: Int = 3

  /// The cause of an outage that is a problem. Time alone makes none: a further lookup must have failed.
  var lastingCause: String? { outage.flatMap { $0.length >= .seconds(60) ? $0.cause : nil } }

  /// Returns whether it is the cause of a missing join. That is known before the minute after which this is reported.
  func explainsMissingJoin(at now: Instant) -> Bool {
    outage.map { $0.start.duration(to: now) >= .seconds(45) } ?? false
  }

  mutating func recordFailure(_ cause: String, at now: Instant) {
    let start: Instant = outage?.start ?? now
    outage = Outage(start: start, length: start.duration(to: now), cause: cause)
    firstTries = max(firstTries - 1, 0)
    state = .failed
  }

  mutating func recordSuccess() {
    outage = nil
    hasEverAnswered = true
    state = state == .running ? .succeeded : .idle
  }

  mutating func forgetOutage() {
    outage = nil
    state = .idle
  }

  /// Forgets an outage whose end this node would not notice.
  mutating func leaveToOthers() {
    if hasEverAnswered || firstTries == 0 { outage = nil }
  }

  /// Returns the time of the next retry, which follows after the entry's `hold`; nil if none is needed.
  mutating func plan(after hold: Duration, at now: Instant, using random: inout SeededGenerator) -> Instant? {
    if case .planned(let time) = state { return time }
    guard let outage else { return nil }
    let time: Instant = now.advanced(by: hold + Backoff.spread(outage.pause, using: &random))
    state = .planned(time)
    return time
  }

  /// Returns the value for the same entry after a reload. That may bring new secrets, so an outage is retried early.
  func reloaded(retryingAt time: @autoclosure () -> Instant) -> LookupRetry {
    var copy: LookupRetry = self
    copy.state = outage == nil && [.idle, .succeeded].contains(state) ? .idle : .planned(time())
    return copy
  }
}
