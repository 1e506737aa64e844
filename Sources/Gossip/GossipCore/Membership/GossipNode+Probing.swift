/// The running probe of a member.
struct Probe: Sendable {
  let sequence: UInt32
  let target: String
  let incarnation: UInt32
  let startedAt: GossipInstant
  let endsAt: GossipInstant
  /// How many members send a nack if they get no answer from the target either.
  var nacksExpected = 0
  var nacksReceived = 0
  /// Whether other members were asked to ping the target.
  var isIndirect = false
  /// Whether the target has answered over a stream.
  var hasStreamAck = false
}

/// A ping on behalf of another member.
struct RelayedProbe: Sendable {
  /// The number of the request, which the answer repeats.
  let sequence: UInt32
  let replyTo: PeerAddress
  let requester: String
  let requestsNack: Bool
}

extension GossipNode {
  /// Pings the next member, unless a probe is still running.
  mutating func beginProbe() {
    // A probe can end at the same instant as the next one begins.
    if let probe, probe.endsAt <= now { endProbe() }
    let timing = configuration.timing
    timers.schedule(.probe, at: now + timing.probeInterval)
    guard probe == nil, phase != .awaitingPropagation else { return }
    let now = now
    let isExpired = { (peer: Peer) in peer.state.isDeadOrLeft && now - peer.since > timing.gossipToTheDeadTime }
    guard let target = peers.nextToProbe(random: &random, isExpired: isExpired) else { return }
    counters.probes += 1
    let sequence = nextSequence()
    let end = now + timing.probeInterval * (awareness + 1)
    probe = Probe(
      sequence: sequence, target: target.name, incarnation: target.incarnation, startedAt: now, endsAt: end)
    timers.schedule(.probeTimeout, at: now + timing.probeTimeout)
    timers.schedule(.probeEnd, at: end)
    var messages = [PacketMessage.ping(ping(target.name, sequence))]
    if target.state == .suspect {
      // The ping tells the suspect of the suspicion, so that it can refute.
      messages.append(
        .suspect(Accusation(incarnation: target.incarnation, node: target.name, from: configuration.name)))
    }
    send(messages, to: target.address, named: target.name)
  }

  /// Asks other members to ping a target that has not answered, and also pings it over a stream.
  mutating func probeIndirectly() {
    guard let current = probe, let target = peers[current.target] else { return }
    let timing = configuration.timing
    let helpers = peers.sample(timing.indirectProbes, random: &random) { $0.state == .alive && $0.name != target.name }
    probe?.isIndirect = !helpers.isEmpty
    for helper in helpers {
      if helper.versions.understandsNack { probe?.nacksExpected += 1 }
      let request = IndirectPing(
        sequence: current.sequence, target: target.address, node: target.name,
        requestsNack: helper.versions.understandsNack, source: configuration.address, sourceName: configuration.name)
      send([.indirectPing(request)], to: helper.address, named: helper.name)
    }
    if target.versions.understandsStreamPing, current.endsAt > now {
      open(.probe(sequence: current.sequence, target: target.name), to: target.address, timeout: current.endsAt - now)
    }
  }

  /// Ends a probe whose packets were not answered. The target becomes a suspect unless it has answered over a stream.
  mutating func endProbe() {
    guard let probe else { return }
    removeProbe()
    if probe.hasStreamAck {
      changeAwareness(by: -1)
      counters.streamOnlyProbes += 1
      streamOnlyMembers = streamOnlyMembers.filter { isAliveOrSuspect($0) }
      if streamOnlyMembers.insert(probe.target).inserted { log(.answersOnlyOverStreams(name: probe.target)) }
      return
    }
    counters.probesFailed += 1
    // A nack shows that this node's network works. If nacks are missing, this node itself may be slow.
    changeAwareness(by: probe.nacksExpected > 0 ? probe.nacksExpected - probe.nacksReceived : 1)
    handleSuspect(Accusation(incarnation: probe.incarnation, node: probe.target, from: configuration.name))
  }

  private mutating func removeProbe() {
    probe = nil
    timers.cancel(.probeTimeout)
    timers.cancel(.probeEnd)
  }

  mutating func changeAwareness(by points: Int) {
    awareness = min(configuration.timing.awarenessLevels - 1, max(0, awareness + points))
  }

  func isAliveOrSuspect(_ name: String) -> Bool { peers[name].map { !$0.state.isDeadOrLeft } ?? false }

  mutating func handleAck(_ ack: Ack) {
    if let relayed = relayedProbes.removeValue(forKey: ack.sequence) {
      timers.cancel(.relayedProbe(ack.sequence))
      send([.ack(Ack(sequence: relayed.sequence))], to: relayed.replyTo, named: relayed.requester)
    } else if let probe, probe.sequence == ack.sequence {
      // The answer to an indirect probe may have come through another member.
      if !probe.isIndirect {
        streamOnlyMembers.remove(probe.target)
        updateCoordinate(by: ack, of: probe)
      }
      removeProbe()
      changeAwareness(by: -1)
    }
  }

  mutating func handleNack(_ nack: Nack) {
    guard let probe, probe.sequence == nack.sequence, probe.nacksReceived < probe.nacksExpected else { return }
    self.probe?.nacksReceived += 1
  }

  func ping(_ name: String, _ sequence: UInt32) -> Ping {
    Ping(sequence: sequence, node: name, source: configuration.address, sourceName: configuration.name)
  }

  private mutating func nextSequence() -> UInt32 {
    lastSequence &+= 1
    return lastSequence
  }
}

// MARK: - Pings of other members

extension GossipNode {
  func isForThisNode(_ ping: Ping) -> Bool { ping.node.isEmpty || ping.node == configuration.name }

  mutating func handlePing(_ ping: Ping, from sender: PeerAddress) {
    guard isForThisNode(ping) else { return }
    let ack = Ack(sequence: ping.sequence, payload: coordinatePayload)
    send([.ack(ack)], to: ping.source ?? sender, named: ping.sourceName)
    handleContact(from: sender, name: ping.sourceName)
  }

  /// Pings a node on behalf of a member that gets no answer from it.
  mutating func handleIndirectPing(_ request: IndirectPing, from sender: PeerAddress) {
    guard relayedProbes.count < GossipLimits.relayedProbes else {
      counters.dropped += 1
      return
    }
    let sequence = nextSequence()
    relayedProbes[sequence] = RelayedProbe(
      sequence: request.sequence, replyTo: request.source ?? sender, requester: request.sourceName,
      requestsNack: request.requestsNack)
    timers.schedule(.relayedProbe(sequence), at: now + configuration.timing.probeTimeout)
    let target = request.target.withPort(ifMissing: configuration.address.port)
    send([.ping(ping(request.node, sequence))], to: target, named: request.node)
  }

  mutating func endRelayedProbe(_ sequence: UInt32) {
    guard let relayed = relayedProbes.removeValue(forKey: sequence), relayed.requestsNack else { return }
    send([.nack(Nack(sequence: relayed.sequence))], to: relayed.replyTo, named: relayed.requester)
  }
}
