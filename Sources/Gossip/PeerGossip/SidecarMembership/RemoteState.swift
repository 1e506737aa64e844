package import GossipCore
internal import JoinMembership

/// The state that the program or a seed sends in a push/pull.
package struct RemoteState: Sendable {
  /// The whole state, as it has arrived.
  package let message: PushPull
  let isEncrypted: Bool
  /// The records of memberlist by name. It removes a member about 30 s after that has failed or left.
  let nodes: [String: NodeState]
  /// The members in Serf's list, which keeps such a member for a day; nil if the sender does not use Serf.
  let serfMembers: (times: [String: UInt64], left: Set<String>)?
  /// The time after which the state may be read again, from 1 to 30 s.
  let readInterval: Duration

  /// If the `last` state has the same records, both share their storage, and so compare as equal at once.
  package init(_ message: PushPull, isEncrypted: Bool, last: RemoteState? = nil) {
    var message: PushPull = message
    if let last, last.message.nodes == message.nodes {
      message.nodes = last.message.nodes
      nodes = last.nodes
    } else {
      nodes = Dictionary(message.nodes.map { ($0.name, $0) }) { first, _ in first }
    }
    self.message = message
    self.isEncrypted = isEncrypted
    serfMembers = message.serfMembers
    readInterval = message.readInterval
  }

  /// Returns whether the state has a live member with the name and the address of a record.
  func lists(_ record: NodeState) -> Bool {
    nodes[record.name].map { !$0.state.isDeadOrLeft && $0.address.hasSameEndpoint(as: record.address) } ?? false
  }

  /// Returns whether Serf lists the same members in another state, and the same ones as left.
  func hasSameNames(as other: RemoteState) -> Bool {
    serfMembers?.left == other.serfMembers?.left && serfMembers?.times.keys == other.serfMembers?.times.keys
  }

  /// Returns the tags of a member; none for an unknown name.
  func tags(of name: String) -> [String: String] { nodes[name].map { Member($0, in: self).tags } ?? [:] }

  /// Returns whether the node that has sent this state has left. Old versions of memberlist mark it as dead.
  func showsLeave(ofSender name: String) -> Bool {
    nodes[name]?.state.isDeadOrLeft ?? true
  }

  /// Returns the names that the sender may have, the most likely first.
  ///
  /// - Parameters:
  ///   - address: the address at which the state was read. Behind a NAT, the sender lists itself at another one.
  ///   - guess: a name that is likely for another reason.
  func possibleSenders(at address: PeerAddress, guess: String?) -> [String] {
    func rank(_ node: NodeState) -> Int {
      if node.address.hasSameEndpoint(as: address) { return node.state.isDeadOrLeft ? 1 : 0 }
      if node.name == guess { return 2 }
      return node.address.address == address.address ? 3 : 4
    }
    // A node that has left removes its own record after some time.
    let removed: [(Int, String)] = (serfMembers?.left ?? []).filter { nodes[$0] == nil }.map { (5, $0) }
    return (nodes.values.map { (rank($0), $0.name) } + removed).sorted(by: <).map(\.1)
  }
}
