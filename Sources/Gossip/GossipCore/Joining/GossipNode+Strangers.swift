internal import HashTreeCollections
package import JoinMembership

// What this node does not send, and to whom.
extension GossipNode {
  /// What this node knows about its cluster.
  package var view: ClusterView {
    var view = ClusterView(roster.records.values.lazy.map(\.member), of: configuration.name)
    (view.suspects, view.isOfAgent) = (Set(suspicions.keys), true)
    return view
  }

  /// Returns whether a join may announce this node to a seed with this state. If not, the join ends, or pings some
  /// nodes and then reads the seed again.
  mutating func admit(_ state: PushPull, to join: inout JoinProgress) -> Bool {
    guard let (verdict, seed) = decide(state, for: join) else { return false }
    join.seedView = seed
    return apply(verdict, to: join.id)
  }

  /// Returns false if the join ends because of the decision, or must ping some nodes first.
  mutating func mayBeOwnCluster(_ state: PushPull, for join: JoinProgress) -> Bool {
    guard let verdict = decide(state, for: join)?.verdict else { return false }
    return verdict.answer == .join || apply(verdict, to: join.id)
  }

  /// Returns nil if it has begun a roll call.
  private mutating func decide(_ state: PushPull, for join: JoinProgress) -> (verdict: JoinVerdict, seed: ClusterView)?
  {
    // Two joins that are each harmless could together unite two clusters.
    var own: ClusterView = view
    for other in joins.values.sorted(by: { $0.id.number < $1.id.number }) {
      if let announced = other.seedView { own.formUnion(announced) }
    }
    let live: [NodeState] = state.nodes.filter { !$0.state.isDeadOrLeft }
    let senders: [NodeState] = live.filter { live.count == 1 || $0.address.hasSameEndpoint(as: join.seed) }
    let seed: ClusterView = state.view(of: senders.count == 1 ? senders[0].name : nil)
    do {
      return (try JoinDecision.verdict(own: own, seed: seed, terms: join.terms, answers: join.answers), seed)
    } catch {
      begin(error, for: join.id)
      return nil
    }
  }

  /// Returns whether the join goes on.
  private mutating func apply(_ verdict: JoinVerdict, to id: JoinID) -> Bool {
    emit(.joinDecided(id, verdict))
    for name in verdict.abandonedMembers where roster[name]?.member.status == .failed { forceLeave(name, prune: false) }
    guard let obstacle = verdict.obstacle else { return true }
    if case .duplicateName(_, let moved, _) = obstacle, let peer = peers[moved.name], !peer.state.isDeadOrLeft {
      logConflict(over: peer, claimed: PeerAddress(moved))
    }
    finishJoin(id, obstacle.result())
    return false
  }

  private mutating func begin(_ call: RollCall, for id: JoinID) {
    guard joins[id]?.answers.count ?? 0 < RollCall.answerLimit else { return finishJoin(id, RollCall.tooMany) }
    joins[id]?.openPings = call.nodes.count
    for node in call.nodes where joins[id] != nil {
      open(.joinPing(id, node), to: PeerAddress(node), timeout: pingTimeout, for: id)
    }
  }

  /// Long enough for a lost connect, which is repeated after a second.
  private var pingTimeout: Duration { configuration.timing.probeInterval * 1.5 }

  /// Finds out whether a node with another name has closed a ping. A proxy does the same if it cannot reach the node.
  mutating func greet(_ node: KnownNode, for id: JoinID) {
    open(.joinGreeting(id, node), to: PeerAddress(node), timeout: pingTimeout, for: id)
  }

  mutating func endPing(of node: KnownNode, for id: JoinID, with result: PingResult) {
    joins[id]?.answers[node] = result
    joins[id]?.openPings -= 1
    if let join = joins[id], join.openPings == 0 { open(.joinRead(id), to: join.seed, for: id) }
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
