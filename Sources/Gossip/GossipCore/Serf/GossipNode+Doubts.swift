internal import JoinMembership
internal import JoinPrimitives

/// A running member must become alive everywhere, but its join intent alone does not ensure that.
///
/// Each state that lists a member as left counts as a leave intent one tick later. So the leave of an earlier run can
/// catch up with the new join. Then neither replaces the other, and the state of a Serf agent does not even show it.
/// A member in doubt is therefore asked for another join intent, once the states that list it as left are gone.
extension GossipNode {
  /// How far a challenge is ahead of the known intents. States add fewer ticks than this while a member returns.
  private static let challengeLead: UInt64 = 16
  /// For how many settling times a member is asked, unless this node itself lists it as leaving.
  private static let doubtLength: Int = 12

  /// The time in which gossip tells all members that one has returned.
  private var settlingTime: Duration { configuration.timing.probeInterval * 4 }

  /// Notes that this node or another one may list a running member as leaving.
  mutating func doubt(_ name: String) {
    doubts[name] = now
    if !timers.isScheduled(.doubt(name)) { scheduleChallenge(of: name) }
  }

  /// Ends the doubt about a member after a new join intent, unless a state may still catch up with that.
  mutating func settleDoubt(about name: String) {
    guard let since = doubts[name], now - since >= settlingTime else { return }
    endDoubt(about: name)
  }

  /// Sends a leave intent to the member alone. As in Serf, it answers all members with a later join intent, unless it
  /// really leaves. So no other node speaks for it.
  mutating func challenge(_ name: String) {
    guard departure.isStaying, let since = doubts[name], let record = roster[name],
      let peer = peers[name], !peer.state.isDeadOrLeft,
      record.member.status == .leaving || now - since < settlingTime * Self.doubtLength
    else { return endDoubt(about: name) }
    scheduleChallenge(of: name)
    // All nodes choose the same time, so the member answers only one of them.
    let time: UInt64 = min(record.statusTime, .max - Self.challengeLead) + Self.challengeLead
    if name != configuration.name {
      send([.user(SerfMessage.leave(LeaveIntent(time: time, node: name)).encoded)], to: peer.address, named: name)
    } else if departure.isRunning {
      roster.witness(time)
      announceJoin()
      settleDoubt(about: name)
    }
  }

  /// The wait is random, so that the answer to one node spares most others their question.
  private mutating func scheduleChallenge(of name: String) {
    timers.schedule(.doubt(name), at: now + random.duration(from: settlingTime, to: settlingTime * 2))
  }

  private mutating func endDoubt(about name: String) {
    doubts[name] = nil
    timers.cancel(.doubt(name))
  }
}
