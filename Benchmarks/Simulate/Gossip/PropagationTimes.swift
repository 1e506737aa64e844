/// The times until the members knew of a change.
struct PropagationTimes {
  /// The time of each member that knows, in seconds and ascending order.
  let seconds: [Double]
  /// The number of members that should know.
  let members: Int

  /// Returns the time after which this share of the members knew; nil if fewer do.
  func time(of share: Double) -> Double? {
    let count = max(1, Int((share * Double(members)).rounded(.up)))
    return count <= seconds.count ? seconds[count - 1] : nil
  }

  /// Returns the median time of several runs; nil if fewer members knew in one of them.
  static func time(of share: Double, in runs: [PropagationTimes]) -> Double? {
    let times = runs.compactMap { $0.time(of: share) }.sorted()
    return times.count == runs.count ? times[times.count / 2] : nil
  }

  /// Returns the median time after which the first member knew.
  static func first(in runs: [PropagationTimes]) -> Double? { time(of: 0, in: runs) }
}
