internal import JoinMembership

// MARK: - Alive

extension GossipNode {
  /// Handles the message that a node is alive.
  ///
  /// - Parameter passesOn: whether the members get the message by gossip if it is news to this node.
  mutating func handleAlive(_ message: Alive, from sender: PeerAddress? = nil, passesOn: Bool = true) {
    var alive = message
    alive.address = message.address.withPort(ifMissing: configuration.address.port)
    guard !alive.node.isEmpty, !alive.versions.memberlist.isInvalid, alive.incarnation > 0 else { return }
    if alive.node == configuration.name { return handleAliveOfThisNode(alive, from: sender) }
    let known = peers[alive.node]
    if let known {
      let hasMoved = !known.address.hasSameEndpoint(as: alive.address)
      // Two nodes have one name, or a node has moved and has not failed at its old address yet.
      if hasMoved, !known.state.isDeadOrLeft { return logConflict(over: known, claimed: alive.address) }
      if hasMoved, known.state == .dead, configuration.imitatesSerf { return }
      if !hasMoved, alive.incarnation <= known.incarnation { return }
    } else if !hasRoom(for: alive.node) {
      return
    }

    // The member now has this address, so an earlier claim was no conflict.
    logLimiter.forgetClaim(of: alive.node, by: alive.address)
    if known?.state == .suspect || known?.state == .dead { recentSuspicions.noteTroubleOfMember(at: now.offset) }
    clearSuspicion(of: alive.node)
    if passesOn { broadcast(.alive(alive), about: alive.node) }
    var peer = Peer(
      name: alive.node, address: alive.address, meta: alive.meta, versions: alive.versions,
      incarnation: alive.incarnation, state: .alive, since: now)
    if let known {
      if known.state == .alive { peer.since = known.since }
      peers.update(alive.node) { $0 = peer }
    } else {
      peers.insert(peer, random: &random)
    }
    if known?.state.isDeadOrLeft ?? true {
      let hasReturned: Bool = roster[peer.name]?.member.status == .left
      roster.add(peer)
      if hasReturned || roster[peer.name]?.member.status == .leaving { doubt(peer.name) }
    } else {
      roster.update(peer)
    }
    scheduleGossip()
  }

  /// Handles an alive message with the name of this node. It can be the current one, which a member passes on, one from
  /// an earlier run, or one from another node with the same name.
  private mutating func handleAliveOfThisNode(_ alive: Alive, from sender: PeerAddress?) {
    guard departure.isRunning else { return }
    let local = peers.local
    if acceptance.isFormer(alive.address) {
      if alive.incarnation >= local.incarnation { refute(alive.incarnation, by: nil) }
      return
    }
    guard local.address.hasSameEndpoint(as: alive.address) else {
      logConflict(over: local, claimed: alive.address)
      return resolveNameConflict()
    }
    guard alive.incarnation >= local.incarnation else { return }
    if alive.incarnation == local.incarnation, alive.meta == local.meta, alive.versions == local.versions {
      // Gossip for a former member at this node's address comes back to it.
      if let sender, !sender.hasSameEndpoint(as: local.address) { handleContact(from: sender, name: "") }
      return
    }
    refute(alive.incarnation, by: nil)
  }

  /// Whether the node can be stored. If not, it is counted as dropped, and the first one is logged.
  private mutating func hasRoom(for name: String) -> Bool {
    let limit = GossipLimits.members
    if peers.count < limit, roster[name] != nil || roster.records.count < limit { return true }
    counters.dropped += 1
    if logLimiter.noteMemberLimit() { log(.memberLimitReached) }
    return false
  }

  /// Logs and counts, at most once a minute, that a node at another address claims the name of a live member.
  mutating func logConflict(over known: Peer, claimed address: PeerAddress) {
    guard let isLasting = logLimiter.noteClaim(of: known.name, by: address, now: now) else { return }
    // A node that has moved is accepted within a minute. A longer claim comes from a second live node.
    if isLasting {
      counters.nameConflicts += 1
      lastNameConflict = NameConflict(name: known.name, listed: known.address, other: address, seenAt: now)
    }
    log(.nameConflict(name: known.name, known: known.address, claimed: address, isLasting: isLasting))
  }
}

// MARK: - Suspect and dead

