import JoinPrimitives

/// The nodes that must be pinged, by name, before a decision is possible.
///
/// It is thrown, so that a rule can ask for pings at any depth, but it is no failure. The caller pings the nodes, and
/// asks for the decision again with their answers.
package struct RollCall: Error, Sendable {
  /// The number of answers after which an exchange gives up, since a seed could list new servers each time.
  package static let answerLimit: Int = 256
  package static let tooMany: SeedOutcome.Result = .failed(reason: "the servers of the seed keep changing; see its log")

  package let nodes: [KnownNode]
}

/// This node and a seed, after the seed's state was read and before anything is sent to it.
struct Meeting {
  /// The most servers of one side and group that are pinged for one question.
  static let pingLimit: Int = 8

  let own: ClusterView
  let seed: ClusterView
  let terms: JoinTerms
  /// Whether the nodes that were pinged have answered.
  let answers: [KnownNode: Bool]
  /// Whether the others are not pinged. Then all but strangers count as silent, which is the best case for the seed.
  var assumesSilence: Bool = false

  /// The groups of servers to which the seed may belong, with that of this node first.
  var groups: [RaftGroup] {
    var groups = Set(seed.servers.keys).union([seed.group].compactMap(\.self))
    if groups.isEmpty { groups = Set(own.servers.keys).union(terms.memory.servers.all.compactMap(\.group)) }
    return groups.filter { $0 == own.group } + groups.filter { $0 != own.group }.sorted()
  }

  /// Whether this node has, or has had, other members.
  var remembersMembers: Bool { terms.memory.names.times.keys.contains { $0 != own.node?.name } }

  /// Returns those of the nodes that answer.
  func answering(_ nodes: some Collection<KnownNode>) throws(RollCall) -> [KnownNode] {
    let present: [KnownNode] = [own.node, seed.node].compactMap { $0.map(KnownNode.init) }
    let unasked: Set<KnownNode> = Set(nodes.filter { answers[$0] == nil }).subtracting(present)
    guard unasked.isEmpty || assumesSilence else { throw RollCall(nodes: unasked.sorted()) }
    return nodes.filter { unasked.contains($0) ? terms.memory.strangers.contains($0) : answers[$0] != false }
  }

  /// Returns whether the seed's side has the name of a node, and that name answers at no other address.
  func seedLists(_ node: KnownNode?) throws(RollCall) -> Bool {
    guard let node, seed.names.contains(node.name) else { return false }
    guard let namesake = seed.live[node.name], namesake.endpoint != node.endpoint else { return true }
    return try answering([KnownNode(namesake)]).isEmpty
  }

  /// Returns whether the seed may have this name.
  func isSeed(named name: String) -> Bool { seed.live[name] != nil && seed.node?.name ?? name == name }
}
