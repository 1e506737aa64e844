internal import AgentConfiguration
internal import Glibc
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import PeerDiscovery
internal import RetryJoin
internal import ServiceLifecycle
internal import Synchronization

/// A part of the agent that takes some time to start.
enum AgentPart: CaseIterable {
  case membership, commandSocket, httpServer
}

/// Runs the `ClusterNode` of the agent as soon as it has an address, and knows the configuration and the state for it.
final class NodeService: Service {
  struct State: Sendable {
    var configuration: AgentConfiguration
    /// The Unix time in seconds when the configuration was last loaded, at the start or by a reload.
    var loadTime = time(nil)
    /// Nil while this node has no address.
    var node: ClusterNode?
    var manualJoins = 0
    /// Whether a request about the keys of all members is running.
    var isChangingKeys = false
    /// The parts that have not started yet.
    var startingParts = Set(AgentPart.allCases)
    /// Whether the agent has begun to stop.
    var isStopping = false
    /// Whether the warning about Dkron members was logged.
    var hasWarnedOfDkron = false
    /// The part of `observations` that must be stored.
    var seen: Observations = .init()
    var watch: FindingWatch = .init()
    /// Whether the driver has sent an event since the servers were last counted.
    var haveMembersChanged: Bool = true
  }

  let environment: CommandEnvironment
  let feed: LogFeed
  let logger: Logger
  let state: Mutex<State>
  let stopwatch: Stopwatch = .start(ContinuousClock())
  let deadServerLookup: CompleteLookup = .init()
  /// An element for each change of the state that systemd needs soon. If the reader is slow, it receives only one.
  let changes = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
  /// Finishes when `run` ends.
  let end = AsyncStream.makeStream(of: Never.self)
  /// An element when `dkron leave` asks the agent to stop.
  let leaveRequests: (stream: AsyncStream<Void>, continuation: AsyncStream<Void>.Continuation) = AsyncStream.makeStream(
    bufferingPolicy: .bufferingNewest(1))
  private let watchdog: ExitWatchdog

  init(
    _ configuration: AgentConfiguration, environment: CommandEnvironment, feed: LogFeed, watchdog: ExitWatchdog,
    logger: Logger
  ) {
    self.watchdog = watchdog
    self.environment = environment
    self.feed = feed
    self.logger = logger
    state = Mutex(State(configuration: configuration))
  }

  /// The current configuration. A reload changes only the settings that need no restart, and a sidecar those that
  /// follow Dkron's file.
  var configuration: AgentConfiguration { state.withLock { $0.configuration } }

  /// Whether all parts have started.
  var hasStarted: Bool { state.withLock { $0.startingParts.isEmpty } }

  /// Records that a part has started, or that the agent runs without it.
  @Sendable func recordStart(of part: AgentPart) {
    state.withLock { _ = $0.startingParts.remove(part) }
    changes.continuation.yield()
  }

  /// Runs until graceful shutdown. Throws `CommandFailure` if the node cannot run, or if it gives up joining and
  /// `retry-exhausted` is `exit`.
  func run() async throws {
    defer { end.continuation.finish() }
    do {
      try await withGracefulShutdownHandler {
        let node: ClusterNode = try await start()
        async let _: Void = removeDeadServers(of: node)
        async let _: Void = watchFindings(of: node)
        async let _: Void = watchDkronFile()
        try await node.run()
      } onGracefulShutdown: {
        self.state.withLock { $0.isStopping = true }
        self.changes.continuation.yield()
        self.logger.info("agent stopping")
      }
    } catch {
      nodeWillEnd(after: error)
      if let failure = Self.failure(for: error) { throw failure }
    }
  }

  /// Returns the failure with which the agent ends after an error; nil if it was only stopped.
  private static func failure(for error: any Error) -> CommandFailure? {
    switch error {
    case is CancellationError: return nil
    case let failure as CommandFailure: return failure
    case let error as MembershipError:
      // Another start may succeed if a port was in use, but not if a key is wrong.
      return CommandFailure(error.code == .denied ? .configuration : .temporary, "\(error)")
    case let error as NodeAddressError:
      let remedy = error == .noAddress ? "; connect it to a network, or set --bind-addr" : ""
      return CommandFailure(error.isTemporary ? .temporary : .configuration, "\(error)\(remedy)")
    case let error as RetryJoinExhausted: return CommandFailure(.notJoined, "\(error)")
    default: return CommandFailure(unexpected: error)
    }
  }

