import GossipCore
import JoinDiscovery
import JoinDrivers
import JoinMembership
import JoinPrimitives
import RetryJoin

/// One exchange with a seed.
final class Dial {
  let seed: Seed
  let terms: JoinTerms
  let start: GossipInstant
  /// Nil once it has ended, or was cancelled.
  var completion: ((ExchangeResult) -> Void)?

  init(_ seed: Seed, on terms: JoinTerms, at start: GossipInstant, completion: @escaping (ExchangeResult) -> Void) {
    (self.seed, self.terms, self.start, self.completion) = (seed, terms, start, completion)
  }

  func finish(_ result: ExchangeResult) { completion.take()?(result) }
}

/// Stands in for the tasks and sockets of a membership driver.
protocol SimulatedDriver: AnyObject {
  func tick()
  func begin(_ dial: Dial)
  /// Ends the dials that have been cancelled.
  func dropCancelledDials()
  func handle(_ effect: GossipEffect)
}

/// Performs the actions of a real `RetryJoinStateMachine` and `JoinSchedule`.
final class SimulatedAgent {
  unowned let host: Host
  unowned let world: World
  private(set) var loop: RetryJoinStateMachine<GossipInstant>
  private(set) lazy var driver: any SimulatedDriver =
    host.role == .member ? SimulatedMember(of: self) : SimulatedSidecar(of: self)
  private var entry: String
  private var schedule: JoinSchedule?
  private var dials: [Dial] = []
  /// The obstacles that the story need not tell again.
  private var obstacles: [JoinObstacle] = [.unreadSeeds, .startingDkron]
  private var timer: GossipInstant?
  /// A reload makes the lookups and connects of earlier generations void.
  private var generation: Int = 0

  init(on host: Host, in world: World) {
    (self.host, self.world, entry) = (host, world, world.entries[host.home].identity)
    var configuration = RetryJoinConfiguration(interval: .seconds(10), rejoinInterval: .seconds(15))
    configuration.followsWithoutEvidence = world.entries[host.home].followsWithoutEvidence
    // All loops count from the same moment, so the times in a saved memory need no conversion.
    loop = RetryJoinStateMachine(
      entries: [LoopEntry(identity: entry, kind: .other, label: entry)], configuration: configuration, canProbe: true,
      checksSeeds: true, seed: world.jitter.next(), now: GossipInstant())
    after(world.seconds(upTo: 0.5)) { agent in
      agent.handle(.remembered(agent.savedMemory))
      agent.tick()
      agent.handle(.started)
    }
  }

  var savedMemory: ClusterMemory {
    var memory: ClusterMemory = host.saved?.memory ?? ClusterMemory()
    if host.saved?.entry != entry { memory.forgetPeers() }
    return memory
  }

  /// Runs an action later, unless the agent has stopped.
  func after(_ wait: Duration, _ action: @escaping (SimulatedAgent) -> Void) {
    world.after(wait) { [weak self] in self.map(action) }
  }

  private func tick() {
    driver.tick()
    after(.seconds(1)) { $0.tick() }
  }

  func reload() {
    generation += 1
    endJoin()
    entry = world.entries[host.home].identity
    handle(.reloaded([LoopEntry(identity: entry, kind: .other, label: entry)]))
  }

  /// Does what `dkron join --merge` does.
  func join(_ seed: Seed) {
    handle(.manualJoin)
    var terms: JoinTerms = loop.terms
    terms.source = .command
    terms.allowsMerge = true
    driver.begin(
      Dial(seed, on: terms, at: world.now) { [unowned self] exchange in
        exchange.verdict.map { handle(.manualOutcome(SeedOutcome(seed, exchange.result), $0)) }
      })
  }

  func report(_ members: [Member], isAccepted: Bool, programStarts: Int = 1) {
    let live = LiveMembers(among: isAccepted ? members.filter { $0.name != host.name } : [])
    handle(.census(Census(local: members.first { $0.name == host.name }, others: live, programStarts: programStarts)))
    handle(.members(live: live.count, at: live.endpoints))
  }

  func handle(_ event: RetryJoinEvent) {
    let wasJoined: Bool = loop.isJoined
    let actions: [RetryJoinAction] = loop.handle(event, now: world.now)
    if !actions.isEmpty { world.digest?.add((host.number, world.now, actions)) }
    if loop.isJoined, !wasJoined { world.referee.checkJoined(host) }
    if !loop.isDialing { endJoin() }
    actions.forEach(perform)
    guard let next = loop.nextTimer, timer.map({ next.at < $0 }) ?? true else { return }
    timer = next.at
    after(max(world.now.duration(to: next.at), .zero)) { agent in
      guard agent.timer == next.at else { return }
      agent.timer = nil
      agent.handle(.timerFired(next.timer))
    }
  }

  private func send(_ event: RetryJoinEvent, after wait: Duration = .zero) {
    after(wait) { [generation] in if $0.generation == generation { $0.handle(event) } }
  }

