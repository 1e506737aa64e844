package import GossipCore
internal import JoinDrivers
package import JoinMembership
package import JoinPrimitives
internal import Logging
internal import Synchronization

/// A node of the cluster that implements the protocols of memberlist and Serf.
///
/// A `GossipNode` makes all decisions. The task in `run` owns it, and everything else reaches it through `inputs`.
package final class GossipMembership: MembershipDriver {
  /// The maximum number of state exchanges that one join runs at the same time.
  private static let exchangeLimit = 64
  private static let hasLeftReason = "this node has left"

  private struct State {
    var tags: [String: String]
    var lastJoin: UInt64 = 0
    var context: GossipContext?
    var hasLeft = false
  }

  let configuration: GossipMembershipConfiguration
  let clock: any Clock<Duration>
  let logger: Logger
  let inputs = GossipInputQueue()
  let limiter = StreamLimiter()
  let snapshot = MembershipSnapshot()
  let rejections: RejectionLog
  private let dialer: SeedDialer
  private let state: Mutex<State>

  /// Creates a node. `run` binds its sockets.
  init(
    _ configuration: GossipMembershipConfiguration, dialer: SeedDialer = SeedDialer(),
    clock: any Clock<Duration> = ContinuousClock(), logger: Logger
  ) {
    self.configuration = configuration
    self.dialer = dialer
    self.clock = clock
    self.logger = logger
    rejections = RejectionLog(logger: logger, uptime: { [stopwatch = Stopwatch.start(clock)] in stopwatch.elapsed })
    state = Mutex(State(tags: configuration.tags))
  }

  package var events: AsyncStream<MembershipEvent> { snapshot.events }

  package var localMember: Member? { snapshot.local }

  package func members() -> [Member] { snapshot.members }

  package var isAccepted: Bool { snapshot.isAccepted }

  package var capabilities: DriverCapabilities {
    var capabilities = DriverCapabilities(probe: dialer.isUp, liveMembers: { [snapshot] in snapshot.liveMembers })
    capabilities.checksSeeds = true
    capabilities.isUnreachable = snapshot.isUnreachable
    return capabilities
  }

  /// The statistics of the node and its sockets; nil before the node runs.
  package var statistics: GossipStatistics? {
    guard var statistics = snapshot.statistics else { return nil }
    (statistics.rejected, statistics.streamsRejected, statistics.unsent) = rejections.counts
    (statistics.probesDropped, statistics.gossipDropped) = inputs.dropped
    (statistics.probesWaiting, statistics.gossipWaiting) = inputs.waiting
    return statistics
  }

  /// Returns the latency of each member by name; empty before the node runs and after it has ended.
  package func latencies() async -> [String: MemberLatency] { await ask { .latencies($0) } ?? [:] }

  /// Returns the protocol versions of each member by name; empty like `latencies`.
  package func memberVersions() async -> [String: MemberVersions] { await ask { .versions($0) } ?? [:] }

  /// Returns what is wrong with the node; empty like `latencies`.
  package func findings() async -> [Finding] { await ask { .findings($0) } ?? [] }

  private func ask<Value: Sendable>(_ input: (AsyncStream<Value>.Continuation) -> GossipLoopInput) async -> Value? {
    let (answers, answer) = AsyncStream.makeStream(of: Value.self)
    guard snapshot.local != nil, inputs.post(input(answer)) else { return nil }
    return await answers.first { _ in true }
  }

  /// The context of the running node; nil before it runs.
  var context: GossipContext? {
    get { state.withLock { $0.context } }
    set { state.withLock { $0.context = newValue } }
  }

  /// The keys of the running node; nil before it runs.
  var keys: ClusterKeys? { context?.keys }

  /// The tags from the last `setTags`, or from the configuration.
  var tags: [String: String] { state.withLock { $0.tags } }

  package func setTags(_ tags: [String: String]) async throws {
    do {
      _ = try MemberTags.encode(tags)
    } catch {
      throw MembershipError(.rejected, "\(error)", remedy: "use fewer or shorter tags")
    }
    let isNew: Bool = state.withLock { Swift.exchange(&$0.tags, with: tags) != tags }
    if isNew { inputs.post(.node(.setTags(tags))) }
  }

  package func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> { join(seeds, in: JoinContext()) }

  /// Waits until the node runs before it dials a seed.
  package func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome> {
    .reported { [self] report in
      guard await waitUntilRunning(), !state.withLock({ $0.hasLeft }) else {
        let reason = snapshot.local == nil && inputs.isClosed ? "this node could not start" : Self.hasLeftReason
        return await seeds.fail(with: .general(reason), report: report)
      }
      let join = SeedJoin(
        dialer: dialer, exchangeLimit: Self.exchangeLimit, context: context, knownResult: { self.knownResult(of: $0) },
        exchange: { await self.exchange(with: $0, over: $1, terms: $2) })
      await join.run(seeds, report: report)
    }
  }

  package func leave() async {
    let (signal, completion) = AsyncStream.makeStream(of: Never.self)
    state.withLock { $0.hasLeft = true }
    guard snapshot.local != nil, inputs.post(.leave(completion)) else { return }
    for await _ in signal {}
  }

  package func forceLeave(_ name: String, prune: Bool) async throws {
    guard let member = snapshot.member(name) else {
      throw MembershipError(.rejected, "unknown member '\(name)'", remedy: "use a name from the list of members")
    }
    guard name != configuration.name else {
      throw MembershipError(.rejected, "'\(name)' is this node", remedy: "stop it to let it leave")
    }
    guard member.status != .alive else {
      throw MembershipError(.rejected, "'\(name)' is alive", remedy: "stop it to let it leave")
    }
    guard member.status != .leaving else {
      throw MembershipError(.rejected, "'\(name)' is leaving", remedy: "wait until it has left or failed")
    }
    inputs.post(.node(.forceLeave(name: member.name, prune: prune)))
  }

  /// Waits until the node runs or the task is cancelled. Returns false if the node has ended or cannot start.
  func waitUntilRunning() async -> Bool {
    let (signal, completion) = AsyncStream.makeStream(of: Never.self)
    guard inputs.post(.ready(completion)) else { return false }
    for await _ in signal {}
    return !inputs.isClosed
  }

  /// Returns the result of a seed that needs no exchange: this node, or a live member.
  private func knownResult(of seed: Seed) -> DialResult? {
    if seed.endpoint == snapshot.local?.endpoint { return .thisNode }
    return snapshot.joinedName(at: seed.endpoint).map { .joined(name: $0) }
  }

  /// Joins through one seed.
  private func exchange(with seed: Seed, over connection: SeedConnection?, terms: JoinTerms) async -> ExchangeResult {
    let peer = PeerAddress(seed.address, port: seed.port ?? configuration.port)
    let id = state.withLock { state in
      state.lastJoin += 1
      return JoinID(state.lastJoin)
    }
    let (results, answer) = AsyncStream.makeStream(of: ExchangeResult.self)
    answer.onTermination = { [inputs] end in
      if case .cancelled = end { inputs.post(.cancelJoin(id)) }
    }
    let hasLeft = ExchangeResult(.failed(.general(Self.hasLeftReason)))
    guard inputs.post(.join(id, peer, connection, terms, answer)) else { return hasLeft }
    return await results.first { _ in true } ?? hasLeft
  }
}
