internal import HashTreeCollections
package import JoinMembership
internal import JoinPrimitives

/// A node of the cluster as a value: `step` takes an input and the time, and returns the effects to carry out.
///
/// It has no sockets, clock or keys, and its random numbers come from a seed. The same inputs therefore always have the
/// same effects.
package struct GossipNode: Sendable {
  enum Phase: Sendable, Equatable {
    case running
    /// Before an address change: broadcasts that this node is alive at the old address.
    case announcingAlive(BroadcastQueue.MessageID)
    /// Broadcasts the intent to leave.
    case announcingIntent(BroadcastQueue.MessageID)
    /// Broadcasts that this node has left.
    case announcingLeave(BroadcastQueue.MessageID)
    /// Still answers while other members pass the leave on. Then this node stops, or returns at the new address.
    case awaitingPropagation
    case left
  }

  var configuration: GossipConfiguration
  var now: GossipInstant
  var random: SeededGenerator
  var phase = Phase.running
  var timers = TimerQueue()
  /// Whether a leave waits for the reply of a seed. The seed may already list this node, and only the reply names the
  /// members that must hear of the leave.
  var isLeavePending = false
  /// The new address during an address change; nil otherwise.
  var nextAddress: PeerAddress?
  /// Earlier addresses of this node, the latest last. An old message with one of them is not a name conflict.
  var formerAddresses: [PeerAddress] = []
  /// The last address before the current one at which members accepted this node.
  var lastAcceptedAddress: PeerAddress?

  // The memberlist layer: the failure detector.

  var peers: PeerTable
  /// Whether the cluster has accepted this node at its current address: a member has pinged it, passed on its alive
  /// message, or listed it.
  package internal(set) var isAccepted = false
  var suspicions: [String: Suspicion] = [:]
  /// How slow this node is; 0 is healthy. Each point extends probes by one interval, so that a slow node does not
  /// suspect other members too early.
  var awareness = 0
  var probe: Probe?
  var relayedProbes: [UInt32: RelayedProbe] = [:]
  var lastSequence: UInt32 = 0
  var coordinateEstimate = CoordinateEstimate()
  /// Members that answer pings only over streams.
  var streamOnlyMembers: Set<String> = []
  var stateBroadcasts = BroadcastQueue(limit: GossipLimits.broadcasts)

  // The Serf layer: members with tags and a status, intents, events and queries.

  /// The members by name. Failed and left ones stay here longer than in `peers`.
  var memberRecords: TreeDictionary<String, MemberRecord>
  var intents = IntentBuffer(limit: GossipLimits.intents)
  var memberClock = LamportClock()
  var eventClock = LamportClock()
  var queryClock = LamportClock()
  var events = LamportRing<SerfState.Event>(
    size: GossipLimits.ring, depth: GossipLimits.ringSlot, bytes: GossipLimits.ringBytes)
  var queries = LamportRing<UInt32>(size: GossipLimits.ring, depth: GossipLimits.ringSlot)
  /// Events with an earlier Lamport time are older than this node's join, and are ignored.
  var firstEventTime: UInt64 = 0
  /// The unanswered queries of other members about encryption keys.
  var keyRingQueries: [QueryID: QueryMessage] = [:]
  var sentKeyRequest: SentKeyRequest?
  /// The regular expression steps that are left for the query filters in the current input.
  var remainingRegexSteps = 0
  var intentBroadcasts = BroadcastQueue(limit: GossipLimits.broadcasts)
  var queryBroadcasts = BroadcastQueue(limit: GossipLimits.broadcasts)
  var eventBroadcasts = BroadcastQueue(limit: GossipLimits.broadcasts)
  var nameQuery: NameQuery?
  /// When each claim was last logged.
  var nameClaims: [NameClaim: GossipInstant] = [:]
  /// When this node refuted that it has failed, in the last five minutes. Emptied when `refutedOften` is logged.
  var refutationTimes: [GossipInstant] = []
  var hasLoggedMemberLimit = false
  /// Whether the cluster has Dkron members, or this node joins one that has.
  var isBesideDkron = false

  // Streams and joins.

  var outgoingStreams: [StreamID: OutgoingStream] = [:]
  var incomingStreams: [StreamID: PeerAddress] = [:]
  var lastStreamNumber: UInt64 = 0
  var joins: [JoinID: JoinProgress] = [:]
  /// The seeds for which `unreachableFrom` was logged since the last successful join.
  var loggedSeeds: Set<PeerAddress> = []

  var counters = GossipStatistics()
  /// The effects of the current step.
  private var effects: [GossipEffect] = []
  /// The member changes of the current step.
  var changes: [MemberChange] = []

  /// Creates a node that knows no other member. It has no tags if `MemberTags.encode` rejects those in `configuration`.
  package init(configuration: GossipConfiguration, seed: UInt64, now: GossipInstant) {
    self.configuration = configuration
    self.now = now
    random = SeededGenerator(seed: seed)
    let local = Peer(
      name: configuration.name, address: configuration.address,
      meta: (try? MemberTags.encode(configuration.tags)) ?? MemberTags.none, versions: configuration.versions,
      incarnation: 1, state: .alive, since: now)
    peers = PeerTable(local: local)
    memberRecords = [local.name: MemberRecord(local)]
    broadcast(.alive(local.alive), about: local.name)
    // Random start times spread the traffic of nodes that start together.
    for (timer, interval) in [
      (GossipTimer.probe, configuration.timing.probeInterval), (.pushPull, configuration.timing.pushPullInterval),
      (.reap, GossipTiming.reapInterval), (.reconnect, GossipTiming.reconnectInterval),
    ] {
      timers.schedule(timer, at: now + random.duration(from: .zero, to: interval))
    }
  }

  /// Handles an input and returns the effects in order.
  package mutating func step(_ input: GossipInput, now: GossipInstant) -> [GossipEffect] {
    guard phase != .left else { return [] }
    self.now = max(now, self.now)
    remainingRegexSteps = GossipLimits.filterSteps
    switch input {
    case .packet(let packet, let sender): handle(packet, from: sender)
    case .stream(let id, let event): handle(event, of: id)
    case .deadlineReached: break
    case .join(let id, let seed): beginJoin(id, seed)
    case .cancelJoin(let id): removeJoin(id)
    case .leave: beginLeave()
    case .changeAddress(let address): changeAddress(to: address)
    case .setTags(let tags): setTags(tags)
    case .forceLeave(let name, let prune): forceLeave(name, prune: prune)
    case .keyRingResponse(let id, let response): respond(to: id, with: response)
    case .requestKeys(let request): requestKeys(request)
    }
    fireTimers()
    if !changes.isEmpty {
      noteDkronMembersInChanges()
      endLeaveIfAlone()
    }
    defer {
      effects = []
      changes = []
    }
    return changes.isEmpty ? effects : [.membersChanged(changes)] + effects
  }

  /// The time at which the node needs `deadlineReached`. Each step can change it.
  package var nextDeadline: GossipInstant? { timers.next }

  /// All members, sorted by name, including this node and those that have left or failed.
  package var members: [Member] { memberRecords.values.map(\.member).sorted { $0.name < $1.name } }

  /// Returns the member with this name.
  package func member(_ name: String) -> Member? { memberRecords[name]?.member }

  /// This node as a member.
  package var localMember: Member { member(configuration.name) ?? Member(peers.local) }

  /// The number of live members, including this node.
  var liveMemberCount: Int { memberRecords.values.count { $0.member.status == .alive } }

  mutating func emit(_ effect: GossipEffect) { effects.append(effect) }

  mutating func log(_ event: GossipLogEvent) { emit(.log(event)) }

  /// Handles the timers that are due. A repeating timer restarts from the current time, so that a node that was paused
  /// does not catch up on missed rounds.
  private mutating func fireTimers() {
    while phase != .left, let timer = timers.popDue(now) {
      switch timer {
      case .probe: beginProbe()
      case .gossip: gossip()
      case .pushPull: beginPushPull()
      case .reap: reap()
      case .reconnect: reconnect()
      case .probeTimeout: probeIndirectly()
      case .probeEnd: endProbe()
      case .suspicion(let name): endSuspicion(of: name)
      case .relayedProbe(let sequence): endRelayedProbe(sequence)
      case .stream(let id): timeOut(id)
      case .joinRecheck(let id): recheckJoin(id)
      case .joinTimeout(let id): timeOutJoin(id)
      case .nameQuery: endNameQuery()
      case .keyRingQuery(let id): keyRingQueries[id] = nil
      case .keyRequest: repeatKeyRequest()
      case .leave: endLeaveStep()
      }
    }
  }
}
