package import JoinMembership
internal import JoinPrimitives

/// A node of the cluster as a value: `step` takes an input and the time, and returns the effects to carry out.
///
/// It has no sockets, clock or keys, and its random numbers come from a seed. The same inputs therefore always have the
/// same effects.
package struct GossipNode: Sendable {
  var configuration: GossipConfiguration
  private(set) var now: GossipInstant
  var random: SeededGenerator
  var timers = TimerQueue()
  var counters = GossipStatistics()
  var logLimiter: LogLimiter = .init()
  /// The effects of the current step.
  private var effects: [GossipEffect] = []

  // The memberlist layer: the failure detector and its messages.
  var peers: PeerTable
  var prober: Prober
  var suspicions: [String: Suspicion] = [:]
  /// The reports of other members that this node has refuted.
  var recentSuspicions: RecentSuspicions = .init()
  /// When a member last answered a probe only over a stream.
  var lastStreamOnlyProbe: GossipInstant?
  /// When the last ping of a member has arrived at the present address.
  var lastMemberPing: GossipInstant?
  var witness: Witness?
  var lastNameConflict: NameConflict?
  var coordinateEstimate = CoordinateEstimate()
  var broadcasts: BroadcastQueues = .init()
  var streams: OpenStreams = .init()

  // Joining and leaving.
  var joins: [JoinID: JoinProgress] = [:]
  var acceptance: Acceptance = .init()
  /// The number of known nodes when the timer `catchUp` was set, and the length of its wait.
  var lastCatchUp: (size: Int, wait: Duration) = (0, .zero)
  var lastJoinIntent: (id: BroadcastQueue.MessageID, time: UInt64) = (BroadcastQueue.notQueued, 0)
  var departure: Departure = .init()

  // The Serf layer.
  var roster: MemberTable
  /// Since when each running member may be listed as leaving somewhere.
  var doubts: [String: GossipInstant] = [:]
  var userEvents: UserEvents = .init()
  var queries: Queries = .init()
  /// Whether the cluster has Dkron members, or this node joins one that has.
  var isBesideDkron = false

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
    prober = Prober(awarenessLevels: configuration.timing.awarenessLevels)
    roster = MemberTable(local: local)
    broadcast(.alive(local.alive), about: local.name)
    // Random start times spread the traffic of nodes that start together.
    for (timer, interval) in [
      (GossipTimer.probe, configuration.timing.probeInterval), (.pushPull, configuration.timing.pushPullInterval),
      (.reap, GossipTiming.reapInterval), (.reconnect, GossipTiming.reconnectInterval),
    ] {
      timers.schedule(timer, at: now + random.duration(from: .zero, to: interval))
    }
  }

  /// Handles an input and returns the effects in order. If members have changed, the first effect says so.
  package mutating func step(_ input: GossipInput, now: GossipInstant) -> [GossipEffect] {
    guard departure.phase != .left else { return [] }
    self.now = max(now, self.now)
    switch input {
    case .packet(let packet, let sender): handle(packet, from: sender)
    case .stream(let id, let event): handle(event, of: id)
    case .deadlineReached: break
    case .join(let id, let seed, let terms): beginJoin(id, seed, terms)
    case .cancelJoin(let id): cancelJoin(id)
    case .leave: beginLeave()
    case .changeAddress(let address): changeAddress(to: address)
    case .setTags(let tags): setTags(tags)
    case .forceLeave(let name, let prune): forceLeave(name, prune: prune)
    case .keyRingResponse(let id, let response): respond(to: id, with: response)
    case .requestKeys(let request): requestKeys(request)
    }
    fireTimers()
    if !roster.changes.isEmpty {
      noteDkronMembersInChanges()
      endLeaveIfAlone()
    }
    defer { effects = [] }
    let changes: [MemberChange] = roster.takeChanges()
    return changes.isEmpty ? effects : [.membersChanged(changes)] + effects
  }

  /// The time at which the node needs `deadlineReached`. Each step can change it.
  package var nextDeadline: GossipInstant? { timers.next }

  /// All members, sorted by name, including this node and those that have left or failed.
  package var members: [Member] { directory.sorted }

  /// The same members, by name.
  package var directory: MemberDirectory { roster.directory }

  /// The number of those members.
  package var memberCount: Int { roster.count }

  /// Returns the member with this name.
  package func member(_ name: String) -> Member? { roster[name]?.member }

  /// This node as a member.
  package var localMember: Member { member(configuration.name) ?? Member(peers.local) }

  /// Whether the cluster has accepted this node at its current address.
  package var isAccepted: Bool { acceptance.isAccepted }

  mutating func emit(_ effect: GossipEffect) { effects.append(effect) }

  mutating func log(_ event: GossipLogEvent) { emit(.log(event)) }

  /// Handles the timers that are due. A repeating timer restarts from the current time, so that a node that was paused
  /// does not catch up on missed rounds.
  private mutating func fireTimers() {
    while departure.phase != .left, let timer = timers.popDue(now) {
      switch timer {
      case .probe: beginProbe()
      case .gossip: gossip()
      case .pushPull: beginPushPull()
      case .catchUp: catchUp()
      case .reap: reap()
      case .reconnect: reconnect()
      case .probeTimeout: probeIndirectly()
      case .probeEnd: endProbe()
      case .lastCall(let name): callSuspect(name)
      case .suspicion(let name): endSuspicion(of: name)
      case .doubt(let name): challenge(name)
      case .relayedProbe(let sequence): endRelayedProbe(sequence)
      case .stream(let id): timeOut(id)
      case .joinRecheck(let id): recheckJoin(id)
      case .joinTimeout(let id): timeOutJoin(id)
      case .nameQuery: endNameQuery()
      case .keyRingQuery(let id): _ = queries.removeKeyRingQuery(id)
      case .keyRequest: repeatKeyRequest()
      case .leave: endLeaveStep()
      }
    }
  }
}
