public import JoinDiscovery
public import JoinMembership
package import JoinPrimitives
import LocalSystem
import Logging
public import RetryJoin
public import ServiceLifecycle
import Synchronization

/// This process as a member of a cluster.
///
/// The node looks up its entries, and passes the seeds to a ``MembershipDriver``. It tries again until it has joined,
/// and joins again if it loses all other members.
///
/// ```swift
/// let node = try await ClusterNode(joining: ["peers.internal"], driver: gossip, discovery: discovery)
/// try await ServiceGroup(services: [node], gracefulShutdownSignals: [.sigterm], logger: logger).run()
/// ```
///
/// You or a `ServiceGroup` call ``run()`` of the node. The node calls `run()` and `leave()` of its driver.
/// See <doc:JoiningACluster>.
public final class ClusterNode: Service {
  /// How long the driver may take to list the members after it has left.
  private static let lastReadTimeout: Duration = .seconds(1)

  /// The membership layer.
  package let driver: any MembershipDriver
  package let capabilities: DriverCapabilities
  private let discovery: Discovery
  private let localNode: @Sendable () async -> LocalNode
  private let loop: RetryJoinRunner<ContinuousClock>
  private let leaveTimeout: Duration
  private let observer: (any NodeObserver)?
  private let hasLeftLate: Atomic<Bool> = Atomic(false)
  private let memberList = MemberList(clock: ContinuousClock())
  private let hasStarted = Atomic(false)
  /// Finishes when the node should leave.
  private let leaveRequest = AsyncStream.makeStream(of: Never.self)

  /// Creates a node, and checks its entries. Nothing is looked up before ``run()``.
  ///
  /// - Parameters:
  ///   - entries: Addresses, DNS names, cloud queries or address templates. They may include this node. Without
  ///     entries, the node waits until others join it.
  ///   - driver: The membership layer, for example a `GossipDriver` of the module `PeerGossip`. The node runs it,
  ///     reads its events and makes it leave. You can still call its other methods, for example to change tags.
  ///   - discovery: Looks up the entries. The node also uses its logger.
  ///   - configuration: The intervals and limits.
  /// - Throws: ``EntryError`` if an entry is invalid.
  public convenience init(
    joining entries: [String], driver: any MembershipDriver, discovery: Discovery,
    configuration: Configuration = Configuration()
  ) async throws(EntryError) {
    self.init(
      joining: try await discovery.validEntries(entries), driver: driver, discovery: discovery,
      configuration: configuration,
      interfaces: await BlockingExecutor.run { NetworkInterface.all().flatMap(\.assignedAddresses).map(\.ip) })
  }

  /// Creates a node with valid entries.
  ///
  /// - Parameters:
  ///   - interfaces: The addresses of the machine on which a driver without `localAddresses` listens.
  ///   - peersFile: Stores what the node remembers.
  ///   - joinPort: Returns the port for seeds without one, if that can change for such a driver.
  package init(
    joining entries: [JoinEntry], driver: any MembershipDriver, discovery: Discovery, configuration: Configuration,
    interfaces: [IPAddress] = [], peersFile: PeersFile? = nil, observer: (any NodeObserver)? = nil,
    joinPort: (@Sendable () -> UInt16?)? = nil
  ) {
    capabilities = driver.capabilities
    self.driver = driver
    self.discovery = discovery
    self.observer = observer
    leaveTimeout = configuration.leaveTimeout
    localNode = { [capabilities] in
      let member: Member? = await driver.localMember
      var local =
        capabilities.localAddresses.map { LocalNode(member, at: $0(), configuration) }
        ?? LocalNode(member, joinPort: joinPort?() ?? configuration.joinPort, interfaces: interfaces)
      local.hostName = discovery.session.environment.hostName
      return local
    }
    let jitterSeed = UInt64.random(in: .min ... .max)
    // An observer asks the driver when it needs the members. In a large cluster, each list takes a noticeable time.
    loop = RetryJoinRunner(
      discovery.sources(of: entries, capabilities, localNode), driver: driver, configuration: configuration.loop,
      seed: jitterSeed, clock: ContinuousClock(), logger: discovery.logger, peersFile: peersFile,
      observer: observer ?? memberList, localNode: localNode)
  }

  /// All known members, including this node and those that have failed or left. Empty until the driver runs.
  ///
  /// Changes that follow each other closely are collected for 1 ms per member, and for at most 1 s.
  public var members: [Member] { memberList.current }

  /// A new stream that yields ``members`` at once, and again after each change.
  ///
  /// A slow reader skips to the latest list. The stream ends when ``run()`` ends. Each task needs its own stream.
  public var memberUpdates: AsyncStream<[Member]> { memberList.updates() }

  /// The progress of joining.
  public var status: RetryJoinStatus { loop.status }

