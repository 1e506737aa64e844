package import GossipCore
package import JoinMembership
internal import JoinPrimitives

/// A cluster of gossip nodes with a virtual clock and a simulated network. The same seed always gives the same result.
///
/// It checks `MembershipInvariants` for each machine.
package struct GossipSimulation {
  enum Event {
    case packet([UInt8], to: PeerAddress, from: Int)
    case stream(StreamID, StreamEvent, to: Int)
    case connect(StreamID, to: PeerAddress, from: Int)
    case deadline(Int)
    case retryJoin(Int, seed: Int)
  }

  /// The behavior of the network. It can change during the simulation.
  package var network: SimulatedNetwork
  /// All machines, in the order of their start. Functions identify a machine by its index.
  package private(set) var machines: [SimulatedMachine] = []
  /// The virtual time.
  package private(set) var now = GossipInstant()
  /// The violations of rules that must always hold.
  package private(set) var violations: [String] = []
  /// The number of inputs to all nodes.
  package private(set) var steps = 0
  /// The names of the members for which `observedChanges` lists every change.
  package var observedMembers: Set<String> = []
  /// The changes of the observed members, in order.
  package private(set) var observedChanges: [ObservedChange] = []
  /// The number of times that a machine saw a running member as failed.
  package private(set) var falseFailures = 0
  /// The packets that were sent to an address without a machine.
  package private(set) var undeliverablePackets: [[UInt8]] = []

  /// The effects that an agent would receive, in order. Nil if they are not collected.
  package var notices: [(machine: Int, effect: GossipEffect)]?

  private let timing: GossipTiming
  private var random: SeededGenerator
  private var events = EventQueue<GossipInstant, Event>()
  private var machinesByAddress: [PeerAddress: Int] = [:]
  /// The latest machine with each name.
  private var machinesByName: [String: Int] = [:]
  /// The members that were told to leave. No other member may count as left.
  private var leavingMembers: Set<String> = []
  private var lastStream: UInt64 = 0
  private var lastJoin: UInt64 = 0

  /// Creates a simulation without machines.
  package init(seed: UInt64, network: SimulatedNetwork = SimulatedNetwork(), timing: GossipTiming = .lan) {
    self.network = network
    self.timing = timing
    random = SeededGenerator(seed: seed)
  }

  // MARK: - Actions

  /// Starts a machine and returns its index. It may have the address of a machine that has stopped.
  ///
  /// - Parameter host: the last two bytes of the address.
  package mutating func start(
    _ name: String, at host: Int, tags: [String: String] = [:],
    configure: (inout GossipConfiguration) -> Void = { _ in }
  ) -> Int {
    let configuration = configuration(name, at: host, tags: tags, configure)
    return add(GossipNode(configuration: configuration, seed: random.next(), now: now), configuration)
  }

  /// Starts machines that already know each other, with the names `n0`, `n1` and so on at the hosts 1, 2 and so on.
  package mutating func startCluster(of count: Int, configure: (inout GossipConfiguration) -> Void = { _ in }) {
    let configurations = (0..<count).map { configuration("n\($0)", at: $0 + 1, tags: [:], configure) }
    let nodes = GossipNode.cluster(configurations, random: &random, now: now)
    for (node, configuration) in zip(nodes, configurations) { _ = add(node, configuration) }
  }

  /// Joins through another machine, and tries again after each failure.
  package mutating func join(_ machine: Int, to seed: Int) {
    lastJoin += 1
    let id = JoinID(lastJoin)
    machines[machine].seeds[id] = seed
    step(machine, .join(id, machines[seed].address))
  }

  /// Passes an input to the node of a machine, if it is running.
  @discardableResult
  package mutating func step(_ machine: Int, _ input: GossipInput) -> [GossipEffect] {
    if case .leave = input { leavingMembers.insert(machines[machine].name) }
    if case .forceLeave(let name, _) = input { leavingMembers.insert(name) }
    guard machines[machine].isRunning else { return [] }
    steps += 1
    let effects = machines[machine].node.step(input, now: now)
    for effect in effects { perform(effect, of: machine) }
    if let deadline = machines[machine].node.nextDeadline, deadline <= now {
      violations.append("\(machines[machine].name) has set a deadline in the past")
    }
    scheduleDeadline(of: machine)
    return effects
  }

  /// Hands a running machine a message on a new stream, without delay. Returns its answer, if it has one.
  package mutating func send(_ message: StreamMessage, to machine: Int, from sender: PeerAddress) -> StreamMessage? {
    lastStream += 1
    let id = StreamID(.incoming, number: lastStream)
    step(machine, .stream(id, .accepted(from: sender)))
    for case .sendOnStream(id, let bytes) in step(machine, .stream(id, .message(message))) {
      return try? StreamMessage.decode(bytes)
    }
    return nil
  }

  /// Stops a machine without a leave.
  package mutating func kill(_ machine: Int) {
    machines[machine].isRunning = false
  }

  /// Partitions the network. Only machines of the same group reach each other.
  package mutating func partition(_ group: (Int) -> Int) {
    for index in machines.indices { machines[index].group = group(index) }
  }

  /// Ends a partition.
  package mutating func heal() { partition { _ in 0 } }

  /// Advances the clock by `duration`, and handles all events during this time. It stops early at a notice.
  package mutating func run(for duration: Duration) {
    let end = now.advanced(by: duration)
    while notices?.isEmpty != false, let next = events.nextInstant, next <= end { handleNext() }
    if notices?.isEmpty != false { now = end }
  }

  /// Advances the clock until a condition is true, but at most by `limit`. Returns whether it became true.
  ///
  /// The condition is checked once per virtual second.
  package mutating func run(atMost limit: Duration, until condition: (GossipSimulation) -> Bool) async -> Bool {
    let end = now.advanced(by: limit)
    while now < end {
      if condition(self) { return true }
      run(for: .seconds(1))
      // Lets other tests run.
      await Task.yield()
    }
    return condition(self)
  }

  // MARK: - State

  /// The indices of the running machines.
  package var running: [Int] { machines.indices.filter { machines[$0].isRunning } }

  /// Returns the status that a machine has recorded for a member.
  package func status(of name: String, at machine: Int) -> Member.Status? {
    machines[machine].node.member(name)?.status
  }

  /// Whether every running machine sees exactly the running machines as alive.
  package var hasConverged: Bool { hasConverged(among: running) }

  /// Returns whether each of these machines sees exactly these machines as alive, with their current tags.
  package func hasConverged(among group: [Int]) -> Bool {
    let expected = Set(group.map { machines[$0].node.localMember })
    return group.allSatisfy { machine in
      Set(machines[machine].node.members.filter { $0.status == .alive }) == expected
    }
  }
}

