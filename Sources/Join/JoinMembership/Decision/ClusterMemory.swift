import HashTreeCollections
package import JoinPrimitives

/// A node with the address at which it was seen.
package struct KnownNode: Sendable, Hashable, Comparable {
  package let name: String
  package let address: IPAddress
  package let port: UInt16
  /// The Raft group in which the node can vote; nil for a worker, a client or a nonvoting server.
  package let group: RaftGroup?

  package init(name: String, address: IPAddress, port: UInt16, group: RaftGroup?) {
    self.name = name
    self.address = address
    self.port = port
    self.group = group
  }

  package init(_ member: Member) {
    let group: RaftGroup? = member.canVote ? RaftGroup(of: member) : nil
    self.init(name: member.name, address: member.address, port: member.port, group: group)
  }

  package var endpoint: HostPort { HostPort(address, port: port) }

  package static func < (left: KnownNode, right: KnownNode) -> Bool {
    (left.name, left.address, left.port) < (right.name, right.address, right.port)
  }
}

/// A set that records when each element was last seen, in seconds. If the set exceeds `limit`, the oldest elements are
/// dropped.
package struct RecentSet<Element: Sendable & Hashable & Comparable>: Sendable, Equatable {
  let limit: Int
  package private(set) var times: [Element: Int64] = [:]

  /// The elements, the most recently seen first.
  package var all: [Element] { times.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key) }

  package func contains(_ element: Element) -> Bool { times[element] != nil }

  package mutating func add(_ elements: some Sequence<(Element, Int64)>) {
    times.merge(elements, uniquingKeysWith: max)
    if times.count > limit { for element in all.dropFirst(limit) { times[element] = nil } }
  }

  mutating func add(_ elements: some Sequence<Element>, at now: Int64) { add(elements.map { ($0, now) }) }

  mutating func remove(where isRemoved: (Element, Int64) -> Bool) {
    for (element, time) in times where isRemoved(element, time) { times[element] = nil }
  }
}

