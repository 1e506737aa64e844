internal import HashTreeCollections
internal import JoinMembership

/// An address change has four steps: this node announces that it is alive at the old address, announces that it leaves,
/// waits while other members pass that on, and returns at the new address.
///
/// Serf accepts a new address at once only from a node that has left the old one, and only a live node can leave.
extension GossipNode {
  private static let maximumFormerAddresses = 8

  /// Changes the address. If another change is running, this address replaces its target.
  mutating func changeAddress(to address: PeerAddress) {
    guard phase == .running, !isLeavePending else {
      if nextAddress != nil { nextAddress = address }
      return
    }
    guard !address.hasSameEndpoint(as: configuration.address) else { return }
    guard peers.others.contains(where: { $0.state != .left }) else { return resume(at: address) }
    endJoins(because: "this node is changing its address")
    beginAddressChange(to: address)
  }

  /// Leaves an old address at which members still list this node, and returns at the current one.
  mutating func leaveAddress(_ oldAddress: PeerAddress) {
    guard phase == .running else { return }
    for join in joins.values { timers.cancel(.joinTimeout(join.id)) }
    lastAcceptedAddress = oldAddress
    isAccepted = false
    beginAddressChange(to: configuration.address)
  }

  private mutating func beginAddressChange(to address: PeerAddress) {
    nextAddress = address
    peers.local.advanceIncarnation()
    announceOldAddress()
    timers.schedule(.leave, at: now + GossipTiming.leaveBroadcastTimeout)
  }

  /// Broadcasts that this node is alive at the address where members know it.
  mutating func announceOldAddress() {
    var alive = peers.local.alive
    if !isAccepted, let lastAcceptedAddress { alive.address = lastAcceptedAddress }
    phase = .announcingAlive(broadcast(.alive(alive), about: configuration.name, minimumTransmits: Self.leaveTransmits))
  }

  mutating func addFormerAddress(_ address: PeerAddress) {
    guard !isFormer(address) else { return }
    formerAddresses = formerAddresses.suffix(Self.maximumFormerAddresses - 1) + [address]
  }

  func isFormer(_ address: PeerAddress) -> Bool { formerAddresses.contains { $0.hasSameEndpoint(as: address) } }

  /// Announces this node at a new address.
  mutating func resume(at address: PeerAddress) {
    addFormerAddress(configuration.address)
    formerAddresses.removeAll { $0.hasSameEndpoint(as: address) }
    if isAccepted { lastAcceptedAddress = configuration.address }
    nextAddress = nil
    configuration.address = address
    phase = .running
    isAccepted = false
    refutationTimes = []
    peers.local.address = address
    peers.local.state = .alive
    peers.local.since = now
    peers.local.advanceIncarnation()
    memberRecords[configuration.name]?.member = Member(peers.local)
    setStatus(.alive, of: configuration.name)
    announceJoin()
    broadcast(.alive(peers.local.alive), about: configuration.name)
    // A push/pull announces the new address at once.
    for peer in peers.sample(configuration.timing.gossipFanout, random: &random, where: { $0.state != .left }) {
      open(.pushPull(isJoin: true), to: peer.address)
    }
    for (id, join) in joins.sorted(by: { $0.key.number < $1.key.number }) where join.isAwaitingAcceptance {
      awaitAcceptance(of: id)
    }
  }
}
