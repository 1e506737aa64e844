import HashTreeCollections
import JoinDiscovery
package import JoinMembership
import JoinPrimitives
import LocalSystem
package import Logging
import ServiceLifecycle
import Synchronization

/// Owns the retry loop: passes events to a `RetryJoinStateMachine`, and performs its actions.
package actor RetryJoinRunner<C: Clock>: Service where C.Duration == Duration {
  private enum Request: Sendable {
    case reload(EntryLookups, RetryJoinConfiguration?)
    case event(RetryJoinEvent)
  }

  /// The maximum time that the driver may take to probe one seed.
  private static var probeTimeout: Duration { .seconds(10) }

  private static var pageWaiterLimit: Int { 256 }

  private let driver: any MembershipDriver
  private let capabilities: DriverCapabilities
  private let localNode: @Sendable () async -> LocalNode
  private let observer: (any NodeObserver)?
  private let clock: C
  /// The requests of other tasks, in their order. The loop stops when this stream ends.
  private let requests: (stream: AsyncStream<Request>, continuation: AsyncStream<Request>.Continuation)
  /// The state machine. Only this actor changes it, but other threads read the status, so it needs a mutex.
  private let machine: Mutex<RetryJoinStateMachine<C.Instant>>
  /// The entries that the state machine knows.
  private var entries: EntryLookups
  /// The entries of the last reload, which the loop may not have handled yet.
  private let latestEntries: Mutex<EntryLookups>
  private let peersFile: PeersFileStore?
  private var log: AttemptLog

  /// The running tasks for the current entries, such as the lookups, the driver's join and the timer. A reload cancels
  /// all of them.
  private var tasks: [Int: Task<Void, Never>] = [:]
  private var lastTaskNumber = 0
  private var runningJoin: (seeds: AsyncStream<[Seed]>.Continuation, task: Task<Void, Never>)?
  private var timer: (time: C.Instant, task: Task<Void, Never>)?
  /// The lookups that are waiting to learn whether they should request their next page.
  private var pageWaiters: [AsyncStream<Never>.Continuation] = []
  private var failure: RetryJoinExhausted?

  /// Creates a loop.
  ///
  /// - Parameters:
  ///   - driver: The membership layer. The caller must run it, and only this loop may read its `events`.
  ///   - seed: The seed of the random number generator.
  ///   - localNode: Returns the join port and the addresses of this node.
  ///   - peersFile: Stores what the node remembers.
  package init(
    _ sources: [any LoopSource], driver: any MembershipDriver, configuration: RetryJoinConfiguration, seed: UInt64,
    clock: C, logger: Logger, peersFile: PeersFile? = nil, observer: (any NodeObserver)? = nil,
    localNode: @escaping @Sendable () async -> LocalNode
  ) {
    let capabilities = driver.capabilities
    let entries = EntryLookups(sources, capabilities: capabilities)
    self.driver = driver
    self.capabilities = capabilities
    self.localNode = localNode
    self.observer = observer
    self.clock = clock
    self.entries = entries
    self.peersFile = peersFile.map { PeersFileStore(file: $0, logger: logger) }
    latestEntries = Mutex(entries)
    requests = AsyncStream.makeStream()
    log = AttemptLog(logger: logger)
    machine = Mutex(
      RetryJoinStateMachine(
        entries: sources.map(\.entry), configuration: configuration, canProbe: capabilities.probe != nil,
        checksSeeds: capabilities.checksSeeds, seed: seed, now: clock.now))
  }

  /// The current state of the loop.
  package nonisolated var status: RetryJoinStatus {
    var status: RetryJoinStatus = machine.withLock { $0.status(at: clock.now) }
    if let fault = peersFile?.fault { status.faults.append(fault) }
    return status
  }

  /// The join terms that all dials share: what the node remembers, and the current run of its program.
  package nonisolated var terms: JoinTerms { machine.withLock { $0.terms } }

  /// The current entries, with what their lookups have found.
  package nonisolated var lookups: EntryLookups { latestEntries.withLock { $0 } }

  /// Replaces the entries, and the configuration if one is given. The node stays in its cluster, and throttled entries
  /// stay paused.
  package nonisolated func reload(_ sources: [any LoopSource], configuration: RetryJoinConfiguration? = nil) {
    let entries = EntryLookups(sources, capabilities: capabilities)
    latestEntries.withLock { latest in
      latest = entries
      requests.continuation.yield(.reload(entries, configuration))
    }
  }

  /// Joins through other entries once, and starts the loop again if it has given up. Returns the outcome of each entry
  /// when all lookups and dials have ended, or `limit` has passed.
  ///
  /// The join uses what the loop remembers about clusters. The loop takes over blocked seeds, and dials them later.
  package nonisolated func join(
    _ sources: [any LoopSource], allowsMerge: Bool, dialLimit: Int, within limit: Duration
  ) async -> [EntryOutcome] {
    requests.continuation.yield(.event(.manualJoin))
    let queue = SeedQueue(local: await localNode(), dialLimit: max(1, dialLimit))
    let join = ManualJoin(sources, queue, clock: clock)
    let context = JoinContext(terms: { _ in
      var terms = self.terms
      terms.source = .command
      terms.allowsMerge = allowsMerge
      return terms
    })
    _ = try? await withTimeLimit(limit, clock: clock) { [driver, requests] in
      await join.run(driver, in: context) { requests.continuation.yield(.event(.manualOutcome($0, $1))) }
    }
    return await join.outcomes
  }

  /// Ends the loop.
  package nonisolated func stop() { requests.continuation.finish() }

  /// Runs the loop until `stop()`, a graceful shutdown or the cancellation of the task. Call it only once.
  ///
  /// - Throws: `RetryJoinExhausted` if the loop gives up with the policy `exit`.
  package func run() async throws {
    await withGracefulShutdownHandler {
      await handleRequests()
    } onGracefulShutdown: {
      self.stop()
    }
    if let failure { throw failure }
  }

  private func handleRequests() async {
    if let peersFile { handle(.remembered(await BlockingExecutor.run { peersFile.recall() })) }
    await withDiscardingTaskGroup { group in
      group.addTask { await self.followMembers() }
      group.addTask(executorPreference: BlockingExecutor.shared) { [peersFile] in
        await peersFile?.run { await self.report(.saveFailed) }
      }
      group.addTask(executorPreference: BlockingExecutor.shared) { [peersFile, clock] in
        await peersFile?.awaitRepair(on: clock)
      }
      handle(.started)
      for await request in requests.stream where failure == nil {
        switch request {
        case .reload(let entries, let configuration):
          cancelTasks()
          self.entries = entries
          log.failures.forget()
          handle(.reloaded(entries.sources.map(\.entry), configuration))
        case .event(let event): handle(event)
        }
      }
      if failure == nil { handle(.stopRequested) }
      peersFile?.finish()
      cancelTasks()
      group.cancelAll()
    }
    for task in tasks.values { await task.value }
  }

  /// Handles an event that a task reports. Ignores the event if the task was canceled, because a reload may have
  /// replaced the entries that the event refers to.
  private func report(_ event: RetryJoinEvent) {
    if !Task.isCancelled, failure == nil { handle(event) }
  }

  private func handle(_ event: RetryJoinEvent) {
    let (actions, isDialing, nextTimer) = machine.withLock { machine in
      (machine.handle(event, now: clock.now), machine.isDialing, machine.nextTimer)
    }
    log.debug(event) { entries.sources[$0].entry.label }
    if case .lookupFinished(let index, let report) = event {
      log.failures.write(report, of: entries.sources[index].entry)
    }
    if !isDialing {
      runningJoin?.task.cancel()
      runningJoin = nil
    }
    for action in actions { perform(action) }
    if case .attempting = machine.withLock({ $0.loop.phase }) { log.noteRunningAttempt() }
    setTimer(to: nextTimer)
    if !pageWaiters.isEmpty, machine.withLock({ $0.pageDemand }) != .undecided {
      for waiter in exchange(&pageWaiters, with: []) { waiter.finish() }
    }
  }

  private func perform(_ action: RetryJoinAction) {
    switch action {
    case .askLocal: start { await self.report(.local(await self.localNode())) }
    case .startLookup(let index): lookUp(index)
    case .readSavedPeers:
      start { [peersFile] in
        let content: PeersFile.Content? = await BlockingExecutor.run { peersFile?.read() }
        // If the node remembers nothing, reading the file may have timed out at startup. Restore the memory now.
        if let content, self.terms.memory == ClusterMemory() { await self.report(.remembered(content.memory)) }
        await self.report(.savedPeers(content?.seeds ?? []))
      }
    case .dial(let seeds): dial(seeds)
    case .probe(let seeds): probe(seeds)
    case .report(let report):
      log.write(report, afterTrying: machine.withLock { $0.loop.startedAt.duration(to: $0.search.startedAt) })
      observer?.attemptDidEnd()
    case .reportSeeds(let seeds, let assumedPort): log.failures.write(seeds.failures, assumedPort: assumedPort)
    case .reportSlowLookups(let entries): log.failures.write(slowAmong: entries)
    case .reportAwaited(let peer): log.write(awaited: peer)
    case .save(let memory, let time): peersFile?.save(memory, at: time)
    case .warn(let warning): log.write(warning)
    case .giveUp(let error):
      let policy = machine.withLock { $0.loop.configuration.onExhausted }
      log.write(error, policy: policy)
      observer?.attemptDidEnd()
      if policy == .exit {
        failure = error
        observer?.nodeWillEnd(after: error)
        stop()
      }
    }
  }
}

