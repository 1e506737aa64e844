import JoinPrimitives

/// Decides when a node makes an attempt to join, how long it waits after a failed one, and when it gives up.
///
/// An attempt looks up the *entries* of `retry-join`, and dials the addresses that they find, the *seeds*. It may also
/// dial the *saved peers*, the members of the node's last cluster. It ends in one of three ways:
///
/// - Joined: a member accepts this node. The attempts stop until all members are lost, and limits never apply again.
/// - Alone: all lookups answer, but find no other node. That is no failure, since one node of a cluster is the first.
/// - Failed: in any other case, once all lookups and dials have ended, or when the attempt's time is up.
///
/// Unless the node has joined, a wait of about `retry-interval` follows. Without `retry-max`, the waits of the first
/// minute are shorter (see `Backoff`). Slow lookups and dials continue meanwhile, and may still join the node. After
/// `retry-max` failures, or at `retry-deadline`, the loop gives up, and does what `retry-exhausted` says.
///
/// An entry is *held* while more lookups would do harm, for example after throttling. If all are held, no attempt
/// begins, and each parameter `hold` is the time until the earliest hold ends. Otherwise, it is nil.
///
/// The loop only decides. `RetryJoinStateMachine` takes the steps that it returns, and calls nothing after `stop`.
struct RetryLoop<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// A diagram in `docs/internals/architecture.md` shows all transitions, and a test checks it.
  enum Phase: Sendable, Equatable {
    /// There is no entry, or the loop has not started.
    case idle
    /// With `isLastChance`, the attempt was extended to dial the saved peers before the loop gives up.
    case attempting(until: Instant, isLastChance: Bool)
    case waiting(until: Instant)
    /// If the loop was already exhausted at the join, the node is passive: it still looks nothing up.
    case joined(isPassive: Bool)
    /// Nothing is looked up until a reload or a manual join. Without `hasGivenUp`, no limit was reached, but the node
    /// may not try again.
    case exhausted(hasGivenUp: Bool)
    /// The agent stops. This phase does not end.
    case stopped
  }

  enum Step: Sendable, Equatable {
    /// Look up the entries, and dial their seeds.
    case search
    /// Dial only the saved peers, since all entries are held.
    case searchSavedPeers
    /// Add the saved peers to the seeds of the attempt.
    case addSavedPeers
    /// During the wait, watch the seeds that were down, and dial one as soon as it is up.
    case probeSeeds
    case stopDialing
    /// Let a node that was passive look up its entries now and then, to find further members.
    case beginRejoinChecks
    case report(AttemptReport.Conclusion, nextAttempt: Duration?)
    case warn(String)
    /// Report that a limit is reached. With `retry-exhausted: exit`, this ends the agent.
    case giveUp(failures: Int, elapsed: Duration)
  }

  /// How far the lookups and dials of an attempt have come.
  struct Progress: Sendable {
    /// Whether all lookups have answered, and find no other node. A lookup that has failed is no answer.
    var isAlone: Bool = false
    /// Whether a lookup still runs, and this attempt has not added the saved peers yet.
    var needsSavedPeers: Bool = false
    /// Whether the membership driver, which makes the dials, was not available for a part of the attempt.
    var isOutdated: Bool = false
    var hold: Duration?
  }

  /// Whether `retry-max` and `retry-deadline` apply.
  private enum Limits: Sendable {
    case active
    /// One is reached, and `retry-exhausted: continue` lets the loop go on slowly.
    case exceeded
    /// This node has joined once. Not even a reload brings them back.
    case lifted
  }

  private(set) var configuration: RetryJoinConfiguration
  private var hasEntries: Bool
  private(set) var phase: Phase = .idle
  /// The number of the current or last attempt, from 1.
  private(set) var attempt: Int = 0
  /// Whether the last attempt has found no other node.
  private(set) var isAlone: Bool = false
  private var backoff: Backoff
  private var limits: Limits = .active
  /// The time from which `failures` counts.
  private var startedAt: Instant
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

  /// The interval at which a joined node looks up its entries, to find further members; zero for never.
  var rejoinInterval: Duration { hasEntries && mayTryAgain ? configuration.rejoinInterval : .zero }

  /// False for a passive node, and for the option `join`, which allows only one attempt.
  private var mayTryAgain: Bool { phase != .joined(isPassive: true) && !configuration.isOneShot }

  // MARK: - Attempts

  mutating func start(hold: Duration?, at now: Instant) -> [Step] {
    guard phase == .idle, hasEntries else { return [] }
    resetLimits(at: now)
    return beginAttempt(hold: hold, at: now)
  }

  /// Begins the next attempt, for example when the timer `wait` fires. With a hold, it waits for that instead.
  mutating func beginAttempt(hold: Duration?, at now: Instant) -> [Step] {
    if let hold {
      phase = .waiting(until: now.advanced(by: hold))
      return [.warn("all lookups paused next_attempt=\(AttemptLine.format(hold))"), .searchSavedPeers]
    }
    attempt += 1
    // The interval is also the time of an attempt. A seed needs a second to answer, however short that is.
    phase = .attempting(until: now.advanced(by: max(configuration.interval, .seconds(1))), isLastChance: false)
    return [.search]
  }

  /// Ends an attempt that has joined no member, because all its work is done, or the timer `attemptEnd` fires.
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
    // A last chance may have used up the deadline.
    if deadline == nil { startDeadline(at: now) }
    return beginWait(after: progress, at: now, using: &random)
  }

  private mutating func beginWait(after progress: Progress, at now: Instant, using random: inout SeededGenerator)
    -> [Step]
  {
    var wait = limits == .exceeded ? slowWait(using: &random) : backoff.next(using: &random)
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

  /// Whether a failure of the current attempt is the last that is allowed. A `retry-max` of 0 allows any number.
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

  /// Gives up when the timer `deadline` fires. If the last attempt has ended alone, the time begins again instead.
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

  /// Extends the last attempt, so that a slow lookup does not keep the node from a cluster that it remembers.
  private mutating func takeLastChance(at now: Instant) -> [Step] {
    phase = .attempting(until: now.advanced(by: .seconds(5)), isLastChance: true)
    return [.addSavedPeers]
  }

  /// Does what `retry-exhausted` says: `continue` goes on slowly, and `standalone` and `exit` make no further attempt.
  private mutating func giveUp(at now: Instant, using random: inout SeededGenerator) -> [Step] {
    let wait = configuration.onExhausted == .continue ? slowWait(using: &random) : nil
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

  private func slowWait(using random: inout SeededGenerator) -> Duration {
    Backoff.spread(configuration.interval * 10, using: &random)
  }

  // MARK: - Members

  /// Records that a node without a cluster has one now, through a seed or because another member has joined it.
  mutating func join() {
    let wasExhausted = if case .exhausted = phase { true } else { false }
    phase = .joined(isPassive: wasExhausted)
    isAlone = false
    limits = .lifted
    deadline = nil
    backoff.reset()
  }

  /// Makes attempts again, at once and without limits, unless the node has no entries or may not try again.
  mutating func loseAllMembers(hold: Duration?, at now: Instant) -> [Step] {
    guard hasEntries, mayTryAgain else {
      phase = hasEntries ? .exhausted(hasGivenUp: false) : .idle
      return []
    }
    let warning = hold == nil ? "all other members lost | joining again" : "all other members lost"
    return [.warn(warning)] + beginAttempt(hold: hold, at: now)
  }

  // MARK: - What an operator does

  /// Starts over with new entries and a new configuration, after the running lookups and dials were cancelled.
  ///
  /// Attempts, backoff and limits count from zero, and an attempt begins at once, even if the loop had given up. A
  /// joined node stays joined and makes no attempt; it looks up the new entries in a rejoin check a moment later.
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

  /// Starts an exhausted or passive loop again, because of a manual join.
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
