package import JoinPrimitives

/// A server with a vote, as a Dkron server lists it.
package struct Voter: Sendable, Hashable {
  package let name: String
  /// Its address in Raft.
  package let address: String
  package let isLeader: Bool

  package init(name: String, address: String, isLeader: Bool) {
    self.name = name
    self.address = address
    self.isLeader = isLeader
  }

  package var endpoint: HostPort? { try? HostPort(parsing: address) }
}

/// The reason why a server has not told its voters.
package struct VoteFailure: Error, Equatable {
  package let reason: String

  package init(_ reason: String) {
    self.reason = reason
  }
}

/// What the servers that were asked have said, by name. A server that belongs to no cluster yet lists no voter.
package typealias VoteAnswers = [String: Result<[Voter], VoteFailure>]

/// Decides who leads a group of servers, and who votes. Their answers count, and without any, gossip does.
///
/// The status, the metrics, `doctor` and the removal of dead servers all ask this type.
package struct Leadership: Sendable, Equatable {
  package let servers: ServerGroup
  package let answers: VoteAnswers
  /// The servers that any server takes for its leader, sorted.
  package let leaders: [String]
  /// The leader if no server marks it, and that is expected to change within a minute.
  package let presumedLeader: String?
  /// The list of the leader, sorted by name. Without a leader, it is the list that best explains why there is none.
  package let voters: [Voter]
  /// The failed servers that were replaced while no majority was alive, so that no leader could pass on their votes.
  package let replacedTooLate: [String]
  /// Whether earlier answers have shown that a leader would be marked by now. No mark then means no leader.
  private let requiresMark: Bool

  package init(
    _ servers: ServerGroup, answers: VoteAnswers = [:], replacedTooLate: [String] = [], requiresMark: Bool = false
  ) {
    self.servers = servers
    self.answers = answers.filter { name, _ in servers.live.contains { $0.name == name } }
    self.replacedTooLate = replacedTooLate
    self.requiresMark = requiresMark
    let lists: [String: [Voter]] = self.answers.compactMapValues { try? $0.get().sorted { $0.name < $1.name } }
    // A leader that listens at 0.0.0.0 does not mark itself, but its followers mark it.
    var leaders = Set(lists.values.compactMap { $0.first(where: \.isLeader)?.name })
    var presumed: [String] = []
    for list in Set(lists.values) where !requiresMark {
      guard let name = Self.unmarkedLeader(in: list, lists, servers) else { continue }
      // A leader corrects its own address once a minute, but only if it has three voters.
      if list.count < 3 { leaders.insert(name) } else { presumed.append(name) }
    }
    presumedLeader = leaders.isEmpty ? presumed.min() : nil
    self.leaders = presumedLeader.map { [$0] } ?? leaders.sorted()
    let candidates: [[Voter]] = lists.sorted { $0.key < $1.key }.map(\.value).filter { !$0.isEmpty }
    voters =
      self.leaders.first.flatMap { lists[$0] } ?? candidates.first { $0.contains(where: \.isLeader) }
      ?? Self.leaderlessList(among: candidates, servers)
  }

  /// Without a leader, nothing shows which list is current. A list that lacks its majority would explain why there is
  /// none, so it comes before the most common one.
  private static func leaderlessList(among lists: [[Voter]], _ servers: ServerGroup) -> [Voter] {
    let live = Set(servers.live.map(\.name))
    func rank(_ list: [Voter]) -> (Int, Int) {
      (list.count { live.contains($0.name) } * 2 <= list.count ? 1 : 0, lists.count { $0 == list })
    }
    return lists.max { rank($0) < rank($1) } ?? []
  }

  /// Dkron marks its leader by its address in Raft, so nobody marks one that has moved. A leader corrects the addresses
  /// of the others at once. So if a majority agrees on a list, only the single voter with an old address can lead.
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

  /// Whether there is certainly one leader, and `voters` is its own list.
  package var hasLeadersList: Bool {
    leaders.count == 1 && presumedLeader == nil && (try? answers[leaders[0]]?.get()) != nil
  }

  /// Whether the answers would be the same with a leader and without one. Dkron 3 marks no leader that listens at
  /// 0.0.0.0, so all voters then answer with one list, from the addresses in that list.
  package var isLeaderUnknown: Bool {
    leaders.isEmpty && !requiresMark && !dkron3Voters.isEmpty && deadVoters.isEmpty && movedVoters.isEmpty
      && voters.allSatisfy { (try? answers[$0.name]?.get()).map(Set.init) == Set(voters) }
  }

  /// Whether the servers name no leader or several, as they also do during an election.
  package var lacksSingleLeader: Bool { isChecked && leaders.count != 1 && !isLeaderUnknown }

  /// The live voters that run Dkron 3.
  var dkron3Voters: [Member] {
    servers.live.filter { server in
      voters.contains { $0.name == server.name } && DkronVersion(of: server)?.isVersion3 == true
    }
  }

  /// The live voters whose address in Raft is not the one that they advertise.
  var movedVoters: [(voter: Voter, newAddress: HostPort)] {
    voters.compactMap { voter in
      servers.live.first { $0.name == voter.name }?.rpcEndpoint.flatMap { $0 == voter.endpoint ? nil : (voter, $0) }
    }
  }

  /// The server whose list `voters` is, if there is no leader and other servers list other voters.
  var listOwner: String? {
    let names = voters.map(\.name)
    let listing = answers.keys.sorted().filter { voterNames(listedBy: $0) != nil }
    guard leaders.isEmpty, listing.contains(where: { voterNames(listedBy: $0) != names }) else { return nil }
    return listing.first { voterNames(listedBy: $0) == names }
  }

  /// The voters of the leader that list other voters than it does. They do not have its log, and so not its jobs.
  package var divergedVoters: [String] {
    guard hasLeadersList else { return [] }
    let names: [String] = voters.map(\.name)
    return names.filter { name in voterNames(listedBy: name).map { $0 != names } ?? false }
  }

  /// The voters that mark no leader, or list no voters, although another server marks one.
  package var strayVoters: [String] {
    let lists = answers.compactMapValues { try? $0.get() }
    let unmarked = lists.filter { !$0.value.contains(where: \.isLeader) }.keys
    guard leaders.count == 1, unmarked.count < lists.count else { return [] }
    return Set(unmarked).intersection(voters.map(\.name)).subtracting(leaders + divergedVoters).sorted()
  }

  /// The servers that answer, but are not among the voters of the leader.
  var serversWithoutVote: [String] {
    guard presumedLeader == nil else { return [] }
    return answers.compactMapValues { try? $0.get() }.keys.filter { name in !voters.contains { $0.name == name } }
      .sorted()
  }

  /// The live servers whose data has voters, but not their own name.
  var selfOmittingServers: [String] {
    servers.live.map(\.name).filter { voterNames(listedBy: $0)?.contains($0) == false }
  }

  /// Returns the sorted names in the answer of a server; nil if it has told none.
  func voterNames(listedBy server: String) -> [String]? {
    guard let list = try? answers[server]?.get(), !list.isEmpty else { return nil }
    return list.map(\.name).sorted()
  }

  /// The voters that gossip does not list as live servers.
  package var deadVoters: [Voter] { voters.filter { voter in !servers.live.contains { $0.name == voter.name } } }

  /// Whether gossip lacks at least half of the voters. If there is a leader, some of those still run.
  package var lacksVoters: Bool { !voters.isEmpty && deadVoters.count * 2 >= voters.count }

  /// The servers that were asked in vain, sorted by name.
  var silentServers: [(name: String, reason: String)] {
    answers.sorted { $0.key < $1.key }.compactMap { name, answer in
      if case .failure(let failure) = answer { (name, failure.reason) } else { nil }
    }
  }

  /// The command of the product that shows the votes.
  var ownCommand: String {
    switch servers.id.product {
    case .dkron: "Dkron's own 'dkron raft list-peers'"
    case .nomad: "'nomad operator raft list-peers'"
    default: "'consul operator raft list-peers'"
    }
  }

  /// Returns the leader and the votes in one line, or why they are unknown. `program` is the name of this program.
  package func summary(program: String) -> String {
    guard isChecked else { return "\(servers.id): votes not checked\(whyUnchecked(program: program))" }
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

  private func whyUnchecked(program: String) -> String {
    if servers.live.isEmpty { return ", since this node sees no live server" }
    if let (name, reason) = silentServers.first { return " (\(name.prefix(64)): \(reason)); run \(ownCommand)" }
    return servers.id.product == .dkron
      ? " on this node; run '\(program) doctor', or ask the sidecar of a server" : "; run \(ownCommand)"
  }
}