// MARK: - Tasks

extension RetryJoinRunner {
  /// Starts a task that is canceled when the loop ends or the configuration is reloaded.
  @discardableResult
  private func start(_ work: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
    lastTaskNumber += 1
    let number = lastTaskNumber
    let task = Task {
      await work()
      tasks[number] = nil
    }
    tasks[number] = task
    return task
  }

  private func cancelTasks() {
    for task in tasks.values { task.cancel() }
    runningJoin = nil
    timer = nil
  }

  private func lookUp(_ index: Int) {
    start { [entries] in
      let report = await entries.lookUp(index) {
        await self.pageDemand(of: index)
      } report: { page in
        await self.report(.page(index, page.seeds))
        try Task.checkCancellation()
      }
      await self.report(.lookupFinished(index, report))
    }
  }

  private func pageDemand(of index: Int) async -> PageDemand {
    // Call `handle` instead of `report`, because `PageGate` may cancel this task while the lookup itself continues.
    if machine.withLock({ $0.pageDemand }) != .skip, failure == nil { handle(.pageRequested(index)) }
    if !Task.isCancelled, machine.withLock({ $0.pageDemand }) == .undecided {
      let (decision, waiter) = AsyncStream.makeStream(of: Never.self)
      // Limit the list by dropping the oldest waiters, whose lookups have probably stopped waiting already.
      pageWaiters = pageWaiters.suffix(Self.pageWaiterLimit - 1) + [waiter]
      for await _ in decision {}
    }
    return machine.withLock { $0.pageDemand }
  }

