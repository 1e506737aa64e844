import JoinPrimitives

/// Decides when a node makes an attempt to join, how long it waits after a failed one, and when it gives up.
///
/// An attempt looks up the *entries* of `retry-join`, and dials the addresses that they find. These addresses are the
/// *seeds*. The attempt may also dial the *saved peers*, which are the members of the node's last cluster. An attempt
/// ends in one of three ways:
///
/// - Joined: a member accepts this node. The attempts stop until all members are lost, and limits never apply again.
/// - Alone: all lookups succeed, but find no other node. This is not a failure, because some node has to be the first.
/// - Failed: in any other case, once all lookups and dials have ended, or when the attempt's time is up.
///
/// Unless the node has joined, a wait of about `retry-interval` follows. Without `retry-max`, the waits of the first
/// minute are shorter (see `Backoff`). Slow lookups and dials continue meanwhile, and may still join the node. After
/// `retry-max` failures, or at `retry-deadline`, the loop gives up, and does what `retry-exhausted` says.
///
/// A slow entry makes its attempt long, but does not delay the other entries: they are retried meanwhile, with
/// `entryBackoff` (see `EntrySchedules`).
///
/// An entry is *held* (paused) while more lookups would do harm, for example after throttling. If all entries are held,
/// no attempt begins. In that case, the `hold` parameter of the methods below is the time until the earliest hold ends.
/// Otherwise, `hold` is nil.
///
/// This type only makes decisions. `RetryJoinStateMachine` performs the returned steps, and makes no calls after
/// `stop`.
struct RetryLoop<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The phase of the loop. A diagram in `docs/internals/architecture.md` shows all transitions, and a test checks that
  /// diagram.
  enum Phase: Sendable, Equatable {
    /// There is no entry, or the loop has not started.
    case idle
    /// An attempt is running. If `isLastChance` is true, the attempt was extended to dial the saved peers before the
    /// loop gives up.
    case attempting(until: Instant, isLastChance: Bool)
    case waiting(until: Instant)
    /// The node is in a cluster. The node is *passive* if the loop was already exhausted when the node joined. A
    /// passive node makes no lookups.
    case joined(isPassive: Bool)
    /// The loop has stopped making attempts. A reload restarts it. So does a manual join, unless `isOneShot` is set.
    ///
    /// `hasGivenUp` is true if the attempts have failed until the limit on their number or time was reached. It is
    /// false if the node may not try again for another reason, for example because `isOneShot` allows one attempt.
    case exhausted(hasGivenUp: Bool)
    /// The agent is shutting down. This phase is final.
    case stopped
  }

  enum Step: Sendable, Equatable {
    /// Look up the entries, and dial their seeds.
    case search
    /// Dial only the saved peers, because the lookups of all entries are paused.
    case searchSavedPeers
    /// Add the saved peers to the seeds of the attempt.
    case addSavedPeers
    /// During the wait, probe the seeds that were down, and dial each seed as soon as it is up.
    case probeSeeds
    case stopDialing
    /// Start the periodic lookups that find further members. This step is for a joined node that has made no lookups so
    /// far, because its loop was exhausted.
    case beginRejoinChecks
    case report(AttemptReport.Conclusion, nextAttempt: Duration?)
    case warn(LoopWarning)
    /// Report that a limit is reached. With `retry-exhausted: exit`, this ends the agent.
    case giveUp(failures: Int, elapsed: Duration)
  }

  /// The progress of the lookups and dials of an attempt.
  struct Progress: Sendable {
    /// Whether all lookups have answered, and have found no other node. A failed lookup does not count as an answer.
    var isAlone: Bool = false
    /// Whether a lookup still runs, and this attempt has not added the saved peers yet.
    var needsSavedPeers: Bool = false
    /// Whether the membership driver was unavailable during part of the attempt. The driver makes the dials, so they
    /// may have failed for that reason alone.
    var isOutdated: Bool = false
    var hold: Duration?
  }

  /// Whether `retry-max` and `retry-deadline` apply.
  private enum Limits: Sendable {
    case active
    /// A limit was reached, but `retry-exhausted: continue` keeps the loop running at ten times the interval.
    case exceeded
    /// The limits no longer apply, because this node has joined once. Not even a reload restores them.
    case lifted
  }

  private(set) var configuration: RetryJoinConfiguration
  private var hasEntries: Bool
  private(set) var phase: Phase = .idle
  /// The number of the current or last attempt, starting at 1.
  private(set) var attempt: Int = 0
  /// Whether the last attempt has found no other node.
  private(set) var isAlone: Bool = false
  private var backoff: Backoff
  private var limits: Limits = .active
  /// The time at which the node began to try: its start, a reload, a manual join, or the loss of all members.
  private(set) var startedAt: Instant
  private var failures: Int = 0
  private var deadline: Instant?

  init(_ configuration: RetryJoinConfiguration, hasEntries: Bool, at now: Instant) {
    self.configuration = configuration
    self.hasEntries = hasEntries
    backoff = Backoff(configuration)
    startedAt = now
  }

  var timers: Timers<Instant> {
    switch phase {
    case .attempting(let end, _): [.attemptEnd: end, .deadline: deadline]
    case .waiting(let end): [.wait: end, .deadline: deadline]
    case .idle, .joined, .exhausted, .stopped: [:]
    }
  }

  var hasGivenUp: Bool { phase == .exhausted(hasGivenUp: true) || limits == .exceeded }

  /// The interval at which a joined node looks up its entries to find further members; zero if it never does.
  var rejoinInterval: Duration { hasEntries && mayTryAgain ? configuration.rejoinInterval : .zero }

  /// The time limit of an attempt. It is at least one second, so that seeds have time to answer.
  var attemptLimit: Duration { max(configuration.interval, .seconds(1)) }

  /// The waits of an entry that the current attempt would keep waiting; nil in the last attempt, which has no retries.
  var entryBackoff: Backoff? { isLastAttempt ? nil : backoff }

  /// Whether the node may look up its entries again. False if the node joined after the loop was exhausted, and for the
  /// option `join`, which allows only one attempt.
  private var mayTryAgain: Bool { phase != .joined(isPassive: true) && !configuration.isOneShot }

  // MARK: - Attempts

  mutating func start(hold: Duration?, at now: Instant) -> [Step] {
    guard phase == .idle, hasEntries else { return [] }
    resetLimits(at: now)
    return beginAttempt(hold: hold, at: now)
  }

  /// Begins the next attempt, for example when the timer `wait` fires.
  ///
  /// If `hold` is not nil, all lookups are paused. The loop then waits for that time, and dials only the saved peers.
  mutating func beginAttempt(hold: Duration?, at now: Instant) -> [Step] {
    if let hold {
      phase = .waiting(until: now.advanced(by: hold))
      return [.warn(.allLookupsPaused(for: hold)), .searchSavedPeers]
    }
    attempt += 1
    phase = .attempting(until: now.advanced(by: attemptLimit), isLastChance: false)
    return [.search]
  }

  /// Ends an attempt that has joined no member. Called when all lookups and dials are done, or when the timer
  /// `attemptEnd` fires.
  mutating func endAttempt(_ progress: Progress, at now: Instant, using random: inout SeededGenerator) -> [Step] {
    guard case .attempting(_, let isLastChance) = phase else { return [] }
    if progress.isAlone { return endAlone(progress, at: now, using: &random) }
    if isLastAttempt, progress.needsSavedPeers { return takeLastChance(at: now) }

    let givesUp = isLastAttempt || isLastChance
    isAlone = false
    failures += 1
    if givesUp { return giveUp(at: now, using: &random) }
    // The saved peers are dialed during the wait, while the slow lookup goes on.
    let steps: [Step] = progress.needsSavedPeers ? [.addSavedPeers] : []
    return steps + beginWait(after: progress, at: now, using: &random)
  }

  private mutating func endAlone(_ progress: Progress, at now: Instant, using random: inout SeededGenerator) -> [Step] {
    isAlone = true
    if configuration.isOneShot {
      phase = .exhausted(hasGivenUp: false)
      return [.report(.alone, nextAttempt: nil), .stopDialing]
    }
    // The deadline may have expired while the attempt was extended to dial the saved peers. If so, start a new
    // deadline.
    if deadline == nil { startDeadline(at: now) }
    return beginWait(after: progress, at: now, using: &random)
  }

  private mutating func beginWait(after progress: Progress, at now: Instant, using random: inout SeededGenerator)
    -> [Step]
  {
    var wait = backoff.next(using: &random)
    if progress.isOutdated { wait = min(wait, .seconds(1)) }
    if let hold = progress.hold { wait = max(wait, hold) }
    phase = .waiting(until: now.advanced(by: wait))
    return [.report(isAlone ? .alone : .failed, nextAttempt: wait), .probeSeeds]
  }

  /// Ends the wait early, since the last attempt may have failed only because the membership driver was not available.
  mutating func recover(hold: Duration?, at now: Instant) -> [Step] {
    backoff.reset()
    guard case .waiting = phase else { return [] }
    return beginAttempt(hold: hold, at: now)
  }

  // MARK: - Limits

  /// Whether the current attempt is the last one that is allowed. A `retry-max` of 0 allows any number of attempts.
  private var isLastAttempt: Bool {
    configuration.isOneShot || (limits == .active && failures + 1 == configuration.maxAttempts)
  }

  private mutating func resetLimits(at now: Instant) {
    attempt = 0
    failures = 0
    startedAt = now
    backoff = Backoff(configuration)
    if limits == .exceeded { limits = .active }
    startDeadline(at: now)
  }

  private mutating func startDeadline(at now: Instant) {
    deadline = limits == .active && configuration.deadline > .zero ? now.advanced(by: configuration.deadline) : nil
  }

  /// Gives up when the timer `deadline` fires. If the last attempt found no other node, restarts the deadline instead.
  mutating func reachDeadline(_ progress: Progress, at now: Instant, using random: inout SeededGenerator) -> [Step] {
    if isAlone {
      startDeadline(at: now)
      return []
    }
    deadline = nil
    if case .attempting = phase {
      if progress.needsSavedPeers { return takeLastChance(at: now) }
      failures += 1
    }
    return giveUp(at: now, using: &random)
  }

  /// Extends the last attempt by 5 s to dial the saved peers. Otherwise, a slow lookup could keep the node from
  /// rejoining a cluster that it remembers.
  private mutating func takeLastChance(at now: Instant) -> [Step] {
    phase = .attempting(until: now.advanced(by: .seconds(5)), isLastChance: true)
    return [.addSavedPeers]
  }

  /// Applies the policy `retry-exhausted`. With `continue`, attempts go on at ten times the interval. With `standalone`
  /// or `exit`, there are no further attempts.
  private mutating func giveUp(at now: Instant, using random: inout SeededGenerator) -> [Step] {
    backoff = Backoff(interval: configuration.interval * 10, isRamping: false)
    let wait = configuration.onExhausted == .continue ? backoff.next(using: &random) : nil
    var steps: [Step] = []
    if case .attempting = phase { steps.append(.report(.failed, nextAttempt: wait)) }
    steps.append(.giveUp(failures: failures, elapsed: startedAt.duration(to: now)))
    deadline = nil
    guard let wait else {
      phase = .exhausted(hasGivenUp: true)
      return steps + [.stopDialing]
    }
    limits = .exceeded
    phase = .waiting(until: now.advanced(by: wait))
    return steps + [.probeSeeds]
  }

  // MARK: - Members

  /// Records that this node is now in a cluster. Either it has joined a seed, or another member has joined this node.
  mutating func join() {
    let wasExhausted = if case .exhausted = phase { true } else { false }
    phase = .joined(isPassive: wasExhausted)
    isAlone = false
    limits = .lifted
    deadline = nil
    backoff = Backoff(configuration)
  }

  /// Handles the loss of all other members by starting attempts again, at once and without limits. Starts no attempt if
  /// the node has no entries or is not allowed to try again.
  mutating func loseAllMembers(hold: Duration?, at now: Instant) -> [Step] {
    startedAt = now
    guard hasEntries, mayTryAgain else {
      phase = hasEntries ? .exhausted(hasGivenUp: false) : .idle
      return []
    }
    return [.warn(.allMembersLost)] + beginAttempt(hold: hold, at: now)
  }

  // MARK: - What an operator does

  /// Starts over with new entries and a new configuration. The caller must have canceled all lookups and dials.
  ///
  /// The attempt count, the backoff and the limits are reset. An attempt begins at once, even if the loop had given up.
  /// A joined node stays joined and makes no attempt; it looks up the new entries in a rejoin check a moment later.
  mutating func reload(_ new: RetryJoinConfiguration, hasEntries: Bool, hold: Duration?, at now: Instant) -> [Step] {
    configuration = new
    self.hasEntries = hasEntries
    isAlone = false
    resetLimits(at: now)
    if case .joined = phase {
      phase = .joined(isPassive: false)
      return []
    }
    phase = .idle
    return hasEntries ? beginAttempt(hold: hold, at: now) : []
  }

  /// Resumes lookups after an operator has started a manual join. Affects only a loop that is exhausted, or that was
  /// exhausted when the node joined.
  mutating func resume(hold: Duration?, at now: Instant) -> [Step] {
    if configuration.isOneShot { return [] }
    switch phase {
    case .exhausted:
      resetLimits(at: now)
      return beginAttempt(hold: hold, at: now)
    case .joined(isPassive: true):
      phase = .joined(isPassive: false)
      resetLimits(at: now)
      return [.beginRejoinChecks]
    default: return []
    }
  }

  mutating func stop() { phase = .stopped }
}
