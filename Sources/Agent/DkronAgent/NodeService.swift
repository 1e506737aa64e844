internal import AgentAPI
internal import AgentConfiguration
internal import CloudHTTP
internal import Glibc
internal import GossipMembership
internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import NameResolution
internal import NodeAddress
internal import PeerDiscovery
internal import RetryJoin
internal import ServiceLifecycle
internal import Synchronization

/// A part of the agent that takes some time to start.
enum AgentPart: CaseIterable {
  case membership, commandSocket, httpServer
}

/// Runs this node: waits for an address, joins other members, and leaves the cluster on graceful shutdown.
final class NodeService: Service {
  /// The parts that exist once this node has an address.
  struct RunningNode: Sendable {
    let driver: any MembershipDriver
    /// Nil for a Serf agent, which has its own addresses.
    let monitor: AddressMonitor?
    let localNode: @Sendable () async -> LocalNode
    let loop: RetryJoinService
  }

  struct State: Sendable {
    var configuration: AgentConfiguration
    /// The Unix time in seconds when the configuration was last loaded, at the start or by a reload.
    var loadTime = time(nil)
    /// Whether the last reload failed, so that the earlier configuration is still in use.
    var hasReloadFailed = false
    /// Nil while this node has no address.
    var node: RunningNode?
    var manualJoins = 0
    /// Whether a request about the keys of all members is running.
    var isChangingKeys = false
    /// The parts that have not started yet.
    var startingParts = Set(AgentPart.allCases)
    /// Whether the agent has begun to stop.
    var isStopping = false
    /// Whether the leave took longer than `leave-timeout`.
    var hasLeaveTimedOut = false
    /// Why the membership layer is unavailable, with the remedy.
    var membershipError: String?
    /// Whether the warning about Dkron members was logged.
    var hasWarnedOfDkron = false
  }

  let environment: CommandEnvironment
  let feed: LogFeed
  let logger: Logger
  let state: Mutex<State>
  /// An element for each change of the state that systemd needs soon. If the reader is slow, it receives only one.
  let changes = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
  /// Finishes when `run` ends.
  let end = AsyncStream.makeStream(of: Never.self)
  private let transport: AsyncHTTPTransport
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
    transport = .local(environment: environment.variables)
  }

  /// The current configuration. A reload changes only the settings that need no restart.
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
        try await run(start())
      } onGracefulShutdown: {
        self.state.withLock { $0.isStopping = true }
        self.changes.continuation.yield()
        self.logger.info("agent stopping")
      }
    } catch {
      expectExit(after: error)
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

  /// Tells the watchdog that the agent ends now, and why.
  private func expectExit(after error: (any Error)?) {
    watchdog.expectExit(within: ExitWatchdog.stopTime, after: error.flatMap(Self.failure))
  }

  /// Applies the settings that need no restart. Returns all settings that have changed.
  func reload(_ new: AgentConfiguration) async -> [SettingChange] {
    let (changes, node) = state.withLock { state in
      defer { state.configuration = state.configuration.reloading(new) }
      state.loadTime = time(nil)
      state.hasReloadFailed = false
      return (state.configuration.changes(to: new), state.node)
    }
    if let node { await applyConfiguration(to: node) }
    return changes
  }

  /// Applies the current configuration to the node, which stays in the cluster.
  private func applyConfiguration(to node: RunningNode) async {
    let configuration = configuration
    do {
      try await node.driver.setTags(configuration[Settings.tags])
    } catch {
      logger.warning("cannot change the tags: \(error)")
    }
    let entries = configuration.entries.map(\.entry)
    node.monitor?.replaceSeeds(with: KnownSeeds(entries))
    node.loop.reload(sources(of: entries, node.monitor), configuration: RetryJoinConfiguration(configuration))
  }

  /// Creates the sources for these entries. Their common session is new, so all credentials are read again.
  func sources(of entries: [JoinEntry], _ monitor: AddressMonitor?) -> [any LoopSource] {
    let session = DiscoverySession.local(
      registry: environment.registry, environment: environment.variables, transport: transport, logger: logger)
    return entries.map { entry in
      let source = EntrySource(entry, session: session)
      return monitor?.observing(source) ?? source
    }
  }
}

// MARK: - Starting

extension NodeService {
  /// Waits for an address and creates the node. Throws `CancellationError` on graceful shutdown.
  private func start() async throws -> RunningNode {
    let resolver = SystemResolver()
    let addresses = try await waitForAddresses(resolver)
    let configuration = configuration
    let node = try makeNode(configuration, addresses, resolver)
    try await node.driver.setTags(configuration[Settings.tags])
    let changes = state.withLock { state in
      state.node = node
      return configuration.changes(to: state.configuration)
    }
    // Apply reloads that came before `state.node` was set.
    if !changes.isEmpty { await applyConfiguration(to: node) }
    return node
  }

