/// The last times at which members have suspected a node. A restart or a partition causes one or two.
///
/// A member that loses its own network suspects all others. So a suspicion does not count if members still reach the
/// node, and another member is in trouble at about the same time.
package struct RecentSuspicions: Sendable {
  private static let threshold: Int = 3
  /// The time within which that many are frequent.
  private static let window: Duration = .seconds(300)
  /// The time without another one after which they have ended.
  private static let calm: Duration = .seconds(150)
  /// How long before and after its trouble is noticed a member may accuse others.
  private static let troubleTime: Duration = .seconds(15)

  private var recent: [(time: Duration, wasReached: Bool)] = []
  private var lastTrouble: Duration?

  package init() {}

  /// Records a suspicion. Returns whether they have become frequent with it.
  ///
  /// - Parameter isReached: whether packets of members arrive at the node's advertised address.
  @discardableResult
  package mutating func note(at now: Duration, isReached: Bool) -> Bool {
    if isReached, let lastTrouble, now - lastTrouble < Self.troubleTime { return false }
    let wereFrequent: Bool = areFrequent(at: now)
    recent = recent.suffix(Self.threshold - 1) + [(now, isReached)]
    return !wereFrequent && areFrequent(at: now)
  }

  /// Records that another member is suspected, has failed, or is back.
  package mutating func noteTroubleOfMember(at now: Duration) {
    lastTrouble = now
    if !areFrequent(at: now) { recent.removeAll { $0.wasReached && now - $0.time < Self.troubleTime } }
  }

  package func areFrequent(at now: Duration) -> Bool {
    guard recent.count == Self.threshold, let first = recent.first, let last = recent.last else { return false }
    return last.time - first.time < Self.window && now - last.time < Self.calm
  }
}
