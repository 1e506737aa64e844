internal import HashTreeCollections
internal import JoinMembership
internal import JoinPrimitives

/// A member, and the times that the Serf layer records for it.
struct MemberRecord: Sendable {
  var member: Member
  var versions: ProtocolVersions
  /// The Lamport time of the latest intent about it.
  var statusTime: UInt64 = 0
  /// When the member left or failed; nil if it is alive or leaving.
  var inactiveSince: GossipInstant?

  /// Creates the record of a live member.
  init(_ peer: Peer) {
    member = Member(peer)
    versions = peer.versions
  }
}

extension GossipNode {
  /// Handles a node that is new to the failure detector, or alive again.
  mutating func handleNodeJoin(_ peer: Peer) {
    var record = MemberRecord(peer)
    if let known = memberRecords[peer.name] {
      record.statusTime = known.statusTime
    } else if let intent = intents.remove(peer.name) {
      record.statusTime = intent.time
      if intent.kind == .leave { record.member.status = .leaving }
    }
    memberRecords[peer.name] = record
    changes.append(MemberChange(kind: .joined, member: record.member))
  }

  /// Handles new tags or a new address of a live node.
  mutating func handleNodeUpdate(_ peer: Peer) {
    guard let known = memberRecords[peer.name]?.member else { return }
    var member = Member(peer)
    member.status = known.status
    memberRecords[peer.name]?.member = member
    memberRecords[peer.name]?.versions = peer.versions
    if member != known { changes.append(MemberChange(kind: .updated, member: member)) }
  }

  /// Handles a node that is dead. It has left if it announced that, and has failed otherwise.
  mutating func handleNodeLeave(_ name: String) {
    switch memberRecords[name]?.member.status {
    case .leaving: setStatus(.left, of: name)
    case .alive: setStatus(.failed, of: name)
    case .left, .failed, nil: break
    }
  }

  mutating func setStatus(_ status: Member.Status, of name: String) {
    guard var record = memberRecords[name] else { return }
    record.member.status = status
    let kind: MemberChange.Kind =
      switch status {
      case .alive: .updated
      case .leaving: .leaving
      case .left: .left
      case .failed: .failed
      }
    record.inactiveSince = status == .left || status == .failed ? now : nil
    memberRecords[name] = record
    changes.append(MemberChange(kind: kind, member: record.member))
  }

  private mutating func removeMember(_ name: String) {
    guard let record = memberRecords.removeValue(forKey: name) else { return }
    coordinateEstimate.forget(name)
    changes.append(MemberChange(kind: .removed, member: record.member))
  }
}

// MARK: - Intents

extension GossipNode {
  /// Handles an intent to leave. Returns whether it is new and must be passed on.
  ///
  /// Its time is stored even if it changes nothing. Otherwise two nodes would pass it on to each other forever.
  mutating func handleLeaveIntent(_ intent: LeaveIntent) -> Bool {
    memberClock.witness(intent.time)
    guard let record = memberRecords[intent.node] else {
      return intents.insert(.leave, intent.time, of: intent.node, now: now)
    }
    guard intent.time > record.statusTime else { return false }
    memberRecords[intent.node]?.statusTime = intent.time
    if intent.node == configuration.name {
      // An operator has used force-leave, or members remember that this node left before it restarted.
      if phase == .running { announceJoin() }
      return false
    }
    switch record.member.status {
    case .alive: setStatus(.leaving, of: intent.node)
    case .failed: setStatus(.left, of: intent.node)
    case .leaving, .left: break
    }
    // A live member is not removed from the list, since it would remain in the cluster.
    if intent.prune, memberRecords[intent.node]?.member.status == .left { removeMember(intent.node) }
    return true
  }

  /// Handles a join intent. Returns whether it is new and must be passed on.
  mutating func handleJoinIntent(_ intent: JoinIntent) -> Bool {
    memberClock.witness(intent.time)
    guard let record = memberRecords[intent.node] else {
      return intents.insert(.join, intent.time, of: intent.node, now: now)
    }
    guard intent.time > record.statusTime else { return false }
    memberRecords[intent.node]?.statusTime = intent.time
    if record.member.status == .leaving, intent.node != configuration.name { setStatus(.alive, of: intent.node) }
    return true
  }

  /// Broadcasts a join intent, which cancels older intents to leave.
  mutating func announceJoin() {
    let intent = JoinIntent(time: memberClock.tick(), node: configuration.name)
    memberRecords[configuration.name]?.statusTime = intent.time
    broadcast(SerfMessage.join(intent).encoded, in: \.intentBroadcasts)
  }

  mutating func forceLeave(_ name: String, prune: Bool) {
    guard name != configuration.name else {
      return log(.commandRejected(reason: "cannot mark '\(name)' as left: it is this node; stop its agent instead"))
    }
    switch memberRecords[name]?.member.status {
    case .alive, .leaving:
      log(.commandRejected(reason: "cannot mark '\(name)' as left: it is alive; stop its agent instead"))
    case .failed, .left, nil:
      let intent = LeaveIntent(time: memberClock.tick(), node: name, prune: prune)
      if handleLeaveIntent(intent) { broadcast(SerfMessage.leave(intent).encoded, in: \.intentBroadcasts) }
    }
  }
}

// MARK: - Members that have left or failed

extension GossipNode {
  /// Removes members that left or failed long ago, and old intents.
  mutating func reap() {
    timers.schedule(.reap, at: now + GossipTiming.reapInterval)
    intents.expire(before: GossipInstant(offset: now.offset - GossipTiming.intentTimeout))
    let expired = memberRecords.values.filter { record in
      let isFailed = record.member.status == .failed
      let timeout = isFailed ? configuration.reconnectTimeout : GossipTiming.tombstoneTimeout
      return record.inactiveSince.map { now - $0 > timeout } ?? false
    }
    for name in expired.map(\.member.name).sorted() { removeMember(name) }
    checkDkronMembers()
  }

  /// Sometimes exchanges the state with a random failed member, to reunite the cluster after a network partition. Since
  /// all live members do this, each one does it less often the more of them there are.
  mutating func reconnect() {
    timers.schedule(.reconnect, at: now + GossipTiming.reconnectInterval)
    guard phase == .running else { return }
    let failed = members.filter { $0.status == .failed }
    guard !failed.isEmpty, random.fraction() * Double(liveMemberCount) < Double(failed.count) else { return }
    let member = failed[random.index(below: failed.count)]
    open(.pushPull(isJoin: true), to: PeerAddress(member.address, port: member.port))
  }
}
