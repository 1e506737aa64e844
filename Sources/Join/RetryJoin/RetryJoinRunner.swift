import HashTreeCollections
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import LocalSystem
import Synchronization

/// Runs a `RetryJoinStateMachine`: passes events to it, and performs its actions.
actor RetryJoinRunner<C: Clock> where C.Duration == Duration {
  /// The longest time that one probe of a driver may take.
  private static var probeTimeout: Duration { .seconds(10) }

  private static var pageWaiterLimit: Int { 256 }

  private let service: RetryJoinService
  private let clock: C
  /// Only the loop changes the machine. The status is read from other threads.
  private let machine: Mutex<RetryJoinStateMachine<C.Instant>>
  private var sources: [any LoopSource]
  private let peersFile: PeersFileStore?
  private var log: AttemptLog

  /// The tasks for the current entries: lookups, the open join, the timer. A reload cancels them.
  private var tasks: [Int: Task<Void, Never>] = [:]
  private var lastTaskNumber = 0
  private var join: (seeds: AsyncStream<[Seed]>.Continuation, task: Task<Void, Never>)?
  private var timer: (time: C.Instant, task: Task<Void, Never>)?
  /// The lookups that wait for the decision about their next page.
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

  /// Serves until the service's requests end or the task is cancelled. Returns an error if the loop gives up for good.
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

  /// Handles an event that a task reports, unless the task was cancelled, since its entries may have been replaced.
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
        // The file may have been too slow at the start.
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
  /// Starts a task that ends with the loop, or is cancelled by a reload.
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
    // The gate may cancel this task, while the lookup goes on.
    if machine.withLock({ $0.pageDemand }) != .skip, failure == nil { handle(.pageRequested(index)) }
    if !Task.isCancelled, machine.withLock({ $0.pageDemand }) == .undecided {
      let (decision, waiter) = AsyncStream.makeStream(of: Never.self)
      // Lookups that have stopped waiting are the oldest.
      pageWaiters = pageWaiters.suffix(Self.pageWaiterLimit - 1) + [waiter]
      for await _ in decision {}
    }
    return machine.withLock { $0.pageDemand }
  }

  /// Adds seeds to the open join, or to a new one.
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

  /// Fails the open seeds of a join that the driver has ended early. Otherwise, the loop would wait for them forever.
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
          // First, so that an earlier attempt does not count as that of a program that has just started.
          if filter.isRecovery(event) { await self.report(.driverRecovered) }
          change.yield()
        }
      }
      for await _ in changes {
        // Read first, so that the members of one run never count for the next.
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
