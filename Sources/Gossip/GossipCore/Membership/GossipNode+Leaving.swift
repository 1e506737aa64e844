internal import HashTreeCollections
internal import JoinMembership

extension GossipNode {
  /// How many times each message of a leave is sent at least. A member that misses the intent lists this node as failed
  /// instead of left.
  static let leaveTransmits = 4

  /// Begins to leave. The intent comes first, so that members list this node as left and not as failed.
  mutating func beginLeave() {
    // During an address change, this node already leaves. Now it does not return.
    nextAddress = nil
    guard phase == .running else { return endLeaveIfAlone() }
    if !isLeavePending, outgoingStreams.values.contains(where: \.hasAnnouncedNode) {
      isLeavePending = true
      timers.schedule(.leave, at: now + GossipTiming.leavePropagationDelay)
      return
    }
    timers.cancel(.leave)
    endJoins(because: "this node is leaving")
    if hasLivePeers {
      announceLeave()
    } else {
      setStatus(.leaving, of: configuration.name)
      finishLeave()
    }
  }

  /// Ends a leave as soon as no live member remains to hear it, for example because the whole cluster stops.
  mutating func endLeaveIfAlone() {
    guard phase != .running, phase != .left, nextAddress == nil, !hasLivePeers else { return }
    finishLeave()
  }

  private var hasLivePeers: Bool { peers.others.contains { !$0.state.isDeadOrLeft } }

  mutating func endJoins(because reason: String) {
    for id in joins.keys.sorted(by: { $0.number < $1.number }) { finishJoin(id, .failed(reason: reason)) }
  }

  private mutating func announceLeave() {
    setStatus(.leaving, of: configuration.name)
    memberRecords[configuration.name]?.statusTime = memberClock.tick()
    phase = .announcingIntent(broadcastIntent())
    timers.schedule(.leave, at: now + GossipTiming.leaveBroadcastTimeout)
  }

  private mutating func broadcastIntent() -> BroadcastQueue.MessageID {
    let intent = LeaveIntent(time: memberRecords[configuration.name]?.statusTime ?? 0, node: configuration.name)
    return broadcast(SerfMessage.leave(intent).encoded, in: \.intentBroadcasts, minimumTransmits: Self.leaveTransmits)
  }

  /// Begins the next step of a leave if the message of the current one was sent often enough.
  mutating func continueLeave() {
    switch phase {
    case .announcingAlive(let id) where !stateBroadcasts.contains(id): endLeaveStep()
    case .announcingIntent(let id) where !intentBroadcasts.contains(id): endLeaveStep()
    case .announcingLeave(let id) where !stateBroadcasts.contains(id): endLeaveStep()
    default: break
    }
  }

  mutating func endLeaveStep() {
    switch phase {
    case .announcingAlive: announceLeave()
    case .announcingIntent: broadcastLeave()
    case .announcingLeave: awaitPropagation()
    case .awaitingPropagation: finishLeave()
    case .running: if isLeavePending { beginLeave() }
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
    phase = .announcingLeave(
      broadcast(.dead(accusation), about: configuration.name, minimumTransmits: Self.leaveTransmits))
    timers.schedule(.leave, at: now + GossipTiming.leaveBroadcastTimeout)
  }

  private mutating func awaitPropagation() {
    phase = .awaitingPropagation
    timers.schedule(.leave, at: now + GossipTiming.leavePropagationDelay)
  }

  private mutating func finishLeave() {
    if let nextAddress { return resume(at: nextAddress) }
    phase = .left
    for id in outgoingStreams.keys.sorted(by: { $0.number < $1.number }) { close(id) }
    for id in incomingStreams.keys.sorted(by: { $0.number < $1.number }) { close(id) }
    timers = TimerQueue()
    memberRecords[configuration.name]?.member.status = .left
    emit(.left)
  }
}
