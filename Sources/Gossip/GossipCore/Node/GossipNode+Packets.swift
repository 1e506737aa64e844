// MARK: - Packets

extension GossipNode {
  mutating func handle(_ packet: Packet, from sender: PeerAddress) {
    if let bytes = packet.receivedBytes {
      counters.packetsReceived += 1
      counters.bytesReceived += bytes
    }
    counters.malformed += packet.errors.count
    counters.packetsSent += packet.sentAckSizes.count
    counters.bytesSent += packet.sentAckSizes.reduce(0, +)
    for message in packet.messages {
      switch message {
      case .ping(let ping): handlePing(ping, from: sender, isAnswered: !packet.sentAckSizes.isEmpty)
      case .indirectPing(let request): handleIndirectPing(request, from: sender)
      case .ack(let ack): handleAck(ack)
      case .nack(let nack): prober.noteNack(nack.sequence)
      case .suspect(let accusation): handleSuspect(accusation)
      case .alive(let alive): handleAlive(alive, from: sender)
      case .dead(let accusation): handleDead(accusation)
      case .user(let message): handleSerfMessage(message)
      }
    }
    // One answer for each packet, however many accusations it has. A last call is the first message of its packet.
    for case .suspect(let accusation) in packet.messages where accusation.node == configuration.name {
      return answerAccuser(accusation.from)
    }
  }

  /// Sends messages in one packet. If the receiver is a member, broadcasts fill the rest of the packet.
  ///
  /// Other receivers get no broadcasts. A forged sender address could otherwise direct large packets at a third party,
  /// and use up broadcasts that members have not received yet.
  ///
  /// - Parameter name: the name that the receiver claims. It is a member if that name is known at this address.
  mutating func send(_ messages: [PacketMessage], to address: PeerAddress, named name: String) {
    let first = messages.map(\.encoded)
    guard name != configuration.name, let member = peers[name], member.state != .left,
      member.address.hasSameEndpoint(as: address)
    else {
      return send(first, to: address, versions: nil)
    }
    let room = packetRoom - first.reduce(0) { $0 + $1.count + Packet.partOverhead }
    let added = takeBroadcasts(room: room, maximumCount: Packet.maximumParts - first.count)
    send(first + added, to: address, versions: member.versions)
  }

  /// The bytes for the messages of one packet, each with its overhead in a compound.
  var packetRoom: Int { GossipLimits.packet - Packet.compoundOverhead - configuration.packetOverhead }

  /// Sends encoded messages in one packet.
  ///
  /// - Parameter versions: the versions of the receiver; nil if it is unknown.
  mutating func send(_ messages: [[UInt8]], to address: PeerAddress, versions: ProtocolVersions?) {
    let bytes = Packet.encode(
      messages, isCompressed: configuration.compresses, isChecksummed: versions?.understandsChecksum ?? false)
    counters.packetsSent += 1
    counters.bytesSent += bytes.count
    emit(.sendPacket(bytes, to: address))
  }
}

// MARK: - Broadcasts

extension GossipNode {
  /// Queues a message about a node, in place of an older one about the same node.
  ///
  /// - Parameter minimumTransmits: how many times it is sent at least, however small the cluster is.
  @discardableResult
  mutating func broadcast(
    _ message: PacketMessage, about name: String, minimumTransmits: Int = 0
  ) -> BroadcastQueue.MessageID {
    enqueue(message.encoded, about: name, in: .states, minimumTransmits: minimumTransmits)
  }

  /// Queues a Serf message.
  @discardableResult
  mutating func broadcast(
    _ message: [UInt8], in queue: BroadcastQueues.Kind, minimumTransmits: Int = 0
  ) -> BroadcastQueue.MessageID {
    enqueue(PacketMessage.user(message).encoded, about: nil, in: queue, minimumTransmits: minimumTransmits)
  }

  private mutating func enqueue(
    _ bytes: [UInt8], about name: String?, in queue: BroadcastQueues.Kind, minimumTransmits: Int
  ) -> BroadcastQueue.MessageID {
    guard bytes.count + Packet.partOverhead <= packetRoom else {
      // The message is too long for any packet.
      counters.dropped += 1
      return BroadcastQueue.notQueued
    }
    let (id, dropped) = broadcasts.add(bytes, to: queue, about: name, minimumTransmits: minimumTransmits)
    counters.dropped += dropped
    scheduleGossip()
    return id
  }

  /// Schedules the next round of gossip if there are broadcasts and other nodes.
  mutating func scheduleGossip() {
    guard peers.count > 1, !broadcasts.isEmpty, !timers.isScheduled(.gossip) else { return }
    timers.schedule(.gossip, at: now + configuration.timing.gossipInterval)
  }

  /// Sends broadcasts to a few random members. Members that were declared dead a short time ago are included, since
  /// they may be alive and can then refute. A node that leaves for good skips them.
  mutating func gossip() {
    let timing = configuration.timing
    let (now, isStaying) = (now, departure.isStaying)
    let receivers = peers.sample(timing.gossipFanout, random: &random) { peer in
      switch peer.state {
      case .alive, .suspect: true
      case .dead: isStaying && now - peer.since < timing.gossipToTheDeadTime
      case .left: false
      }
    }
    for receiver in receivers {
      let messages = takeBroadcasts(room: packetRoom, maximumCount: Packet.maximumParts)
      if messages.isEmpty { break }
      send(messages, to: receiver.address, versions: receiver.versions)
    }
    if !receivers.isEmpty { scheduleGossip() }
    continueLeave()
  }

  private mutating func takeBroadcasts(room: Int, maximumCount: Int) -> [[UInt8]] {
    broadcasts.take(
      room: room, maximumCount: maximumCount, transmitLimit: configuration.timing.transmitLimit(for: peers.count))
  }
}
