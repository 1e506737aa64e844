import JoinPrimitives

/// A node from its join until it has lost all other members.
///
/// It decides when the join is reported, when the node counts as isolated, and when a rejoin check is due. In such a
/// check, the node looks up its entries again, and joins the members that it misses.
struct JoinedNode<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  struct DueCheck: Sendable, Equatable {
    /// Whether this node takes part in any case, because perhaps no other one has its entries.
    let hasNewEntries: Bool
    /// Until when the seeds that are down are probed; nil unless the check follows the loss of a member.
    let probeEnd: Instant?
  }

  private enum Check: Sendable {
    case idle
    /// Entries are looked up, and seeds are dialed.
    case running
    /// The check had ended, but one of its probed seeds is up, and is dialed.
    case resumed
  }

  /// Peers that answer within this time are part of the same report.
  private static var reportDelay: Duration { .milliseconds(250) }
  /// The time in which the driver must list a member that was joined.
  private static var confirmationTime: Duration { .seconds(5) }
  /// How long the seeds of a check after a loss are probed at most. Later, their addresses may belong to others.
  private static var probeTime: Duration { .seconds(60) }

  private let since: Instant
  private(set) var isReported: Bool = false
  /// The number of other live members before all were lost; 0 if none was ever listed.
  private var formerMembers: Int
  private var isolationTime: Instant?
  private var schedule: RejoinSchedule = .init(interval: .zero)
  private var nextCheck: Instant?
  private var check: Check = .idle

  /// Creates a node that has just joined, and makes no checks yet. `liveMembers` is nil if the driver lists none.
  init(liveMembers: Int?, at now: Instant) {
    since = now
    formerMembers = liveMembers ?? 0
    // The peer may fail before it is ever listed.
    if liveMembers == 0 { isolationTime = now.advanced(by: Self.confirmationTime) }
  }

  var timers: Timers<Instant> {
    [
      .joinReport: isReported ? nil : since.advanced(by: Self.reportDelay), .isolation: isolationTime,
      .rejoinCheck: nextCheck,
    ]
  }

  /// Whether a further check is planned.
  var hasChecks: Bool { nextCheck != nil }
  /// Whether the seeds of a check are dialed, and a report follows.
  var isChecking: Bool { check != .idle }

  var goal: SearchGoal {
    switch check {
    case .idle: .betweenChecks
    case .running: .rejoinCheck(resultLifetime: schedule.resultLifetime)
    case .resumed: .rejoinCheck(resultLifetime: nil)
    }
  }

  /// Returns the time of the join, once.
  mutating func takeUnreportedJoin() -> Instant? { exchange(&isReported, with: true) ? nil : since }

  // MARK: - Isolation

  mutating func update(liveMembers: Int, at now: Instant, using random: inout SeededGenerator) {
    if liveMembers > 0 {
      formerMembers = liveMembers
      isolationTime = nil
    } else if isolationTime == nil {
      let delay = formerMembers == 0 ? Self.confirmationTime : Backoff.stagger(among: formerMembers, using: &random)
      isolationTime = now.advanced(by: delay)
    }
  }

  /// Records that the driver lists no members at the moment, which does not mean that there are none.
  mutating func loseTrackOfMembers() { isolationTime = nil }

  // MARK: - Rejoin checks

  /// Begins the schedule again with its early checks. With an interval of zero, there are none.
  mutating func restartChecks(
    every interval: Duration, hasNewEntries: Bool = false, after delay: Duration = .zero, at now: Instant,
    using random: inout SeededGenerator
  ) {
    schedule = RejoinSchedule(interval: interval, hasNewEntries: hasNewEntries || schedule.hasNewEntries)
    nextCheck = planCheck(at: now, using: &random)?.advanced(by: delay)
  }

  /// Makes the checks frequent after a member has failed or left. A check that is due sooner is not put off.
  mutating func recordLoss(at now: Instant, using random: inout SeededGenerator) {
    guard let due = nextCheck else { return }
    schedule.recordLoss(at: since.duration(to: now))
    nextCheck = planCheck(at: now, using: &random).map { min($0, due) }
  }

  mutating func bringCheckForward(to now: Instant) {
    if hasChecks { nextCheck = now }
  }

  /// Plans the next check, and returns the one that is due; nil if the last one still runs.
  mutating func takeDueCheck(at now: Instant, using random: inout SeededGenerator) -> DueCheck? {
    let probeEnd = schedule.followsLoss ? now.advanced(by: Self.probeTime) : nil
    schedule.recordCheck(at: since.duration(to: now))
    nextCheck = planCheck(at: now, using: &random)
    return isChecking ? nil : DueCheck(hasNewEntries: schedule.takeNewEntries(), probeEnd: probeEnd)
  }

  mutating func beginCheck() { check = .running }
  mutating func endCheck() { check = .idle }

  mutating func resumeCheck() {
    if check == .idle { check = .resumed }
  }

  private mutating func planCheck(at now: Instant, using random: inout SeededGenerator) -> Instant? {
    schedule.nextWait(at: since.duration(to: now), using: &random).map(now.advanced)
  }
}
