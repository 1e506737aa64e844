extension GossipNode {
  /// The number of members from which news of them no longer fits into one packet.
  private static let manyMembers: Int = 16

  mutating func beginPushPull() {
    timers.schedule(.pushPull, at: now + configuration.timing.pushPullInterval(for: peers.count))
    exchangeState()
  }

  /// Schedules a push/pull for the case that more nodes join in the meantime.
  ///
  /// If many nodes start together, some miss the gossip about others, which does not go to nodes that the sender has
  /// not heard of. The next regular push/pull would tell them only a minute later.
  mutating func scheduleCatchUp(after wait: Duration) {
    guard wait < configuration.timing.pushPullInterval, !timers.isScheduled(.catchUp) else { return }
    lastCatchUp = (peers.count, wait)
    timers.schedule(.catchUp, at: now + wait)
  }

  mutating func catchUp() {
    // Among fewer than ten nodes, a message is sent so few times that a new member may miss the only other new one.
    let isFirstAmongFew: Bool = peers.count < 10 && lastCatchUp.wait == configuration.timing.probeInterval
    guard peers.count > lastCatchUp.size || isFirstAmongFew else { return }
    exchangeState()
    scheduleCatchUp(after: lastCatchUp.wait * 1.5)
  }

  /// Exchanges the full state with a random live member.
  private mutating func exchangeState() {
    guard departure.isRunning, let peer = peers.sample(1, random: &random, where: { $0.state == .alive }).first else {
      return
    }
    open(.pushPull(isJoin: false), to: peer.address)
  }

  /// The full state of this node.
  package func localState(isJoin: Bool, origin: UInt64) -> PushPull {
    PushPull(isJoin: isJoin, nodes: peers.all.map(\.record), userState: serfState(), origin: origin)
  }

  /// Merges the state of another member. Returns the reason if the state is rejected.
  ///
  /// - Parameter isOwnJoin: whether the state is the answer to a join of this node.
  @discardableResult
  mutating func merge(_ state: PushPull, from sender: PeerAddress, isOwnJoin: Bool = false) -> String? {
    if let conflict = versionConflict(with: state.nodes) {
      counters.mergesRejected += 1
      log(.mergeRejected(reason: conflict))
      return conflict
    }
    counters.merges += 1
    // Looked up only once, because a hostile state may list this node many times.
    let reporter = reporter(at: sender, in: state)
    let companions: [Peer]? = fewCompanions(learningOf: state)
    let formerCount: Int = peers.count
    for node in state.nodes {
      switch node.state {
      case .alive:
        handleAlive(
          Alive(
            incarnation: node.incarnation, node: node.name, address: node.address, meta: node.meta,
            versions: node.versions), passesOn: companions == nil)
      case .left: handleDead(Accusation(incarnation: node.incarnation, node: node.name, from: node.name))
      // A dead node becomes a suspect first, so that it can refute.
      case .dead, .suspect:
        let accuser = node.name == configuration.name ? reporter : configuration.name
        handleSuspect(Accusation(incarnation: node.incarnation, node: node.name, from: accuser))
      }
    }
    mergeSerfState(of: state, isOwnJoin: isOwnJoin)
    // Records that are rejected would be news in each reply again.
    if let companions, departure.isRunning, peers.count >= formerCount + Self.manyMembers {
      for companion in companions where peers[companion.name]?.state == .alive {
        open(.pushPull(isJoin: false), to: companion.address)
      }
    }
    return nil
  }

  /// If a state brings many members to a node that has none or only a few, returns those few; nil otherwise.
  ///
  /// Only they lack the news, so they get the full state. Gossip would go to random members, which nearly all have it.
  private mutating func fewCompanions(learningOf state: PushPull) -> [Peer]? {
    guard state.nodes.count >= Self.manyMembers,
      state.nodes.count(where: { $0.state == .alive && peers[$0.name] == nil }) >= Self.manyMembers
    else { return nil }
    let few: Int = configuration.timing.gossipFanout
    let companions: [Peer] = peers.sample(few + 1, random: &random) { !$0.state.isDeadOrLeft }
    return companions.count <= few ? companions : nil
  }

  /// Returns whether a state lacks many of the live members of this node.
  func hasManyMembers(missingIn state: PushPull) -> Bool {
    guard peers.count > Self.manyMembers else { return false }
    let names = Set(state.nodes.lazy.map(\.name))
    return peers.others.count { $0.state == .alive && !names.contains($0.name) } >= Self.manyMembers
  }

  /// The name of the member that has sent a state, for the log; its address if the name is unclear, since the port of
  /// an incoming stream does not identify it.
  private func reporter(at sender: PeerAddress, in state: PushPull) -> String {
    let candidates = state.nodes.filter { $0.address.address == sender.address && $0.name != configuration.name }
    let exact = candidates.first { $0.address.hasSameEndpoint(as: sender) }
    return (exact ?? (candidates.count == 1 ? candidates[0] : nil))?.name ?? "\(sender.address)"
  }

  /// The reason why the protocol versions of this cluster and of another state are incompatible; nil if they are
  /// compatible. As in memberlist, each node must use a version that all live nodes support.
  func versionConflict(with nodes: [NodeState]) -> String? {
    // Most nodes are alive and have the same versions. Of several in a row, the first one stands for all.
    var known: [NodeState] = []
    for node in peers.all.map(\.record) + nodes {
      if known.last?.versions != node.versions || known.last?.state != node.state { known.append(node) }
    }
    for (protocolName, range) in [("memberlist", \ProtocolVersions.memberlist), ("Serf", \ProtocolVersions.serf)] {
      let alive = known.lazy.filter { $0.state == .alive }.map { $0.versions[keyPath: range] }
      let lowest = alive.map(\.min).max() ?? 0
      let highest = alive.map(\.max).min() ?? .max
      for node in known {
        let version = node.versions[keyPath: range].current
        if version >= lowest, version <= highest { continue }
        return """
          '\(node.name)' uses version \(version) of the \(protocolName) protocol, which some live nodes do not \
          support; update the older agents
          """
      }
    }
    return nil
  }
}