  /// Passes seeds to the driver's running join. Starts a new join if none is running.
  private func dial(_ seeds: [Seed]) {
    if runningJoin == nil {
      let (stream, continuation) = AsyncStream.makeStream(of: [Seed].self)
      let context = JoinContext(terms: terms(for:)) { self.machine.withLock { $0.expectsSeeds } }
      let task = start { [driver] in
        for await outcome in driver.join(stream, in: context) {
          await self.report(.seedOutcome(outcome, context.takeVerdict(of: outcome)))
        }
        await self.closeJoin()
      }
      runningJoin = (continuation, task)
    }
    runningJoin?.seeds.yield(seeds)
  }

  @Sendable private nonisolated func terms(for seed: Seed) -> JoinTerms {
    machine.withLock { $0.terms(for: seed, at: clock.now) }
  }

  /// Marks the seeds that are still being dialed as failed, if the driver has ended its join early. Otherwise, the loop
  /// would wait for their outcomes forever.
  private func closeJoin() {
    if Task.isCancelled { return }
    runningJoin = nil
    for seed in machine.withLock({ $0.search.dialedSeeds }) {
      report(.seedOutcome(SeedOutcome(seed, .failed(.general("the driver reported no outcome")))))
    }
  }

  private func probe(_ seeds: [Seed]) {
    guard let probe = capabilities.probe else { return }
    start { [clock] in
      await seeds.concurrently(limit: Share.dials.limit) { seed in
        let isUp = (try? await withTimeLimit(Self.probeTimeout, clock: clock) { await probe(seed) }) == true
        await self.report(.probeOutcome(seed, isUp: isUp))
      } receive: { _, _ in
      }
    }
  }

  private func setTimer(to next: (timer: RetryJoinTimer, at: C.Instant)?) {
    if timer?.time == next?.at { return }
    timer?.task.cancel()
    timer = next.map { next in
      let task = start { [clock] in
        guard (try? await clock.sleep(until: next.at, tolerance: nil)) != nil else { return }
        await self.fire(next.timer)
      }
      return (next.at, task)
    }
  }

  private func fire(_ next: RetryJoinTimer) {
    if Task.isCancelled { return }
    timer = nil
    report(.timerFired(next))
  }

  /// Reports the other live members at the start and after each event of the driver.
  private func followMembers() async {
    let (changes, change) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    change.yield()
    await withDiscardingTaskGroup { group in
      group.addTask { [driver, capabilities, observer] in
        var filter = RecoveryFilter(countsRepeats: capabilities.reportsRecovery)
        for await event in driver.events {
          observer?.driverDidSend(event)
          // Report the recovery before the change of members. Otherwise, an earlier attempt could count as the first
          // attempt of a program that has just restarted.
          if filter.isRecovery(event) { await self.report(.driverRecovered) }
          change.yield()
        }
      }
      for await _ in changes {
        // Read the number of program starts before the members. That way, members from before a restart are never
        // attributed to the new run of the program.
        let starts: Int = await capabilities.programStarts?() ?? 1
        guard let live = await driver.otherLiveMembers(capabilities, localNode: localNode) else {
          report(.membersUnknown)
          continue
        }
        report(.census(Census(local: await driver.localMember, others: live, programStarts: starts)))
        report(.members(live: live.count, at: live.endpoints))
      }
    }
  }
}
