import HashTreeCollections
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import LocalSystem
import Synchronization

/// Runs a `RetryJoinStateMachine`: passes events to it, and performs its actions.
actor RetryJoinRunner<C: Clock> where C.Duration == Duration {
  /// The maximum time that the driver may take to probe one seed.
  private static var probeTimeout: Duration { .seconds(10) }

  private static var pageWaiterLimit: Int { 256 }

  private let service: RetryJoinService
  private let clock: C
  /// The state machine. Only this actor changes it, but other threads read the status, so it needs a mutex.
  private let machine: Mutex<RetryJoinStateMachine<C.Instant>>
  private var sources: [any LoopSource]
  private let peersFile: PeersFileStore?
  private var log: AttemptLog

  /// The running tasks for the current entries, such as the lookups, the driver's join and the timer. A reload cancels
  /// all of them.
  private var tasks: [Int: Task<Void, Never>] = [:]
  private var lastTaskNumber = 0
  private var join: (seeds: AsyncStream<[Seed]>.Continuation, task: Task<Void, Never>)?
  private var timer: (time: C.Instant, task: Task<Void, Never>)?
  /// The lookups that are waiting to learn whether they should request their next page.
  private var pageWaiters: [AsyncStream<Never>.Continuation] = []
  private var failure: RetryJoinExhausted?

  init(_ service: RetryJoinService, clock: C) {
    self.service = service
    self.clock = clock
    machine = Mutex(service.makeMachine(startingAt: clock.now))
    sources = service.sources
    peersFile = service.peersFile.map { PeersFileStore(file: $0, logger: service.logger) }
    log = AttemptLog(logger: service.logger)
  }

  /// The current state of the loop.
  nonisolated var status: RetryJoinStatus {
    var status: RetryJoinStatus = machine.withLock { $0.status(at: clock.now) }
    if let fault = peersFile?.fault { status.faults.append(fault) }
    return status
  }

  nonisolated var terms: JoinTerms { machine.withLock { $0.terms } }

  /// Runs the loop until the service's stream of requests ends or the task is canceled. Returns an error if the loop
  /// gives up with the policy `exit`.
  func run() async -> RetryJoinExhausted? {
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
      for await request in service.requests where failure == nil {
        switch request {
        case .reload(let sources, let configuration):
          cancelTasks()
          self.sources = sources
          handle(.reloaded(sources.map(\.entry), configuration))
        case .manualJoin: handle(.manualJoin)
        case .manualOutcome(let outcome, let verdict): handle(.manualOutcome(outcome, verdict))
        }
      }
      if failure == nil { handle(.stopRequested) }
      peersFile?.finish()
      cancelTasks()
      group.cancelAll()
    }
    for task in tasks.values { await task.value }
    return failure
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
    log.debug(event) { sources[$0].entry.label }
    if !isDialing {
      join?.task.cancel()
      join = nil
    }
    for action in actions { perform(action) }
    setTimer(to: nextTimer)
    if !pageWaiters.isEmpty, machine.withLock({ $0.pageDemand }) != .undecided {
      for waiter in exchange(&pageWaiters, with: []) { waiter.finish() }
    }
  }

  private func perform(_ action: RetryJoinAction) {
    switch action {
    case .askLocal: start { [service] in await self.report(.local(await service.localNode())) }
    case .startLookup(let index): lookUp(sources[index], at: index)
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
      log.write(report)
      service.onResult()
    case .reportAwaited(let peer): log.write(awaited: peer)
    case .save(let memory, let time): peersFile?.save(memory, at: time)
    case .warn(let text): log.warn(text)
    case .giveUp(let error):
      let policy = machine.withLock { $0.loop.configuration.onExhausted }
      log.write(error, policy: policy)
      service.onResult()
      if policy == .exit {
        failure = error
        service.onFailure(error)
        service.stop()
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
    join = nil
    timer = nil
  }

  private func lookUp(_ source: any LoopSource, at index: Int) {
    start {
      let report = await source.lookUp {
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
    if join == nil {
      let (stream, continuation) = AsyncStream.makeStream(of: [Seed].self)
      let context = JoinContext(terms: terms(for:)) { self.machine.withLock { $0.expectsSeeds } }
      let task = start { [service] in
        for await outcome in service.driver.join(stream, in: context) {
          await self.report(.seedOutcome(outcome, context.takeVerdict(of: outcome)))
        }
        await self.closeJoin()
      }
      join = (continuation, task)
    }
    join?.seeds.yield(seeds)
  }

  @Sendable private nonisolated func terms(for seed: Seed) -> JoinTerms {
    machine.withLock { $0.terms(for: seed, at: clock.now) }
  }

  /// Marks the seeds that are still being dialed as failed, if the driver has ended its join early. Otherwise, the loop
  /// would wait for their outcomes forever.
  private func closeJoin() {
    if Task.isCancelled { return }
    join = nil
    for seed in machine.withLock({ $0.search.dialedSeeds }) {
      report(.seedOutcome(SeedOutcome(seed: seed, result: .failed(reason: "the driver reported no outcome"))))
    }
  }

  private func probe(_ seeds: [Seed]) {
    guard let probe = service.capabilities.probe else { return }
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
      group.addTask { [service] in
        var filter = RecoveryFilter(countsRepeats: service.capabilities.reportsRecovery)
        for await event in service.driver.events {
          service.observe(event)
          // Report the recovery before the change of members. Otherwise, an earlier attempt could count as the first
          // attempt of a program that has just restarted.
          if filter.isRecovery(event) { await self.report(.driverRecovered) }
          change.yield()
        }
      }
      for await _ in changes {
        // Read the number of program starts before the members. That way, members from before a restart are never
        // attributed to the new run of the program.
        let starts: Int = await service.capabilities.programStarts?() ?? 1
        guard let live = await liveMembers() else {
          report(.membersUnknown)
          continue
        }
        report(.census(Census(local: await service.driver.localMember, others: live, programStarts: starts)))
        report(.members(live: live.count, at: live.endpoints))
      }
    }
  }

  /// Returns the other live members; nil if the driver cannot list them at the moment.
  private func liveMembers() async -> LiveMembers? {
    let driver = service.driver
    if let live = service.capabilities.liveMembers { return await driver.isAccepted ? live() : LiveMembers() }
    guard let members = try? await driver.members() else { return nil }
    guard await driver.isAccepted else { return LiveMembers() }
    let localName = await driver.localMember?.name
    let local = await service.localNode().addresses
    return LiveMembers(
      among: members.filter { member in
        localName.map { $0 != member.name } ?? !local.contains(member.address, port: member.port)
      })
  }
}
