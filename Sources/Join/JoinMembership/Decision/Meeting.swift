/// A request to ping some nodes by name, because a join decision depends on whether they answer.
///
/// The request is thrown as an error so that a rule can make it from any nested call, but it is not a failure. The
/// caller pings the nodes, and then asks for the decision again with the results.
package struct RollCall: Error, Sendable {
  /// The maximum number of ping results to collect in one exchange. Without a limit, a seed that lists new servers each
  /// time could keep the exchange going forever.
  package static let answerLimit: Int = 256
  package static let tooMany: DialResult = .failed(
    .general("the servers of the seed keep changing", remedy: "see its log"))

  package let nodes: [KnownNode]
}

/// The result of pinging a node by name.
package enum PingResult: Sendable {
  case answered
  /// A node with another name answers at the node's address.
  case stopped
  /// Any failure, including a refused connection. The node may be restarting, or run behind a firewall.
  case silent
}

/// The inputs of a join decision: the views of this node and of a seed, at the point when the seed's state has been
/// read but this node's state has not been sent.
struct Meeting {
  /// The maximum number of servers that a single check pings, for each side and group of servers.
  static let pingLimit: Int = 8

  let own: ClusterView
  let seed: ClusterView
  let terms: JoinTerms
  let answers: [KnownNode: PingResult]
  /// Whether to guess missing ping results instead of throwing `RollCall`. The guess is that only the remembered
  /// servers of other clusters answer, which is the most favorable case for joining the seed.
  var assumesSilence: Bool = false

  /// The groups of servers to which the seed may belong. This node's own group comes first.
  var groups: [RaftGroup] {
    var groups = Set(seed.servers.keys).union([seed.group].compactMap(\.self))
    if groups.isEmpty { groups = Set(own.servers.keys).union(terms.memory.servers.all.compactMap(\.group)) }
    return groups.filter { $0 == own.group } + groups.filter { $0 != own.group }.sorted()
  }

  /// Whether this node has, or has had, other members.
  var remembersMembers: Bool { terms.memory.names.times.keys.contains { $0 != own.node?.name } }

  /// Returns the nodes that answer pings. Throws `RollCall` if some of the nodes must be pinged first.
  func answering(_ nodes: some Collection<KnownNode>) throws(RollCall) -> [KnownNode] {
    let present: [KnownNode] = [own.node, seed.node].compactMap { $0.map(KnownNode.init) }
    let unasked: Set<KnownNode> = Set(nodes.filter { answers[$0] == nil }).subtracting(present)
    guard unasked.isEmpty || assumesSilence else { throw RollCall(nodes: unasked.sorted()) }
    return nodes.filter { node in
      unasked.contains(node) ? terms.memory.strangers.contains(node) : answers[node, default: .answered] == .answered
    }
  }

  /// Returns the servers, except those that have both failed and vanished from a list of running machines. These need
  /// no ping, which would only wait for its timeout.
  func withoutTerminated(_ servers: [KnownNode]) -> [KnownNode] {
    servers.filter { own.lists($0) || !terms.stoppedServers.contains($0) }
  }

  /// Returns the servers for which there is no evidence that they have stopped. Throws `RollCall` if some of them must
  /// be pinged first.
  func possiblyRunning(_ servers: [KnownNode]) throws(RollCall) -> [KnownNode] {
    let candidates = withoutTerminated(servers)
    _ = try answering(candidates)
    return candidates.filter { answers[$0] != .stopped }
  }

  /// Returns whether the seed lists `node`. A member with the same name at another address counts as `node`, unless
  /// that member answers there and so is a different node.
  func seedLists(_ node: KnownNode?) throws(RollCall) -> Bool {
    guard let node, seed.names.contains(node.name) else { return false }
    guard let namesake = seed.live[node.name], namesake.endpoint != node.endpoint else { return true }
    return try answering([KnownNode(namesake)]).isEmpty
  }

  /// Returns whether the seed can be the node called `name`. If the seed's own name is unknown, it is enough that the
  /// seed lists a live member with that name.
  func isSeed(named name: String) -> Bool { seed.live[name] != nil && seed.node?.name ?? name == name }
}
