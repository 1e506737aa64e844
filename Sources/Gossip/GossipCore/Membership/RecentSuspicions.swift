/// The last times at which members have suspected a node. A restart or a partition causes one or two.
package struct RecentSuspicions: Sendable {
  private static let threshold: Int = 3
  /// The time within which that many are frequent.
  private static let window: Duration = .seconds(300)
  /// The time without another one after which they have ended.
  private static let calm: Duration = .seconds(150)

  private var times: [Duration] = []

  package init() {}

  /// Records a suspicion. Returns whether they have become frequent with it.
  @discardableResult
  package mutating func note(at now: Duration) -> Bool {
    let wereFrequent: Bool = areFrequent(at: now)
    times = times.suffix(Self.threshold - 1) + [now]
    return !wereFrequent && areFrequent(at: now)
  }

  package func areFrequent(at now: Duration) -> Bool {
    guard times.count == Self.threshold, let first = times.first, let last = times.last else { return false }
    return last - first < Self.window && now - last < Self.calm
  }
}
