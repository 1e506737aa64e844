internal import JoinMembership

/// The members that gossip lists as failed, and whether their failures suggest a partition.
struct FailedMembers: Sendable {
  /// The time within which failures probably have one cause.
  private static let window: Duration = .seconds(600)

  /// Their names, sorted.
  private(set) var names: [String] = []
  /// Whether all seeds began to fail while half of the members had just failed. That lasts until a seed works again, or
  /// most members are alive.
  private(set) var suggestPartition: Bool = false
  /// When this agent has noticed each failure.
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
