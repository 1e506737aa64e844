import HashTreeCollections
package import JoinPrimitives

/// A node with the address at which it was seen.
package struct KnownNode: Sendable, Hashable, Comparable {
  package let name: String
  package let address: IPAddress
  package let port: UInt16
  /// The group in which it can vote; nil for a worker or client.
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

/// Elements with the second at which each was last seen. Beyond a limit, the oldest are dropped.
package struct RecentSet<Element: Sendable & Hashable & Comparable>: Sendable, Equatable {
  let limit: Int
  package private(set) var times: [Element: Int64] = [:]

  /// The elements, the latest first.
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

/// What a node remembers of its own cluster and of others, also after their members have gone. Times are in seconds.
package struct ClusterMemory: Sendable, Equatable {
  /// How long something is remembered after it was last seen.
  package static let lifetime: Int64 = 72 * 3600
  /// The most addresses, which are enough to find the other members.
  package static let peerLimit: Int = 128

  /// How long dead servers can be listed beside those that have replaced them.
  private static let overlapTime: Int64 = 60
  /// The time in which new servers find the old ones.
  private static let searchTime: Int64 = 180

  /// The addresses of the last live members.
  package var peers: Set<HostPort> = []
  package var peersTime: Int64 = 0
  package var names: RecentSet<String> = .init(limit: 256)
  /// The servers of this cluster, from the time at which they were complete.
  package var servers: RecentSet<KnownNode> = .init(limit: 64)
  /// The servers of other clusters, which had them while one of this cluster answered.
  package var strangers: RecentSet<KnownNode> = .init(limit: 64)
  /// The seeds in those clusters that are no servers. After a restart, they look like new nodes.
  package var strangeWorkers: RecentSet<KnownNode> = .init(limit: 64)
  /// When this server had a `JoinVerdict.isFirstMeeting`; nil after the `searchTime`. It is not saved.
  private(set) var firstMeeting: Int64?
  /// When servers have appeared beside the known ones, within the last `overlapTime`. It is not saved.
  private var arrivals: RecentSet<KnownNode> = .init(limit: 64)

  package init() {}

  /// Returns whether a node belongs to another cluster. If both clusters have its name, only the address tells.
  func isStranger(_ node: KnownNode) -> Bool {
    let known: RecentSet<KnownNode> = node.group == nil ? strangeWorkers : strangers
    if servers.contains(node) { return false }
    return known.contains(node) || !names.contains(node.name) && known.times.keys.contains { $0.name == node.name }
  }

  /// Records the members of this moment. Returns a warning if they include both own servers and another cluster.
  package mutating func observe(_ census: Census, at now: Int64) -> String? {
    // The order of a tree is random and stable, so these are from many subnets, and most changes do not affect them.
    let chosen: [(key: HostPort, value: [String])] = Array(census.others.names.prefix(Self.peerLimit))
    if !chosen.isEmpty { (peers, peersTime) = (Set(chosen.map(\.key)), now) }
    if let firstMeeting, now - firstMeeting > Self.searchTime { self.firstMeeting = nil }
    arrivals.remove { $1 < now - Self.overlapTime }
    var warning: String?
    for (group, voters) in census.voters {
      let live: [KnownNode] = voters.map(KnownNode.init)
      let met: [Member] = voters.filter { strangers.contains(KnownNode($0)) }
      let known: [KnownNode] = live.filter { node in
        !strangers.contains(node) && servers.times.keys.contains { $0.name == node.name && $0.group == group }
      }
      // A single one may have been moved here.
      if met.count > 1 || met.formCluster {
        if known.count > 1 || known.count == servers.times.keys.count(where: { $0.group == group }), !known.isEmpty {
          warning = ClusterView.mergeWarning(
            "the servers \(ClusterView.describe(known))", ClusterView.describe(met.map(KnownNode.init)))
        }
        strangers.remove { node, _ in live.contains(node) }
      }
      let needsExpect: Bool = chosen.isEmpty || firstMeeting != nil || !known.isEmpty
      if known.allSatisfy(arrivals.contains), voters.formCluster(isAlone: needsExpect) {
        servers.remove { node, _ in node.group == group }
        arrivals.remove { node, _ in node.group == group }
      } else if known.isEmpty {
        continue
      } else {
        // Only servers with `expect` can have elected a leader of their own.
        let new: [Member] = voters.filter { !known.contains(KnownNode($0)) }
        if new.expectedServers != nil { arrivals.add(new.map(KnownNode.init), at: now) }
      }
      servers.add(live, at: now)
    }
    // The gossip protocols allow no longer name.
    let seen: [String] = chosen.compactMap(\.value.last) + census.voters.values.joined().map(\.name)
    names.add(seen.filter { $0.utf8.count <= 512 }, at: now)
    strangeWorkers.remove { node, _ in census.others.names[node.endpoint]?.contains(node.name) == true }
    forget(before: now - Self.lifetime)
    return warning
  }

  /// Records what an exchange with a seed has shown.
  package mutating func learn(from exchange: ExchangeResult, at now: Int64) {
    guard let verdict = exchange.verdict else { return }
    if case .joined = exchange.result {
      if verdict.isFirstMeeting { firstMeeting = now }
      servers.remove { node, _ in verdict.isFirstMeeting || node.group.map(verdict.movedGroups.contains) == true }
      servers.add(verdict.nodes, at: now)
    } else {
      guard case .refuse = verdict.answer else { return }
    }
    strangers.add(verdict.strangers.filter { $0.group != nil }, at: now)
    strangeWorkers.add(verdict.strangers.filter { $0.group == nil }, at: now)
  }

  private mutating func forget(before limit: Int64) {
    if peersTime < limit { peers = [] }
    names.remove { $1 < limit }
    for nodes in [\Self.servers, \.strangers, \.strangeWorkers] { self[keyPath: nodes].remove { $1 < limit } }
  }
}
