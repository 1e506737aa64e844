internal import GossipCore
internal import JoinMembership
internal import JoinPrimitives

/// Checks the changes that one machine sees against rules that hold on every network.
///
/// A member is leaving or left only after it was told to leave. Its incarnation never decreases. A member that has
/// failed or left returns only with a higher incarnation, which it announces itself. The incarnation may start again if
/// the member has a new address, or was dead for so long that nodes may have forgotten it.
struct MembershipInvariants {
  private struct Observation {
    let kind: MemberChange.Kind
    let endpoint: HostPort
    let incarnation: UInt32
    let instant: GossipInstant

    var isDead: Bool { kind == .failed || kind == .left }
  }

  private var latest: [String: Observation] = [:]

  /// Records a change. Returns a description if it violates a rule.
  ///
  /// - Parameters:
  ///   - incarnation: the incarnation of the member after the change.
  ///   - mayLeave: whether the member was told to leave.
  ///   - gossipToTheDeadTime: the shortest time for which nodes remember the incarnation of a dead member.
  mutating func violation(
    in change: MemberChange, incarnation: UInt32?, mayLeave: Bool, gossipToTheDeadTime: Duration, now: GossipInstant
  ) -> String? {
    let name = change.member.name
    if change.kind == .left || change.kind == .leaving, !mayLeave {
      return "sees \(name) as \(change.kind.rawValue), but it was not told to leave"
    }
    let previous = latest.removeValue(forKey: name)
    guard let incarnation, change.kind != .removed else { return nil }
    latest[name] = Observation(
      kind: change.kind, endpoint: change.member.endpoint, incarnation: incarnation, instant: now)
    guard let previous, previous.endpoint == change.member.endpoint else { return nil }
    if previous.isDead, previous.instant.duration(to: now) > gossipToTheDeadTime { return nil }
    if incarnation < previous.incarnation {
      return "sees the incarnation of \(name) decrease from \(previous.incarnation) to \(incarnation)"
    }
    if previous.isDead, change.kind == .joined, incarnation == previous.incarnation {
      return "sees \(name) alive again without a refutation: the incarnation is still \(incarnation)"
    }
    return nil
  }
}
