import GossipCore
import JoinMembership
import JoinPrimitives
import PeerGossip
import RetryJoin
import SimulationKit

/// Connects the loop to the real `GossipNode` of its host.
final class SimulatedMember: SimulatedDriver {
  private unowned let agent: SimulatedAgent
  private var joins: [UInt64: (dial: Dial, verdict: JoinVerdict?)] = [:]
  private var lastJoin: UInt64 = 0
  private var isAccepted: Bool?

  init(of agent: SimulatedAgent) {
    self.agent = agent
  }

  private var node: GossipNode { agent.world.node(of: agent.host) }

  func tick() {
    if exchange(&isAccepted, with: node.isAccepted) != node.isAccepted { handle(.membersChanged([])) }
  }

  func begin(_ dial: Dial) {
    if node.isAccepted, let member = node.members.first(where: { $0.isLive && $0.endpoint == dial.seed.endpoint }) {
      return dial.finish(ExchangeResult(.joined(name: member.name)))
    }
    lastJoin += 1
    joins[lastJoin] = (dial, nil)
    let seed = PeerAddress(dial.seed.address, port: 8946)
    agent.world.gossip.step(agent.host.machine, .join(JoinID(lastJoin), seed, dial.terms))
  }

  func dropCancelledDials() {
    for number in joins.keys.sorted() where joins[number]?.dial.completion == nil {
      joins[number] = nil
      agent.world.gossip.step(agent.host.machine, .cancelJoin(JoinID(number)))
    }
  }

  func handle(_ effect: GossipEffect) {
    switch effect {
    case .membersChanged: agent.report(node.members, isAccepted: node.isAccepted)
    case .joinDecided(let id, let verdict):
      joins[id.number]?.verdict = verdict
      if verdict.answer == .join, let join = joins[id.number] {
        agent.world.referee.checkJoin(join.dial, by: agent.host)
      }
    case .joinFinished(let id, let result):
      tick()
      joins.removeValue(forKey: id.number).map { $0.dial.finish(ExchangeResult(result, $0.verdict)) }
    default: break
    }
  }
}

/// Performs the actions of a real `SidecarStateMachine`, and the requests of each `Introduction`.
final class SimulatedSidecar: SimulatedDriver {
  private final class Run {
    let dial: Dial
    var introduction: Introduction
    var hasSent: Bool = false

    init(_ dial: Dial, _ introduction: Introduction) {
      (self.dial, self.introduction) = (dial, introduction)
    }
  }

  /// A program's state needs one, but the step functions send nothing.
  private static let transport: SocketTransport = .init(connectTimeout: .zero, clock: ContinuousClock())

  private unowned let agent: SimulatedAgent
  private var machine: SidecarStateMachine
  private var removal: DeadServerRemoval = .init(delay: .seconds(10))
  private let saved: ClusterMemory
  private var ticks: Int = 0
  private var hasEmitted: Bool = false
  /// The first one has the turn.
  private var turns: [Run] = []

  init(of agent: SimulatedAgent) {
    self.agent = agent
    saved = agent.savedMemory
    machine = SidecarStateMachine(isPassive: false, seed: agent.world.jitter.next())
  }

  private var world: World { agent.world }

  func tick() {
    // Reads that show nothing new would take much of the time.
    ticks += 1
    let isQuiet: Bool = agent.host.past.lastChange.duration(to: world.now) > .seconds(2) && world.isRunning(agent.host)
    if isQuiet, machine.isAccepted, !ticks.isMultiple(of: 4) { return }
    handle(.tick)
    handle(.tickEnded)
    if world.removesDeadServers { removeDeadServers() }
  }

  /// The simulated servers tell their voters only for a join, so gossip decides.
  private func removeDeadServers() {
    let evidence: DeadServers.Evidence? = machine.view.flatMap { view in
      ServerGroup.all(in: view, memory: saved).first.map { .init(Leadership($0), view: view, memory: saved) }
    }
    var event: DeadServerRemoval.Event = .tick(evidence)
    while let action = removal.step(event, now: world.now.offset) {
      switch action {
      case .lookUp where world.entries[agent.host.home].fails: event = .failed(Explanation("no answer"))
      case .lookUp: event = .found(Set(world.seeds(for: agent.host).map(\.endpoint)))
      case .ask: event = .asked(evidence)
      case .remove(let server):
        world.referee.checkRemoval(of: server.name, at: server.endpoint, by: agent.host)
        world.gossip.step(agent.host.machine, .forceLeave(name: server.name, prune: false))
        event = .removed(server)
      case .reportRemoval, .reportKept: return
      }
    }
  }

  func handle(_ effect: GossipEffect) {}

  func dropCancelledDials() {}

