internal import JoinPrimitives

extension GossipNode {
  /// Sends a query to all members and to this node, which accepts responses until `timer` fires. Returns its ID.
  mutating func sendQuery(_ name: String, _ payload: [UInt8], endedBy timer: GossipTimer) -> QueryID {
    let id = QueryID(time: queries.tick(), number: UInt32(truncatingIfNeeded: random.next()))
    let timeout = configuration.timing.queryTimeout(for: peers.count)
    let query = QueryMessage(
      time: id.time, id: id.number, replyTo: configuration.address, sourceNode: configuration.name,
      timeout: Int64((timeout / .nanoseconds(1)).rounded()), name: name, payload: payload)
    timers.schedule(timer, at: now + timeout)
    handleQuery(query, SerfMessage.query(query).encoded)
    return id
  }

  /// Handles a response to a query of this node.
  mutating func handleQueryResponse(_ response: QueryResponse) {
    guard response.flags & QueryResponse.ackFlag == 0 else { return }
    let id = QueryID(time: response.time, number: response.id)
    if id == queries.nameQuery?.id { handleNameResponse(response) }
    if id == queries.sentKeyRequest?.id { handleKeyResponse(response) }
  }

  /// Passes a query on. If its filters match this node, also confirms it on request, and answers it if it is one of
  /// Serf's internal queries.
  mutating func handleQuery(_ query: QueryMessage, _ bytes: [UInt8]) {
    guard bytes.count <= GossipLimits.packet else {
      counters.dropped += 1
      return
    }
    guard queries.insert(query) else { return }
    if query.flags & QueryMessage.noBroadcastFlag == 0 { broadcast(bytes, in: .queries) }
    guard query.selects(configuration.name) else { return }
    if query.flags & QueryMessage.ackFlag != 0 { respond(to: query, with: [], flags: QueryResponse.ackFlag) }
    if query.name == Self.conflictQuery {
      if let name = MessagePackValue.raw(query.payload).string { respondWithOwner(of: name, to: query) }
    } else if let request = KeyRingRequest(query) {
      guard let id = queries.addKeyRingQuery(query) else {
        counters.dropped += 1
        return
      }
      timers.schedule(.keyRingQuery(id), at: now + min(.nanoseconds(max(query.timeout, 0)), Self.longestQuery))
      emit(.keyRingRequested(id, request))
    }
  }

  private static let longestQuery = Duration.seconds(600)

  /// Sends the response to a request about keys.
  mutating func respond(to id: QueryID, with response: KeyRingResponse) {
    guard let query = queries.removeKeyRingQuery(id) else {
      return log(.commandRejected(reason: "cannot answer a request about keys: it timed out, or was already answered"))
    }
    timers.cancel(.keyRingQuery(id))
    respond(to: query, with: response.encoded)
  }

  mutating func respond(to query: QueryMessage, with payload: [UInt8], flags: UInt32 = 0) {
    let response = QueryResponse(
      time: query.time, id: query.id, from: configuration.name, flags: flags, payload: payload)
    let bytes = SerfMessage.queryResponse(response).encoded
    let limit = GossipLimits.queryResponse
    guard bytes.count <= limit else {
      return log(
        .commandRejected(
          reason: "cannot answer the query '\(query.name)': \(bytes.count) bytes exceed the limit \(limit)"))
    }
    guard !query.replyTo.hasSameEndpoint(as: configuration.address) else { return handleQueryResponse(response) }
    send([PacketMessage.user(bytes).encoded], to: query.replyTo, versions: nil)
    relay(bytes, for: query)
  }

  /// Also sends a response through other members if the query asks for it, in case the direct path is broken.
  private mutating func relay(_ bytes: [UInt8], for query: QueryMessage) {
    let factor = min(Int(query.relayFactor), GossipLimits.relays)
    guard factor > 0, peers.count > factor else { return }
    let relay = Relay(destination: query.replyTo, destinationName: query.sourceNode, message: bytes)
    let message = PacketMessage.user(relay.encoded).encoded
    let helpers = peers.sample(factor, random: &random) { peer in
      peer.state == .alive && peer.versions.understandsRelay && peer.name != query.sourceNode
    }
    for helper in helpers { send([message], to: helper.address, versions: helper.versions) }
  }

  /// Handles the message in a relay if it is for this node, and otherwise forwards it to another member. Messages to
  /// non-members are dropped, so that an attacker cannot use this node to send packets to arbitrary machines.
  mutating func handleRelay(_ relay: Relay) {
    if relay.destination.hasSameEndpoint(as: configuration.address) {
      // Nested relays could cause a deep recursion.
      guard relay.message.first != SerfMessage.Kind.relay.rawValue else { return }
      return handleSerfMessage(relay.message)
    }
    let message = PacketMessage.user(relay.message).encoded
    guard let peer = peers[relay.destinationName], peer.address.hasSameEndpoint(as: relay.destination),
      message.count + configuration.packetOverhead <= GossipLimits.packet
    else {
      counters.dropped += 1
      return
    }
    send([message], to: relay.destination, versions: peer.versions)
  }
}
