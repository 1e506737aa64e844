package import JoinMembership
package import JoinPrimitives

/// Decides which dead Dkron server may lose its vote.
package struct DeadServers: Sendable {
  package struct Server: Sendable, Hashable {
    package let name: String
    let address: IPAddress
    /// Its gossip port; nil if only the leader's list has it.
    let port: UInt16?
    let hasLeft: Bool

    package var endpoint: HostPort { HostPort(address, port: port) }
  }

  /// What the program and the servers of its region say at one moment.
  package struct Evidence: Sendable {
    let leadership: Leadership
    /// The failed servers, and those that have a vote but are not alive, sorted by name.
    let dead: [Server]
    /// The number of failed members whose role is unknown.
    let unknownCount: Int
    let leavers: Set<String>
    /// The names of the saved servers, and of the lost members whose role gossip no longer tells.
    let formerNames: Set<String>
    let slot: LookupBudget.RemovalSlot?

    package init(_ leadership: Leadership, view: ClusterView, memory: ClusterMemory, lostBySeeds: Set<String> = []) {
      let known: [KnownNode] = leadership.servers.failed + leadership.servers.left
      let voters: [Voter] = leadership.leaders.count == 1 ? leadership.deadVoters : []
      // The leader's list is better than a saved role.
      let failed: [KnownNode] = leadership.servers.failed.filter {
        !leadership.hasLeadersList || view.gone[$0.name] != nil
      }
      dead = Set(failed.map(\.name) + voters.map(\.name)).sorted().compactMap { name in
        let hasLeft: Bool = view.leavers.contains(name)
        if let node = known.first(where: { $0.name == name }) {
          return Server(name: name, address: node.address, port: node.port, hasLeft: hasLeft)
        }
        // A worker may have the name of a former server.
        guard view.live[name] == nil, view.gone[name] == nil,
          case .address(let address)? = voters.first(where: { $0.name == name })?.endpoint?.host
        else { return nil }
        return Server(name: name, address: address, port: nil, hasLeft: hasLeft)
      }
      let bareNames = view.names.filter(view.hasOnlyName)
      unknownCount = bareNames.count { name in
        !view.leavers.contains(name) && !memory.names.contains(name) && !known.contains { $0.name == name }
      }
      leavers = view.leavers
      formerNames = bareNames.union(lostBySeeds).union(memory.servers.all.map(\.name))
      slot = LookupBudget.removalSlot(in: view)
      self.leadership = leadership
    }
  }

  /// How long a server must have been dead.
  private let delay: Duration
  private var evidence: Evidence?
  private var deadSince: [Server: Duration] = [:]
  /// Whether the last answers of the servers have named no leader.
  private var lacksLeader: Bool = false
  var replacements: Replacements = .init()

  init(delay: Duration) {
    self.delay = delay
  }

  var leadership: Leadership? { evidence?.leadership }
  var slot: LookupBudget.RemovalSlot? { evidence?.slot }

  /// Stores what is known at a time; nil while the program cannot be read.
  mutating func update(_ evidence: Evidence?, at now: Duration) {
    self.evidence = evidence
    replacements.update(evidence, at: now)
    if let leadership = evidence?.leadership, leadership.isChecked {
      lacksLeader = leadership.leaders.isEmpty && !leadership.isLeaderUnknown
    }
    deadSince = (evidence?.dead ?? []).reduce(into: [:]) { $0[$1] = deadSince[$1] ?? now }
  }

  /// Records an attempt to remove a server. If the server keeps its vote, the wait before its removal starts again.
  mutating func noteRemoval(of server: Server) { deadSince[server] = nil }

  /// Returns the servers that have been dead for long enough. The leader usually removes one that has left by itself.
  func overdue(at now: Duration) -> [Server] {
    (evidence?.dead ?? []).filter { server in
      deadSince[server].map { now - $0 >= max(delay, server.hasLeft ? Leadership.removalTime : .zero) } ?? false
    }
  }

  /// Returns the overdue servers that have a replacement or have left. Throws if there are none, or if the cluster
  /// cannot spare a vote.
  func candidates(at now: Duration) throws(Explanation) -> [Server] {
    try checkLeader()
    let replaced = replacements.replaced
    let candidates = overdue(at: now).filter { $0.hasLeft || replaced.contains($0.name) }
    if candidates.isEmpty { throw Explanation("this node has not seen a server with a new name replace it") }
    return candidates
  }

  /// Throws unless enough servers are alive, and have the leader. The others may only be cut off from these.
  private func checkLeader() throws(Explanation) {
    guard let evidence else { return }
    let (leadership, live): (Leadership, [Member]) = (evidence.leadership, evidence.leadership.servers.live)
    if live.isEmpty { throw Explanation("this node sees no live server", remedy: "see join-status") }
    // A node that has not asked this time does so before a removal.
    if lacksLeader, !leadership.answers.isEmpty {
      throw Explanation("the servers say that they have no leader", remedy: "see join-status")
    }
    if leadership.isChecked, !leadership.hasLeadersList {
      throw Explanation("no single leader tells its voters", remedy: "run doctor")
    }
    if let expected = live.expectedServers, live.count < expected {
      throw Explanation("only \(live.count) of \(expected) expected servers are alive", remedy: "start a replacement")
    }
    if leadership.lacksVoters {
      throw Explanation(
        "the leader still reaches servers that gossip does not", remedy: "check the gossip port and the key")
    }
    if leadership.isChecked { return }
    guard live.expectedServers != nil else {
      throw Explanation("no live server has the tag expect", remedy: "give Dkron's servers bootstrap-expect")
    }
    guard leadership.replacedTooLate.isEmpty else {
      throw Explanation("the servers probably have no leader", remedy: "see join-status")
    }
    let total: Int = live.count + leadership.servers.failed.count + evidence.unknownCount
    guard live.count * 2 > total else {
      let note: String = evidence.unknownCount == 0 ? "" : ", if members count that this sidecar has never seen"
      throw Explanation("only \(live.count) of \(total) servers are alive\(note)")
    }
  }

  /// Returns the server to remove, given all addresses that the entries find; nil if none is overdue.
  func choose(at now: Duration, found: Set<HostPort>) throws(Explanation) -> Server? {
    guard !overdue(at: now).isEmpty, let live = evidence?.leadership.servers.live else { return nil }
    let candidates = try candidates(at: now)
    if let missed = live.first(where: { !found.contains($0.endpoint) }) {
      throw Explanation(
        "the entries do not find the live server '\(missed.name)' at \(missed.endpoint)",
        remedy: "make them find all servers")
    }
    // A replacement may have the address of a dead server.
    let others: Set<HostPort> = found.subtracting(live.map(\.endpoint))
    let gone: Server? = candidates.first { server in
      !others.contains { $0.host == server.endpoint.host && $0.port == server.port ?? $0.port }
    }
    guard let gone else {
      throw Explanation("the entries still find it", remedy: "remove its machine or its entry")
    }
    return gone
  }
}
