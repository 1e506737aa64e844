internal import HashTreeCollections
package import JoinPrimitives

extension GossipNode {
  /// Creates the nodes of a cluster in which all know each other. Simulations and benchmarks start with it.
  package static func cluster(
    _ configurations: [GossipConfiguration], random: inout SeededGenerator, now: GossipInstant
  ) -> [GossipNode] {
    var nodes = configurations.map { GossipNode(configuration: $0, seed: random.next(), now: now) }
    let names = nodes.map(\.configuration.name)
    // Copies of these trees share their memory.
    let peers = TreeDictionary(uniqueKeysWithValues: nodes.map { ($0.configuration.name, $0.peers.local) })
    let records = peers.mapValues { MemberRecord($0) }
    for index in nodes.indices {
      let others = (names[..<index] + names[(index + 1)...]).shuffled(using: &random)
      nodes[index].peers = PeerTable(local: nodes[index].peers.local, others: peers, probeOrder: others)
      nodes[index].roster = MemberTable(local: nodes[index].peers.local, records: records)
      // The others already know this node, so it does not announce itself.
      nodes[index].broadcasts = BroadcastQueues()
    }
    return nodes
  }

  /// Returns the incarnation of a member; nil if the failure detector does not know it.
  package func incarnation(of name: String) -> UInt32? { peers[name]?.incarnation }
}