  private func perform(_ action: RetryJoinAction) {
    switch action {
    case .askLocal: send(.local(LocalNode(joinPort: 8946, addresses: LocalAddresses(bound: host.address.endpoint))))
    case .startLookup: lookUp()
    case .readSavedPeers: send(.savedPeers([]))
    case .dial(let seeds):
      after(.zero) { [generation] agent in
        guard agent.generation == generation else { return }
        agent.schedule = agent.schedule ?? JoinSchedule(connectLimit: 1024, exchangeLimit: 32)
        agent.schedule?.add(seeds)
        agent.advanceJoin()
      }
    case .probe(let seeds):
      for seed in seeds {
        let (other, _, time) = world.connect(from: host, to: seed.endpoint)
        send(.probeOutcome(seed, isUp: other != nil), after: time)
      }
    case .save(let memory, _): host.saved = (memory, entry)
    case .warn(.clustersMerged): world.referee.checkMergeWarning(of: host)
    case .warn, .report, .reportSeeds, .reportSlowLookups, .reportAwaited, .giveUp: break
    }
  }

  private func lookUp() {
    let wait: Duration = world.seconds(upTo: 0.2)
    guard !world.entries[host.home].fails else {
      let error = DiscoveryError(.unreachable, in: "dns", "no answer", remedy: "wait")
      return send(.lookupFinished(0, EntryReport(entry: entry, found: 0, error: error)), after: wait)
    }
    let seeds: [Seed] = world.seeds(for: host)
    host.past.found = Set(seeds.map(\.endpoint))
    host.past.entry = world.entries[host.home]
    host.past.lastLookup = world.now
    if host.past.firstFind == nil, seeds.contains(where: { world.connect(from: host, to: $0.endpoint).host != nil }) {
      host.past.firstFind = world.now
    }
    host.past.wanted.formUnion(host.past.found)
    send(.page(0, seeds), after: wait)
    var report = EntryReport(entry: entry, found: seeds.count)
    report.coverage = world.entries[host.home].listsRunningMachines ? .complete : nil
    send(.lookupFinished(0, report), after: wait)
  }

  private func endJoin() {
    guard schedule.take() != nil else { return }
    for dial in exchange(&dials, with: []) { dial.completion = nil }
    driver.dropCancelledDials()
  }

  private func advanceJoin() {
    if let schedule, schedule.hasEnoughMembers {
      for seed in schedule.openSeeds.sorted(by: { $0.address < $1.address }) {
        send(.seedOutcome(SeedOutcome(seed, .notNeeded)))
      }
      return endJoin()
    }
    while let seed = schedule?.nextConnect() {
      let (other, failure, time) = world.connect(from: host, to: seed.endpoint)
      let connect: Dial = makeDial(seed, on: JoinTerms()) { agent, _ in
        _ = agent.schedule?.endConnect(to: seed, isAccepted: other != nil)
        if other == nil { agent.send(.seedOutcome(SeedOutcome(seed, failure))) }
      }
      after(time) { _ in connect.finish(ExchangeResult(failure)) }
    }
    while let seed = schedule?.nextExchange() {
      let start: GossipInstant = world.now
      let dial: Dial = makeDial(seed, on: loop.terms(for: seed, at: world.now)) { agent, exchange in
        agent.tell(exchange.verdict, about: seed)
        if case .refuse = exchange.verdict?.answer, exchange.verdict?.rule != nil {
          agent.world.referee.checkDoctor(on: agent.host, seed, dialedAt: start, joins: false)
        }
        let hasJoined: Bool = if case .joined = exchange.result { true } else { false }
        _ = agent.schedule?.endExchange(with: seed, hasJoined: hasJoined)
        agent.send(.seedOutcome(SeedOutcome(seed, exchange.result), exchange.verdict))
      }
      after(.zero) { if dial.completion != nil { $0.driver.begin(dial) } }
    }
  }

  /// Adds an obstacle to the story, unless this agent has had it before.
  private func tell(_ verdict: JoinVerdict?, about seed: Seed) {
    guard let obstacle = verdict?.obstacle, !obstacles.contains(obstacle) else { return }
    obstacles.append(obstacle)
    let other: String = world.host(at: seed.endpoint)?.label ?? "\(seed.endpoint)"
    let reason: Substring = obstacle.fault(side: "this node").explanation.description.prefix(40)
    world.tell("\(host.label) leaves \(other), by \(verdict?.rule?.rawValue ?? "its name"): \(reason)")
  }

  private func makeDial(_ seed: Seed, on terms: JoinTerms, then end: @escaping (SimulatedAgent, ExchangeResult) -> Void)
    -> Dial
  {
    let dial = Dial(seed, on: terms, at: world.now) { [unowned self] exchange in
      end(self, exchange)
      advanceJoin()
    }
    dials = dials.filter { $0.completion != nil } + [dial]
    return dial
  }
}