  /// Applies the settings that need no restart. Returns all settings that have changed, and the warnings that it has
  /// logged.
  func reload(_ new: AgentConfiguration) async -> (changes: [SettingChange], warnings: [String]) {
    // After a key change, the node already uses the new value of `encrypt`.
    let inEffect: Set<String> = await usesKey(of: new) ? [Settings.encrypt.key] : []
    let (changes, node) = state.withLock { state in
      let new = new.withDkronValues(of: state.configuration)
      defer { state.configuration = state.configuration.reloading(new, inEffect: inEffect) }
      state.loadTime = time(nil)
      let changes = state.configuration.changes(to: new, inEffect: inEffect)
      state.seen.hasReloadFailed = false
      state.seen.keysForRestart = changes.filter(\.needsRestart).map(\.key)
      return (changes, state.node)
    }
    await deadServerLookup.reload()
    var warnings = [new.warningAboutDkronValues(unusedBy: configuration)?.description].compactMap(\.self)
    for warning in warnings { logger.warning("\(warning)") }
    if let node { warnings += await applyConfiguration(to: node) }
    return (changes, warnings)
  }

  /// Applies the current configuration to the node, which stays in the cluster. Logs and returns warnings.
  @discardableResult
  private func applyConfiguration(to node: ClusterNode) async -> [String] {
    let configuration = configuration
    var warnings: [String] = []
    do {
      try await node.driver.setTags(configuration.tags)
    } catch {
      warnings.append("cannot change the tags: \(error)")
    }
    for warning in warnings { logger.warning("\(warning)") }
    node.addressMonitor?.replaceSeeds(with: KnownSeeds(configuration.entries.map(\.entry)))
    node.reload(configuration.entries.map(\.entry), configuration: ClusterNode.Configuration(configuration))
    return warnings
  }

  /// Waits for an address and creates the node. Throws `CancellationError` on graceful shutdown.
  private func start() async throws -> ClusterNode {
    let driver: any MembershipDriver = try await cancelWhenGracefulShutdown { try await self.makeDriver() }
    let configuration = configuration
    let peersFile = PeersFile(in: configuration[Settings.dataDirectory], environment) { self.configuration }
    let node = ClusterNode(
      joining: configuration.entries.map(\.entry), driver: driver, discovery: Discovery(logger: logger),
      configuration: ClusterNode.Configuration(configuration), peersFile: peersFile, observer: self,
      joinPort: { ClusterNode.Configuration(self.configuration).joinPort })
    // A reload may have changed the entries during the wait.
    node.addressMonitor?.replaceSeeds(with: KnownSeeds(configuration.entries.map(\.entry)))
    try node.addressMonitor?.addresses.checkLoopback(configuration.entries)
    try await node.driver.setTags(configuration.tags)
    let changes = state.withLock { state in
      state.node = node
      return configuration.changes(to: state.configuration)
    }
    // Apply reloads that came before `state.node` was set.
    if !changes.isEmpty { await applyConfiguration(to: node) }
    return node
  }
}

extension NodeService: NodeObserver {
  func attemptDidEnd() { changes.continuation.yield() }

  func nodeWillEnd(after error: (any Error)?) {
    watchdog.expectExit(within: ExitWatchdog.stopTime, after: error.flatMap(Self.failure))
  }

  func driverDidSend(_ event: MembershipEvent) {
    state.withLock { $0.haveMembersChanged = true }
    switch event {
    case .available: state.withLock { $0.seen.membershipError = nil }
    case .unavailable(let reason):
      let explanation = runningNode?.agentDriver?.failure?.explanation ?? Explanation(reason)
      state.withLock { $0.seen.membershipError = explanation }
    case .changed(let members): if !configuration.isSidecar, members.contains(where: \.isDkron) { warnOfDkron() }
    }
    recordStart(of: .membership)
  }

  private func warnOfDkron() {
    let isFirst = state.withLock { !exchange(&$0.hasWarnedOfDkron, with: true) }
    guard isFirst else { return }
    let explanation = Explanation(
      "this program runs no jobs", remedy: "if it has replaced Dkron here, start Dkron again")
    logger.warning("the cluster has Dkron members", explanation)
  }
}
