import JoinDiscovery
import JoinPrimitives

/// Tracks the consecutive failed lookups of one entry, called an *outage*, and the retries of that entry.
///
/// In a large cluster, a node's next rejoin check may be days away. So a few nodes retry a failed entry to learn
/// whether the failure persists. `LookupBudget` chooses these nodes, the *sentinels*. A retry dials no seeds, and looks
/// up no other entry.
struct LookupRetry<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  enum State: Sendable, Equatable {
    case idle
    /// The last lookup failed, or was skipped because of a `Hold`. If no outage is recorded, a retry follows only after
    /// a reload.
    case failed
    case planned
    case running
    /// A retry has succeeded, so the outage is over. A rejoin check must now make up for the check that failed.
    case succeeded
  }

  private struct Outage: Sendable {
    let start: Instant
    /// The time from the first failure to the last.
    let length: Duration
    let lastError: DiscoveryError

    /// The time between two retries. It is short for the first two minutes, so that the end of a brief outage is
    /// noticed soon.
    var pause: Duration { length < .seconds(120) ? .seconds(15) : min(length / 2, .seconds(120)) }
  }

  var state: State = .idle
  /// Whether any lookup of this entry has succeeded, including lookups before a reload.
  private(set) var hasEverAnswered: Bool = false
  private var outage: Outage?
  /// The number of failures that remain before this node leaves the retries of a new entry to the sentinels (see
  /// `LookupBudget`). Every node retries a new entry at first, because the sentinels may not have that entry.
  private var firstTries: Int = 3

  var isPlanned: Bool { state == .planned }
  var needsPlan: Bool { outage != nil && !isPlanned }
  /// Whether `forgetOutage` would change anything.
  var remembersFailure: Bool { outage != nil || state != .idle }
  /// Whether the entry has an outage that this node should retry only if it is a sentinel (see `LookupBudget`).
  var isForSentinels: Bool { outage != nil && (hasEverAnswered || firstTries == 0) }

  /// The last error of an outage.
  var error: DiscoveryError? { outage?.lastError }
  /// Whether the outage has lasted long enough to be a problem. The passing of time is not enough: a lookup must have
  /// failed at least a minute after the first failure.
  var isLasting: Bool { outage?.length ?? .zero >= .seconds(60) }

  /// Returns whether the outage has lasted long enough to be named as the reason why this node has not joined.
  ///
  /// The threshold is 45 s, so that the reason is known when the missing join is reported after 60 s.
  func explainsMissingJoin(at now: Instant) -> Bool {
    outage.map { $0.start.duration(to: now) >= .seconds(45) } ?? false
  }

  mutating func recordFailure(_ error: DiscoveryError, at now: Instant) {
    let start = outage?.start ?? now
    outage = Outage(start: start, length: start.duration(to: now), lastError: error)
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

  /// Forgets the outage, because this node stops retrying and so would not notice when the outage ends. A retry that is
  /// already planned still runs.
  mutating func leaveToOthers() { outage = nil }

  /// Marks a retry as planned, and returns the time until that retry.
  mutating func plan(using random: inout SeededGenerator) -> Duration {
    state = .planned
    return Backoff.spread(outage?.pause ?? .zero, using: &random)
  }

  /// Returns the retry state that the entry has after a reload. A failed entry is retried early, because the reload may
  /// bring new secrets.
  func afterReload() -> LookupRetry {
    var copy = self
    copy.state = outage == nil && [.idle, .succeeded].contains(state) ? .idle : .planned
    return copy
  }
}
