import HashTreeCollections
import JoinMembership
import JoinPrimitives

/// Decides when the retry loop looks up entries, dials seeds, waits and gives up.
///
/// It takes an event and the time, and returns actions. Its random numbers come from a `SeededGenerator`, so a test can
/// replay every schedule. Lookups and dials do not belong to a phase: one that outlasts its attempt continues, and is
/// not started a second time meanwhile.
package struct RetryJoinStateMachine<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The phase of the loop. A diagram in `docs/internals/architecture.md` shows all transitions, and a test checks it.
  enum Phase: Sendable {
    /// There is no entry, or the loop has not started.
    case idle
    /// Entries are looked up, and seeds are dialed. With `isLastChance`, the last attempt was extended to dial the
    /// saved peers before the loop gives up.
    case attempting(isLastChance: Bool)
    /// The last attempt has joined no member. Its slow lookups and dials continue.
    case waiting(until: Instant)
    /// Another live member has accepted this node.
    case joined(Joined)
    /// Nothing is looked up until a reload or a manual join. With `hasGivenUp`, a limit was reached. Without it, the
    /// only attempt found no other node, or a node that makes no more attempts lost its cluster.
    case exhausted(hasGivenUp: Bool)
    /// The agent stops. This phase does not end.
    case stopped
  }

  /// The state of a node that is part of a cluster.
  struct Joined: Sendable {
    let since: Instant
    /// Whether the loop was exhausted when another member joined this node. If so, it makes no rejoin checks.
    var isPassive: Bool
    /// The number of other live members before all were lost; 0 if none was ever listed.
    var formerMembers: Int
    var schedule: RejoinSchedule
    var check: RejoinCheck = .idle
  }

  /// What a joined node does to find the members that it misses.
  enum RejoinCheck: Sendable {
    case idle
    /// Entries are looked up, and seeds are dialed. After the loss of a member, those that are down are then probed.
    case running(since: Instant, probeEnd: Instant?)
    case probing(until: Instant)
    /// A probed seed is up, and is dialed.
    case dialing(probeEnd: Instant)

    /// Whether seeds are dialed, and a report follows.
    var isActive: Bool {
      switch self {
      case .running, .dialing: true
      case .idle, .probing: false
      }
    }

    var probeEnd: Instant? {
      switch self {
      case .idle: nil
      case .running(_, let end): end
      case .probing(let end), .dialing(let end): end
      }
    }
  }

  /// Whether `retry-max` and `retry-deadline` apply.
  enum Limits: Sendable {
    case active
    /// A limit is reached, and the loop continues at ten times the interval.
    case exceeded
    /// This node has joined once, so they no longer apply.
    case lifted
  }

  /// The current or last attempt or rejoin check.
  struct Attempt: Sendable {
    /// The use of the peers file in an attempt.
    enum SavedPeers: Sendable { case unused, requested, read }

    var number = 0
    var startedAt: Instant
    var savedPeers = SavedPeers.unused
    /// Whether the driver has recovered during the attempt, so that the next one should follow soon.
    var isOutdated: Bool = false
  }

  private(set) var configuration: RetryJoinConfiguration
  var phase = Phase.idle {
    didSet { for timer in timers.keys where !isValid(timer) { timers[timer] = nil } }
  }
  var limits = Limits.active
  /// The time from which failed attempts count.
  var startedAt: Instant
  var failures = 0
  var attempt: Attempt
  var lastReport: AttemptReport?
  var history = AttemptHistory<Instant>()
  var entries: [EntryState<Instant>]
  /// Holds for throttling at the last reload, by identity. An entry that is removed and comes back is still held.
  private var throttled: [String: Hold<Instant>] = [:]
  var seeds = SeedQueue()
  /// The seeds to probe until the next attempt or rejoin check; nil if the driver cannot probe.
  var downSeeds: DownSeeds?
  /// The results of seeds that rejoin checks do not dial again before a certain time.
  var recentResults: [HostPort: (until: Instant, result: SeedOutcome.Result)] = [:]
  var held: BlockedSeeds<Instant> = .init()
  /// Since when seeds have been postponed; nil if none is.
  var postponedAt: Instant?

  /// Whether the driver notices a stranger at the address of a former member.
  let checksSeeds: Bool
  var memory: LoopMemory<Instant>
  var losses: RepeatedLosses<Instant> = .init()
  var liveMembers = 0
  var memberEndpoints: TreeSet<HostPort> = []
  /// Whether the membership layer lists members at the moment.
  var knowsMembers = true

  let budget: LookupBudget
  var random: SeededGenerator
  var backoff: Backoff
  var counters = RetryJoinCounters()
  var timers: [RetryJoinTimer: Instant] = [:]
  private var actions: [RetryJoinAction] = []

  /// Creates a loop that has not started.
  package init(
    entries: [LoopEntry], configuration: RetryJoinConfiguration, canProbe: Bool = false, checksSeeds: Bool = false,
    seed: UInt64, now: Instant
  ) {
    downSeeds = canProbe ? DownSeeds() : nil
    self.configuration = configuration
    self.entries = entries.map(EntryState.init)
    budget = LookupBudget(seed: seed)
    random = SeededGenerator(seed: seed)
    backoff = Backoff(configuration)
    self.checksSeeds = checksSeeds
    memory = LoopMemory(at: now)
    startedAt = now
    attempt = Attempt(startedAt: now)
  }

  /// Whether another live member has accepted this node.
  package var isJoined: Bool { if case .joined = phase { true } else { false } }
  /// Whether a dialed seed has no result yet.
  package var isDialing: Bool { seeds.isDialing || held.isDialing }

  /// Whether more seeds may be dialed soon.
  package var expectsSeeds: Bool {
    entries.contains(where: \.isRunning) || seeds.hasQueuedSeeds || attempt.savedPeers == .requested
  }

  /// The timer that fires next.
  package var nextTimer: (timer: RetryJoinTimer, at: Instant)? {
    timers.min { ($0.value, $0.key.rawValue) < ($1.value, $1.key.rawValue) }.map { ($0.key, $0.value) }
  }

  /// Handles an event, and returns the actions to take, in their order.
  package mutating func handle(_ event: RetryJoinEvent, now: Instant) -> [RetryJoinAction] {
    if case .stopped = phase { return [] }
    switch event {
    case .remembered(let saved): memory.restore(saved)
    case .saveFailed: memory.retrySave(at: now)
    case .started: start(now)
    case .local(let local): update(local, now)
    case .page(let index, let page): receive(page, from: index, now)
    case .pageRequested(let index): if entries.indices.contains(index) { entries[index].expectsPage = true }
    case .lookupFinished(let index, let report): finishLookup(of: index, with: report, now)
    case .savedPeers(let peers): dialSavedPeers(peers, now)
    case .seedOutcome(let outcome, let verdict): handle(outcome, verdict, now)
    case .manualOutcome(let outcome, let verdict): hold(outcome, verdict, from: [.command], now)
    case .census(let census): memory.observe(census, at: now)
    case .probeOutcome(let seed, let isUp): handleProbe(of: seed, isUp: isUp, now)
    case .members(let live, let endpoints): updateMembers(live, at: endpoints, now)
    case .membersUnknown:
      knowsMembers = false
      memory.observe(Census(local: memory.census.local, programStarts: memory.run.number), at: now)
      timers[.isolation] = nil
    case .driverRecovered: handleRecovery(now)
    case .timerFired(let timer): fire(timer, now)
    case .reloaded(let entries, let configuration): reload(entries, configuration ?? self.configuration, now)
    case .manualJoin: resume(now)
    case .stopRequested:
      phase = .stopped
      return memory.hasUnsavedChanges ? [memory.save(at: now)] : []
    }
    releasePostponedSeeds(now)
    if let warning = memory.mergeWarning.take() { send(.warn(warning)) }
    if endsFirstAttempt(now) { memory.run.isFirstAttempt = false }
    timers[.lookupRetry] = planRetries(now)
    timers[.save] = memory.nextSave
    timers[.redial] = held.nextDial
    defer { actions = [] }
    return actions
  }

  private mutating func start(_ now: Instant) {
    guard case .idle = phase, !entries.isEmpty else { return }
    resetLimits(now)
    beginAttempt(now)
  }

  private mutating func fire(_ timer: RetryJoinTimer, _ now: Instant) {
    // The timer may have been changed in the meantime.
    guard let time = timers[timer], time <= now else { return }
    timers[timer] = nil
    switch timer {
    case .gather: dialSeeds()
    case .attemptEnd: endAttempt(now)
    case .wait: beginAttempt(now)
    case .joinReport: reportJoin(now)
    case .localPoll: send(.askLocal)
    case .deadline: handleDeadline(now)
    case .isolation: loseCluster(now)
    case .rejoinCheck: beginRejoinCheck(now)
    case .probe: probeSeeds(now)
    case .patience: break
    case .redial: dialWaitingSeeds(now)
    case .save: send(memory.save(at: now))
    case .lookupRetry: retryLookups(now)
    case .memberProbe: probeMember(now)
    }
  }

  /// Replaces the entries and the configuration. The membership stays, and so do holds for throttling.
  private mutating func reload(_ newEntries: [LoopEntry], _ new: RetryJoinConfiguration, _ now: Instant) {
    configuration = new
    // Entries that differ only in a secret have the same identity. The longest hold counts for all of them.
    let holds = Dictionary(entries.map { ($0.entry.identity, $0.hold.afterReload()) }) { $0.later(of: $1) }
    throttled.merge(holds) { $1 }
    let hasNewEntries = Set(newEntries.map(\.identity)) != Set(entries.map(\.entry.identity))
    let indices: [Int?] = entries.map { old in newEntries.firstIndex { $0.identity == old.entry.identity } }
    held.reload(at: now) { origin in
      switch origin {
      case .entry(let index): indices[index].map(SeedOrigin.entry)
      case .savedPeers: hasNewEntries ? nil : origin
      case .command: origin
      }
    }
    // A removed entry may have brought the members that have gone since.
    if hasNewEntries { memory.forgetPeers() }
    memory.refresh(at: now)
    let former: [EntryState<Instant>] = exchange(&entries, with: newEntries.map(EntryState.init))
    for case (let entry, let index?) in zip(former, indices) {
      entries[index].retry = entry.retry.reloaded(retryingAt: now.advanced(by: randomDelay(for: liveMembers)))
    }
    for index in entries.indices { entries[index].hold = throttled[entries[index].entry.identity] ?? Hold() }
    throttled = throttled.filter { $0.value.remaining(at: now) != nil }
    seeds = SeedQueue(local: seeds.local)
    downSeeds? = DownSeeds()
    lastReport = nil
    recentResults = [:]
    resetLimits(now)
    guard case .joined(var joined) = phase else {
      phase = .idle
      if !entries.isEmpty { beginAttempt(now) }
      return
    }
    joined.isPassive = false
    joined.check = .idle
    joined.schedule = RejoinSchedule(
      interval: configuration.rejoinInterval, hasNewEntries: hasNewEntries || joined.schedule.hasNewEntries)
    phase = .joined(joined)
    timers[.rejoinCheck] = nil
    // The members of a cluster are often reloaded together.
    scheduleRejoinCheck(now, after: randomDelay(for: liveMembers))
  }
}

// MARK: - Actions and timers

extension RetryJoinStateMachine {
  mutating func send(_ action: RetryJoinAction) {
    actions.append(action)
  }

  /// Whether a timer belongs to the current phase. If not, it is removed.
  private func isValid(_ timer: RetryJoinTimer) -> Bool {
    switch (timer, phase) {
    case (_, .stopped): false
    case (.gather, _), (.localPoll, _), (.patience, _), (.redial, _), (.save, _), (.memberProbe, _): true
    case (.attemptEnd, .attempting), (.wait, .waiting), (.probe, .waiting): true
    case (.deadline, .idle), (.deadline, .attempting), (.deadline, .waiting): true
    case (.joinReport, .joined), (.isolation, .joined), (.rejoinCheck, .joined), (.probe, .joined): true
    case (.lookupRetry, .joined): true
    default: false
    }
  }
}
