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

/// The probes of a node, and what they say about its own health.
struct Prober: Sendable {
  private(set) var probe: Probe?
  /// The pings on behalf of other members, by their number.
  private(set) var relayed: [UInt32: RelayedProbe] = [:]
  /// How slow this node is; 0 is healthy. Each point extends probes by one interval, so that a slow node does not
  /// suspect other members too early.
  private(set) var awareness: Int = 0
  /// Members that answer pings only over streams.
  private(set) var streamOnlyMembers: Set<String> = []
  private var lastSequence: UInt32 = 0
  private let awarenessLevels: Int

  init(awarenessLevels: Int) { self.awarenessLevels = awarenessLevels }

  mutating func begin(with target: Peer, at now: GossipInstant, interval: Duration) -> Probe {
    lastSequence &+= 1
    let new = Probe(
      sequence: lastSequence, target: target.name, incarnation: target.incarnation, startedAt: now,
      endsAt: now + interval * (awareness + 1))
    probe = new
    return new
  }

  /// Records the members that were asked to ping the target.
  mutating func noteHelpers(_ helpers: [Peer]) {
    probe?.isIndirect = !helpers.isEmpty
    probe?.nacksExpected += helpers.count(where: \.versions.understandsNack)
  }

  mutating func noteNack(_ sequence: UInt32) {
    guard let probe, probe.sequence == sequence, probe.nacksReceived < probe.nacksExpected else { return }
    self.probe?.nacksReceived += 1
  }

  mutating func noteStreamAck(_ sequence: UInt32) {
    if probe?.sequence == sequence { probe?.hasStreamAck = true }
  }

  /// Ends and returns the probe that a packet has answered; nil if the ack is for another ping.
  mutating func acknowledge(_ sequence: UInt32) -> Probe? {
    guard let probe, probe.sequence == sequence else { return nil }
    // The answer to an indirect probe may have come through another member.
    if !probe.isIndirect { streamOnlyMembers.remove(probe.target) }
    self.probe = nil
    changeAwareness(by: -1)
    return probe
  }

  /// Ends and returns the probe that no packet has answered.
  mutating func expire() -> Probe? {
    guard let probe = probe.take() else { return nil }
    // A nack shows that this node's network works. If nacks are missing, this node itself may be slow.
    let missing: Int = probe.nacksExpected > 0 ? probe.nacksExpected - probe.nacksReceived : 1
    changeAwareness(by: probe.hasStreamAck ? -1 : missing)
    return probe
  }

  /// Records that a member answers only over streams. Returns whether that is new.
  mutating func noteStreamOnly(_ name: String, among peers: PeerTable) -> Bool {
    streamOnlyMembers = streamOnlyMembers.filter(peers.isAliveOrSuspect)
    return streamOnlyMembers.insert(name).inserted
  }

  /// Returns the number for a ping on behalf of another member; nil if there are too many.
  mutating func beginRelay(_ request: IndirectPing, from sender: PeerAddress) -> UInt32? {
    guard relayed.count < GossipLimits.relayedProbes else { return nil }
    lastSequence &+= 1
    relayed[lastSequence] = RelayedProbe(
      sequence: request.sequence, replyTo: request.source ?? sender, requester: request.sourceName,
      requestsNack: request.requestsNack)
    return lastSequence
  }

  mutating func endRelay(_ sequence: UInt32) -> RelayedProbe? { relayed.removeValue(forKey: sequence) }

  mutating func changeAwareness(by points: Int) { awareness = min(awarenessLevels - 1, max(0, awareness + points)) }
}