/// What a node remembers about its own cluster and about other clusters, even after their members have gone. Times are
/// in seconds.
package struct ClusterMemory: Sendable, Equatable {
  /// How many seconds a node, name or address is remembered after it was last seen.
  package static let lifetime: Int64 = 72 * 3600
  /// The maximum number of addresses in `peers`. This many are enough to find the other members again.
  package static let peerLimit: Int = 128

  /// The addresses of the other live members, as of the last time that there were any.
  package var peers: Set<HostPort> = []
  /// The name of the member at each address in `peers`. Peers files from releases before 0.4.0 contain no names.
  package var peerNames: [HostPort: String] = [:]
  package var peersTime: Int64 = 0
  package var names: RecentSet<String> = .init(limit: 256)
  /// The servers of this node's cluster. They are first recorded once the cluster has all its expected servers.
  package var servers: RecentSet<KnownNode> = .init(limit: 64)
  /// The servers of other clusters, called strangers. A cluster is known to be separate if it had its own servers while
  /// a server of this node's cluster was answering.
  package var strangers: RecentSet<KnownNode> = .init(limit: 64)
  /// The seeds that belong to other clusters and are not servers. They are remembered because after a restart they
  /// would look like new nodes.
  package var strangeWorkers: RecentSet<KnownNode> = .init(limit: 64)

  package init() {}

  func hasServer(named name: String, in group: RaftGroup) -> Bool {
    servers.times.keys.contains { $0.name == name && $0.group == group }
  }

  func hasStranger(named name: String) -> Bool {
    [strangers, strangeWorkers].flatMap(\.times.keys).contains { $0.name == name }
  }

  /// Returns whether `side` is the view of a stranger: a cluster that this node remembers as separate from its own.
  func hasStranger(on side: ClusterView, in group: RaftGroup) -> Bool {
    let voters: [KnownNode] = side.voters(in: group).map(KnownNode.init)
    // Require at least half of the servers to be known strangers, since one server may just have moved between
    // clusters.
    if !voters.isEmpty { return voters.count(where: isStranger) * 2 >= voters.count }
    // The side has no live servers. Workers that are cut off from their servers still belong to those servers' cluster.
    let isKnownWorker: Bool = side.node.map { isStranger(KnownNode($0)) } ?? false
    return strangers.times.keys.contains { server in
      server.group == group && (isKnownWorker || side.names.contains(server.name) && !names.contains(server.name))
    }
  }

  /// Returns whether the node is remembered as part of another cluster. A matching name is enough, unless this node's
  /// own cluster also uses that name. In that case, the address must match too.
  private func isStranger(_ node: KnownNode) -> Bool {
    let known: RecentSet<KnownNode> = node.group == nil ? strangeWorkers : strangers
    return known.contains(node) || !names.contains(node.name) && known.times.keys.contains { $0.name == node.name }
  }

  /// Records the current members. If they show that another cluster has merged with this one, returns its nodes.
  package mutating func observe(_ census: Census, during run: inout ProgramRun, at now: Int64) -> [KnownNode]? {
    let merged: [KnownNode]? = mergedNodes(census, run)
    strangers.remove { node, _ in census.lists(node) }
    strangeWorkers.remove { node, _ in census.lists(node) }
    run.observe(census, remembering: self, at: now)
    for (group, voters) in census.voters {
      let hasKnownPeer: Bool = voters.contains { $0.name != census.local?.name && hasServer(named: $0.name, in: group) }
      if run.isComplete(group) || hasKnownPeer { addServers(voters.map(KnownNode.init), to: group, at: now) }
    }
    // The order of a `TreeDictionary` is random but stable. So its first entries come from many subnets, and most
    // membership changes do not affect them.
    let chosen: [(key: HostPort, value: [String])] = Array(census.others.names.prefix(Self.peerLimit))
    if !chosen.isEmpty {
      peers = Set(chosen.map(\.key))
      peerNames = chosen.reduce(into: [:]) { $0[$1.key] = $1.value.last(where: Self.isValidName) }
      peersTime = now
    }
    let seen: [String] = chosen.compactMap(\.value.last) + census.voters.values.joined().map(\.name)
    names.add(seen.filter(Self.isValidName), at: now)
    forget(before: now - Self.lifetime)
    return merged
  }

  /// Records what an exchange with a seed has shown.
  package mutating func learn(from exchange: ExchangeResult, during run: inout ProgramRun, at now: Int64) {
    guard let verdict = exchange.verdict else { return }
    if verdict.answer == .join {
      // Ignore a join from before the program's last restart, because the restarted program is no longer in that
      // cluster.
      guard case .joined = exchange.result, verdict.run ?? run.number >= run.number else { return }
      if let side = verdict.side, side.isCluster, side.isToldByServer, !run.isComplete(side.group) {
        run.complete(side.group)
        strangers.remove { node, _ in side.servers.contains(node) }
        addServers(side.servers, to: side.group, at: now)
      }
    }
    servers.remove { node, _ in verdict.strangers.contains(node) }
    strangers.add(verdict.strangers.filter { $0.group != nil }, at: now)
    strangeWorkers.add(verdict.strangers.filter { $0.group == nil }, at: now)
  }

  package mutating func forgetPeers() {
    peers = []
    peerNames = [:]
  }

  /// Returns whether a name has at most 512 bytes, the limit of the gossip protocols.
  private static func isValidName(_ name: String) -> Bool { name.utf8.count <= 512 }

  /// Remembers the live servers of a group. If all their names are new, they have replaced the remembered servers,
  /// which are then forgotten.
  private mutating func addServers(_ live: [KnownNode], to group: RaftGroup, at now: Int64) {
    let areNew: Bool = !live.contains { hasServer(named: $0.name, in: group) }
    servers.remove { node, _ in node.group == group && (areNew || live.contains { $0.name == node.name }) }
    servers.add(live, at: now)
  }

  /// Returns the nodes of another cluster that have become members, whether by this node's join, by another node's
  /// join or by gossip; nil if no cluster has merged with this one.
  private func mergedNodes(_ census: Census, _ run: ProgramRun) -> [KnownNode]? {
    for (group, voters) in census.voters where run.isComplete(group) {
      let met: [Member] = voters.filter { strangers.contains(KnownNode($0)) }
      // A single server may have been moved here on purpose, so it counts as a merge only if it is a cluster by itself.
      if met.count < voters.count, met.count > 1 || met.formCluster { return met.map(KnownNode.init) }
    }
    let met: [KnownNode] = strangeWorkers.times.keys.filter(census.lists)
    return census.voters.isEmpty && met.count >= ClusterView.smallestCluster ? met : nil
  }

  private mutating func forget(before limit: Int64) {
    if peersTime < limit { forgetPeers() }
    names.remove { $1 < limit }
    servers.remove { $1 < limit }
    strangers.remove { $1 < limit }
    strangeWorkers.remove { $1 < limit }
  }
}
