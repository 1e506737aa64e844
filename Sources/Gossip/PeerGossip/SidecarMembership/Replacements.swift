internal import JoinMembership

/// Pairs each lost Dkron server with the server that has replaced it, one for one.
///
/// A replacement has a name that was never a voter, and has joined the running cluster at most an hour before the old
/// server failed, or later. Only a join that this sidecar has witnessed counts, so a new sidecar knows no replacement.
struct Replacements: Sendable {
  private enum State: Sendable {
    case alive
    /// The server is down, and may have a vote.
    case dead(since: Duration)
    /// The server has left or lost its vote, by whatever means. It still uses up a replacement that joins within an
    /// hour.
    case removed(deadSince: Duration, at: Duration)
    /// Only the name matters: it can no longer belong to a replacement.
    case settled
  }

  private static let window: Duration = .seconds(3600)
  /// The number of names above which those of former servers are forgotten.
  private static let nameLimit: Int = 256

  private var states: [String: State] = [:]
  /// When each new server has joined, until a removed server has used it up.
  private var arrivals: [String: Duration] = [:]
  /// The `formerNames` of the last evidence; nil unless that has shown a running cluster.
  private var formerNames: Set<String>?
  private var hasSeenVoters: Bool = false
  /// The server beside this sidecar, if it has joined as a new one.
  private var ownName: String?

  /// The names of the dead servers that have a replacement.
  var replaced: Set<String> { Set(pairs.map(\.old)) }

  /// Records that the server beside this sidecar has joined a running cluster that did not know its name.
  mutating func noteOwnArrival(as name: String, at now: Duration) {
    ownName = name
    arrivals[name] = now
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

    for name in names where states[name] == nil && formerNames?.contains(name) == false { arrivals[name] = now }
    // Gossip does not tell a node about servers that were down when it joined, so these look new when they return.
    if let voters, !exchange(&hasSeenVoters, with: true) {
      arrivals = arrivals.filter { $0.key == ownName || !voters.contains($0.key) }
    }
    if states.count > Self.nameLimit { states = states.filter { names.contains($0.key) } }
    for name in names.union(states.keys) {
      let hasVote = evidence.leavers.contains(name) ? false : voters?.contains(name)
      states[name] = live.contains(name) ? .alive : Self.state(after: states[name], hasVote: hasVote, at: now)
    }
    arrivals = arrivals.filter { mayVote($0.key) }
    for (old, new) in pairs where !mayVote(old) {
      states[old] = .settled
      arrivals[new] = nil
    }
    if isRunning(servers) { self.formerNames = evidence.formerNames }
  }

  /// Returns the next state of a server that is not alive. `hasVote` is nil if the evidence does not show it.
  private static func state(after state: State?, hasVote: Bool?, at now: Duration) -> State {
    switch (state, hasVote) {
    case (nil, false?): .settled
    case (.alive, false?): .removed(deadSince: now, at: now)
    case (.dead(let since), false?): .removed(deadSince: since, at: now)
    case (nil, _), (.alive, _), (.removed, true?), (.settled, true?): .dead(since: now)
    case (.removed(_, let time), _) where now - time > window: .settled
    case (let state?, _): state
    }
  }

  private func mayVote(_ name: String) -> Bool {
    switch states[name] {
    case .alive, .dead: true
    case .removed, .settled, nil: false
    }
  }

  /// Returns whether the cluster has had its first election, and this node sees a majority of several servers.
  private func isRunning(_ servers: ServerGroup) -> Bool {
    let total = states.keys.count(where: mayVote)
    let hasStarted = hasSeenVoters || total >= servers.live.expectedServers ?? .max
    return hasStarted && servers.live.count > 1 && servers.live.count * 2 > total
  }

  /// The lost servers with their replacements. Removed servers come first, so that a replacement is not used again by a
  /// sidecar that has seen two failures in another order.
  private var pairs: [(old: String, new: String)] {
    var losses: [(rank: Int, since: Duration, name: String)] = []
    var free: [(time: Duration, name: String)] = []
    for (name, state) in states {
      switch state {
      case .alive: if let time = arrivals[name] { free.append((time, name)) }
      case .removed(let since, _): losses.append((0, since, name))
      case .dead(let since): losses.append((1, since, name))
      case .settled: break
      }
    }
    free.sort(by: <)
    return losses.sorted(by: <).compactMap { loss in
      free.firstIndex { $0.time >= loss.since - Self.window }.map { (loss.name, free.remove(at: $0).name) }
    }
  }
}
