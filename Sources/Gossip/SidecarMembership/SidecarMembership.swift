internal import GossipCore
package import GossipMembership
package import JoinMembership
package import JoinPrimitives
package import Logging
package import SeedDialing
internal import Synchronization

/// Joins another program that is built on memberlist to its cluster, without being a member itself.
package actor SidecarMembership {
  /// The most seeds whose state is read at the same time.
  private static let exchangeLimit: Int = 32

  package nonisolated let events: AsyncStream<MembershipEvent>
  nonisolated let eventInput: AsyncStream<MembershipEvent>.Continuation
  nonisolated let configuration: SidecarConfiguration
  nonisolated let clock: any Clock<Duration>
  nonisolated let logger: Logger
  package nonisolated let dialer: SeedDialer
  nonisolated let transport: any RequestTransport
  nonisolated let stopwatch: Stopwatch
  /// Reads of the program take turns, so that an older state never replaces a newer one.
  nonisolated let reads: Turns = Turns()
  /// Introductions take turns, so that each one checks the names that the last one has brought.
  private nonisolated let introductions: Turns = Turns()
  private nonisolated let duplicates: Atomic<Int> = Atomic(0)
  /// The product that the program was when it was last found.
  nonisolated let product: Mutex<Product?> = Mutex(nil)

  /// The result of the last read that has succeeded.
  var program: ProgramState?
  /// The error of the last read, if that has failed.
  var failure: MembershipError?
  /// Whether that error is a Dkron that has not finished its start.
  var isProgramStarting: Bool = false
  var reachability: Reachability = .init()
  var table: ProgramMembers = ProgramMembers()
  var blockedSeeds: [PeerAddress: BlockedSeed] = [:]
  /// The join that the program still owes its members; nil once it has joined.
  var pendingJoin: PendingJoin?
  /// Whether the sidecar only shows the members. The first request for a join ends this.
  private(set) var isPassive: Bool
  private(set) var openIntroductions: Int = 0
  var random: SeededGenerator

  /// Creates a sidecar.
  package init(
    _ configuration: SidecarConfiguration, dialer: SeedDialer, jitterSeed: UInt64, clock: any Clock<Duration>,
    logger: Logger, transport: any RequestTransport
  ) {
    self.configuration = configuration
    isPassive = configuration.isPassive
    self.dialer = dialer
    random = SeededGenerator(seed: jitterSeed)
    self.clock = clock
    stopwatch = .start(clock)
    self.logger = logger
    self.transport = transport
    (events, eventInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(256))
  }

  /// The program, as it was last read.
  package var localMember: Member? { program.flatMap { table[$0.record.name] } }

  /// Returns the members of the last read, sorted by name. Throws its error if it has failed.
  package func members() throws(MembershipError) -> [Member] {
    if let failure { throw failure }
    return table.all
  }

  /// Returns the protocol versions by name.
  package func memberVersions() -> [String: MemberVersions] { table.versions }

  /// How often a join has found two live members with one name.
  package nonisolated var nameConflicts: Int { duplicates.load(ordering: .relaxed) }

  /// The key that encrypts for the program, which may come from its keyring file.
  package var primaryKey: GossipKey? {
    get async { try? await configuration.readKeys().ring?.primary }
  }

  /// How to change the keys with the tools of the program.
  package nonisolated var keysRemedy: String {
    product.withLock { $0 }?.keysRemedy ?? "use the program's own command for this, if it has one"
  }

  /// Dials the seeds, and introduces the program to a few of those that answer. It does not wait for `run`.
  package nonisolated func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome> {
    let join = SeedJoin(dialer: dialer, exchangeLimit: Self.exchangeLimit, context: context) { _ in
      nil
    } exchange: { seed, connection, terms in
      connection?.close()
      return await self.introduce(PeerAddress(seed.address, port: seed.port ?? 0), on: terms)
    }
    return .reported { report in
      do {
        try await self.beginJoin()
        await join.run(seeds, report: report)
      } catch {
        await seeds.fail(reason: "\(error)", report: report)
      }
    }
  }

  private func beginJoin() async throws {
    isPassive = false
    // Without the program, no seed could be joined, and so all of them would be read.
    _ = try await readProgram()
  }

  /// Makes the program join through a seed.
  func introduce(_ seed: PeerAddress, on terms: JoinTerms) async -> ExchangeResult {
    guard let program, failure == nil else { return .finished(.failed(reason: failure?.description ?? "")) }
    openIntroductions += 1
    defer { openIntroductions -= 1 }
    do {
      // A seed that does not answer must not keep the others waiting for their turn.
      _ = try await program.read(seed: seed)
      let result: ExchangeResult = try await introductions.take { try await self.introduceInTurn(seed, on: terms) }
      if case .finished = result { blockedSeeds[seed] = nil }
      if case .finished(.joined) = result { pendingJoin = nil }
      return result
    } catch let failure as StreamRequest.Failure {
      return .finished(failure.seedResult(keys: program.client.keys, sendsPlain: !program.state.isEncrypted))
    } catch let blocked as Introduction.Blocked {
      if blocked.obstacle.isDuplicateName { duplicates.wrappingAdd(1, ordering: .relaxed) }
      watch(seed, blocked, terms)
      return .finished(.failed(reason: blocked.obstacle.description))
    } catch {
      return .finished(.failed(reason: "\(error)"))
    }
  }

  private func introduceInTurn(_ seed: PeerAddress, on terms: JoinTerms) async throws -> ExchangeResult {
    var introduction = try await Introduction(to: seed, on: terms) { try await self.readProgram() }
    let checksServers: Bool = (blockedSeeds[seed]?.serverChecks ?? 0) < BlockedSeed.serverCheckLimit
    // The program must not meet others while a better cluster, which has its servers, is about to accept it.
    let awaited: (rank: SeedRank, seed: String)? = blockedSeeds.filter { $0.key != seed && terms.source != .command }
      .compactMap { blocked in blocked.value.cause.rank.map { ($0, "\(blocked.key)") } }.max(by: <)
    let result: ExchangeResult = try await introduction.run(
      awaited: awaited?.rank, checksServers: checksServers, logger: logger)
    guard case .postponed = result, !terms.mayPostpone, let first = awaited?.seed else { return result }
    return .finished(.failed(reason: "the cluster of \(first) already has its servers, and is joined first; wait"))
  }
}
