public import JoinDiscovery
public import JoinMembership
import JoinPrimitives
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
  private let driver: any MembershipDriver
  private let loop: RetryJoinService
  private let leaveTimeout: Duration
  private let logger: Logger
  private let memberList = MemberList()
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
  public init(
    joining entries: [String], driver: any MembershipDriver, discovery: Discovery,
    configuration: Configuration = Configuration()
  ) async throws(EntryError) {
    let sources = try await discovery.validEntries(entries).map { EntrySource($0, session: discovery.session) }
    let interfaces = await BlockingExecutor.run { NetworkInterface.all().flatMap(\.assignedAddresses).map(\.ip) }
    let jitterSeed = UInt64.random(in: .min ... .max)
    self.driver = driver
    leaveTimeout = configuration.leaveTimeout
    logger = discovery.logger
    loop = RetryJoinService(
      sources: sources, driver: driver, configuration: configuration.loop, seed: jitterSeed, logger: logger,
      localNode: { LocalNode(await driver.localMember, joinPort: configuration.joinPort, interfaces: interfaces) },
      observe: { [memberList] _ in memberList.invalidate() })
  }

  /// All known members, including this node and those that have failed or left. Empty until the driver runs.
  public var members: [Member] { memberList.current }

  /// A new stream that yields ``members`` at once, and again after each change.
  ///
  /// A slow reader skips to the latest list. The stream ends when ``run()`` ends. Each task needs its own stream.
  public var memberUpdates: AsyncStream<[Member]> { memberList.updates() }

  /// The progress of joining, for example for a readiness check.
  public var status: RetryJoinStatus { loop.status }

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
        await memberList.follow(driver)
        return true
      }
      group.addTask { [self] in
        await leaveOnRequest()
        memberList.stopFollowing()
        return false
      }
      while try await group.next() == false {}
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

  private func leaveOnRequest() async {
    await withGracefulShutdownHandler {
      for await _ in leaveRequest.stream {}
    } onGracefulShutdown: {
      self.leaveRequest.continuation.finish()
    }
    if Task.isCancelled { return }
    loop.stop()
    await driver.leave(within: leaveTimeout, logger: logger)
  }
}
