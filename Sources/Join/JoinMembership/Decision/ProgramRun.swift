/// How far a program has come since its start. Unlike the `ClusterMemory`, it ends with the program.
package struct ProgramRun: Sendable, Equatable {
  private enum Servers: Equatable {
    /// A new server without `expect` and another member have met at this second.
    case met(at: Int64)
    case complete
    /// They were complete, and then all have failed.
    case lost
  }

  /// The seconds in which new servers without `expect` still look for the old ones.
  private static let searchTime: Int64 = 180

  /// How many starts of the program the agent has seen. With 0, the program is older than its sidecar.
  package let number: Int
  /// Whether the program has yet to make one whole attempt, as its own join would.
  package var isFirstAttempt: Bool
  private var groups: [RaftGroup: Servers] = [:]

  package init(number: Int = 0) {
    self.number = number
    isFirstAttempt = number > 0
  }

  func isComplete(_ group: RaftGroup) -> Bool { groups[group] == .complete }

  func hasHadServers(_ group: RaftGroup) -> Bool { isComplete(group) || groups[group] == .lost }

  /// Returns whether the program's side has had all its servers during this run. If the program is older than its
  /// sidecar, nobody has watched that happen, and the lost members in its view count too.
  func hasFormedCluster(_ group: RaftGroup, in view: ClusterView) -> Bool {
    if number == 0, groups[group] == nil { return view.showsCluster(group) }
    return isComplete(group) || view.voters(in: group).formCluster
  }

  /// Records that the program has joined a cluster, which may lack some of its servers at the moment.
  mutating func complete(_ group: RaftGroup) { groups[group] = .complete }

  /// Records the members of this moment.
  mutating func observe(_ census: Census, remembering memory: ClusterMemory, at now: Int64) {
    for group in groups.keys where census.voters[group] == nil {
      let isRemembered: Bool = memory.servers.times.keys.contains { $0.group == group }
      groups[group] = hasHadServers(group) && isRemembered ? .lost : nil
    }
    for (group, voters) in census.voters where !isComplete(group) {
      let isKnown: Bool = voters.contains { memory.hasServer(named: $0.name, in: group) }
      if voters.formCluster || isKnown && (number == 0 || groups[group] == .lost) {
        complete(group)
      } else if voters.formCluster(hasOtherMember: census.others.count > 0) {
        let meeting: Int64 = if case .met(let time) = groups[group] { time } else { now }
        let isOld: Bool = isKnown || number == 0 || now - meeting > Self.searchTime
        groups[group] = isOld ? .complete : .met(at: meeting)
      }
    }
  }
}
