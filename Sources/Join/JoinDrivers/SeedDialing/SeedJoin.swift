package import JoinMembership
package import JoinPrimitives

/// Joins a cluster through seeds: dials many at the same time, and exchanges the state with a few of those that answer.
package struct SeedJoin: Sendable {
  private enum Event: Sendable {
    case added([Seed])
    case inputEnded
    case connectEnded(Seed, SeedDialer.ConnectResult)
    case exchangeIsLate(Seed)
    case exchangeEnded(Seed, ExchangeResult)
    case rampIntervalPassed
  }

  private let dialer: SeedDialer
  private let exchangeLimit: Int
  private let context: JoinContext
  private let knownResult: @Sendable (Seed) -> DialResult?
  private let exchange: @Sendable (Seed, SeedConnection?, JoinTerms) async -> ExchangeResult

  /// Creates a join.
  ///
  /// - Parameters:
  ///   - exchangeLimit: the maximum number of exchanges that run at the same time.
  ///   - knownResult: returns the result of a seed that needs no exchange: this node, or a live member.
  ///   - exchange: joins through one seed that accepts connections. It ends soon after its task is cancelled.
  ///     Unless the seed had to wait for its turn, it gets the open connection, which it uses or closes.
  package init(
    dialer: SeedDialer, exchangeLimit: Int, context: JoinContext = JoinContext(),
    knownResult: @escaping @Sendable (Seed) -> DialResult?,
    exchange: @escaping @Sendable (Seed, SeedConnection?, JoinTerms) async -> ExchangeResult
  ) {
    self.dialer = dialer
    self.exchangeLimit = exchangeLimit
    self.context = context
    self.knownResult = knownResult
    self.exchange = exchange
  }

  /// Reports one outcome for each seed, and returns after the last one. Once enough members are joined, the open seeds
  /// are reported as not needed, unless `knownResult` has their result. For seeds that are added later, the count of
  /// joined members starts at zero again.
  package func run(_ seeds: AsyncStream<[Seed]>, report: @escaping @Sendable (SeedOutcome) -> Void) async {
    let (events, input) = AsyncStream.makeStream(of: Event.self)
    await withDiscardingTaskGroup { group in
      group.addTask {
        for await seeds in seeds { input.yield(.added(seeds)) }
        input.yield(.inputEnded)
      }
      var iterator = events.makeAsyncIterator()
      var hasAllSeeds = false
      while !hasAllSeeds, !Task.isCancelled {
        var schedule = JoinSchedule(connectLimit: dialer.limit, exchangeLimit: exchangeLimit)
        await withDiscardingTaskGroup { dials in
          while !schedule.hasEnoughMembers, !hasAllSeeds || !schedule.openSeeds.isEmpty,
            let event = await iterator.next()
          {
            if case .inputEnded = event { hasAllSeeds = true }
            handle(event, &schedule, report)
            startNext(&schedule, after: event, in: &dials, input, report)
          }
          dials.cancelAll()
        }
        if Task.isCancelled { break }
        // The next schedule does not contain these seeds, so it ignores late events about them.
        for seed in schedule.openSeeds {
          report(SeedOutcome(seed, knownResult(seed) ?? .notNeeded))
        }
      }
      group.cancelAll()
    }
  }

  private func handle(_ event: Event, _ schedule: inout JoinSchedule, _ report: (SeedOutcome) -> Void) {
    switch event {
    case .added(let seeds):
      schedule.add(
        seeds.filter { seed in
          guard let result = knownResult(seed) else { return true }
          report(SeedOutcome(seed, result))
          return false
        })
    case .inputEnded: break
    case .connectEnded(let seed, .accepted): _ = schedule.endConnect(to: seed, isAccepted: true)
    case .connectEnded(let seed, .failed(let result)):
      if schedule.endConnect(to: seed, isAccepted: false) { report(SeedOutcome(seed, result)) }
    case .exchangeIsLate(let seed): schedule.markLate(seed)
    case .exchangeEnded(let seed, let exchange):
      guard schedule.endExchange(with: seed, hasJoined: exchange.result.isJoined) else { return }
      context.note(exchange.verdict, about: seed)
      report(SeedOutcome(seed, exchange.result))
    case .rampIntervalPassed: schedule.widen()
    }
  }

  private func startNext(
    _ schedule: inout JoinSchedule, after event: Event, in group: inout DiscardingTaskGroup,
    _ events: AsyncStream<Event>.Continuation, _ report: (SeedOutcome) -> Void
  ) {
    while let seed = schedule.nextConnect() {
      group.addTask { events.yield(.connectEnded(seed, await dialer.connect(to: seed))) }
    }
    if schedule.startRampTimer() {
      group.addTask { await send(.rampIntervalPassed, after: JoinSchedule.rampInterval, to: events) }
    }
    while let seed = schedule.nextExchange() {
      // An exchange that ended in the meantime may have listed this member.
      if let result = knownResult(seed), schedule.endExchange(with: seed, hasJoined: false) {
        report(SeedOutcome(seed, result))
        continue
      }
      // Seeds that wait keep no connection, because they accept only a limited number.
      let connection: SeedConnection? = if case .connectEnded(seed, .accepted(let open)) = event { open } else { nil }
      let terms: JoinTerms = context.terms(seed)
      group.addTask {
        async let _: Void = send(.exchangeIsLate(seed), after: dialer.connectTimeout, to: events)
        events.yield(.exchangeEnded(seed, await exchange(seed, connection, terms)))
      }
    }
  }

  private func send(_ event: Event, after time: Duration, to events: AsyncStream<Event>.Continuation) async {
    if (try? await dialer.clock.sleep(for: time)) != nil { events.yield(event) }
  }
}

extension AsyncStream<SeedOutcome> {
  /// Returns a stream of the outcomes that `body` reports. It ends when `body` returns. When its reader stops, the task
  /// of `body` is cancelled.
  package static func reported(
    by body: @escaping @Sendable (_ report: @escaping @Sendable (SeedOutcome) -> Void) async -> Void
  ) -> AsyncStream<SeedOutcome> {
    AsyncStream { continuation in
      let task = Task {
        await body { continuation.yield($0) }
        continuation.finish()
      }
      continuation.onTermination = { _ in task.cancel() }
    }
  }
}

extension AsyncStream<[Seed]> {
  /// Reports the same failure for every seed.
  package func fail(with fault: SeedFault, report: (SeedOutcome) -> Void) async {
    for await seeds in self {
      for seed in seeds { report(SeedOutcome(seed, .failed(fault))) }
    }
  }
}
