internal import JoinMembership

extension GossipNode {
  /// How many times each message of a leave is sent at least. A Serf agent that misses the intent lists this node as
  /// failed instead of left.
  static let leaveTransmits = 4

  /// Begins to leave. The intent comes first, so that members list this node as left and not as failed.
  mutating func beginLeave() {
    // During an address change, this node already leaves. Now it does not return.
    departure.plan(returnAt: nil)
    guard departure.isRunning else { return endLeaveIfAlone() }
    if streams.outgoing.values.contains(where: \.hasAnnouncedNode), departure.delayLeave() {
      timers.schedule(.leave, at: now + GossipTiming.leavePropagationDelay)
      return
    }
    timers.cancel(.leave)
    endJoins(because: "this node is leaving")
    if hasLivePeers {
      announceLeave()
    } else {
      roster.setStatus(.leaving, of: configuration.name, now: now)
      finishLeave()
    }
  }

  /// Ends a leave as soon as no live member remains to hear it, for example because the whole cluster stops.
  mutating func endLeaveIfAlone() {
    guard !departure.isStaying, departure.phase != .left, !hasLivePeers else { return }
    finishLeave()
  }

  private var hasLivePeers: Bool { peers.others.contains { !$0.state.isDeadOrLeft } }

  mutating func endJoins(because reason: String) {
    for id in joins.keys.sorted(by: { $0.number < $1.number }) { finishJoin(id, .failed(.general(reason))) }
  }

  private mutating func announceLeave() {
    roster.setStatus(.leaving, of: configuration.name, now: now)
    _ = roster.advanceLocalTime()
    departure.enter(.announcingIntent(broadcastIntent()))
    timers.schedule(.leave, at: now + GossipTiming.leaveBroadcastTimeout)
  }

  private mutating func broadcastIntent() -> BroadcastQueue.MessageID {
    let intent = LeaveIntent(time: roster[configuration.name]?.statusTime ?? 0, node: configuration.name)
    return broadcast(SerfMessage.leave(intent).encoded, in: .intents, minimumTransmits: Self.leaveTransmits)
  }

  /// Begins the next step of a leave if the message of the current one was sent often enough.
  mutating func continueLeave() {
    switch departure.phase {
    case .announcingAlive(let id) where !broadcasts[.states].contains(id): endLeaveStep()
    case .announcingIntent(let id) where !broadcasts[.intents].contains(id): endLeaveStep()
    case .announcingLeave(let id) where !broadcasts[.states].contains(id): endLeaveStep()
    default: break
    }
  }

  mutating func endLeaveStep() {
    switch departure.phase {
    case .announcingAlive: announceLeave()
    case .announcingIntent: broadcastLeave()
    case .announcingLeave: awaitPropagation()
    case .awaitingPropagation: finishLeave()
    case .running: if departure.isLeavePending { beginLeave() }
    case .left: break
    }
  }

  /// Broadcasts that this node has left, and again the intent for members that have missed it. From now on, this node
  /// does not refute.
  private mutating func broadcastLeave() {
    let accusation = Accusation(
      incarnation: peers.local.incarnation, node: configuration.name, from: configuration.name)
    peers.local.state = .left
    peers.local.since = now
    _ = broadcastIntent()
    departure.enter(
      .announcingLeave(broadcast(.dead(accusation), about: configuration.name, minimumTransmits: Self.leaveTransmits)))
    timers.schedule(.leave, at: now + GossipTiming.leaveBroadcastTimeout)
  }

  private mutating func awaitPropagation() {
    departure.enter(.awaitingPropagation)
    timers.schedule(.leave, at: now + GossipTiming.leavePropagationDelay)
  }

  private mutating func finishLeave() {
    if let address = departure.nextAddress { return resume(at: address) }
    departure.enter(.left)
    for id in streams.ids { close(id) }
    timers = TimerQueue()
    roster.noteLocalLeave()
    emit(.left)
  }
}
