/// Decides when a running agent asks the servers for their votes, and remembers what only the order of events shows.
package struct LeadershipWatch: Sendable {
  private struct Group: Sendable {
    var servers: ServerGroup
    var answers: VoteAnswers = [:]
    var nextCall: Duration = .zero
    /// Since when gossip has shown too few servers.
    var minoritySince: Duration?
    /// The live and failed servers at the time when that had lasted. Only they can have votes.
    var formerServers: Set<String> = []
    /// The presumed leader, and the time of the first answers that have suggested it.
    var presumption: (leader: String, since: Duration)?
    /// Whether a leader would be marked by now, so that no mark means no leader.
    var requiresMark: Bool = false
    /// Nil if this node cannot tell whether servers restart. It then keeps no history.
    var runs: ServerRuns?
    var history: LeaderHistory = .init()

    var leadership: Leadership {
      Leadership(
        servers, answers: answers, replacedTooLate: servers.failed.map(\.name).filter(formerServers.contains),
        requiresMark: requiresMark)
    }

    /// Whether only the servers can tell if the missing ones have yet to start, or were retired.
    var isAmbiguous: Bool { !servers.live.isEmpty && servers.failed.isEmpty && servers.seemsTooSmall }

    mutating func trackMark(at now: Duration) {
      let plain = Leadership(servers, answers: answers)
      let leader = plain.presumedLeader
      if leader != presumption?.leader { presumption = leader.map { ($0, now) } }
      let isOverdue = presumption.map { now - $0.since >= LeadershipWatch.markTime } ?? false
      requiresMark = isOverdue || history.expectsMark(in: plain.voters)
    }

    mutating func trackMajority(at now: Duration) {
      let survivors: Int = servers.live.count { formerServers.contains($0.name) }
      // Without a survivor, the servers may be a new cluster, or only this node may be cut off.
      if survivors == 0 || survivors * 2 > servers.live.expectedServers ?? 0 || leadership.replacedTooLate.isEmpty {
        formerServers = []
      }
      minoritySince = servers.lacksMajority && !servers.live.isEmpty ? minoritySince ?? now : nil
      if let minoritySince, now - minoritySince >= Leadership.restartTime, formerServers.isEmpty {
        formerServers = Set(servers.live.map(\.name) + servers.failed.map(\.name))
      }
    }
  }

  /// The wait between two calls, unless the servers change, have no single leader, or have just lost one.
  private static let interval: Duration = .seconds(15)
  /// The time in which a leader corrects its own address. The delay of the problem comes on top of it.
  private static let markTime: Duration = .seconds(70)

  private var groups: [Group] = []
  private var isCaller: Bool = false

  package init() {}

  package var leaderships: [Leadership] { groups.map(\.leadership) }

  /// The servers that have stopped leading, for each group in which that keeps happening.
  package var changingLeaders: [RaftGroup: [String]] {
    groups.reduce(into: [:]) { result, group in
      let names = group.history.changingLeaders
      if !names.isEmpty { result[group.servers.id] = names }
    }
  }

  /// Stores the members. `memory` has the roles of those that had failed before the start of this agent.
  package mutating func update(_ view: ClusterView, memory: ClusterMemory) {
    isCaller = Self.isCaller(in: view)
    groups = ServerGroup.all(in: view, memory: memory).map { servers in
      var group: Group = groups.first { $0.servers.id == servers.id } ?? Group(servers: servers)
      if group.servers.live != servers.live { group.history = LeaderHistory() }
      if !exchange(&group.servers, with: servers).hasSameServers(as: servers) { group.nextCall = .zero }
      if !isCaller, !group.isAmbiguous {
        group.answers = [:]
        group.history = LeaderHistory()
        group.nextCall = .zero
      }
      return group
    }
  }

  /// Lets time pass, and returns the groups to ask now.
  package mutating func advance(to now: Duration) -> [ServerGroup] {
    for index in groups.indices {
      groups[index].trackMajority(at: now)
      // A node that does not ask would never learn of a recovery. Those that ask know better.
      if !isCaller, groups[index].servers.id.product == .dkron { groups[index].formerServers = [] }
    }
    return groups.filter { (isCaller || $0.isAmbiguous) && $0.nextCall <= now }.map(\.servers)
  }

  /// Stores the answers of a group's servers. Only a sidecar knows their `runs`.
  package mutating func record(_ answers: VoteAnswers, of id: RaftGroup, runs: ServerRuns? = nil, at now: Duration) {
    guard let index = groups.firstIndex(where: { $0.servers.id == id }) else { return }
    if exchange(&groups[index].runs, with: runs) != runs || runs == nil { groups[index].history = LeaderHistory() }
    groups[index].answers = answers
    groups[index].trackMark(at: now)
    let result: Leadership = groups[index].leadership
    groups[index].history.record(result, at: now)
    groups[index].nextCall = now + (isCaller && groups[index].history.hasRecentLoss ? .zero : pause(after: result))
    if !result.leaders.isEmpty { (groups[index].formerServers, groups[index].minoritySince) = ([], nil) }
  }

  private func pause(after result: Leadership) -> Duration {
    if isCaller { return result.lacksSingleLeader ? .zero : Self.interval }
    // The other nodes may be many. But they must hear of the end of a fault before it becomes a problem.
    guard result.isChecked else { return .seconds(60) }
    return result.findings(LocalFacts(program: "")).allSatisfy { $0.severity == .note } ? .seconds(300) : Self.interval
  }

  /// All servers ask. Of the workers and of the observers, only the first does, so that their number costs nothing.
  private static func isCaller(in view: ClusterView) -> Bool {
    guard let node = view.node else { return false }
    let group: RaftGroup? = RaftGroup(serving: node)
    return node.isServer
      || !view.live.values.contains { other in
        other.name < node.name && !other.isServer && RaftGroup(serving: other) == group
          && (group != nil || other.tags[DkronTags.rpcAddress] == node.tags[DkronTags.rpcAddress])
      }
  }
}
