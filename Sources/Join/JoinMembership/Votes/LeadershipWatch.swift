/// Decides when a running agent asks the servers for their lists of voters. Also keeps the history that a single answer
/// cannot show, such as repeated changes of the leader.
package struct LeadershipWatch: Sendable {
  private struct Group: Sendable {
    var servers: ServerGroup
    var answers: VoteAnswers = [:]
    var nextCall: Duration = .zero
    /// The time since which gossip has shown live servers, but too few for a majority; nil otherwise.
    var minoritySince: Duration?
    /// The live and failed servers at the moment when the group had lacked a majority for `Leadership.restartTime`.
    /// Only these servers can have votes, because there has been no leader to add new ones.
    var formerServers: Set<String> = []
    /// The value of `Leadership.presumedLeader`, and the time at which the answers first pointed to that server.
    var presumption: (leader: String, since: Duration)?
    /// Whether the servers would have marked a leader in their lists by now. If so, a missing mark means no leader.
    var requiresMark: Bool = false
    /// Changes whenever a server restarts. Nil if this node cannot detect restarts, in which case it keeps no
    /// `history`.
    var runs: ServerRuns?
    var history: LeaderHistory = .init()

    var leadership: Leadership {
      Leadership(
        servers, answers: answers, replacedTooLate: servers.failed.map(\.name).filter(formerServers.contains),
        requiresMark: requiresMark)
    }

    /// Whether gossip cannot tell if the missing servers have yet to start or were retired. Only asking the live
    /// servers can settle that.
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
      // If none of the former servers is alive, draw no conclusion: the live servers may be a new cluster, or this node
      // alone may be cut off.
      if survivors == 0 || survivors * 2 > servers.live.expectedServers ?? 0 || leadership.replacedTooLate.isEmpty {
        formerServers = []
      }
      minoritySince = servers.lacksMajority && !servers.live.isEmpty ? minoritySince ?? now : nil
      if let minoritySince, now - minoritySince >= Leadership.restartTime, formerServers.isEmpty {
        formerServers = Set(servers.live.map(\.name) + servers.failed.map(\.name))
      }
    }
  }

  /// The time between two requests for the voters. The next request comes sooner if the servers change, have no single
  /// leader, or have just lost a leader.
  private static let interval: Duration = .seconds(15)
  /// The time allowed for a leader to correct its own Raft address, so that the servers mark it as the leader again.
  /// The `delay` of the resulting finding starts only after this time.
  private static let markTime: Duration = .seconds(70)

  private var groups: [Group] = []
  private var isCaller: Bool = false

  package init() {}

  package var leaderships: [Leadership] { groups.map(\.leadership) }

  /// The names of the recent former leaders, for each group that keeps losing its leader.
  package var changingLeaders: [RaftGroup: [String]] {
    groups.reduce(into: [:]) { result, group in
      let names = group.history.changingLeaders
      if !names.isEmpty { result[group.servers.id] = names }
    }
  }

  /// Stores the current members. `memory` supplies the roles of members that failed before this agent started.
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

  /// Advances the state to `now`, and returns the groups whose servers should be asked for their voters now.
  package mutating func advance(to now: Duration) -> [ServerGroup] {
    for index in groups.indices {
      groups[index].trackMajority(at: now)
      // Only nodes that query Dkron's servers track `formerServers`. Any other node would never learn that Raft was
      // recovered, and would keep reporting the fault.
      if !isCaller, groups[index].servers.id.product == .dkron { groups[index].formerServers = [] }
    }
    return groups.filter { (isCaller || $0.isAmbiguous) && $0.nextCall <= now }.map(\.servers)
  }

  /// Stores the answers of a group's servers. `runs` is nil except in a sidecar, which can detect server restarts.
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
    // There may be many nodes that are not regular callers, so they ask rarely. During a fault they ask more often, so
    // that they see it end before it is raised as a problem.
    guard result.isChecked else { return .seconds(60) }
    return result.findings(LocalFacts()).allSatisfy { $0.severity == .note } ? .seconds(300) : Self.interval
  }

  /// Returns whether this node regularly asks the servers for their voters. All servers do. Among the workers, and
  /// among the observers, only the node whose name sorts first does, so that more nodes cause no more requests.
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