  private func handle(_ event: SidecarStateMachine.Event) {
    for action in machine.handle(event, now: world.now.offset) {
      switch action {
      case .readProgram: _ = readProgram()
      case .checkProgram: handle(.checked(isSilent: !world.isRunning(agent.host), socket: agent.host.machine))
      case .readMember(let member, _): handle(.memberRead(send(.pushPull(.empty), to: member.address.endpoint)))
      case .introduce(let member, let terms):
        begin(Dial(Seed(member.address, port: member.port), on: terms, at: world.now) { _ in })
      case .pingMembers(let members, let program):
        handle(.membersPinged(.init(count: members.count, hasAnswer: true), by: program))
      case .emit(let event): agent.after(.zero) { [unowned self] _ in emit(event) }
      case .reportProgram, .reportFailure, .reportIncompleteJoin: break
      }
    }
  }

  private func emit(_ event: MembershipEvent) {
    if exchange(&hasEmitted, with: true), event == .available { agent.handle(.driverRecovered) }
    guard machine.failure == nil else { return agent.handle(.membersUnknown) }
    agent.report(machine.members, isAccepted: machine.isAccepted, programStarts: machine.programStarts)
  }

  @discardableResult
  private func send(_ message: StreamMessage, to endpoint: HostPort) -> RemoteState? {
    guard let other = world.connect(from: agent.host, to: endpoint).host else { return nil }
    // A read changes nothing, so it can do without the stream, which would take most of the time.
    let answer: StreamMessage? =
      message == .pushPull(.empty)
      ? .pushPull(world.node(of: other).localState(isJoin: false, origin: 0))
      : world.gossip.send(message, to: other.machine, from: agent.host.address)
    guard case .pushPull(var state) = answer else { return nil }
    state.nodes.sort { $0.name < $1.name }
    if other.lastState?.message != state { other.lastState = RemoteState(state, isEncrypted: false) }
    return other.lastState
  }

  private func readProgram() -> ProgramState? {
    if let state = send(.pushPull(.empty), to: agent.host.address.endpoint),
      let record = state.message.nodes.first(where: { $0.name == agent.host.name })
    {
      handle(.read(ProgramState(state, of: record, transport: Self.transport)))
    } else {
      handle(.readFailed(MembershipError(.unavailable, "connection refused", remedy: "start it")))
    }
    return machine.failure == nil ? machine.program : nil
  }

  func begin(_ dial: Dial) {
    guard let program = readProgram(),
      let remote = send(.pushPull(.empty), to: dial.seed.endpoint)
    else {
      return dial.finish(ExchangeResult(.failed(.general("no answer"))))
    }
    if let result = machine.knownResult(of: PeerAddress(dial.seed.address, port: 8946), on: dial.terms) {
      return dial.finish(result)
    }
    handle(.introductionBegan)
    let name: String? = world.host(at: dial.seed.endpoint)?.name
    advance(Run(dial, Introduction(of: program, to: remote, named: name, on: machine.current(dial.terms))), with: .done)
  }

  private func advance(_ run: Run, with last: Introduction.Reply?) {
    guard let last, run.dial.completion != nil else { return end(run, ExchangeResult(.failed(.general("no answer")))) }
    let (seed, program): (HostPort, HostPort) = (run.dial.seed.endpoint, agent.host.address.endpoint)
    var (reply, time): (Introduction.Reply?, Duration) = (.done, world.seconds(upTo: 0.002))
    switch run.introduction.step(last) {
    case .takeTurn:
      turns.append(run)
      if turns.count > 1 { return }
      reply = beginTurn(hasWaited: false)
    case .readProgram: reply = readProgram().map { .program($0) }
    case .readSeed: reply = send(.pushPull(.empty), to: seed).map { .seed($0) }
    case .ping(let nodes):
      let results = nodes.map { world.ping($0, from: agent.host) }
      reply = .answers(Dictionary(zip(nodes, results.map(\.result))) { $1 })
      time = results.map(\.time).max() ?? time
    case .askVoters(let server, let others):
      reply = .voters(
        own: world.voters(of: [server], askedBy: agent.host), seed: world.voters(of: others, askedBy: agent.host))
    case .joinThroughAPI: world.referee.fail("\(agent.host.label) needs its API, although there are no events")
    case .joinSeed(let state):
      if !exchange(&run.hasSent, with: true) { world.referee.checkJoin(run.dial, by: agent.host) }
      reply = send(.pushPull(state.message.asJoin), to: seed).map { .seed($0) }
    case .joinProgram(let state): send(.pushPull(state.message.asJoin), to: program)
    case .tellProgram(let messages): for message in messages { send(message, to: program) }
    case .finish(let result): return end(run, result)
    }
    agent.after(time) { [unowned self] _ in advance(run, with: reply) }
  }

  private func beginTurn(hasWaited: Bool) -> Introduction.Reply? {
    readProgram().map { .turn($0, hasWaited: hasWaited, joinedSeed: machine.joinedSeed) }
  }

  private func end(_ run: Run, _ result: ExchangeResult) {
    if turns.first === run {
      turns.removeFirst()
      turns.first.map { next in
        agent.after(.zero) { [unowned self] _ in
          advance(next, with: beginTurn(hasWaited: true))
        }
      }
    }
    handle(.introductionEnded(result))
    run.dial.finish(result)
  }
}
