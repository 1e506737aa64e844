import JoinPrimitives

/// The state of this node from the time it joins a cluster until it loses all other members.
///
/// This type decides when the join is reported, when the node counts as isolated, and when a rejoin check is due. In a
/// rejoin check, the node looks up its entries again, and joins any members that it does not know yet.
struct JoinedNode<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  struct DueCheck: Sendable, Equatable {
    /// Whether this node has new entries. If so, it must take part in the check, because other nodes may not have them.
    let hasNewEntries: Bool
    /// The time at which to stop probing the seeds that are down; nil unless the check follows the loss of a member.
    let probeEnd: Instant?
  }

  private enum Check: Sendable {
    case idle
    /// Entries are looked up, and seeds are dialed.
    case running
    /// The check had ended, but a probe has since found that one of its seeds is up. That seed is being dialed.
    case resumed
  }

  /// How long the report of a join is delayed at most, so that it includes the peers that answer shortly after the
  /// first.
  private static var reportDelay: Duration { .milliseconds(250) }
  /// How long to wait for the driver to list a member after a join. If no member is listed by then, the node counts as
  /// isolated.
  private static var confirmationTime: Duration { .seconds(5) }
  /// The maximum time for which seeds are probed after a check that follows the loss of a member. Later, their
  /// addresses may belong to other machines.
  private static var probeTime: Duration { .seconds(60) }

  private let since: Instant
  private(set) var isReported: Bool = false
  /// The latest nonzero number of other live members; 0 if the driver has never listed a member.
  private var formerMembers: Int
  private var isolationTime: Instant?
  private var schedule: RejoinSchedule = .init(interval: .zero)
  private var nextCheck: Instant?
  private var check: Check = .idle

  /// Creates the state of a node that has just joined. No rejoin check is planned yet. `liveMembers` is nil if the
  /// driver cannot list the members at the moment.
  init(liveMembers: Int?, at now: Instant) {
    since = now
    formerMembers = liveMembers ?? 0
    // The joined peer may fail before the driver ever lists it, so start the isolation timer now.
    if liveMembers == 0 { isolationTime = now.advanced(by: Self.confirmationTime) }
  }

  var timers: Timers<Instant> {
    [
      .joinReport: isReported ? nil : since.advanced(by: Self.reportDelay), .isolation: isolationTime,
      .rejoinCheck: nextCheck,
    ]
  }

  /// Whether another rejoin check is planned.
  var hasChecks: Bool { nextCheck != nil }
  /// Whether a rejoin check is in progress. The check ends with a report.
  var isChecking: Bool { check != .idle }

  var goal: SearchGoal {
    switch check {
    case .idle: .betweenChecks
    case .running: .rejoinCheck(resultLifetime: schedule.resultLifetime)
    case .resumed: .rejoinCheck(resultLifetime: nil)
    }
  }

  /// Returns the time of the join on the first call, and nil on later calls.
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

  /// Stops the isolation timer, because the driver cannot list the members at the moment. The members may still be
  /// alive.
  mutating func loseTrackOfMembers() { isolationTime = nil }

  // MARK: - Rejoin checks

  /// Restarts the schedule of rejoin checks, including the frequent checks at its start. An interval of zero turns the
  /// checks off.
  mutating func restartChecks(
    every interval: Duration, hasNewEntries: Bool = false, after delay: Duration = .zero, at now: Instant,
    using random: inout SeededGenerator
  ) {
    schedule = RejoinSchedule(interval: interval, hasNewEntries: hasNewEntries || schedule.hasNewEntries)
    nextCheck = planCheck(at: now, using: &random)?.advanced(by: delay)
  }

  /// Makes rejoin checks more frequent after a member has failed or left. Never delays the check that is already
  /// planned.
  mutating func recordLoss(at now: Instant, using random: inout SeededGenerator) {
    guard let due = nextCheck else { return }
    schedule.recordLoss(at: since.duration(to: now))
    nextCheck = planCheck(at: now, using: &random).map { min($0, due) }
  }

  mutating func bringCheckForward(to now: Instant) {
    if hasChecks { nextCheck = now }
  }

  /// Plans the next rejoin check, and returns the check that is due now. Returns nil if the previous check is still
  /// running.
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
