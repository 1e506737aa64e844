internal import JoinMembership

/// Pairs each dead Dkron server with the server that has replaced it, one for one.
///
/// A replacement has a name that was never a voter, and has joined the running cluster at most an hour before the old
/// server failed, or later. Only a join that this sidecar has witnessed counts, so a new sidecar knows no replacement.
struct Replacements: Sendable {
  private enum State: Sendable, Equatable {
    case alive
    /// The server is down, and may have a vote.
    case dead(since: Duration)
    /// The server has left or lost its vote, by whatever means.
    case removed
  }

  private typealias Arrival = (name: String, time: Duration)

  private static let window: Duration = .seconds(3600)
  /// The number of names above which those of former servers are forgotten.
  private static let nameLimit: Int = 256

  private var states: [String: State] = [:]
  /// The new servers that no removal has used up, the earliest first.
  private var arrivals: [Arrival] = []
  /// The `formerNames` of the last evidence; nil unless that has shown a running cluster.
  private var formerNames: Set<String>?
  private var hasSeenVoters: Bool = false
  private var hasOwnArrival: Bool = false

  /// The names of the dead servers that have a live replacement. The server that has failed first gets the first one.
  var replaced: [String] {
    var free = arrivals.filter { states[$0.name] == .alive }
    let dead = states.compactMap { name, state in
      if case .dead(let since) = state { (since: since, name: name) } else { nil }
    }
    return dead.sorted(by: <).compactMap { server in
      guard let index = free.firstIndex(where: { $0.time >= server.since - Self.window }) else { return nil }
      free.remove(at: index)
      return server.name
    }
  }

  /// Records that the server beside this sidecar has joined a cluster whose voters did not include it.
  mutating func noteOwnArrival(as name: String, among voters: Set<String>, at now: Duration) {
    // Each seed of one join reports it.
    if exchange(&hasOwnArrival, with: true) { return }
    // Other sidecars may remove a dead voter in its favor before this one has seen that voter.
    for server in voters.union([name]) { states[server] = .alive }
    arrivals.append((name, now))
    hasSeenVoters = true
  }

  /// Stores what is known at a time; nil while the program cannot be read.
  mutating func update(_ evidence: DeadServers.Evidence?, at now: Duration) {
    let formerNames = self.formerNames.take()
    guard let evidence else { return }
    let leadership = evidence.leadership
    let servers = leadership.servers
    let live = Set(servers.live.map(\.name))
    let voters = leadership.hasLeadersList ? Set(leadership.voters.map(\.name)) : nil
    let names = live.union((servers.failed + servers.left).map(\.name) + leadership.voters.map(\.name))

    arrivals += names.filter { states[$0] == nil && formerNames?.contains($0) == false }.sorted().map { ($0, now) }
    // If the seeds did not know a server that was down when this node joined, it looks new when it returns.
    if let voters, !exchange(&hasSeenVoters, with: true) { arrivals.removeAll { voters.contains($0.name) } }
    for name in live { states[name] = .alive }
    for name in names.union(states.keys).subtracting(live).sorted() {
      noteAbsence(of: name, hasVote: evidence.leavers.contains(name) ? false : voters?.contains(name), at: now)
    }
    if states.count > Self.nameLimit { states = states.filter { names.contains($0.key) } }
    if isRunning(servers, unknownCount: evidence.unknownCount) { self.formerNames = evidence.formerNames }
  }

  /// Records that a server is not alive. `hasVote` is nil if the evidence does not show it.
  private mutating func noteAbsence(of name: String, hasVote: Bool?, at now: Duration) {
    let state = states[name]
    let since = if case .dead(let time) = state { time } else { now }
    if hasVote ?? (state != .removed) {
      states[name] = .dead(since: since)
      return
    }
    states[name] = .removed
    arrivals.removeAll { $0.name == name }
    guard state != nil, state != .removed else { return }
    // This also keeps a sidecar that would have chosen another dead server from using the replacement again.
    let fitting = arrivals.filter { $0.time >= since - Self.window }.map(\.name)
    let replacement = fitting.first { states[$0] == .alive } ?? fitting.first
    arrivals.removeAll { $0.name == replacement }
  }

  /// Returns whether the cluster has had its first election, and this node sees a majority of several servers.
  /// The failed members of unknown role may have taken part in that election.
  private func isRunning(_ servers: ServerGroup, unknownCount: Int) -> Bool {
    let total = states.values.count { $0 != .removed }
    let hasStarted = hasSeenVoters || total + unknownCount >= servers.live.expectedServers ?? .max
    return hasStarted && servers.live.count > 1 && servers.live.count * 2 > total
  }
}
