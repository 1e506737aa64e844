internal import GossipCore
internal import GossipMembership
package import JoinMembership
internal import JoinPrimitives

extension SidecarMembership {
  /// What is wrong with the program and its connections. Nothing else is known while it cannot be read.
  package func problems() -> [Problem] {
    if let failure {
      return isProgramStarting ? [Problem(.programStarting, failure.description, delay: .seconds(60))] : []
    }
    let conflict: Problem? = blockedSeeds.values.compactMap(\.nameConflict).min { $0.message < $1.message }
    return [program.flatMap { reachability.problem(of: $0, at: stopwatch.elapsed) }, conflict].compactMap(\.self)
  }

  /// Lets the program ping some members, if that is due.
  ///
  /// A ping of the sidecar itself would take another way: its answer goes neither to the gossip port nor to the address
  /// that the program advertises.
  func checkReachability(of program: ProgramState) async {
    let targets: [NodeState] = reachability.targets(among: program.otherMembers, at: stopwatch.elapsed, using: &random)
    if targets.isEmpty { return }
    let silent: [NodeState] = await targets.concurrentResults { member in
      try await program.client.ping(member, through: program.address) ? nil : member
    }
    // A state is large, and members can only fail to reach the program if none of them answers it.
    let readsStates: Bool = silent.count == targets.count && silent.count >= min(2, program.otherMembers.count)
    let doubts: [(String, Reachability.Doubt)] = await silent.concurrentResults { member in
      try await program.doubt(about: member, readsState: readsStates).map { (member.name, $0) }
    }
    // A program that has stopped meanwhile has pinged nobody.
    guard failure == nil, self.program?.hasRestarted(since: program) == false else { return }
    reachability.record(
      Dictionary(doubts) { $1 }, among: targets.count, at: stopwatch.elapsed, minimumWait: program.state.readInterval)
  }
}

extension [NodeState] {
  /// Runs a request for all members at the same time, and returns the results that are neither nil nor an error.
  fileprivate func concurrentResults<Value: Sendable>(_ request: @escaping @Sendable (NodeState) async throws -> Value?)
    async -> [Value]
  {
    await withTaskGroup(of: Value?.self) { group in
      for member in self { group.addTask { try? await request(member) } }
      return await group.compactMap(\.self).reduce(into: []) { $0.append($1) }
    }
  }
}

extension ProgramState {
  /// Asks a member over TCP. Returns nil or throws if it does not answer there either.
  fileprivate func doubt(about member: NodeState, readsState: Bool) async throws -> Reachability.Doubt? {
    guard readsState else {
      return try await withSeedClient { try await $0.identify(member.address, among: [member.name]) }.map { _ in
        .onlyTCP
      }
    }
    let remote: RemoteState = try await read(seed: member.address).state
    // It may be stopping, or another node may have its address.
    guard remote.lists(member) else { return nil }
    // Serf keeps the name of a failed member longer than memberlist keeps its record.
    let isSuspected: Bool =
      remote.nodes[record.name].map { $0.state != .alive } ?? (remote.serfMembers?.times[record.name] != nil)
    return isSuspected ? .suspectsProgram : .onlyTCP
  }

  /// Returns whether the program has refuted a suspicion since an earlier moment of the same run. New tags also raise
  /// its incarnation.
  func hasRefuted(since earlier: ProgramState) -> Bool {
    record.incarnation > earlier.record.incarnation && record.meta == earlier.record.meta && state.nodes.count > 1
  }

  /// Returns the problem if an obstacle is a name to which both of its nodes answer. One of them may only be listed.
  func nameConflict(behind obstacle: Obstacle) async -> Problem? {
    guard case .duplicateName(let name, let one, let other) = obstacle else { return nil }
    for address in [one, other] {
      guard (try? await client.identify(address, among: [name])) != nil else { return nil }
    }
    return .nameConflict(name, at: one.endpoint, and: other.endpoint)
  }
}
