package import JoinPrimitives

/// A server that has a vote in Raft, as reported by a Dkron server.
package struct Voter: Sendable, Hashable {
  package let name: String
  /// The address that Raft has recorded for this server.
  package let address: String
  package let isLeader: Bool

  package init(name: String, address: String, isLeader: Bool) {
    self.name = name
    self.address = address
    self.isLeader = isLeader
  }

  package var endpoint: HostPort? { try? HostPort(parsing: address) }
}

/// The reason why a server has not returned its list of voters.
package struct VoteFailure: Error, Equatable {
  package let reason: String

  package init(_ reason: String) {
    self.reason = reason
  }
}

/// The list of voters that each queried server has returned, or the failure, by server name. A server that does not
/// belong to a cluster yet returns an empty list.
package typealias VoteAnswers = [String: Result<[Voter], VoteFailure>]

/// Determines which server leads a group, and which servers vote. The result is based on the lists of voters that the
/// servers return, in which each server marks its leader. If no server has answered, gossip is used instead.
///
/// The status, the metrics, `doctor` and the removal of dead servers all use this type.
package struct Leadership: Sendable, Equatable {
  package let servers: ServerGroup
  package let answers: VoteAnswers
  /// The sorted names of all servers that at least one server regards as its leader.
  package let leaders: [String]
  /// The server that probably leads, although no list of voters marks it as the leader because its address has changed.
  /// The mark is expected to appear within a minute.
  let presumedLeader: String?
  /// The voters according to the leader, sorted by name. If there is no leader, this is the server's list that best
  /// explains why no leader is elected.
  package let voters: [Voter]
  /// The failed servers that were replaced while no majority was alive. Without a majority, there was no leader to
  /// transfer their votes to the replacements.
  package let replacedTooLate: [String]
  /// Whether earlier answers show that the servers would have marked a leader in their lists by now. If so, a missing
  /// mark means that there is no leader.
  private let requiresMark: Bool

  package init(
    _ servers: ServerGroup, answers: VoteAnswers = [:], replacedTooLate: [String] = [], requiresMark: Bool = false
  ) {
    self.servers = servers
    self.answers = answers.filter { name, _ in servers.live.contains { $0.name == name } }
    self.replacedTooLate = replacedTooLate
    self.requiresMark = requiresMark
    let lists: [String: [Voter]] = self.answers.compactMapValues { try? $0.get().sorted { $0.name < $1.name } }
    // A leader that listens at 0.0.0.0 does not mark itself as the leader in its list, but its followers mark it.
    var leaders = Set(lists.values.compactMap { $0.first(where: \.isLeader)?.name })
    var presumed: [String] = []
    for list in Set(lists.values) where !requiresMark {
      guard let name = Self.unmarkedLeader(in: list, lists, servers) else { continue }
      // A leader corrects its own Raft address once a minute, but only if there are at least three voters. With fewer
      // voters, the mark will never appear, so count the server as the leader right away.
      if list.count < 3 { leaders.insert(name) } else { presumed.append(name) }
    }
    presumedLeader = leaders.isEmpty ? presumed.min() : nil
    self.leaders = presumedLeader.map { [$0] } ?? leaders.sorted()
    let candidates: [[Voter]] = lists.sorted { $0.key < $1.key }.map(\.value).filter { !$0.isEmpty }
    voters =
      self.leaders.first.flatMap { lists[$0] } ?? candidates.first { $0.contains(where: \.isLeader) }
      ?? Self.leaderlessList(among: candidates, servers)
  }

  /// Chooses the list of voters to report when there is no leader, and so no way to tell which list is current.
  ///
  /// A list in which at most half of the voters are alive is preferred, because it explains why there is no leader.
  /// Otherwise, the most common list is chosen.
  private static func leaderlessList(among lists: [[Voter]], _ servers: ServerGroup) -> [Voter] {
    let live = Set(servers.live.map(\.name))
    func rank(_ list: [Voter]) -> (Int, Int) {
      (list.count { live.contains($0.name) } * 2 <= list.count ? 1 : 0, lists.count { $0 == list })
    }
    return lists.max { rank($0) < rank($1) } ?? []
  }

  /// Returns the server that probably leads although `list` marks no leader; nil if there is no clear candidate.
  ///
  /// Dkron identifies the leader by its Raft address, so no server marks a leader whose address has changed. A leader
  /// corrects the addresses of all other servers at once. So if a majority agrees on the list, and exactly one of those
  /// voters still has an outdated address, only that voter can be the leader.
  private static func unmarkedLeader(in list: [Voter], _ lists: [String: [Voter]], _ servers: ServerGroup) -> String? {
    let agreeing: [Voter] = list.filter { lists[$0.name] == list }
    guard !list.contains(where: \.isLeader), agreeing.count * 2 > list.count else { return nil }
    let candidates: [Voter] = agreeing.filter { voter in
      list.count == 1 || servers.live.first { $0.name == voter.name }?.rpcEndpoint != voter.endpoint
    }
    return candidates.count == 1 ? candidates[0].name : nil
  }

  /// Whether any server has answered.
  package var isChecked: Bool { silentServers.count < answers.count }

  /// Whether there is certainly exactly one leader, and `voters` comes from that leader's own answer.
  package var hasLeadersList: Bool {
    leaders.count == 1 && presumedLeader == nil && (try? answers[leaders[0]]?.get()) != nil
  }

  /// Whether the answers cannot show if there is a leader.
  ///
  /// Dkron 3 does not mark a leader that listens at 0.0.0.0. So a missing mark proves nothing, as long as enough voters
  /// answer to elect a leader.
  package var isLeaderUnknown: Bool {
    leaders.isEmpty && !requiresMark && !dkron3Voters.isEmpty && !dialsOldAddresses
      && voters.count { voterNames(listedBy: $0.name) != nil } * 2 > voters.count
  }

  /// Whether so many Dkron 3 servers have changed their address that no election can succeed. Dkron 3 cannot reach a
  /// server at a new address. So a candidate gets only its own vote and the votes of servers that kept their address.
  var dialsOldAddresses: Bool {
    let liveCount = voters.count - deadVoters.count
    let bestResult = liveCount - movedVoters.count + 1
    return dkron3Voters.count == liveCount && !movedVoters.isEmpty && bestResult * 2 <= voters.count
  }

  /// Whether the servers report no leader, or several leaders. This also happens briefly during a normal election.
  package var lacksSingleLeader: Bool { isChecked && leaders.count != 1 && !isLeaderUnknown }

  /// The live voters that run Dkron 3.
  private var dkron3Voters: [Member] {
    servers.live.filter { server in
      voters.contains { $0.name == server.name } && DkronVersion(of: server)?.isVersion3 == true
    }
  }

  /// The live voters whose Raft address differs from the RPC address that they advertise.
  var movedVoters: [(voter: Voter, newAddress: HostPort)] {
    voters.compactMap { voter in
      servers.live.first { $0.name == voter.name }?.rpcEndpoint.flatMap { $0 == voter.endpoint ? nil : (voter, $0) }
    }
  }

  /// The name of the server that `voters` came from. Nil unless there is no leader and the servers disagree about the
  /// voters.
  var listOwner: String? {
    let names = voters.map(\.name)
    let listing = answers.keys.sorted().filter { voterNames(listedBy: $0) != nil }
    guard leaders.isEmpty, listing.contains(where: { voterNames(listedBy: $0) != names }) else { return nil }
    return listing.first { voterNames(listedBy: $0) == names }
  }

  /// The voters whose own list of voters differs from the leader's. These servers do not have the leader's Raft log,
  /// and so do not have its jobs.
  package var divergedVoters: [String] {
    guard hasLeadersList else { return [] }
    let names: [String] = voters.map(\.name)
    return names.filter { name in voterNames(listedBy: name).map { $0 != names } ?? false }
  }

  /// The voters that do not follow the leader: their own list is empty or marks no leader, although another server's
  /// list marks a leader.
  package var strayVoters: [String] {
    let lists = answers.compactMapValues { try? $0.get() }
    let unmarked = lists.filter { !$0.value.contains(where: \.isLeader) }.keys
    guard leaders.count == 1, unmarked.count < lists.count else { return [] }
    return Set(unmarked).intersection(voters.map(\.name)).subtracting(leaders + divergedVoters).sorted()
  }

  /// The servers that answer, but are not in the leader's list of voters.
  var serversWithoutVote: [String] {
    guard presumedLeader == nil else { return [] }
    return answers.compactMapValues { try? $0.get() }.keys.filter { name in !voters.contains { $0.name == name } }
      .sorted()
  }

  /// The live servers that return a nonempty list of voters without their own name in it.
  var selfOmittingServers: [String] {
    servers.live.map(\.name).filter { voterNames(listedBy: $0)?.contains($0) == false }
  }

  /// Returns the sorted names of the voters that a server has listed; nil if it has not answered or its list is empty.
  package func voterNames(listedBy server: String) -> [String]? {
    guard let list = try? answers[server]?.get(), !list.isEmpty else { return nil }
    return list.map(\.name).sorted()
  }

  /// The voters that gossip does not list as live servers.
  package var deadVoters: [Voter] { voters.filter { voter in !servers.live.contains { $0.name == voter.name } } }

  /// Whether at least half of the voters are not live servers according to gossip. If there is a leader nevertheless,
  /// some of those voters must still be running.
  package var lacksVoters: Bool { !voters.isEmpty && deadVoters.count * 2 >= voters.count }

  /// The servers that were asked for their voters but did not answer, sorted by name.
  var silentServers: [(name: String, reason: String)] {
    answers.sorted { $0.key < $1.key }.compactMap { name, answer in
      if case .failure(let failure) = answer { (name, failure.reason) } else { nil }
    }
  }

  /// The product's own command for listing the Raft voters, quoted for use in a message.
  var ownCommand: String {
    switch servers.id.product {
    case .dkron: "Dkron's own 'dkron raft list-peers'"
    case .nomad: "'nomad operator raft list-peers'"
    default: "'consul operator raft list-peers'"
    }
  }

  /// Returns one line that names the leader and the voters, or says why they are unknown.
  package var summary: String {
    guard isChecked else { return "\(servers.id): votes not checked\(whyUnchecked)" }
    let (all, dead): ([String], [String]) = (voters.map(\.name), deadVoters.map(\.name))
    if leaders.count > 1 { return "\(servers.id): \(leaders.count) leaders (\(leaders.abridged))" }
    let head: String =
      if !leaders.isEmpty {
        "leader \(leaders.abridged)\(presumedLeader == nil ? "" : " (presumed)")"
      } else if isLeaderUnknown { "leader unknown" } else { "no leader found" }
    if all.isEmpty { return "\(servers.id): \(head), no votes yet" }
    let lists: [(label: String, names: [String])] = [
      ("", all.filter { !dead.contains($0) }), ("dead: ", dead.filter { !servers.liveNames.contains($0) }),
      ("no longer a server: ", dead.filter(servers.liveNames.contains)),
      ("without a vote: ", servers.live.map(\.name).filter { !all.contains($0) }),
    ]
    return "\(servers.id): \(head), \(all.count) \(all.count == 1 ? "vote" : "votes")"
      + (listOwner.map { " according to \($0.prefix(64))" } ?? "")
      + " (\(lists.filter { !$0.names.isEmpty }.map { $0.label + $0.names.abridged }.joined(separator: "; ")))"
  }

  private var whyUnchecked: String {
    if servers.live.isEmpty { return ", since this node sees no live server" }
    if let (name, reason) = silentServers.first { return " (\(name.prefix(64)): \(reason)); run \(ownCommand)" }
    return servers.id.product == .dkron
      ? " on this node; run \(SuggestedCommand.text("doctor")), or ask the sidecar of a server" : "; run \(ownCommand)"
  }
}
