/// Tracks the leaders that a group of servers has reported since the last time that a server started or stopped.
///
/// A single answer without a leader is ambiguous. The cause may be a fault, an ongoing election, or a leader that the
/// servers cannot mark in their lists of voters.
struct LeaderHistory: Sendable {
  /// The number of times that the group must lose its leader within `window` for this to count as a fault.
  private static let threshold: Int = 3
  /// The period within which `threshold` leaders must be lost for this to count as a fault.
  private static let window: Duration = .seconds(180)
  /// How long the group must go without losing another leader before the fault counts as over.
  private static let calm: Duration = .seconds(60)

  private var leaders: [String] = []
  /// The most recent servers to lose the leadership, the oldest loss first.
  private var losses: [(name: String, time: Duration)] = []
  /// The Raft address of each voter by name, taken from the last list of voters that marked a leader.
  private var markedList: [String: String]?
  /// Whether the group has lost a leader within the last `calm` period.
  private(set) var hasRecentLoss: Bool = false

  /// The names of the recent former leaders if the group keeps losing its leader; otherwise empty.
  var changingLeaders: [String] {
    guard hasRecentLoss, losses.count == Self.threshold, let first = losses.first, let last = losses.last,
      last.time - first.time < Self.window
    else { return [] }
    return Set(losses.map(\.name)).sorted()
  }

  /// Returns whether an earlier list with the same voters and addresses marked a leader. If so, a current leader would
  /// be marked too.
  func expectsMark(in voters: [Voter]) -> Bool { markedList == Self.addresses(of: voters) }

  mutating func record(_ leadership: Leadership, at now: Duration) {
    // A server that has not answered may be the only one that marks the leader.
    if leadership.isChecked, leadership.silentServers.isEmpty {
      if let lost = leaders.first(where: { !leadership.leaders.contains($0) }) {
        losses = losses.suffix(Self.threshold - 1) + [(lost, now)]
      }
      leaders = leadership.presumedLeader == nil ? leadership.leaders : []
    }
    if leadership.voters.contains(where: \.isLeader) { markedList = Self.addresses(of: leadership.voters) }
    hasRecentLoss = losses.last.map { now - $0.time < Self.calm } ?? false
  }

  private static func addresses(of voters: [Voter]) -> [String: String] {
    Dictionary(voters.map { ($0.name, $0.address) }) { $1 }
  }
}

/// A value that changes when one of the servers restarts, even if gossip lists that server as alive all the time.
package struct ServerRuns: Sendable, Equatable {
  /// How many times the server beside this sidecar has started.
  private let ownStarts: Int
  /// The Lamport time of the last join of each other server. A server joins after each start, and rarely otherwise.
  private let joinTimes: [UInt64?]

  package init(ownStarts: Int, joinTimes: [UInt64?]) {
    self.ownStarts = ownStarts
    self.joinTimes = joinTimes
  }
}
