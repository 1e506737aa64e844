internal import JoinMembership
internal import JoinPrimitives

extension GossipNode {
  /// Asks all members which address they know for this node's name, because another node uses the same name.
  mutating func resolveNameConflict() { queryName() }

  /// Finds the members that list this node as failed at a former address, and releases its name there.
  mutating func releaseName(at address: PeerAddress) {
    // Members that can accept the new address do so before they answer: this alive message precedes the query.
    peers.local.advanceIncarnation()
    broadcast(.alive(peers.local.alive), about: configuration.name)
    queryName(failedAddress: address)
  }

  /// Tells a member that this node has left a former address, where the member lists it as failed.
  ///
  /// Serf accepts a new address for a failed node only after half a minute, but at once for a node that has left.
  mutating func releaseName(at address: PeerAddress, listedBy member: PeerAddress) {
    open(.nameRelease(at: address), to: member)
  }

  /// A state that lists this node three times: alive at the old address, as left, and alive at the current address. The
  /// first entry is necessary because only a live node can leave.
  func nameReleaseState(at oldAddress: PeerAddress, origin: UInt64) -> PushPull {
    let local = peers.local.record
    var alive = local
    alive.address = oldAddress
    // The current record must replace the other two.
    alive.incarnation -= 1
    var left = alive
    left.state = .left
    return PushPull(isJoin: false, nodes: [alive, left, local], origin: origin)
  }

  private mutating func queryName(failedAddress: PeerAddress? = nil) {
    guard queries.nameQuery == nil, roster.liveCount > 1, departure.isRunning else { return }
    let id = sendQuery(Self.conflictQuery, Array(configuration.name.utf8), endedBy: .nameQuery)
    queries.nameQuery = NameQuery(id: id, failedAddress: failedAddress)
  }

  static let conflictQuery = "_serf_conflict"

  /// Handles a response to the name query. Only the first one of each member counts.
  mutating func handleNameResponse(_ response: QueryResponse) {
    guard queries.nameQuery?.responders.count ?? 0 < GossipLimits.members else {
      counters.dropped += 1
      return
    }
    guard queries.nameQuery?.responders.insert(response.from).inserted == true,
      response.payload.first == SerfMessage.Kind.conflictResponse.rawValue
    else { return }
    let fields = try? WireFields(
      MessagePackValue(afterFirstByteOf: response.payload), arrayOrder: ["Name", "Addr", "Port"])
    let address = try? fields?.address("Addr", port: "Port")
    if let failedAddress = queries.nameQuery?.failedAddress {
      // If an operator has pruned this node, a Serf agent answers without an address, but still rejects the node.
      guard address?.hasSameEndpoint(as: failedAddress) ?? true, let member = peers[response.from] else { return }
      releaseName(at: failedAddress, listedBy: member.address)
    } else if let address {
      queries.nameQuery?.answers += 1
      if address.hasSameEndpoint(as: configuration.address) { queries.nameQuery?.votes += 1 }
    }
  }

  mutating func endNameQuery() {
    guard let query = queries.nameQuery.take() else { return }
    if query.answers > 0, query.votes < query.answers / 2 + 1 {
      log(.nameConflictLost(name: configuration.name, votes: query.votes, answers: query.answers))
    }
  }

  /// Responds with the live node that has this name, unless it is this node. Another address can take the name of a
  /// dead node without a vote.
  mutating func respondWithOwner(of name: String, to query: QueryMessage) {
    guard name != configuration.name, let peer = peers[name], !peer.state.isDeadOrLeft,
      let member = roster[name]?.member
    else { return }
    let status: UInt64 =
      switch member.status {
      case .alive: 1
      case .leaving: 2
      case .left: 3
      case .failed: 4
      }
    let (memberlist, serf) = (peer.versions.memberlist, peer.versions.serf)
    let body = MessagePackValue.fields([
      "Addr": .raw(peer.address.bytes), "DelegateCur": .unsigned(UInt64(serf.current)),
      "DelegateMax": .unsigned(UInt64(serf.max)), "DelegateMin": .unsigned(UInt64(serf.min)), "Name": .string(name),
      "Port": .unsigned(UInt64(peer.address.port)), "ProtocolCur": .unsigned(UInt64(memberlist.current)),
      "ProtocolMax": .unsigned(UInt64(memberlist.max)), "ProtocolMin": .unsigned(UInt64(memberlist.min)),
      "Status": .unsigned(status), "Tags": .strings(member.tags),
    ])
    respond(to: query, with: [SerfMessage.Kind.conflictResponse.rawValue] + body.encoded)
  }
}
