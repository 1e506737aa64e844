/// What the answers of the servers have shown since a server has last started or stopped.
///
/// A single answer cannot tell a fault from an election, or from a leader that is unable to mark itself.
struct LeaderHistory: Sendable {
  /// The number of lost leaders that is a fault.
  private static let threshold: Int = 3
  /// The time within which they must be lost.
  private static let window: Duration = .seconds(180)
  /// The time without another loss after which the fault has ended.
  private static let calm: Duration = .seconds(60)

  private var leaders: [String] = []
  /// The last leaders that have stopped leading, the oldest first.
  private var losses: [(name: String, time: Duration)] = []
  /// The addresses in the last list of voters that had a mark, by name.
  private var markedList: [String: String]?
  /// Whether the last loss was less than `calm` ago.
  private(set) var hasRecentLoss: Bool = false

  /// The servers that have stopped leading, if that keeps happening.
  var changingLeaders: [String] {
    guard hasRecentLoss, losses.count == Self.threshold, let first = losses.first, let last = losses.last,
      last.time - first.time < Self.window
    else { return [] }
    return Set(losses.map(\.name)).sorted()
  }

  /// Returns whether these voters have marked a leader before, at the same addresses. If so, they are able to.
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
  /// The number of starts of the sidecar's own program.
  private let ownStarts: Int
  /// The Lamport time of the last join of each other server. A server joins after each start, and rarely otherwise.
  private let joinTimes: [UInt64?]

  package init(ownStarts: Int, joinTimes: [UInt64?]) {
    self.ownStarts = ownStarts
    self.joinTimes = joinTimes
  }
}
