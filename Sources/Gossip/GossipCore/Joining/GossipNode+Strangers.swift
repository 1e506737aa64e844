internal import HashTreeCollections
internal import JoinMembership

// What this node does not send, and to whom.
extension GossipNode {
  /// What this node knows about its cluster.
  var view: ClusterView { ClusterView(roster.records.values.lazy.map(\.member)) }

  /// Returns whether a join may announce this node to a seed with this view. If not, the join ends.
  mutating func admit(_ seed: ClusterView, to join: JoinProgress) -> Bool {
    // Two joins that are each harmless could together unite two clusters.
    var own: ClusterView = view
    for other in joins.values.sorted(by: { $0.id.number < $1.id.number }) {
      if let announced = other.seedView { own.formUnion(announced) }
    }
    if let refusal = join.terms.refusal(of: seed, by: own) ?? nameConflict(between: own, and: seed) {
      finishJoin(join.id, refusal)
      return false
    }
    guard join.terms.mayPostpone, let rank = join.terms.rank(of: seed, by: own) else { return true }
    removeJoin(join.id)
    emit(.joinPostponed(join.id, rank))
    return false
  }

  /// A Serf agent that learns of its own name at another live address lets the members vote, and may shut down.
  private mutating func nameConflict(between own: ClusterView, and seed: ClusterView) -> SeedOutcome.Result? {
    let moved: Member? = seed.live.values.filter {
      $0.name != configuration.name && own.lists($0.name, elsewhereThan: $0.endpoint)
    }.min { $0.name < $1.name }
    guard let moved, let listed = own.live[moved.name] else { return nil }
    if let peer = peers[moved.name], !peer.state.isDeadOrLeft {
      logConflict(over: peer, claimed: PeerAddress(moved.address, port: moved.port))
    }
    return .nameConflict(listed, moved)
  }

  /// The state with which a join announces this node. It may have learned of a conflict since it has read the seed.
  func announcement(for id: JoinID, origin: UInt64) -> PushPull {
    var state: PushPull = localState(isJoin: true, origin: origin)
    guard let seed = joins[id]?.seedView else { return state }
    state.nodes.removeAll {
      $0.name != configuration.name && $0.state == .alive && seed.lists($0.name, elsewhereThan: $0.address.endpoint)
    }
    return state
  }

  /// The answer to a push/pull, without the live members that the sender lists at other addresses. It may be one.
  ///
  /// A request with an `origin` is from this program, which does not shut down, and needs such a record to move.
  func reply(to request: PushPull) -> PushPull {
    var state: PushPull = localState(isJoin: request.isJoin, origin: 0)
    guard request.origin == 0 else { return state }
    let moved: [NodeState] = request.nodes.filter { node in
      let address: PeerAddress = node.address.withPort(ifMissing: configuration.address.port)
      return !node.state.isDeadOrLeft && peers[node.name]?.address.hasSameEndpoint(as: address) == false
    }
    let names: Set<String> = Set(moved.map(\.name))
    state.nodes.removeAll { $0.state == .alive && names.contains($0.name) }
    return state
  }
}
