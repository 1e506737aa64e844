internal import HashTreeCollections
internal import JoinMembership

extension GossipNode {
  /// Handles a Serf message. New intents, events and queries are passed on unchanged.
  mutating func handleSerfMessage(_ bytes: [UInt8]) {
    do throws(WireError) {
      let message = try SerfMessage(decoding: bytes)
      switch message {
      case .leave: if absorb(message) { broadcast(bytes, in: .intents) }
      case .join(let intent):
        guard absorb(message) else { return }
        broadcast(bytes, in: .intents)
        settleDoubt(about: intent.node)
      case .userEvent: if absorb(message) { broadcast(bytes, in: .events) }
      case .query(let query): handleQuery(query, bytes)
      case .queryResponse(let response): handleQueryResponse(response)
      case .relay(let relay): handleRelay(relay)
      // A state is valid only in a push/pull.
      case .state: counters.malformed += 1
      }
    } catch {
      counters.malformed += 1
    }
  }

  /// Records a user event, for push/pulls and to recognize duplicates. Returns whether it is new.
  private mutating func recordIfNew(_ event: UserEventMessage) -> Bool {
    let size = event.name.utf8.count + event.payload.count
    guard size <= GossipLimits.userEvent else {
      counters.dropped += 1
      return false
    }
    return userEvents.insert(event, bytes: size)
  }

  /// Serf's part of the full state.
  func serfState() -> [UInt8] {
    // For each of `leftMembers`, the receiver assumes a leave intent at the status time plus one. For a leaving member,
    // that must be the time of its real intent. Otherwise, the receiver would ignore the next join intent, with which
    // the member can cancel its leave.
    let statusTimes = roster.records.values.map { record in
      (record.member.name, record.member.status == .leaving ? max(record.statusTime, 1) - 1 : record.statusTime)
    }
    let state = SerfState(
      time: roster.clock.time, statusTimes: Dictionary(uniqueKeysWithValues: statusTimes),
      leftMembers: roster.records.values.filter { [.left, .leaving].contains($0.member.status) }.map(\.member.name),
      eventTime: userEvents.clock.time,
      events: userEvents.ring.inOrder.map { SerfState.Events(time: $0.time, events: $0.items) },
      queryTime: queries.clock.time)
    return SerfMessage.state(state).encoded
  }

  /// Merges Serf's part of another member's state.
  ///
  /// - Parameter isOwnJoin: whether the state is the reply to a join of this node. Its events are then older than the
  ///   join, and are ignored.
  mutating func mergeSerfState(of pushPull: PushPull, isOwnJoin: Bool) {
    if pushPull.userState.isEmpty { return }
    guard let message = try? SerfMessage(decoding: pushPull.userState), case .state(let state) = message else {
      counters.malformed += 1
      return
    }
    counters.malformed += state.malformedEntries
    let latest = state.latestTimes
    queries.witness(latest.query)
    userEvents.witness(latest.event)
    roster.witness(latest.intent)
    // A state counts as the messages that have led to it, but none of them is passed on.
    let outdated: Set<String> = outdatedLeaves(state.leftMembers, beside: pushPull.nodes)
    for message in state.history(withEvents: !isOwnJoin) {
      if case .leave(let intent) = message, outdated.contains(intent.node) { continue }
      _ = absorb(message)
    }
    if isOwnJoin { userEvents.ignore(before: state.eventTime) }
  }

  /// Returns the left members of a state whose leave would hit another run: they are unknown here, or are live with an
  /// incarnation that the sender does not know.
  private func outdatedLeaves(_ leftMembers: [String], beside nodes: [NodeState]) -> Set<String> {
    var names = Set(leftMembers.filter { $0 != configuration.name && roster[$0]?.inactiveSince == nil })
    if names.isEmpty { return names }
    for node in nodes where names.contains(node.name) {
      if let peer = peers[node.name], node.incarnation >= peer.incarnation { names.remove(node.name) }
    }
    return names
  }

  /// Applies an intent or a user event. Returns whether it is new.
  private mutating func absorb(_ message: SerfMessage) -> Bool {
    switch message {
    case .leave(let intent): handleLeaveIntent(intent)
    case .join(let intent): handleJoinIntent(intent)
    case .userEvent(let event): recordIfNew(event)
    case .query, .queryResponse, .relay, .state: false
    }
  }
}

extension SerfState {
  /// The times of the latest messages that the sender knows. Its clocks are one ahead.
  fileprivate var latestTimes: (intent: UInt64, event: UInt64, query: UInt64) {
    (max(time, 1) - 1, max(eventTime, 1) - 1, max(queryTime, 1) - 1)
  }

  /// Returns the last intent of each member by name, and then the user events.
  fileprivate func history(withEvents: Bool) -> [SerfMessage] {
    var intents: [String: SerfMessage] = [:]
    for (name, time) in statusTimes { intents[name] = .join(JoinIntent(time: time, node: name)) }
    for name in leftMembers {
      intents[name] = .leave(LeaveIntent(time: min(statusTimes[name] ?? 0, .max - 1) + 1, node: name))
    }
    let userEvents: [SerfMessage] = (withEvents ? events : []).flatMap { slot in
      slot.events.map { .userEvent(UserEventMessage(time: slot.time, name: $0.name, payload: $0.payload)) }
    }
    return intents.sorted { $0.key < $1.key }.map(\.value) + userEvents
  }
}
