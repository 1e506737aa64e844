import JoinDiscovery
package import JoinMembership
package import Logging
import ServiceLifecycle
import Synchronization

/// A service that finds other members and joins them, and does so again when this node loses its cluster.
///
/// Call `run()` only once. The method returns when its task is canceled or the service is shut down gracefully. It
/// throws `RetryJoinExhausted` if a limit is reached and the policy is `exit`.
package final class RetryJoinService: Service {
  /// A request that the loop handles.
  enum Request: Sendable {
    case reload([any LoopSource], RetryJoinConfiguration?)
    case manualJoin
    case manualOutcome(SeedOutcome, JoinVerdict)
  }

  /// The closures that read the status and the join terms. They are stored in a struct, because a `Mutex` that holds a
  /// bare closure wraps the closure in one more thunk on each access.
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
  /// The requests for the loop. The loop stops when this stream ends.
  let requests: AsyncStream<Request>
  private let requestInput: AsyncStream<Request>.Continuation
  private let configuration: RetryJoinConfiguration
  private let seed: UInt64
  private let clock: any Clock<Duration>
  /// The closures that read the state of the loop; nil until the loop runs.
  private let currentStatus = Mutex<StatusReader?>(nil)

  /// Creates a service.
  ///
  /// - Parameters:
  ///   - sources: the entries to look up.
  ///   - driver: the membership layer. The caller must run the driver, and only this service may read its `events`.
  ///   - configuration: intervals and limits.
  ///   - seed: the seed of the random number generator.
  ///   - clock: the clock that measures the waits.
  ///   - logger: receives the results of attempts, and details at debug level.
  ///   - localNode: returns the join port and the addresses of this node. By default, these values come from the
  ///     driver's local member.
  ///   - peersFile: stores what the node remembers; nil for no file.
  ///   - observe: receives the events of the driver.
  ///   - onResult: called each time `status` contains the result of a new attempt.
  ///   - onFailure: receives the error that `run()` will throw. It is called at once, even if a hanging file operation
  ///     keeps `run()` from returning.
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
  package var status: RetryJoinStatus {
    currentStatus.withLock { $0 }?.read() ?? firstStatus(on: clock)
  }

  /// Replaces the entries, and the configuration if one is given. The node stays in its cluster, and throttled entries
  /// stay paused.
  package func reload(_ sources: [any LoopSource], configuration: RetryJoinConfiguration? = nil) {
    requestInput.yield(.reload(sources, configuration))
  }

  /// Starts the loop again if it has given up. Call this for a manual join.
  package func resume() {
    requestInput.yield(.manualJoin)
  }

  /// The current join terms that all dials share: what the node remembers, and the current run of its program.
  package var terms: JoinTerms { currentStatus.withLock { $0 }?.terms() ?? JoinTerms() }

  /// Passes the outcome of a dial in a manual join to the loop. If the seed is blocked, the loop dials it again later.
  @Sendable package func adopt(_ outcome: SeedOutcome, _ verdict: JoinVerdict) {
    requestInput.yield(.manualOutcome(outcome, verdict))
  }

  /// Runs the retry loop until the service is stopped.
  package func run() async throws {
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
    // Keep only the final status. The runner refers to the service, so keeping the runner would create a reference
    // cycle.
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
