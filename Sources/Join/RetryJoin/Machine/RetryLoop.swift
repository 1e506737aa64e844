import JoinPrimitives

/// Decides when a node makes an attempt to join, how long it waits after a failed one, and when it gives up.
///
/// An attempt looks up all entries, and dials the seeds that they find. It ends in one of three ways:
///
/// - A member accepts this node. The attempts stop, and the limits never apply again.
/// - The entries lead to no other node. This one is alone, which is no failure: it may be the first of its cluster.
/// - Otherwise, it has failed: when all lookups and dials have ended, or at the latest after `retry-interval`.
///
/// Unless the node has joined, the next attempt follows after a wait that `Backoff` draws. The loop gives up after
/// `retry-max` failures, or at `retry-deadline`. Lookups and dials that outlast their attempt continue, and may still
/// join the node during the wait.
///
/// An entry is held while more lookups would do harm, for example after throttling. Each parameter `hold` is the time
/// until the first entry may be looked up again; nil unless all are held. No attempt begins before that.
///
/// The loop only decides. Each function returns the steps that `RetryJoinStateMachine` then takes.
struct RetryLoop<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// A diagram in `docs/internals/architecture.md` shows all transitions, and a test checks it.
  enum Phase: Sendable, Equatable {
    /// There is no entry, or the loop has not started.
    case idle
    /// With `isLastChance`, the attempt was extended to dial the saved peers before the loop gives up.
    case attempting(until: Instant, isLastChance: Bool)
    case waiting(until: Instant)
    /// A passive node was exhausted when a member joined it. It still looks nothing up.
    case joined(isPassive: Bool)
    /// Nothing is looked up until a reload or a manual join. With `hasGivenUp`, a limit is the reason.
    case exhausted(hasGivenUp: Bool)
    /// The agent stops. This phase does not end.
    case stopped
  }

  enum Step: Sendable, Equatable {
    /// Look up the entries, and dial their seeds.
    case search
    /// Dial only the saved peers, which are the members of this node's last cluster, since all entries are held.
    case searchSavedPeers
    /// Add the saved peers to the seeds of the attempt.
    case addSavedPeers
    /// Watch the seeds that were down during the wait, and dial one as soon as it is up.
    case probeSeeds
    case stopDialing
    /// Let a passive node look for the members that it misses.
    case beginRejoinChecks
    case report(AttemptReport.Conclusion, nextAttempt: Duration?)
    case warn(String)
    /// Report that a limit is reached. With `retry-exhausted: exit`, this ends the agent.
    case giveUp(failures: Int, elapsed: Duration)
  }

  /// How far the lookups and dials of an attempt have come.
  struct Progress: Sendable {
    /// Whether all lookups have ended, and lead to no other node.
    var isAlone: Bool = false
    /// Whether a lookup still runs, and the saved peers were not tried instead.
    var needsSavedPeers: Bool = false
    /// Whether the membership driver has recovered meanwhile, so that dials may have failed only because of it.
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

  /// The interval at which a joined node looks for the members that it misses; zero for never.
  var rejoinInterval: Duration { hasEntries && mayTryAgain ? configuration.rejoinInterval : .zero }

  /// False for a passive node, and for the option `join`, which allows only one attempt.
  private var mayTryAgain: Bool { phase != .joined(isPassive: true) && !configuration.isOneShot }

  // MARK: - Attempts

  mutating func start(hold: Duration?, at now: Instant) -> [Step] {
    guard phase == .idle, hasEntries else { return [] }
    resetLimits(at: now)
    return beginAttempt(hold: hold, at: now)
  }

  /// Begins the next attempt, for example when the timer `wait` fires.
  mutating func beginAttempt(hold: Duration?, at now: Instant) -> [Step] {
    if let hold {
      phase = .waiting(until: now.advanced(by: hold))
      return [.warn("all lookups paused next_attempt=\(AttemptLine.format(hold))"), .searchSavedPeers]
    }
    attempt += 1
    // A seed needs some time to answer, however short the interval is.
    phase = .attempting(until: now.advanced(by: max(configuration.interval, .seconds(1))), isLastChance: false)
    return [.search]
  }

  /// Ends an attempt that has joined no member, because all its work is done, or the timer `attemptEnd` fires.
  mutating func endAttempt(_ progress: Progress, at now: Instant, using random: inout SeededGenerator) -> [Step] {
    guard case .attempting(_, let isLastChance) = phase else { return [] }
    let isLast = configuration.isOneShot || limits == .active && failures + 1 == configuration.maxAttempts
    if isLast, progress.needsSavedPeers { return takeLastChance(at: now) }

    isAlone = progress.isAlone
    if !isAlone {
      failures += 1
      if isLast || isLastChance { return giveUp(at: now, using: &random) }
    } else if configuration.isOneShot {
      phase = .exhausted(hasGivenUp: false)
      return [.report(.alone, nextAttempt: nil), .stopDialing]
    } else if deadline == nil {
      startDeadline(at: now)
    }

    let wait = nextWait(after: progress, using: &random)
    phase = .waiting(until: now.advanced(by: wait))
    let steps: [Step] = [.report(isAlone ? .alone : .failed, nextAttempt: wait), .probeSeeds]
    return progress.needsSavedPeers ? [.addSavedPeers] + steps : steps
  }

  private mutating func nextWait(after progress: Progress, using random: inout SeededGenerator) -> Duration {
    var wait = limits == .exceeded ? slowWait(using: &random) : backoff.next(using: &random)
    if progress.isOutdated { wait = min(wait, .seconds(1)) }
    return max(wait, progress.hold ?? .zero)
  }

  /// Ends the wait early, since the last attempt may have failed only because the membership driver was not available.
  mutating func recover(hold: Duration?, at now: Instant) -> [Step] {
    backoff.reset()
    guard case .waiting = phase else { return [] }
    return beginAttempt(hold: hold, at: now)
  }

  // MARK: - Limits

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

  /// Gives up when the timer `deadline` fires. A node that is alone gets the whole time again instead.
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

  /// Records that a seed has accepted this node, or that another member has joined it.
  mutating func join() {
    let wasExhausted = if case .exhausted = phase { true } else { false }
    phase = .joined(isPassive: wasExhausted)
    isAlone = false
    limits = .lifted
    deadline = nil
    backoff.reset()
  }

  /// Makes attempts again, at once and without limits, when a joined node has lost all other members.
  mutating func loseAllMembers(hold: Duration?, at now: Instant) -> [Step] {
    guard hasEntries, mayTryAgain else {
      phase = hasEntries ? .exhausted(hasGivenUp: false) : .idle
      return []
    }
    let warning = hold == nil ? "all other members lost | joining again" : "all other members lost"
    return [.warn(warning)] + beginAttempt(hold: hold, at: now)
  }

  // MARK: - What an operator does

  /// Starts over with new entries and a new configuration, even after the loop has given up: attempts, backoff and
  /// limits count from zero, and the first attempt begins at once. A joined node stays joined, and makes no attempt.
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