// MARK: - Events

extension GossipSimulation {
  private mutating func handleNext() {
    guard let instant = events.nextInstant, let event = events.removeFirst() else { return }
    now = max(now, instant)
    switch event {
    case .packet(let bytes, let address, let sender):
      if machinesByAddress[address] == nil { undeliverablePackets.append(bytes) }
      if let target = machine(at: address, reachableFrom: sender) {
        step(target, .packet(Packet(decoding: bytes), from: machines[sender].address))
      }
    case .stream(let id, let event, let machine): step(machine, .stream(id, event))
    case .connect(let id, let address, let opener): connect(id, to: address, from: opener)
    case .deadline(let machine):
      guard machines[machine].scheduledDeadline == instant else { return }
      machines[machine].scheduledDeadline = nil
      step(machine, .deadlineReached)
    case .retryJoin(let machine, let seed):
      if machines[machine].isRunning { join(machine, to: seed) }
    }
  }

  /// Returns the running machine at an address, if the sender can reach it.
  private func machine(at address: PeerAddress, reachableFrom sender: Int) -> Int? {
    guard let target = machinesByAddress[address], machines[target].isRunning,
      machines[target].group == machines[sender].group
    else { return nil }
    return target
  }

  private mutating func connect(_ id: StreamID, to address: PeerAddress, from opener: Int) {
    guard machines[opener].isRunning, let host = machinesByAddress[address] else { return }
    guard let target = machine(at: address, reachableFrom: opener) else {
      // The host of a stopped process refuses connections. Behind a partition, they get no answer.
      if machines[host].group == machines[opener].group {
        deliver(id, .failed(.refused), to: opener)
      }
      return
    }
    lastStream += 1
    let other = StreamID(.incoming, number: lastStream)
    machines[opener].streams[id] = SimulatedMachine.StreamEnd(machine: target, id: other, arrival: now)
    machines[target].streams[other] = SimulatedMachine.StreamEnd(machine: opener, id: id, arrival: now)
    step(target, .stream(other, .accepted(from: machines[opener].address)))
    deliver(id, .opened, to: opener)
  }

