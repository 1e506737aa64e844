extension GossipNode {
  /// Pings the next member, unless a probe is still running.
  mutating func beginProbe() {
    // A probe can end at the same instant as the next one begins.
    if let probe = prober.probe, probe.endsAt <= now { endProbe() }
    let timing = configuration.timing
    timers.schedule(.probe, at: now + timing.probeInterval)
    requestPing()
    guard prober.probe == nil, departure.phase != .awaitingPropagation else { return }
    let now = now
    let isExpired = { (peer: Peer) in peer.state.isDeadOrLeft && now - peer.since > timing.gossipToTheDeadTime }
    guard let target = peers.nextToProbe(random: &random, isExpired: isExpired) else { return }
    counters.probes += 1
    let probe: Probe = prober.begin(with: target, at: now, interval: timing.probeInterval)
    timers.schedule(.probeTimeout, at: now + timing.probeTimeout)
    timers.schedule(.probeEnd, at: probe.endsAt)
    var messages = [PacketMessage.ping(ping(target.name, probe.sequence))]
    if target.state == .suspect {
      // The ping tells the suspect of the suspicion, so that it can refute.
      messages.append(
        .suspect(Accusation(incarnation: target.incarnation, node: target.name, from: configuration.name)))
    }
    send(messages, to: target.address, named: target.name)
  }

  /// Asks other members to ping a target that has not answered, and also pings it over a stream.
  mutating func probeIndirectly() {
    guard let current = prober.probe, let target = peers[current.target] else { return }
    let timing = configuration.timing
    let helpers = peers.sample(timing.indirectProbes, random: &random) { $0.state == .alive && $0.name != target.name }
    prober.noteHelpers(helpers)
    for helper in helpers {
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
    guard let probe = prober.expire() else { return }
    cancelProbeTimers()
    if probe.hasStreamAck {
      counters.streamOnlyProbes += 1
      lastStreamOnlyProbe = now
      if prober.noteStreamOnly(probe.target, among: peers) { log(.answersOnlyOverStreams(name: probe.target)) }
    } else {
      counters.probesFailed += 1
      handleSuspect(Accusation(incarnation: probe.incarnation, node: probe.target, from: configuration.name))
    }
  }

  private mutating func cancelProbeTimers() {
    timers.cancel(.probeTimeout)
    timers.cancel(.probeEnd)
  }

  mutating func handleAck(_ ack: Ack) {
    if let relayed = prober.endRelay(ack.sequence) {
      timers.cancel(.relayedProbe(ack.sequence))
      send([.ack(Ack(sequence: relayed.sequence))], to: relayed.replyTo, named: relayed.requester)
    } else if let probe = prober.acknowledge(ack.sequence) {
      if !probe.isIndirect { updateCoordinate(by: ack, of: probe) }
      cancelProbeTimers()
    }
  }

  func ping(_ name: String, _ sequence: UInt32) -> Ping {
    Ping(sequence: sequence, node: name, source: configuration.address, sourceName: configuration.name)
  }
}

// MARK: - Pings of other members

extension GossipNode {
  mutating func handlePing(_ ping: Ping, from sender: PeerAddress, isAnswered: Bool) {
    guard ping.isFor(configuration.name) else { return }
    notePing(ping, from: sender)
    // A second ack carries the broadcasts, from which a new member learns that it was accepted.
    if !isAnswered || !broadcasts.isEmpty && peers.isAliveOrSuspect(ping.sourceName) {
      let ack = Ack(sequence: ping.sequence, payload: coordinatePayload)
      send([.ack(ack)], to: ping.source ?? sender, named: ping.sourceName)
    }
    handleContact(from: sender, name: ping.sourceName)
  }

  /// Pings a node on behalf of a member that gets no answer from it.
  mutating func handleIndirectPing(_ request: IndirectPing, from sender: PeerAddress) {
    guard let sequence = prober.beginRelay(request, from: sender) else {
      counters.dropped += 1
      return
    }
    timers.schedule(.relayedProbe(sequence), at: now + configuration.timing.probeTimeout)
    let target = request.target.withPort(ifMissing: configuration.address.port)
    send([.ping(ping(request.node, sequence))], to: target, named: request.node)
  }

  mutating func endRelayedProbe(_ sequence: UInt32) {
    guard let relayed = prober.endRelay(sequence), relayed.requestsNack else { return }
    send([.nack(Nack(sequence: relayed.sequence))], to: relayed.replyTo, named: relayed.requester)
  }
}
