internal import GossipCore
package import JoinDrivers
package import JoinMembership
package import JoinPrimitives
internal import LocalSystem
internal import Logging
package import Synchronization

/// Joins another program that is built on memberlist to its cluster, without being a member itself.
package actor SidecarMembership {
  /// Reads the program's own file. Returns nil if nothing has changed, and throws if the file cannot be used.
  package typealias UpdateSource = @Sendable () async throws(MembershipError) -> ProgramUpdate?

  /// The maximum number of seeds whose state is read at the same time.
  private static let exchangeLimit: Int = 32
  /// The number of `namesLostBySeeds` above which a join replaces them.
  private static let lostNameLimit: Int = 10_000

  package nonisolated let events: AsyncStream<MembershipEvent>
  nonisolated let eventInput: AsyncStream<MembershipEvent>.Continuation
  /// Nil if the settings never change.
  nonisolated let updates: UpdateSource?
  nonisolated let clock: any Clock<Duration>
  nonisolated let logger: Logger
  package nonisolated let dialer: SeedDialer
  nonisolated let transport: any RequestTransport
  nonisolated let stopwatch: Stopwatch
  /// Reads of the program take turns, so that an older state never replaces a newer one.
  nonisolated let reads: Turns = .init()
  private nonisolated let introductions: Turns = .init()
  private nonisolated let duplicates: Atomic<Int> = Atomic(0)
  /// The product that the program was when it was last found.
  nonisolated let product: Mutex<Product?> = Mutex(nil)
  /// Why the program could not be read when that last happened.
  package nonisolated let lastFailure: Mutex<MembershipError?> = Mutex(nil)

  /// The settings in use.
  var configuration: SidecarConfiguration
  var machine: SidecarStateMachine
  /// What the agent has last found out about the program's servers, and what an earlier run of it has saved.
  private(set) var votes: (leadership: Leadership?, saved: ClusterMemory) = (nil, ClusterMemory())
  /// Whether the members or the votes have changed since the removal of dead servers has last looked.
  var hasNewEvidence: Bool = false {
    didSet { if hasNewEvidence { evidenceNews.continuation.yield() } }
  }
  /// The event that the program has joined as a new server, until the removal of dead servers has taken it.
  var arrival: DeadServerRemoval.Event? {
    didSet { if arrival != nil { hasNewEvidence = true } }
  }
  /// The members that were down when the program joined. Such a server is not new when it returns.
  private(set) var namesLostBySeeds: Set<String> = []
  /// Why dead servers that are overdue keep their votes; nil if none is overdue, or nothing keeps it.
  package internal(set) var removalObjection: Explanation?
  /// Wakes the removal of dead servers.
  nonisolated let evidenceNews: (stream: AsyncStream<Void>, continuation: AsyncStream<Void>.Continuation) =
    AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))

  /// Creates a sidecar.
  init(
    _ configuration: SidecarConfiguration, updates: UpdateSource?, dialer: SeedDialer, jitterSeed: UInt64,
    clock: any Clock<Duration>, logger: Logger, transport: any RequestTransport
  ) {
    self.configuration = configuration
    self.updates = updates
    machine = SidecarStateMachine(isPassive: configuration.isPassive, seed: jitterSeed)
    self.dialer = dialer
    self.clock = clock
    stopwatch = .start(clock)
    self.logger = logger
    self.transport = transport
    (events, eventInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(256))
  }

  /// The program, as it was last read.
  package var localMember: Member? { machine.localMember }

  /// Whether a member has listed the program at its present address.
  var isAccepted: Bool { machine.isAccepted }

  var programStarts: Int { machine.programStarts }

  /// Whether the program encrypts its gossip; nil while it cannot be read.
  package var isEncrypted: Bool? { machine.failure == nil ? machine.program?.state.isEncrypted : nil }

  /// Returns whether a member answers a ping over TCP.
  package func answersGossip(_ member: Member) async -> Bool {
    let address = PeerAddress(member.address, port: member.port)
    return (try? await machine.program?.withSeedClient { try await $0.identify(address, among: [member.name]) }) != nil
  }

  /// Returns the members of the last read, sorted by name. Throws its error if it has failed.
  package func members() throws(MembershipError) -> [Member] {
    if let failure = machine.failure { throw failure }
    return machine.members
  }

  /// The members of the last read, with those of which only the names are known; nil if it has failed.
  package var view: ClusterView? { machine.view }

  /// Stores what tells dead servers from other members.
  package func note(_ leadership: Leadership?, saved: ClusterMemory) {
    if leadership != votes.leadership || saved != votes.saved { hasNewEvidence = true }
    votes = (leadership, saved)
  }

  /// Returns the protocol versions by name.
  package func memberVersions() -> [String: MemberVersions] { machine.table.versions }

  /// How often a join has found two live members with one name.
  nonisolated var nameConflicts: Int { duplicates.load(ordering: .relaxed) }

  /// The key that encrypts for the program, which may come from its keyring file.
  package var primaryKey: GossipKey? {
    get async { try? await configuration.readKeys().ring?.primary }
  }

  /// How to change the keys with the tools of the program.
  nonisolated var keysRemedy: String {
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
        await seeds.fail(with: .general(error), report: report)
      }
    }
  }

  private func beginJoin() async throws {
    await handle(.joinRequested)
    // Without the program, no seed could be joined, and so all of them would be read.
    _ = try await readProgram()
  }

  /// Makes the program join through a seed.
  func introduce(_ seed: PeerAddress, on terms: JoinTerms) async -> ExchangeResult {
    guard let program = machine.program, machine.failure == nil else {
      return ExchangeResult(.failed(machine.failure.map(SeedFault.general) ?? .general("the program is not known yet")))
    }
    if let result = machine.knownResult(of: seed, on: terms) { return result }
    await handle(.introductionBegan)
    let exchange: ExchangeResult
    do {
      exchange = try await introduce(program, to: seed, on: terms)
    } catch let failure as StreamRequest.Failure {
      exchange = ExchangeResult(failure.seedResult(at: seed, beside: program))
    } catch {
      exchange = ExchangeResult(.failed(.general(error)))
    }
    if case .duplicateName = exchange.verdict?.obstacle, terms.lastObstacle == nil {
      duplicates.wrappingAdd(1, ordering: .relaxed)
    }
    await handle(.introductionEnded(exchange))
    return exchange
  }

  /// Throws `MembershipError` if the program fails, or `StreamRequest.Failure` if the seed does.
  private func introduce(_ program: ProgramState, to seed: PeerAddress, on terms: JoinTerms) async throws
    -> ExchangeResult
  {
    let (remote, client) = try await program.read(seed: seed)
    let name: String? = try await client.identify(seed, in: remote, guess: program.record.name)
    var introduction = Introduction(
      of: program, to: remote, named: name, on: machine.current(terms), replaysEvents: configuration.replaysEvents)
    var (reply, turn): (Introduction.Reply, Turns.Turn?) = (.done, nil)
    defer { withExtendedLifetime(turn) {} }
    while true {
      switch introduction.step(exchange(&reply, with: .done)) {
      case .takeTurn:
        let mustWait: Bool = introductions.isTaken
        turn = await introductions.take()
        let state: ProgramState = try await readProgram()
        reply = .turn(state, hasWaited: mustWait, joinedSeed: machine.joinedSeed)
      case .readProgram: reply = .program(try await readProgram())
      case .readSeed: reply = .seed(try await client.read(seed))
      case .ping(let nodes): reply = .answers(await client.call(nodes))
      case .askVoters(let server, let others):
        let voters = await configuration.interfaces.voters(of: server, and: others)
        reply = .voters(own: voters.own, seed: voters.others)
      case .joinThroughAPI:
        let failure = await configuration.interfaces.failureOfBuiltInJoin(
          of: introduction.program, through: seed.endpoint)
        if let failure { reply = .apiFailure(failure) }
      case .joinSeed(let state): reply = .seed(try await client.join(seed, with: state))
      case .joinProgram(let state): try await introduction.program.tell(.pushPull(state.message.asJoin))
      case .tellProgram(let messages): for message in messages { try await introduction.program.tell(message) }
      case .finish(let end):
        if end.result.isJoined { noteJoin(introduction) }
        return end
      }
      try Task.checkCancellation()
    }
  }

  /// Keeps what a join has shown about which servers are new.
  private func noteJoin(_ introduction: Introduction) {
    if let voters = introduction.votersBeforeArrival {
      arrival = .joinedAsNewServer(name: introduction.program.record.name, voters: voters)
    }
    if namesLostBySeeds.count > Self.lostNameLimit { namesLostBySeeds = [] }
    namesLostBySeeds.formUnion(introduction.lostNames)
    hasNewEvidence = true
  }
}