  private mutating func deliver(_ id: StreamID, _ event: StreamEvent, to machine: Int) {
    events.add(.stream(id, event, to: machine), at: now.advanced(by: network.transit(&random)))
  }

  /// Delivers an event to the other end of a stream. Except for `opened`, the events arrive in order.
  private mutating func deliver(_ event: StreamEvent, through end: inout SimulatedMachine.StreamEnd) {
    end.arrival = max(end.arrival, now.advanced(by: network.segmentTransit(&random)))
    events.add(.stream(end.id, event, to: end.machine), at: end.arrival)
  }

  private func configuration(
    _ name: String, at host: Int, tags: [String: String], _ configure: (inout GossipConfiguration) -> Void
  ) -> GossipConfiguration {
    let bytes: [UInt8] = [10, 0, UInt8(host >> 8 & 0xFF), UInt8(host & 0xFF)]
    let address = PeerAddress(IPAddress(bytes: bytes) ?? .loopbackV4, port: 8946)
    var configuration = GossipConfiguration(name: name, address: address, tags: tags)
    configuration.timing = timing
    configuration.compresses = false
    configure(&configuration)
    return configuration
  }

  private mutating func add(_ node: GossipNode, _ configuration: GossipConfiguration) -> Int {
    machines.append(SimulatedMachine(node: node, name: configuration.name, address: configuration.address))
    machinesByAddress[configuration.address] = machines.count - 1
    machinesByName[configuration.name] = machines.count - 1
    scheduleDeadline(of: machines.count - 1)
    return machines.count - 1
  }

  private mutating func scheduleDeadline(of machine: Int) {
    guard machines[machine].isRunning, let deadline = machines[machine].node.nextDeadline,
      machines[machine].scheduledDeadline != deadline
    else { return }
    machines[machine].scheduledDeadline = deadline
    events.add(.deadline(machine), at: deadline)
  }

  private mutating func perform(_ effect: GossipEffect, of machine: Int) {
    switch effect {
    case .membersChanged, .joinDecided, .joinFinished: notices?.append((machine, effect))
    default: break
    }
    switch effect {
    case .sendPacket(let bytes, let address):
      for transit in network.arrivals(&random) {
        events.add(.packet(bytes, to: address, from: machine), at: now.advanced(by: transit))
      }
    case .openStream(let id, let address, _):
      events.add(.connect(id, to: address, from: machine), at: now.advanced(by: network.handshakeTransit(&random)))
    case .sendOnStream(let id, let bytes):
      guard var end = machines[machine].streams[id], areConnected(machine, end.machine) else { return }
      do {
        guard let message = try StreamMessage.decode(bytes) else {
          violations.append("\(machines[machine].name) sent an incomplete message")
          return
        }
        deliver(.message(message), through: &end)
        machines[machine].streams[id] = end
      } catch {
        violations.append("\(machines[machine].name) sent an invalid message: \(error)")
      }
    case .closeStream(let id):
      guard var end = machines[machine].streams.removeValue(forKey: id) else { return }
      machines[end.machine].streams[end.id] = nil
      if areConnected(machine, end.machine) { deliver(.closed, through: &end) }
    case .membersChanged(let changes): record(changes, at: machine)
    case .joinFinished(let id, let result):
      machines[machine].joins.append(result)
      let seed = machines[machine].seeds.removeValue(forKey: id)
      if case .joined = result { return }
      if let seed { events.add(.retryJoin(machine, seed: seed), at: now.advanced(by: .seconds(1))) }
    case .left: machines[machine].isRunning = false
    case .log(let event): machines[machine].logEvents.append(event)
    case .keyRingRequested, .keyRequestFinished, .joinDecided, .sendEmptyLine: break
    }
  }

  private func areConnected(_ one: Int, _ other: Int) -> Bool {
    machines[other].isRunning && machines[one].group == machines[other].group
  }

  private mutating func record(_ changes: [MemberChange], at machine: Int) {
    for change in changes {
      let name = change.member.name
      let violation = machines[machine].invariants.violation(
        in: change, incarnation: machines[machine].node.incarnation(of: name), mayLeave: leavingMembers.contains(name),
        gossipToTheDeadTime: timing.gossipToTheDeadTime, now: now)
      if let violation { violations.append("\(machines[machine].name) \(violation)") }
      if change.kind == .failed, let subject = machinesByName[name], machines[subject].isRunning { falseFailures += 1 }
      if observedMembers.contains(name) {
        observedChanges.append(ObservedChange(machine: machine, name: name, kind: change.kind, instant: now))
      }
    }
  }
}
