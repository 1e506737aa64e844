internal import GossipCore
internal import GossipMembership
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging

/// Makes the join that the program would make through one seed.
///
/// The seed gets the whole state of the program, and the program gets the answer. Both then apply their own checks and
/// rules. Unlike in the program's own join, it learns of no member if the seed has refused it.
struct Introduction: Sendable {
  /// A seed that cannot be joined for now.
  struct Blocked: Error, Sendable {
    /// The name of the seed; nil if it is unknown.
    let name: String?
    let obstacle: Obstacle
    /// The rank of its cluster if that has the servers that the program lacks.
    var rank: SeedRank?
  }

  /// The most servers that must answer before a join.
  private static let serverLimit: Int = 8

  private let seed: PeerAddress
  private let terms: JoinTerms
  /// The name of the seed; nil if it is unknown.
  private let name: String?
  private let client: MemberlistClient
  private let readProgram: @Sendable () async throws -> ProgramState
  private var program: ProgramState
  private var remote: RemoteState

  /// Reads both sides. Throws `MembershipError` if the program fails, or `StreamRequest.Failure` if the seed does.
  init(to seed: PeerAddress, on terms: JoinTerms, readProgram: @escaping @Sendable () async throws -> ProgramState)
    async throws
  {
    self.seed = seed
    self.terms = terms
    self.readProgram = readProgram
    program = try await readProgram()
    (remote, client) = try await program.read(seed: seed)
    name = try await client.identify(seed, in: remote, guess: program.record.name)
  }

  /// Returns the result for the seed. Throws `Blocked`, or the same errors as the initializer.
  ///
  /// - Parameters:
  ///   - awaited: the highest rank among the blocked seeds. A seed of a lower one is postponed in any case.
  ///   - checksServers: whether a server that does not answer blocks the join.
  mutating func run(awaited: SeedRank?, checksServers: Bool, logger: Logger) async throws -> ExchangeResult {
    if name == program.record.name, remote.lists(program.record) { return .finished(.thisNode) }
    if let reason = seedProducts.lazy.compactMap(program.product.mismatch).first {
      return .finished(.otherCluster(reason: reason))
    }
    let (own, other) = (program.state.message.view, remote.message.view)
    if let refusal = terms.refusal(of: other, by: own, program: ProgramName.current) { return .finished(refusal) }
    if let rank = terms.rank(of: other, by: own), terms.mayPostpone || rank < awaited ?? rank {
      return .postponed(rank)
    }
    // A join that ends with an error may still have united the two.
    defer {
      let isUnited: Bool = remote.lists(program.record) && other.live[program.record.name] == nil || isListedByProgram
      if isUnited, let warning = own.mergeWarning(with: other, localName: program.record.name) {
        logger.warning("\(warning)")
      }
    }
    return .finished(try await join(checksServers: checksServers))
  }

  private mutating func join(checksServers: Bool) async throws -> SeedOutcome.Result {
    // A node that gets a record of its last run outranks it with a new one. A second round passes that on.
    for round in 1...2 {
      if let name, remote.showsLeave(ofSender: name) {
        return .failed(reason: Obstacle.seedHasLeft)
      }
      try refuseHarm(with: remote)
      if round == 1, checksServers, let server = await silentServer() {
        throw blocked(by: .silentServer(server.name, at: PeerAddress(server.address, port: server.port)))
      }
      let answer: RemoteState = try await client.join(seed, with: program.state)
      remote = try await client.read(seed)
      guard remote.nodes[program.record.name]?.address.hasSameEndpoint(as: program.record.address) == true else {
        return try refusal(by: "the seed")
      }
      try refuseHarm(with: answer)
      try await tellProgram { _ = try await $0.client.join($0.address, with: answer) }
      program = try await readProgram()
      if isListedBySeed, isListedByProgram { break }
    }
    guard remote.lists(program.record) else { return try refusal(by: "the seed") }
    guard isListedByProgram else { return try refusal(by: "the program") }
    // Serf passes on an intent that is new to it. Only this cancels an earlier intent to leave at all members.
    if let intent = program.state.message.joinIntent(of: program.record.name) {
      try await tellProgram { try await $0.client.send(intent, to: $0.address) }
      // A program that restarts before the next read shows this only by having forgotten the intent.
      program = try await readProgram()
    }
    return .joined(name: name)
  }

  /// The seed itself. All its live members stand for a seed whose name is unknown.
  private var seedRecords: [NodeState] {
    remote.message.nodes.filter { node in
      name.map { node.name == $0 } ?? (node.state == .alive && node.name != program.record.name)
    }
  }

  private var seedProducts: [Product] { seedRecords.map { Product(of: $0, in: remote) } }

  private var isListedByProgram: Bool { seedRecords.contains(where: program.state.lists) }

  /// Whether the seed has the current record of the program.
  private var isListedBySeed: Bool {
    remote.nodes[program.record.name].map { $0.state == .alive && $0.incarnation >= program.record.incarnation } == true
  }

  /// Returns a server that does not answer, and that the join would make known to other servers of its region.
  ///
  /// Workers list killed servers as alive for some seconds. New servers that learn of these count them in their first
  /// election, or give them votes, and then never have a majority.
  private func silentServer() async -> Member? {
    let (own, other) = (program.state.message.view.servers, remote.message.view.servers)
    let unknown: [Member] = own.flatMap { group, servers -> [Member] in
      guard let others = other[group] else { return [] }
      // A node takes over no suspect member that is new to it.
      return servers.filter { remote.nodes[$0.name] == nil && program.state.nodes[$0.name]?.state == .alive }
        + others.filter { program.state.nodes[$0.name] == nil && remote.nodes[$0.name]?.state == .alive }
    }.filter { $0.name != name && $0.name != program.record.name }
    return await withTaskGroup(of: Member?.self) { [client] group in
      for server in unknown.prefix(Self.serverLimit) {
        let address = PeerAddress(server.address, port: server.port)
        group.addTask { (try? await client.identify(address, among: [server.name])) == nil ? server : nil }
      }
      return await group.compactMap(\.self).min { $0.name < $1.name }
    }
  }

  private func tellProgram(_ request: (ProgramState) async throws -> Void) async throws {
    do {
      try await request(program)
    } catch let failure as StreamRequest.Failure {
      throw failure.error(ofProgramAt: program.address, keys: program.client.keys)
    }
  }

  /// Throws if the program and a seed with this state must not meet.
  private func refuseHarm(with state: RemoteState) throws(Blocked) {
    guard let obstacle = Obstacle(between: program, and: state, named: name), obstacle.forbidsJoin else { return }
    throw blocked(by: obstacle)
  }

  private func blocked(by obstacle: Obstacle) -> Blocked {
    Blocked(name: name, obstacle: obstacle, rank: program.rankWithServers(of: remote, on: terms))
  }

  /// Returns the result if one side does not list the other. Only its own log has the cause.
  private func refusal(by side: String) throws(Blocked) -> SeedOutcome.Result {
    if let obstacle = Obstacle(between: program, and: remote, named: name) { throw blocked(by: obstacle) }
    guard let cause = name.flatMap({ program.datacenterMismatch(with: remote.tags(of: $0)) }) else {
      return .otherCluster(reason: "\(side) has refused the join; see its log, and use seeds of the same program")
    }
    return .otherCluster(reason: "\(side) has refused the join: \(cause)")
  }
}