  /// Waits until this machine has an address. Returns nil for a Serf agent, which has its own addresses.
  private func waitForAddresses(_ resolver: SystemResolver) async throws -> NodeAddresses? {
    let configuration = configuration
    guard configuration[Settings.membership] != .serf else { return nil }
    return try await cancelWhenGracefulShutdown { [logger] in
      try await NodeAddresses.wait(
        for: AddressSettings(configuration), seeds: KnownSeeds(configuration.entries.map(\.entry)), resolver: resolver,
        clock: ContinuousClock(), logger: logger, interfaces: { await BlockingExecutor.run { NetworkInterface.all() } })
    }
  }

  private func makeNode(
    _ configuration: AgentConfiguration, _ addresses: NodeAddresses?, _ resolver: SystemResolver
  ) throws(CommandFailure) -> RunningNode {
    try addresses?.checkLoopback(configuration.entries)
    let entries = configuration.entries.map(\.entry)
    let driver = makeDriver(configuration, addresses)
    let monitor = addresses.map {
      AddressMonitor(
        $0, settings: AddressSettings(configuration), seeds: KnownSeeds(entries), resolver: resolver,
        node: driver as? GossipMembership, logger: logger)
    }
    let joinPort = configuration[Settings.joinPort]
    let localNode = { @Sendable () async -> LocalNode in
      let member = await driver.localMember
      let addresses = monitor?.addresses
      let port = addresses?.bound.port ?? member?.port
      let isPortAssumed = joinPort == nil && addresses != nil && port != NodeAddresses.defaultPort
      return LocalNode(
        joinPort: joinPort ?? port, usualPort: isPortAssumed ? NodeAddresses.defaultPort : nil,
        addresses: LocalAddresses(
          bound: addresses?.bound ?? member?.endpoint, advertised: addresses?.advertised ?? member?.endpoint,
          interfaces: addresses?.interfaceAddresses ?? []))
    }
    let peersFile = PeersFile(
      dataDirectory: configuration[Settings.dataDirectory], nodeName: configuration[Settings.nodeName],
      files: DetachedFileSystem.local, fingerprint: peersFingerprint)
    let loop = RetryJoinService(
      sources: sources(of: entries, monitor), driver: driver, configuration: RetryJoinConfiguration(configuration),
      seed: .random(in: .min ... .max), logger: logger, localNode: localNode, peersFile: peersFile,
      observe: observe, onResult: { self.changes.continuation.yield() }, onFailure: { self.expectExit(after: $0) })
    return RunningNode(driver: driver, monitor: monitor, localNode: localNode, loop: loop)
  }

  /// Returns the fingerprint of the cluster and the machine to which saved peers belong.
  @Sendable private func peersFingerprint() -> PeersFile.Fingerprint {
    let configuration = configuration
    let machine = (try? LocalFileSystem().read("/etc/machine-id", limit: 256)) ?? []
    return PeersFile.Fingerprint(
      entries: configuration.entries.map(\.entry), registry: environment.registry, environment: environment.variables,
      scope: [
        configuration[Settings.clusterLabel] ?? "", configuration[Settings.encrypt]?.reveal() ?? "",
        String(decoding: machine, as: UTF8.self),
      ])
  }

  @Sendable private func observe(_ event: MembershipEvent) {
    switch event {
    case .available: state.withLock { $0.membershipError = nil }
    case .unavailable(let reason): state.withLock { $0.membershipError = reason }
    case .changed(let members): if members.contains(where: \.isDkron) { warnOfDkron() }
    }
    recordStart(of: .membership)
  }

  private func warnOfDkron() {
    let isFirst = state.withLock { state in
      defer { state.hasWarnedOfDkron = true }
      return !state.hasWarnedOfDkron
    }
    guard isFirst else { return }
    logger.warning(
      """
      the cluster has Dkron members | this program runs no jobs; if it has replaced Dkron on this machine, start Dkron \
      again
      """)
  }
}

// MARK: - Running and leaving

extension NodeService {
  /// Runs the node until it has left the cluster.
  private func run(_ node: RunningNode) async throws {
    // Each task returns whether this node has left the cluster.
    try await withThrowingTaskGroup(of: Bool.self) { group in
      group.addTask {
        try await node.driver.run()
        return false
      }
      group.addTask {
        await node.monitor?.run()
        return false
      }
      group.addTask {
        try await node.loop.run()
        return false
      }
      group.addTask { [self] in
        try await gracefulShutdown()
        let isInTime = await node.driver.leave(within: configuration[Settings.leaveTimeout], logger: logger)
        state.withLock { $0.hasLeaveTimedOut = !isInTime }
        return true
      }
      do {
        while try await group.next() == false {}
      } catch {
        // The group waits for its other tasks before it throws.
        expectExit(after: error)
        throw error
      }
      expectExit(after: nil)
      group.cancelAll()
    }
  }
}
