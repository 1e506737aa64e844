import JoinDrivers
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem

@testable import GossipCore
@testable import PeerGossip

extension PeerAddress {
  static func host(_ number: UInt8) -> PeerAddress {
    PeerAddress(IPAddress(bytes: [10, 0, 0, number]) ?? .loopbackV4, port: 8946)
  }
}

extension NodeState {
  init(
    _ name: String, at host: UInt8, _ state: PeerState = .alive, incarnation: UInt32 = 1, tags: [String: String] = [:]
  ) {
    self.init(
      name: name, address: .host(host), meta: (try? MemberTags.encode(tags)) ?? [], incarnation: incarnation,
      state: state, versions: .dkron)
  }
}

/// A program that answers streams by the rules of memberlist.
struct FakeNode: Sendable {
  let name: String
  var nodes: [String: NodeState]
  var userState: [UInt8] = []
  /// Whether its merge delegate rejects all joins.
  var refusesJoins = false
  /// The push/pulls with nodes or user state that it has received.
  var received: [PushPull] = []
  /// The join intents that it has received.
  var intents: [JoinIntent] = []
  /// The leave intents that were new to it, which Serf passes on.
  var leaves: [LeaveIntent] = []
  var wrongPings = 0
  var reads = 0
  /// The numbers of the requests that get no answer, from 1.
  var lostRequests: Set<Int> = []
  /// Whether it answers `HEAD /`.
  var isWebServer = false
  /// The pings that were sent to it over UDP.
  var pings = 0
  /// The size of the largest packet that reaches it; negative if UDP is blocked.
  var largestPacket = 1500
  var requests = 0
  var plainRequests = 0
  var encryption = Encryption.noKey
  /// The failure of every request, if the node cannot be reached.
  var failure: StreamRequest.Failure?

  /// The steps in which Consul turns encryption on.
  enum Encryption: CaseIterable {
    case noKey, sendsPlain, acceptsPlain, strict
  }

  /// Creates the program with the first record, which also lists the others.
  init(_ own: NodeState, _ others: NodeState...) { self.init(own, others) }

  init(_ own: NodeState, _ others: [NodeState]) {
    name = own.name
    nodes = Dictionary(uniqueKeysWithValues: ([own] + others).map { ($0.name, $0) })
  }

  /// Gives the program the state of Serf, with all its nodes and with further names.
  func withSerf(also names: [String] = [], left: [String] = [], time: UInt64 = 1) -> FakeNode {
    let times = Dictionary((nodes.keys + names).map { ($0, time) }) { $1 }
    var node = self
    node.userState =
      SerfMessage.state(SerfState(time: time, statusTimes: times, leftMembers: left, eventTime: 1, queryTime: 1))
      .encoded
    return node
  }

  /// Adds user events to the state of Serf. Nil is an event that the node has ignored, and so only counts.
  mutating func addEvents(_ names: [String?]) {
    guard case .state(var state)? = try? SerfMessage(decoding: userState) else { return }
    for name in names {
      if let name { state.events.append(.init(time: state.eventTime, events: [.init(name: name, payload: [])])) }
      state.eventTime += 1
    }
    userState = SerfMessage.state(state).encoded
  }

  /// Returns the answer, or throws the failure, that `StreamRequest.send` would.
  mutating func answer(_ request: StreamRequest) throws -> StreamRequest.Answer {
    let hasKey = request.encryption.ring != nil
    let (isPlain, answersPlain) = (
      !hasKey || request.encryption.sendsPlain, [.noKey, .sendsPlain].contains(encryption)
    )
    requests += 1
    if request.message == nil, isWebServer { throw StreamRequest.Failure.notGossip("it is HTTP") }
    if let failure { throw failure }
    if lostRequests.contains(requests) { throw StreamRequest.Failure.silent }
    plainRequests += isPlain ? 1 : 0
    if !isPlain, encryption == .noKey { throw StreamRequest.Failure.notEncrypted }
    if !hasKey, !answersPlain { throw StreamRequest.Failure.encrypted }
    if isPlain, encryption == .strict {
      throw StreamRequest.Failure.rejected("encryption is configured but remote state is not encrypted")
    }
    guard let question = request.message else { throw StreamRequest.Failure.closed }
    let message = try answer(question)
    if hasKey, answersPlain, !request.encryption.acceptsPlain { throw StreamRequest.Failure.notEncrypted }
    return (message, !answersPlain)
  }

  private mutating func answer(_ message: StreamMessage) throws -> StreamMessage {
    switch message {
    case .user(let bytes):
      if case .join(let intent) = try SerfMessage(decoding: bytes) { intents.append(intent) }
      if case .leave(let intent) = try SerfMessage(decoding: bytes) { try handle(intent) }
      throw StreamRequest.Failure.closed
    case .ping(let ping) where ping.node == name || ping.node.isEmpty: return .ack(Ack(sequence: ping.sequence))
    case .pushPull(let state):
      reads += 1
      let reply = PushPull(isJoin: state.isJoin, nodes: Array(nodes.values), userState: userState)
      if !state.nodes.isEmpty || !state.userState.isEmpty { received.append(state) }
      if !(state.isJoin && refusesJoins) { for node in state.nodes { merge(node) } }
      return .pushPull(reply)
    default:
      wrongPings += 1
      throw StreamRequest.Failure.closed
    }
  }

