import JoinDiscovery
package import JoinMembership
package import Logging
public import ServiceLifecycle
import Synchronization

/// Finds other members and joins them, and does so again when this node loses its cluster.
///
/// `run()` is called once. It returns when it is cancelled or shut down gracefully. It throws `RetryJoinExhausted` if a
/// limit is reached and the policy is `exit`.
@_documentation(visibility: internal)
public final class RetryJoinService: Service {
  /// A request that the loop handles.
  enum Request: Sendable {
    case reload([any LoopSource], RetryJoinConfiguration?)
    case manualJoin
    case manualOutcome(SeedOutcome, JoinVerdict)
  }

  /// A function in a struct. A `Mutex` would store a bare function with one more wrapper after each access.
  private struct StatusReader {
    let read: @Sendable () -> RetryJoinStatus
    var terms: @Sendable () -> JoinTerms = { JoinTerms() }
  }

  let sources: [any LoopSource]
  let driver: any MembershipDriver
  let capabilities: DriverCapabilities
  let logger: Logger
  let localNode: @Sendable () async -> LocalNode
  let observe: @Sendable (MembershipEvent) -> Void
  let onResult: @Sendable () -> Void
  let onFailure: @Sendable (RetryJoinExhausted) -> Void
  let peersFile: PeersFile?
  /// The loop stops when the requests end.
  let requests: AsyncStream<Request>
  private let requestInput: AsyncStream<Request>.Continuation
  private let configuration: RetryJoinConfiguration
  private let seed: UInt64
  private let clock: any Clock<Duration>
  /// Returns the state of the loop; nil before it runs.
  private let currentStatus = Mutex<StatusReader?>(nil)

  /// Creates a service.
  ///
  /// - Parameters:
  ///   - sources: the entries.
  ///   - driver: the membership layer, which the caller runs. Only this service may read its `events`.
  ///   - configuration: intervals and limits.
  ///   - seed: the start value of all random numbers.
  ///   - clock: the clock that measures the waits.
  ///   - logger: receives the results of attempts, and details at debug level.
  ///   - localNode: returns the join port and the addresses of this node. By default they are those of the driver's
  ///     local member.
  ///   - peersFile: stores what the node remembers; nil for no file.
  ///   - observe: receives the events of the driver.
  ///   - onResult: is called when `status` contains the result of another attempt.
  ///   - onFailure: receives the error that `run()` will throw, even if a file that hangs delays this.
  package init(
    sources: [any LoopSource], driver: any MembershipDriver, configuration: RetryJoinConfiguration, seed: UInt64,
    clock: any Clock<Duration> = ContinuousClock(), logger: Logger,
    localNode: (@Sendable () async -> LocalNode)? = nil, peersFile: PeersFile? = nil,
    observe: @escaping @Sendable (MembershipEvent) -> Void = { _ in }, onResult: @escaping @Sendable () -> Void = {},
    onFailure: @escaping @Sendable (RetryJoinExhausted) -> Void = { _ in }
  ) {
    self.sources = sources
    self.driver = driver
    capabilities = driver.capabilities
    self.configuration = configuration
    self.seed = seed
    self.clock = clock
    self.logger = logger
    self.localNode = localNode ?? { LocalNode(await driver.localMember) }
    self.observe = observe
    self.onResult = onResult
    self.onFailure = onFailure
    self.peersFile = peersFile
    (requests, requestInput) = AsyncStream.makeStream()
  }

  /// The current state of the loop.
  public var status: RetryJoinStatus {
    currentStatus.withLock { $0 }?.read() ?? firstStatus(on: clock)
  }

  /// Replaces the entries, and the configuration if one is given. The membership stays, and so does a hold for
  /// throttling.
  package func reload(_ sources: [any LoopSource], configuration: RetryJoinConfiguration? = nil) {
    requestInput.yield(.reload(sources, configuration))
  }

  /// Starts the loop again if it has given up. Call this for a manual join.
  package func resume() {
    requestInput.yield(.manualJoin)
  }

  /// What the node remembers at this moment.
  package var terms: JoinTerms { currentStatus.withLock { $0 }?.terms() ?? JoinTerms() }

  /// Takes over the outcome of a manual join, and dials its seed again if that is blocked.
  @Sendable package func adopt(_ outcome: SeedOutcome, _ verdict: JoinVerdict) {
    requestInput.yield(.manualOutcome(outcome, verdict))
  }

  /// Serves until it is stopped.
  public func run() async throws {
    try await run(on: clock)
  }

  private func run(on clock: some Clock<Duration>) async throws {
    let loop = RetryJoinRunner(self, clock: clock)
    currentStatus.withLock { $0 = StatusReader(read: { loop.status }, terms: { loop.terms }) }
    let failure = await withGracefulShutdownHandler {
      await loop.run()
    } onGracefulShutdown: {
      self.stop()
    }
    // The loop refers to the service, so the service must not keep the loop.
    let lastStatus = loop.status
    currentStatus.withLock { $0 = StatusReader(read: { lastStatus }) }
    if let failure { throw failure }
  }

  /// Ends the loop.
  package func stop() {
    requestInput.finish()
  }

  func makeMachine<Instant>(startingAt now: Instant) -> RetryJoinStateMachine<Instant> {
    RetryJoinStateMachine(
      entries: sources.map(\.entry), configuration: configuration, canProbe: capabilities.probe != nil,
      checksSeeds: capabilities.checksSeeds, seed: seed,
      now: now)
  }

  private func firstStatus(on clock: some Clock<Duration>) -> RetryJoinStatus {
    makeMachine(startingAt: clock.now).status(at: clock.now)
  }
}
