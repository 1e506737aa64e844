extension Problem {
  /// The time in which a server that restarts is back.
  private static let restartTime: Duration = .seconds(30)
  /// The time in which the servers of a new cluster all start.
  private static let firstStartTime: Duration = .seconds(180)

  /// Returns the problem if Dkron, Consul or Nomad has no live server, or at most half of those that it expects.
  ///
  /// - Parameter local: this node. If it needs servers itself, those of other regions do not count.
  package static func missingServers(among members: some Collection<Member>, seenBy local: Member?) -> Problem? {
    let groups: Set<RaftGroup> =
      local.flatMap(RaftGroup.init(serving:)).map { [$0] }
      ?? Set(members.lazy.filter { $0.status != .left }.compactMap(RaftGroup.init(serving:)))
    return groups.compactMap { group in missingServers(of: group, members.filter { RaftGroup(of: $0) == group }) }
      .min { ($0.delay, $0.message) < ($1.delay, $1.message) }
  }

  private static func missingServers(of group: RaftGroup, _ servers: [Member]) -> Problem? {
    let (live, lost): ([Member], [Member]) = (servers.filter(\.isLive), servers.filter { !$0.isLive })
    let expected: Int = live.expectedServers ?? 0
    guard live.count * 2 <= expected else { return nil }
    let cause: String = live.isEmpty ? "no live server" : "only \(live.count) of \(expected) expected servers alive"
    let names: String = lost.isEmpty ? "" : " (failed or left: \(ClusterView.describe(lost.map(KnownNode.init))))"
    return Problem(
      .noServers,
      "\(group) has \(cause)\(names), so it probably has no leader; start the servers, or check that the entries find "
        + "them and that the gossip port is open",
      delay: lost.isEmpty ? firstStartTime : restartTime)
  }
}
