/// The progress of a program toward a complete cluster since the program last started. The program is this process, or
/// the service beside a sidecar. Unlike `ClusterMemory`, this state is discarded when the program restarts.
package struct ProgramRun: Sendable, Equatable {
  private enum Servers: Equatable {
    /// A new server without an `expect` tag first had another member at this time, in seconds.
    case met(at: Int64)
    case complete
    /// The group had all its servers, and then all of them failed.
    case lost
  }

  /// How many seconds new servers without an `expect` tag keep looking for an existing cluster, before they count as a
  /// cluster themselves.
  private static let searchTime: Int64 = 180

  /// How many times the agent has seen the program start. Zero means that the program was already running when its
  /// sidecar started.
  package let number: Int
  /// Whether the first full join attempt since the program started is still unfinished. This attempt corresponds to the
  /// one that the program's built-in join would make.
  package var isFirstAttempt: Bool
  /// Whether the program has had another live member.
  package private(set) var hasMetMember: Bool = false
  private var groups: [RaftGroup: Servers] = [:]

  package init(number: Int = 0) {
    self.number = number
    isFirstAttempt = number > 0
  }

  func isComplete(_ group: RaftGroup) -> Bool { groups[group] == .complete }

  func hasHadServers(_ group: RaftGroup) -> Bool { isComplete(group) || groups[group] == .lost }

  /// Returns whether the group has had all its expected servers at some time since the program started.
  ///
  /// If the program started before its sidecar, the sidecar may have missed that moment. In that case, the failed
  /// members in `view` count too.
  func hasFormedCluster(_ group: RaftGroup, in view: ClusterView) -> Bool {
    if number == 0, groups[group] == nil { return view.showsCluster(group) }
    return isComplete(group) || view.voters(in: group).formCluster
  }

  /// Records that the program has joined a cluster, which may lack some of its servers at the moment.
  mutating func complete(_ group: RaftGroup) { groups[group] = .complete }

  /// Updates the state of each group of servers from the current members.
  mutating func observe(_ census: Census, remembering memory: ClusterMemory, at now: Int64) {
    if census.others.count > 0 { hasMetMember = true }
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
