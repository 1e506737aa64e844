internal import JoinMembership

/// Tracks the members that gossip lists as failed, and whether their failures suggest a network partition.
struct FailedMembers: Sendable {
  /// Failures within this period are assumed to have a common cause.
  private static let window: Duration = .seconds(600)

  /// The names of the failed members, sorted.
  private(set) var names: [String] = []
  /// Whether this node seems to be cut off from its cluster.
  ///
  /// This becomes true when all seeds fail and at least half of the members have failed within `window`. It stays true
  /// until a seed works again, or until more members are alive than failed.
  private(set) var suggestPartition: Bool = false
  /// The time at which this agent noticed each failure, by member name.
  private var times: [String: Duration] = [:]
  private var liveCount: Int = 0

  mutating func update(_ view: ClusterView, at now: Duration) {
    names = view.gone.values.filter { $0.status == .failed }.map(\.name).sorted()
    times = Dictionary(uniqueKeysWithValues: names.map { ($0, times[$0] ?? now) })
    liveCount = view.live.count
  }

  mutating func advance(to now: Duration, haveAllSeedsFailed: @autoclosure () -> Bool) {
    let lostCount = suggestPartition ? names.count : times.values.count { now - $0 <= Self.window }
    suggestPartition = lostCount >= max(liveCount, 1) && haveAllSeedsFailed()
  }
}
