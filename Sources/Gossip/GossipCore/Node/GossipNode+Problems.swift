internal import HashTreeCollections
package import JoinMembership

/// Two live nodes with one name.
struct NameConflict: Sendable {
  /// How long it counts without another sign. In a large cluster, minutes pass between two.
  static let lifetime: Duration = .seconds(600)

  let name: String
  /// The address at which this node lists the name.
  let listed: PeerAddress
  let other: PeerAddress
  let seenAt: GossipInstant
}

extension GossipNode {
  /// What is wrong with this node and its connections.
  package var problems: [Problem] { [networkProblem, nameProblem].compactMap(\.self) }

  private var networkProblem: Problem? {
    if recentSuspicions.areFrequent(at: now.offset) {
      return .unreachable("this node", at: configuration.address.endpoint, setting: "advertise-addr")
    }
    // One lost packet is enough to mark a member until its next probe.
    return .udpBlocked(
      to: prober.streamOnlyMembers.filter(peers.isAliveOrSuspect), of: roster.liveCount - 1,
      from: configuration.address.endpoint, delay: configuration.timing.probeInterval * 20)
  }

  private var nameProblem: Problem? {
    guard let conflict = lastNameConflict, now - conflict.seenAt < NameConflict.lifetime,
      let holder = peers[conflict.name], !holder.state.isDeadOrLeft,
      holder.address.hasSameEndpoint(as: conflict.listed),
      // The other node may have joined under a new name.
      conflict.name == configuration.name
        || !peers.others.contains(where: { !$0.state.isDeadOrLeft && $0.address.hasSameEndpoint(as: conflict.other) })
    else { return nil }
    return .nameConflict(conflict.name, at: conflict.listed.endpoint, and: conflict.other.endpoint)
  }
}
