package import JoinMembership

/// A record that two live nodes were seen using the same name.
struct NameConflict: Sendable {
  /// How long a conflict is still reported after it was last seen. In a large cluster, minutes can pass before the same
  /// conflict is seen again.
  static let lifetime: Duration = .seconds(600)

  let name: String
  /// The address that this node's member list has for the name.
  let listed: PeerAddress
  let other: PeerAddress
  let seenAt: GossipInstant
}

extension GossipNode {
  /// Returns what is wrong with this node and its connections, apart from what `isReachable` says.
  package func findings() -> [Finding] { [isReachable ? networkFault : nil, nameFault].compactMap(\.self) }

  private var networkFault: Finding? {
    if recentSuspicions.areFrequent(at: now.offset) {
      return .unreachable("this node", at: configuration.address.endpoint, hasWorked: true)
    }
    // After brief packet loss, a few members stay marked as reachable only over TCP until they are probed again. In a
    // large cluster, that takes minutes. So report blocked UDP only if a recent probe needed TCP, and at least a
    // quarter of the other members are marked.
    let (interval, others): (Duration, Int) = (configuration.timing.probeInterval, roster.liveCount - 1)
    let names: [String] = prober.streamOnlyMembers.filter(peers.isAliveOrSuspect)
    guard let last = lastStreamOnlyProbe, now - last < interval * 15, names.count >= others / 4 else { return nil }
    return .udpBlocked(to: names, of: others, unproven: nil, delay: interval * 20)
  }

  private var nameFault: Finding? {
    guard let conflict = lastNameConflict, now - conflict.seenAt < NameConflict.lifetime,
      let holder = peers[conflict.name], !holder.state.isDeadOrLeft,
      holder.address.hasSameEndpoint(as: conflict.listed),
      // The conflict is over if the other node has since joined under a new name.
      conflict.name == configuration.name
        || !peers.others.contains(where: { !$0.state.isDeadOrLeft && $0.address.hasSameEndpoint(as: conflict.other) })
    else { return nil }
    return .nameConflict(conflict.name, at: conflict.listed.endpoint, and: conflict.other.endpoint)
  }
}
