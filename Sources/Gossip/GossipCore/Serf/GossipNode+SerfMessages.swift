internal import HashTreeCollections
internal import JoinMembership

extension GossipNode {
  /// Handles a Serf message. New intents, events and queries are passed on unchanged.
  mutating func handleSerfMessage(_ bytes: [UInt8]) {
    do throws(WireError) {
      switch try SerfMessage(decoding: bytes) {
      case .leave(let intent): if handleLeaveIntent(intent) { broadcast(bytes, in: .intents) }
      case .join(let intent):
        if roster.apply(.join, intent.time, of: intent.node, now: now) { broadcast(bytes, in: .intents) }
      case .userEvent(let event): if recordIfNew(event) { broadcast(bytes, in: .events) }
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
  mutating func mergeSerfState(_ bytes: [UInt8], isOwnJoin: Bool) {
    if bytes.isEmpty { return }
    guard let message = try? SerfMessage(decoding: bytes), case .state(let state) = message else {
      counters.malformed += 1
      return
    }
    counters.malformed += state.malformedEntries
    // These are the times of the sender's next messages.
    if state.time > 0 { roster.witness(state.time - 1) }
    if state.eventTime > 0 { userEvents.witness(state.eventTime - 1) }
    if state.queryTime > 0 { queries.witness(state.queryTime - 1) }
    let left = Set(state.leftMembers)
    for name in state.leftMembers {
      let time = state.statusTimes[name] ?? 0
      _ = handleLeaveIntent(LeaveIntent(time: time == .max ? time : time + 1, node: name))
    }
    for (name, time) in state.statusTimes.sorted(by: { $0.key < $1.key }) where !left.contains(name) {
      _ = roster.apply(.join, time, of: name, now: now)
    }
    if isOwnJoin {
      userEvents.ignore(before: state.eventTime)
    } else {
      for slot in state.events {
        for event in slot.events {
          _ = recordIfNew(UserEventMessage(time: slot.time, name: event.name, payload: event.payload))
        }
      }
    }
  }
}
