/// The seed of a join, until it has shown that it keeps this node in its cluster.
///
/// Until then, the pings of other members prove nothing, because those may be behind the same NAT as this node.
struct Witness: Sendable {
  let name: String
  /// The incarnation at which the seed last listed this node as alive; nil if it did not.
  var incarnation: UInt32?
  /// How many reads in a row have confirmed that incarnation.
  var confirmations: Int = 0
  var lastRead: GossipInstant
}

extension GossipNode {
  /// Whether the cluster reaches this node at its advertised address. Otherwise, it regards the node as failed.
  package var isReachable: Bool { isReached && witness == nil }

  /// Whether a member has pinged this node within the time that members need to declare it failed.
  var isReached: Bool { isPinged(withIntervalsLeft: 0) }

  private func isPinged(withIntervalsLeft count: Int) -> Bool {
    let timing = configuration.timing
    let limit = timing.shortestSuspicion(for: peers.count) + timing.probeInterval * (2 - count)
    return lastMemberPing.map { now - $0 < limit } ?? false
  }

  /// Records a ping over UDP or TCP. Old versions of memberlist send no name.
  mutating func notePing(_ ping: Ping, from sender: PeerAddress) {
    let member =
      ping.sourceName.isEmpty ? peers.others.first { $0.address.hasSameEndpoint(as: sender) } : peers[ping.sourceName]
    guard let member, !member.state.isDeadOrLeft, member.name != configuration.name else { return }
    // The cluster has probably declared this node failed meanwhile, and a member's state lets it refute that at once.
    if lastMemberPing != nil, !isReached, departure.isRunning { open(.pushPull(isJoin: false), to: member.address) }
    lastMemberPing = now
    guard member.name == witness?.name else { return }
    witness = nil
    // With its packets for the ping, the seed has sent most copies of the news about this node back to it.
    if departure.isRunning { broadcast(.alive(peers.local.alive), about: configuration.name, minimumTransmits: 8) }
  }

  /// Asks a member for an indirect ping of this node, unless pings arrive anyway.
  /// Members do that for anyone, so the node does not ask while the ping could pass for its acceptance.
  mutating func requestPing() {
    if let name = witness?.name, !peers.isAliveOrSuspect(name) { witness = nil }
    guard isAccepted, departure.isRunning, witness != nil || !isPinged(withIntervalsLeft: 3),
      !joins.values.contains(where: \.isAwaitingAcceptance),
      let member = witness.flatMap({ peers[$0.name] })
        ?? peers.sample(1, random: &random, where: { $0.state == .alive }).first
    else { return }
    // No probe has the number 0. The packet has no broadcasts, which would be wasted on the seed.
    let request = IndirectPing(
      sequence: 0, target: configuration.address, node: configuration.name, requestsNack: false,
      source: configuration.address, sourceName: configuration.name)
    send([PacketMessage.indirectPing(request).encoded], to: member.address, versions: member.versions)
    if isReached, let lastRead = witness?.lastRead,
      now - lastRead >= configuration.timing.failureTimeout(for: peers.count)
    {
      witness?.lastRead = now
      open(.witnessRead, to: member.address)
    }
  }

  /// Trusts the other members once the seed has listed this node as alive for five reads, since they probe it for the
  /// seed. A single read is not enough, because a seed whose probes fail slows them down.
  mutating func handleWitnessState(_ state: PushPull) {
    guard let former = witness else { return }
    let incarnation = state.nodes.first { $0.name == configuration.name && $0.state == .alive }?.incarnation
    witness?.incarnation = incarnation
    witness?.confirmations = incarnation != nil && incarnation == former.incarnation ? former.confirmations + 1 : 0
    if witness?.confirmations == 5 { witness = nil }
  }
}
