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
  /// Returns what is wrong with this node and its connections.
  ///
  /// - Parameter isAddressDoubtful: whether the advertised address looks wrong on this machine.
  package func findings(isAddressDoubtful: Bool = false) -> [Finding] {
    [networkFault(isAddressDoubtful: isAddressDoubtful), nameFault].compactMap(\.self)
  }

  /// Whether members reach this node at its advertised address. One of them pings it in about each probe interval.
  var isReached: Bool { lastMemberPing.map { now - $0 < configuration.timing.probeInterval * 10 } ?? false }

  private func networkFault(isAddressDoubtful: Bool) -> Finding? {
    let address = configuration.address.endpoint
    if recentSuspicions.areFrequent(at: now.offset) {
      return .unreachable("this node", at: address, hasWorked: lastMemberPing != nil)
    }
    // A short loss marks some members until their next probes, which in a large cluster follow minutes later.
    let (interval, others): (Duration, Int) = (configuration.timing.probeInterval, roster.liveCount - 1)
    let names: [String] = prober.streamOnlyMembers.filter(peers.isAliveOrSuspect)
    guard let last = lastStreamOnlyProbe, now - last < interval * 15, names.count >= others / 4 else { return nil }
    let unproven: Finding.Detail? = lastMemberPing == nil ? .unprovenAddress(address, of: "this node") : nil
    return .udpBlocked(
      to: names, of: others, unproven: unproven, isAddressDoubtful: isAddressDoubtful, delay: interval * 20)
  }

  private var nameFault: Finding? {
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
