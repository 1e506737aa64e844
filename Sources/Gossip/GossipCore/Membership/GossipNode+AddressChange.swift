/// An address change has four steps: this node announces that it is alive at the old address, announces that it leaves,
/// waits while other members pass that on, and returns at the new address.
///
/// Serf accepts a new address at once only from a node that has left the old one, and only a live node can leave.
extension GossipNode {
  /// Changes the address. If another change is running, this address replaces its target.
  mutating func changeAddress(to address: PeerAddress) {
    guard departure.isRunning, !departure.isLeavePending else {
      if departure.nextAddress != nil { departure.plan(returnAt: address) }
      return
    }
    guard !address.hasSameEndpoint(as: configuration.address) else { return }
    guard peers.others.contains(where: { $0.state != .left }) else { return resume(at: address) }
    endJoins(because: "this node is changing its address")
    beginAddressChange(to: address)
  }

  /// Leaves an old address at which members still list this node, and returns at the current one.
  mutating func leaveAddress(_ oldAddress: PeerAddress) {
    guard departure.isRunning else { return }
    for join in joins.values { timers.cancel(.joinTimeout(join.id)) }
    acceptance.revoke(listedAt: oldAddress)
    beginAddressChange(to: configuration.address)
  }

  private mutating func beginAddressChange(to address: PeerAddress) {
    departure.plan(returnAt: address)
    peers.local.advanceIncarnation()
    announceOldAddress()
    timers.schedule(.leave, at: now + GossipTiming.leaveBroadcastTimeout)
  }

  /// Broadcasts that this node is alive at the address where members know it.
  mutating func announceOldAddress() {
    var alive = peers.local.alive
    alive.address = acceptance.listedAddress ?? alive.address
    let id: BroadcastQueue.MessageID = broadcast(
      .alive(alive), about: configuration.name, minimumTransmits: Self.leaveTransmits)
    departure.enter(.announcingAlive(id))
  }

  /// Announces this node at a new address.
  mutating func resume(at address: PeerAddress) {
    acceptance.move(from: configuration.address, to: address)
    configuration.address = address
    departure.enter(.running)
    recentSuspicions = RecentSuspicions()
    lastMemberPing = nil
    peers.local.address = address
    peers.local.state = .alive
    peers.local.since = now
    peers.local.advanceIncarnation()
    roster.restore(peers.local, now: now)
    announceJoin()
    broadcast(.alive(peers.local.alive), about: configuration.name)
    // A push/pull announces the new address at once.
    for peer in peers.sample(configuration.timing.gossipFanout, random: &random, where: { $0.state != .left }) {
      open(peer.state == .dead ? .reconnect(name: peer.name) : .pushPull(isJoin: true), to: peer.address)
    }
    for (id, join) in joins.sorted(by: { $0.key.number < $1.key.number }) where join.isAwaitingAcceptance {
      awaitAcceptance(of: id)
    }
  }
}