  private mutating func handle(_ intent: LeaveIntent) throws {
    guard case .state(var state) = try SerfMessage(decoding: userState), let time = state.statusTimes[intent.node],
      intent.time > time
    else { return }
    leaves.append(intent)
    state.statusTimes[intent.node] = intent.prune ? nil : intent.time
    state.leftMembers = state.leftMembers.filter { $0 != intent.node } + (intent.prune ? [] : [intent.node])
    userState = SerfMessage.state(state).encoded
  }

  private mutating func merge(_ new: NodeState) {
    guard let known = nodes[new.name] else { return nodes[new.name] = new.state == .alive ? new : nil }
    if new.name == name {
      guard new.incarnation >= known.incarnation, new != known, new.state != .alive || new.address == known.address
      else { return }
      nodes[name]?.incarnation = new.incarnation + 1
    } else if new.state == .alive {
      let isAccepted = new.address == known.address ? new.incarnation > known.incarnation : known.state == .left
      if isAccepted { nodes[new.name] = new }
    }
  }
}

/// Carries requests to the programs at some hosts.
struct FakeTransport: RequestTransport {
  let hosts: AwaitableValue<[UInt8: FakeNode]>

  func send(_ request: StreamRequest) throws -> StreamRequest.Answer {
    try hosts.change { hosts in
      guard let answer = try hosts[request.receiver.bytes[3]]?.answer(request) else {
        throw StreamRequest.Failure.refused
      }
      return answer
    }
  }

  func send(_ request: PacketRequest) -> Bool {
    hosts.change { hosts in
      let path = [request.receiver, request.target?.address].compactMap { $0?.bytes[3] }
      hosts[path[path.count - 1]]?.pings += 1
      return path.allSatisfy { hosts[$0].map { $0.failure == nil && $0.largestPacket >= request.size } == true }
    }
  }
}

/// A sidecar for the program at host 1, and the programs at other hosts.
struct FakeNetwork: Sendable {
  let hosts: AwaitableValue<[UInt8: FakeNode]>
  let clock = ManualClock()
  let log = LogCapture()
  let sidecar: SidecarMembership

  init(
    _ nodes: [UInt8: FakeNode], key: GossipKey? = nil, isPassive: Bool = false,
    updates: SidecarMembership.UpdateSource? = nil, configure: (inout SidecarConfiguration) -> Void = { _ in }
  ) {
    let hosts = AwaitableValue(nodes)
    self.hosts = hosts
    var configuration = SidecarConfiguration(
      address: ProgramAddress("10.0.0.1"), keys: key.map(KeyRing.init(primary:)), keyOrigin: .setting("--encrypt"),
      keyRingFile: nil, label: .none)
    configuration.isPassive = isPassive
    configure(&configuration)
    let dialer = SeedDialer(clock: ManualClock()) { _ in nil }
    sidecar = SidecarMembership(
      configuration, updates: updates, dialer: dialer, jitterSeed: 1, clock: clock, logger: log.logger,
      transport: FakeTransport(hosts: hosts))
  }

  subscript(_ host: UInt8) -> FakeNode? { hosts.current[host] }

  /// Joins through the programs at some hosts, and returns the results in the order in which they are known.
  func join(_ hosts: UInt8..., on terms: JoinTerms = JoinTerms()) async -> [SeedOutcome.Result] {
    let seeds = AsyncStream<[Seed]> {
      $0.yield(hosts.map { Seed(PeerAddress.host($0).address, port: 8946) })
      $0.finish()
    }
    return await sidecar.join(seeds, in: JoinContext(terms: { _ in terms })).reduce(into: []) { $0.append($1.result) }
  }

  /// Joins through one host, and returns the result with its verdict.
  func introduce(_ host: UInt8, on terms: JoinTerms = JoinTerms()) async throws -> ExchangeResult {
    _ = try await sidecar.readProgram()
    return await sidecar.introduce(.host(host), on: terms)
  }

  /// Runs the sidecar for as long as `body` runs. `body` starts after the first read, and receives all events.
  func watch(_ body: (inout AsyncStream<MembershipEvent>.Iterator) async throws -> Void) async throws {
    async let _: Void = sidecar.run()
    try await clock.waitForSleepers(count: 1)
    var events = sidecar.events.makeAsyncIterator()
    try await body(&events)
  }

  /// Changes the programs, and lets the running sidecar read once more. Returns how long it has waited for that.
  @discardableResult
  func readAgain(after change: (inout [UInt8: FakeNode]) -> Void = { _ in }) async throws -> Duration {
    hosts.change(change)
    let wait = try await clock.advanceToNextDeadline()
    try await clock.waitForSleepers(count: 1)
    return wait
  }

  /// Changes the programs, and lets a sidecar that does not run do the work of some seconds.
  func pass(seconds: Int, after change: (inout [UInt8: FakeNode]) -> Void = { _ in }) async throws {
    hosts.change(change)
    for _ in 0..<seconds {
      clock.advance(by: .seconds(1))
      await sidecar.handle(.tick)
      await sidecar.handle(.tickEnded)
    }
  }

  /// Returns whether the program and the one at a host list each other as alive.
  func isJoined(to host: UInt8) -> Bool {
    [(1, host), (host, 1)].allSatisfy { one, other in
      self[other].map { self[one]?.nodes[$0.name].map { $0.state == .alive && $0.address == .host(other) } } == true
    }
  }
}

extension [SeedOutcome.Result] {
  /// The reasons of all failures.
  var reasons: String {
    map { result in
      switch result {
      case .failed(let reason), .otherCluster(let reason): reason
      default: ""
      }
    }.joined()
  }
}
