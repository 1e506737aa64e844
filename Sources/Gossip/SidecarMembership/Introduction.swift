internal import GossipCore
internal import GossipMembership
internal import JoinMembership

/// Makes the program and one seed know each other.
///
/// The seed comes first: the program learns of no member before the seed has accepted it. Otherwise, it would list a
/// cluster to which it does not belong.
struct Introduction: Sendable {
  /// A seed that a name keeps from being joined.
  struct Blocked: Error, Sendable {
    let seed: PeerAddress
    /// The names of the program and the seed.
    let names: [String]
    let conflict: NameConflict
  }

  /// The most names that are tried on a seed, which logs a warning for each wrong one.
  private static let nameLimit: Int = 8

  let seed: PeerAddress
  let client: MemberlistClient
  /// Reads the program. Throws `MembershipError`.
  let readProgram: @Sendable () async throws -> ProgramState
  /// Waits for a random time.
  let pause: @Sendable () async throws -> Void

  /// Returns the result for the seed, whose state has been read before.
  ///
  /// - Throws: `Blocked`, `MembershipError` if the program fails, or `StreamRequest.Failure` if the seed does.
  func run(with seedState: RemoteState) async throws -> SeedOutcome.Result {
    var remote: RemoteState = seedState
    var program: ProgramState = try await readProgram()
    let name: String? = try await client.identify(
      seed, among: remote.possibleSenders(at: seed, guess: program.record.name).prefix(Self.nameLimit))
    if name == program.record.name, remote.lists(program.record) { return .thisNode }
    if let name, remote.showsLeave(ofSender: name) { return Self.seedHasLeft }
    if let own = program.state.product(of: program.record.name), let other = name.flatMap(remote.product), own != other
    {
      return .otherCluster(reason: "the seed is a node of \(other), not of \(own); correct the entry or its port")
    }

    // Dkron servers that learn of each other at the same instant may not elect a leader.
    let isSpread: Bool = program.expectsDkronServers && !remote.lists(program.record)
    if isSpread {
      try await pause()
      program = try await readProgram()
    }
    // The first state may be old, since introductions take turns.
    if !remote.lists(program.record) { remote = try await client.read(seed) }
    try refuseDuplicates(program, remote, name)
    if let outdated = remote.outdatedRecord(of: program.record) {
      try await send([outdated], to: program)
      program = try await readProgram()
    }
    if remote.nodes[program.record.name] != program.record {
      try await client.send([program.record], to: seed)
      if isSpread { try await pause() }
      remote = try await client.read(seed)
      try refuseDuplicates(program, remote, name)
      guard remote.lists(program.record) else { return try refusal(by: "the seed", program, remote, name) }
    }

    if let name, remote.showsLeave(ofSender: name) { return Self.seedHasLeft }
    let members: [NodeState] = remote.nodes.values.filter { $0.state == .alive && $0.name != program.record.name }
    if !members.allSatisfy(program.state.lists) {
      try await send(members, to: program)
      program = try await readProgram()
    }
    // Any member stands for a seed whose name is unknown.
    let isListed: Bool = members.contains { (name == nil || $0.name == name) && program.state.lists($0) }
    return isListed ? .joined(name: name) : try refusal(by: "the program", program, remote, name)
  }

  private static let seedHasLeft: SeedOutcome.Result = .failed(
    reason: "the seed has left its cluster; restart it, or remove it from the entries")

  private func send(_ records: [NodeState], to program: ProgramState) async throws {
    do {
      try await client.send(records, to: program.address)
    } catch let failure as StreamRequest.Failure {
      throw failure.error(ofProgramAt: program.address)
    }
  }

  private func blocked(_ program: ProgramState, _ remote: RemoteState, _ name: String?) -> Blocked? {
    let names: [String] = [program.record.name, name].compactMap(\.self)
    return NameConflict(program.state, remote, names: names).map { Blocked(seed: seed, names: names, conflict: $0) }
  }

  private func refuseDuplicates(_ program: ProgramState, _ remote: RemoteState, _ name: String?) throws(Blocked) {
    if let blocked = blocked(program, remote, name), blocked.conflict.isBetweenLiveMembers { throw blocked }
  }

  /// Returns the result if one side does not list the other. Only its own log has the cause.
  private func refusal(
    by side: String, _ program: ProgramState, _ remote: RemoteState, _ name: String?
  ) throws(Blocked) -> SeedOutcome.Result {
    if let blocked = blocked(program, remote, name) { throw blocked }
    guard let own = program.state.tags(of: program.record.name)["dc"], let name,
      let other = remote.tags(of: name)["dc"], own != other
    else {
      return .otherCluster(reason: "\(side) has refused the join; see its log, and use seeds of the same program")
    }
    return .otherCluster(
      reason: "\(side) has refused the join: the seed is in the datacenter '\(other)'; use seeds in '\(own)'")
  }
}