  /// Whether this node has joined, is the first node, or has no entries. Use it for a readiness check.
  ///
  /// A `GossipDriver` that has joined must also receive the pings of other members at its advertised address.
  public var isReady: Bool {
    let join = status
    return join.entries.isEmpty || join.phase == .alone || join.phase == .joined && !capabilities.isUnreachable(true)
  }

  /// Runs the driver, and keeps this node in the cluster. Call it once.
  ///
  /// It returns when the node has left the cluster, after a graceful shutdown or ``leave()``. If the task is cancelled,
  /// it returns without leaving, and the other members mark this node as failed.
  ///
  /// - Throws: The error of the driver if that cannot start, for example ``MembershipError`` if its port is in use.
  ///   ``RetryJoinExhausted`` if a limit of the configuration is reached before the first join.
  public func run() async throws {
    let isFirstCall = !hasStarted.exchange(true, ordering: .sequentiallyConsistent)
    precondition(isFirstCall, "a ClusterNode runs only once; create a new node with a new driver")
    defer { memberList.finish() }
    if capabilities.probe == nil {
      discovery.logger.debug("the driver has no probe | a seed that starts late waits for the next attempt")
    }
    // Each task returns whether the node has stopped.
    try await withThrowingTaskGroup(of: Bool.self) { group in
      group.addTask { [driver] in
        do { try await driver.run() } catch is CancellationError {}
        return true
      }
      group.addTask { [loop] in
        try await loop.run()
        return false
      }
      group.addTask { [self] in
        await followUntilLeft()
        if Task.isCancelled { return true }
        _ = try? await withTimeLimit(Self.lastReadTimeout, clock: ContinuousClock()) {
          await self.memberList.read(self.driver)
        }
        return true
      }
      do {
        while try await group.next() == false {}
      } catch {
        // The group waits for its other tasks before it throws.
        observer?.nodeWillEnd(after: error)
        throw error
      }
      observer?.nodeWillEnd(after: nil)
      group.cancelAll()
    }
  }

  /// Leaves the cluster, and waits until ``run()`` has ended.
  ///
  /// You need it only without a `ServiceGroup`, whose graceful shutdown does the same. If the node does not run yet,
  /// this method returns at once, and so does a later ``run()``.
  public func leave() async {
    leaveRequest.continuation.finish()
    guard hasStarted.load(ordering: .sequentiallyConsistent) else { return }
    for await _ in memberUpdates {}
  }

  /// Keeps `members` up to date until the node has left, or the task is cancelled.
  private func followUntilLeft() async {
    async let _: Void = memberList.follow(driver)
    await withGracefulShutdownHandler {
      for await _ in leaveRequest.stream {}
    } onGracefulShutdown: {
      self.leaveRequest.continuation.finish()
    }
    if Task.isCancelled { return }
    loop.stop()
    let isInTime: Bool = await driver.leave(within: leaveTimeout, logger: discovery.logger)
    hasLeftLate.store(!isInTime, ordering: .sequentiallyConsistent)
  }
}

// MARK: - For the agent

extension ClusterNode {
  /// What the node remembers at this moment.
  package var terms: JoinTerms { loop.terms }

  /// Whether leaving has taken longer than its timeout.
  package var hasLeaveTimedOut: Bool { hasLeftLate.load(ordering: .sequentiallyConsistent) }

  /// Replaces the entries, and the intervals and limits of joining. All credentials are read again.
  package func reload(_ entries: [JoinEntry], configuration: Configuration) {
    loop.reload(discovery.renewed().sources(of: entries, capabilities, localNode), configuration: configuration.loop)
  }

  /// Returns whether an entry was looked up since the last call.
  package func takeLookupNews() -> Bool { loop.lookups.takeNews() }

  /// Returns the first seeds of each entry's latest lookup and those on this machine, each with a port.
  package func foundSeeds() async -> [Seed] {
    guard let port = await localNode().joinPort else { return [] }
    return loop.lookups.sample.map { $0.withPort(ifMissing: port) }
  }

  /// Returns all addresses that entries find. Throws `CompleteLookup.Failure` if some may be missing.
  package func findAll(_ entries: [JoinEntry], with lookup: CompleteLookup) async throws -> Set<HostPort> {
    // These seeds are not dialed, so the driver does not prepare for them.
    let sources: [any LoopSource] = discovery.renewed().sources(of: entries, DriverCapabilities(), localNode)
    return try await lookup.run(sources, joinPort: await localNode().joinPort)
  }

  /// Joins through other entries once, and starts the loop again if it has given up.
  package func join(_ entries: [JoinEntry], allowsMerge: Bool, dialLimit: Int, within limit: Duration) async
    -> [EntryOutcome]
  {
    let sources = discovery.renewed().sources(of: entries, capabilities, localNode)
    return await loop.join(sources, allowsMerge: allowsMerge, dialLimit: dialLimit, within: limit)
  }
}
