internal import HashTreeCollections
internal import JoinMembership
internal import JoinPrimitives

/// The state of a node in the failure detector, with its number on the wire.
package enum PeerState: UInt8, Sendable {
  case alive = 0
  /// Has not answered a probe, and can still refute that it is dead.
  case suspect = 1
  /// Has not refuted in time.
  case dead = 2
  /// Has announced that it leaves.
  case left = 3

  package var isDeadOrLeft: Bool { self == .dead || self == .left }
}

/// This node or another one, as the failure detector knows it.
struct Peer: Sendable {
  let name: String
  var address: PeerAddress
  /// The encoded tags.
  var meta: [UInt8]
  var versions: ProtocolVersions
  /// A number that only the node itself increases. The message with the highest one counts.
  var incarnation: UInt32
  var state: PeerState
  /// When it entered this state.
  var since: GossipInstant

  /// Makes the next message about this node newer than the earlier ones.
  mutating func advanceIncarnation() {
    if incarnation < .max { incarnation += 1 }
  }

  /// The record for a push/pull.
  var record: NodeState {
    NodeState(name: name, address: address, meta: meta, incarnation: incarnation, state: state, versions: versions)
  }

  var alive: Alive {
    Alive(incarnation: incarnation, node: name, address: address, meta: meta, versions: versions)
  }
}

extension Member {
  /// Creates a live member.
  init(_ peer: Peer) {
    self.init(
      name: peer.name, address: peer.address.address, port: peer.address.port, tags: MemberTags.decode(peer.meta))
  }
}

/// The nodes that the failure detector knows, and the order in which it probes them.
struct PeerTable: Sendable {
  /// This node.
  var local: Peer
  /// The other nodes by name. Copies of a tree share memory, so that simulations can have thousands of nodes. There,
  /// the tree also contains this node.
  private var peers: TreeDictionary<String, Peer>
  /// The names of the other nodes in random order. All loops use this order, so that they are repeatable.
  private var probeOrder: [String]
  private var position = 0

  init(local: Peer, others: TreeDictionary<String, Peer> = [:], probeOrder: [String] = []) {
    self.local = local
    peers = others
    self.probeOrder = probeOrder
  }

  subscript(name: String) -> Peer? { name == local.name ? local : peers[name] }

  func isAliveOrSuspect(_ name: String) -> Bool { self[name].map { !$0.state.isDeadOrLeft } ?? false }

  /// The number of known nodes, including this one and dead ones.
  var count: Int { probeOrder.count + 1 }

  var others: [Peer] { probeOrder.compactMap { peers[$0] } }

  /// All nodes, this one first.
  var all: [Peer] { [local] + others }

  /// Changes another node, if it is known.
  mutating func update(_ name: String, _ change: (inout Peer) -> Void) {
    guard var peer = peers[name] else { return }
    change(&peer)
    peers[name] = peer
  }

  /// Adds another node at a random position.
  mutating func insert(_ peer: Peer, random: inout SeededGenerator) {
    peers[peer.name] = peer
    probeOrder.insert(peer.name, at: random.index(below: probeOrder.count + 1))
  }

  /// Returns the next alive or suspect node. Before each round it removes expired nodes and shuffles the others.
  mutating func nextToProbe(random: inout SeededGenerator, isExpired: (Peer) -> Bool) -> Peer? {
    for _ in 0...probeOrder.count {
      if position >= probeOrder.count {
        for peer in others where isExpired(peer) { peers[peer.name] = nil }
        probeOrder.removeAll { peers[$0] == nil }
        probeOrder.shuffle(using: &random)
        position = 0
        if probeOrder.isEmpty { return nil }
      }
      defer { position += 1 }
      if let peer = peers[probeOrder[position]], !peer.state.isDeadOrLeft { return peer }
    }
    return nil
  }

  /// Returns up to `count` random other nodes that match.
  func sample(_ count: Int, random: inout SeededGenerator, where matches: (Peer) -> Bool) -> [Peer] {
    var picked: [Peer] = []
    var seen: Set<Int> = []
    func check(_ index: Int) {
      if seen.insert(index).inserted, let peer = peers[probeOrder[index]], matches(peer) { picked.append(peer) }
    }
    // Random picks are fast if most nodes match. If they do not find enough, the second loop checks all nodes.
    for _ in 0..<min(probeOrder.count, count * 3) where picked.count < count {
      check(random.index(below: probeOrder.count))
    }
    guard picked.count < count, !probeOrder.isEmpty else { return picked }
    let start = random.index(below: probeOrder.count)
    for step in 0..<probeOrder.count where picked.count < count { check((start + step) % probeOrder.count) }
    return picked
  }
}

extension SeededGenerator {
  /// Returns a number in `0..<count`; `count` must be at least 1.
  mutating func index(below count: Int) -> Int { Int(fraction() * Double(count)) }
}