extension GossipNode {
  /// Handles the message that a node does not answer.
  mutating func handleSuspect(_ accusation: Accusation) { handle(accusation, claiming: .suspect) }

  /// Tells a member that suspects this node that it runs. That member may miss the broadcast of the refutation.
  mutating func answerAccuser(_ name: String) {
    guard name != configuration.name, departure.isRunning, let accuser = peers[name], !accuser.state.isDeadOrLeft else {
      return
    }
    send([PacketMessage.alive(peers.local.alive).encoded], to: accuser.address, versions: accuser.versions)
  }

  /// Handles the message that a node is dead. A node that sends it about itself has left.
  mutating func handleDead(_ accusation: Accusation) {
    handle(accusation, claiming: accusation.from == accusation.node ? .left : .dead)
  }

  /// Applies the precedence of SWIM: at the same incarnation, dead outranks suspect, which outranks alive. Only what is
  /// news to this node is passed on.
  private mutating func handle(_ accusation: Accusation, claiming claim: PeerState) {
    let name: String = accusation.node
    guard let peer = peers[name], !peer.state.isDeadOrLeft, peer.incarnation <= accusation.incarnation else { return }
    if name == configuration.name { return refute(accusation.incarnation, by: accusation.from) }
    let isConfirmation: Bool = claim == peer.state
    if isConfirmation, suspicions[name]?.confirm(by: accusation.from) != true { return }

    broadcast(claim == .suspect ? .suspect(accusation) : .dead(accusation), about: name)
    if claim != .left { recentSuspicions.noteTroubleOfMember(at: now.offset) }
    if !isConfirmation {
      peers.update(name) { ($0.state, $0.incarnation, $0.since) = (claim, accusation.incarnation, now) }
    }
    if claim.isDeadOrLeft {
      clearSuspicion(of: name)
      roster.noteDeath(of: name, hasLeft: claim == .left, now: now)
    } else if !isConfirmation {
      counters.suspicions += 1
      suspicions[name] = Suspicion(by: accusation.from, size: peers.count, timing: configuration.timing, now: now)
    }
    guard let deadline = suspicions[name]?.deadline else { return }
    let answerTime: Duration = configuration.timing.probeTimeout
    let end: GossipInstant = max(deadline, now + answerTime)
    timers.schedule(.lastCall(name), at: end.advanced(by: .zero - answerTime))
    timers.schedule(.suspicion(name), at: end)
  }

  /// Gives a suspect a last chance. A short partition can have swallowed all broadcasts about it.
  mutating func callSuspect(_ name: String) {
    guard let peer = peers[name] else { return }
    let accusation = Accusation(incarnation: peer.incarnation, node: name, from: configuration.name)
    send([PacketMessage.suspect(accusation).encoded], to: peer.address, versions: peer.versions)
  }

  /// Declares a suspect dead after it has not refuted in time.
  mutating func endSuspicion(of name: String) {
    guard let peer = peers[name] else { return }
    handleDead(Accusation(incarnation: peer.incarnation, node: name, from: configuration.name))
  }

  private mutating func clearSuspicion(of name: String) {
    guard suspicions.removeValue(forKey: name) != nil else { return }
    timers.cancel(.lastCall(name))
    timers.cancel(.suspicion(name))
  }

  /// Refutes a message about this node: broadcasts that it is alive, with a higher incarnation.
  ///
  /// - Parameter accuser: the node that reported this one as suspect or dead; nil for a message from an earlier run.
  private mutating func refute(_ incarnation: UInt32, by accuser: String?) {
    peers.local.incarnation = max(peers.local.incarnation, incarnation)
    peers.local.advanceIncarnation()
    prober.changeAwareness(by: 1)
    counters.refutations += 1
    // If members remember that this node has left, the accuser is this node.
    let reporter = accuser == configuration.name ? nil : accuser
    log(.refuted(by: reporter, incarnation: peers.local.incarnation))
    // Until this node has met another one, members can only mean an earlier run.
    let meansThisRun: Bool = reporter != nil && roster.records.count > 1
    // Frequent reports are a sign of a bad connection or a wrong advertised address.
    if meansThisRun, recentSuspicions.note(at: now.offset, isReached: isReached) {
      log(.refutedOften(at: configuration.address))
    }
    if case .announcingAlive = departure.phase { return announceOldAddress() }
    broadcast(.alive(peers.local.alive), about: configuration.name)
  }
}
