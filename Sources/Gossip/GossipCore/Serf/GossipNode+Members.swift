internal import JoinMembership
internal import JoinPrimitives

// MARK: - Intents

extension GossipNode {
  /// Handles an intent to leave. Returns whether it is new and must be passed on.
  mutating func handleLeaveIntent(_ intent: LeaveIntent) -> Bool {
    // Even an old one shows that a member remembers a leave of this node.
    if intent.node == configuration.name, departure.isRunning { doubt(intent.node) }
    guard roster.apply(.leave, intent.time, of: intent.node, prune: intent.prune, now: now) else { return false }
    if intent.prune, roster[intent.node] == nil { coordinateEstimate.forget(intent.node) }
    guard intent.node == configuration.name else {
      if roster[intent.node]?.member.status == .leaving { doubt(intent.node) }
      return true
    }
    // A member has used force-leave, has a doubt, or remembers that this node left before it restarted.
    if departure.isRunning { announceJoin() }
    return false
  }

  /// Handles an intent to join. Returns whether it is new and must be passed on.
  mutating func handleJoinIntent(_ intent: JoinIntent) -> Bool {
    guard roster.apply(.join, intent.time, of: intent.node, now: now) else { return false }
    // This run has not sent it. In the state of a Serf agent, a leaving member looks like one that has joined.
    if intent.node == configuration.name { doubt(intent.node) }
    return true
  }

  /// Broadcasts a join intent, which cancels older intents to leave.
  mutating func announceJoin() {
    let intent = JoinIntent(time: roster.advanceLocalTime(), node: configuration.name)
    lastJoinIntent = (broadcast(SerfMessage.join(intent).encoded, in: .intents), intent.time)
  }

  /// Whether a join intent is being sent that is newer than all that members are known to have heard about this node.
  var isAnnouncingJoin: Bool {
    broadcasts[.intents].contains(lastJoinIntent.id) && roster[configuration.name]?.statusTime == lastJoinIntent.time
  }

  mutating func forceLeave(_ name: String, prune: Bool) {
    guard name != configuration.name else {
      return log(.commandRejected(reason: "cannot mark '\(name)' as left: it is this node; stop its agent instead"))
    }
    switch roster[name]?.member.status {
    case .alive, .leaving:
      log(.commandRejected(reason: "cannot mark '\(name)' as left: it is alive; stop its agent instead"))
    case .failed, .left, nil:
      let intent = LeaveIntent(time: roster.tick(), node: name, prune: prune)
      if handleLeaveIntent(intent) { broadcast(SerfMessage.leave(intent).encoded, in: .intents) }
    }
  }
}

// MARK: - Members that have left or failed

extension GossipNode {
  /// Removes members that left or failed long ago, and old intents.
  mutating func reap() {
    timers.schedule(.reap, at: now + GossipTiming.reapInterval)
    roster.reap(now: now, reconnectTimeout: configuration.reconnectTimeout)
    for change in roster.changes where change.kind == .removed { coordinateEstimate.forget(change.member.name) }
    checkDkronMembers()
  }

  /// Sometimes exchanges the state with a random failed member, to reunite the cluster after a network partition. Since
  /// all live members do this, each one does it less often the more of them there are.
  ///
  /// Unlike Serf, it first makes sure that the node at the address has the name of that member.
  mutating func reconnect() {
    timers.schedule(.reconnect, at: now + GossipTiming.reconnectInterval)
    guard departure.isRunning else { return }
    let failed: [Member] = roster.failed
    guard !failed.isEmpty, random.fraction() * Double(roster.liveCount) < Double(failed.count) else { return }
    let member = failed[random.index(below: failed.count)]
    let address = PeerAddress(member.address, port: member.port)
    open(configuration.imitatesSerf ? .pushPull(isJoin: true) : .reconnect(name: member.name), to: address)
  }
}
