package import GossipCore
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
  private nonisolated let transport: @Sendable (StreamRequest) async throws -> StreamMessage
  /// Reads of the program take turns, so that an older state never replaces a newer one.
  nonisolated let reads: Turns = Turns()
  /// Introductions take turns, so that each one checks the names that the last one has brought.
  private nonisolated let introductions: Turns = Turns()
  private nonisolated let duplicates: Atomic<Int> = Atomic(0)

  /// The result of the last read that has succeeded.
  var program: ProgramState?
  /// The error of the last read, if that has failed.
  var failure: MembershipError?
  var table: ProgramMembers = ProgramMembers()
  /// The last seed that a name has kept from being joined.
  var blocked: Introduction.Blocked?
  private var random: SeededGenerator

  /// Creates a sidecar. `transport` sends a request, and returns the answer.
  package init(
    _ configuration: SidecarConfiguration, dialer: SeedDialer, jitterSeed: UInt64, clock: any Clock<Duration>,
    logger: Logger,
    transport: @escaping @Sendable (StreamRequest) async throws -> StreamMessage
  ) {
    self.configuration = configuration
    self.dialer = dialer
    random = SeededGenerator(seed: jitterSeed)
    self.clock = clock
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

  /// Dials the seeds, and introduces the program to a few of those that answer. It does not wait for `run`.
  package nonisolated func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> {
    let join: SeedJoin = SeedJoin(dialer: dialer, exchangeLimit: Self.exchangeLimit) { _ in
      nil
    } exchange: { seed, connection in
      connection?.close()
      return await self.introduce(PeerAddress(seed.address, port: seed.port ?? 0))
    }
    return .reported { report in
      do {
        // Without the program, no seed could be joined, and so all of them would be read.
        _ = try await self.readProgram()
        await join.run(seeds, report: report)
      } catch {
        await seeds.fail(reason: "\(error)", report: report)
      }
    }
  }

  private func introduce(_ seed: PeerAddress) async -> SeedOutcome.Result {
    do {
      let client: MemberlistClient = try await makeClient()
      let state: RemoteState = try await client.read(seed)
      let introduction: Introduction = Introduction(seed: seed, client: client) {
        try await self.readProgram()
      } pause: {
        try await self.pause()
      }
      return try await introductions.take { try await introduction.run(with: state) }
    } catch let failure as StreamRequest.Failure {
      return failure.seedResult
    } catch let error as Introduction.Blocked {
      blocked = error
      if error.conflict.isBetweenLiveMembers { duplicates.wrappingAdd(1, ordering: .relaxed) }
      return .failed(reason: error.conflict.description)
    } catch {
      return .failed(reason: "\(error)")
    }
  }

  private func pause() async throws {
    try await clock.sleep(for: random.duration(from: .milliseconds(100), to: .milliseconds(600)))
  }

  /// Returns a client with the current keys.
  nonisolated func makeClient() async throws(MembershipError) -> MemberlistClient {
    MemberlistClient(label: configuration.label, ring: try await configuration.readKeys(), transport: transport)
  }
}
