internal import GossipCore
internal import JoinPrimitives

extension ProgramState {
  /// Lets the program ping some members, and examines those that do not answer.
  ///
  /// A ping of the sidecar itself would take another way: its answer goes neither to the gossip port nor to the address
  /// that the program advertises.
  func ping(_ targets: [NodeState]) async -> Reachability.Round {
    var silent: [NodeState] = []
    var hasAnswer = false
    await targets.concurrently {
      try? await client.ping($0, through: address)
    } receive: {
      if $1 == false { silent.append($0) }
      if $1 == true { hasAnswer = true }
    }
    // A state is large, and members can only fail to reach the program if none of them answers it.
    let readsStates: Bool = silent.count == targets.count && silent.count >= min(2, otherMembers.count)
    var doubts: [String: Reachability.Doubt] = [:]
    await silent.concurrently {
      try? await doubt(about: $0, readsState: readsStates)
    } receive: {
      doubts[$0.name] = $1
    }
    return Reachability.Round(count: targets.count, hasAnswer: hasAnswer, doubts: doubts)
  }

  /// Asks a member over TCP. Returns nil or throws if it does not answer there either.
  private func doubt(about member: NodeState, readsState: Bool) async throws -> Reachability.Doubt? {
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

  /// Returns whether another member has been suspected, has failed, or has refuted that since an earlier moment.
  func hasTroubledMember(since earlier: ProgramState) -> Bool {
    state.message.nodes.contains { node in
      guard node.name != record.name, node.state != .left, let old = earlier.state.nodes[node.name] else {
        return false
      }
      return node.state != old.state || node.incarnation > old.incarnation && node.meta == old.meta
    }
  }
}
