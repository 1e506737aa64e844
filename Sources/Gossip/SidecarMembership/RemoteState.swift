internal import GossipCore
internal import JoinMembership

/// The members that the program or a seed lists in a push/pull.
struct RemoteState: Sendable {
  /// The bytes of a state that may be read per second. Both sides need less than 1 % of a core for that.
  private static let readRate: Double = 50_000

  /// The records of memberlist by name. It removes a member about 30 s after that has failed or left.
  let nodes: [String: NodeState]
  /// The names in Serf's list, which keeps such a member for a day; nil if the sender does not use Serf.
  let serfMembers: (all: Set<String>, left: Set<String>)?
  /// The time after which the state may be read again, from 1 to 30 s.
  let readInterval: Duration

  init(_ message: PushPull) {
    nodes = Dictionary(message.nodes.map { ($0.name, $0) }) { first, _ in first }
    serfMembers = message.serfMembers
    // The other fields of a record, with their names, have about 70 bytes.
    let size: Int = message.nodes.reduce(message.userState.count) { $0 + $1.name.utf8.count + $1.meta.count + 70 }
    readInterval = .seconds(min(max(Double(size) / Self.readRate, 1), 30))
  }

  /// Returns whether the state has a live member with the name and the address of a record.
  func lists(_ record: NodeState) -> Bool {
    nodes[record.name].map { !$0.state.isDeadOrLeft && $0.address.hasSameEndpoint(as: record.address) } ?? false
  }

  /// Returns the tags of a member; none for an unknown name.
  func tags(of name: String) -> [String: String] { nodes[name].map { Member($0, in: self).tags } ?? [:] }

  /// Returns the program that a member's tags show. These programs would accept each other as members.
  func product(of name: String) -> String? {
    let tags: [String: String] = tags(of: name)
    if DkronTags.markDkron(tags) { return "Dkron" }
    // A plain Serf agent may have any role, but has no tag for a version.
    return tags["vsn"] == nil ? nil : ["consul": "Consul", "node": "Consul", "nomad": "Nomad"][tags["role"] ?? ""]
  }

  /// Returns whether the node that has sent this state has left. Old versions of memberlist mark it as dead.
  func showsLeave(ofSender name: String) -> Bool {
    nodes[name]?.state.isDeadOrLeft ?? true
  }

  /// Returns the record from an earlier run of a node at the same address, if that outranks its current record.
  ///
  /// memberlist ignores the current record until the node has refuted the old one with a higher incarnation.
  func outdatedRecord(of current: NodeState) -> NodeState? {
    guard let old = nodes[current.name], old.address.bytes == current.address.bytes,
      old.address.port == current.address.port, old.incarnation >= current.incarnation, old != current
    else { return nil }
    return old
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

/// A name that keeps the program and a seed from accepting each other.
struct NameConflict: Error, Sendable, Equatable, CustomStringConvertible {
  private let name: String
  /// The address of the live member on one side.
  private let address: PeerAddress
  /// The address at which the other side lists the name.
  private let otherAddress: PeerAddress
  /// Whether both sides list a live member. If these meet, Serf's members vote, and the loser shuts down.
  let isBetweenLiveMembers: Bool

  /// Finds a name with two live addresses. Without one, finds one of `names` that only one side lists as live.
  init?(_ program: RemoteState, _ seed: RemoteState, names: [String]) {
    let duplicate: NodeState? = program.nodes.values.filter {
      !$0.state.isDeadOrLeft && seed.nodes[$0.name]?.state.isDeadOrLeft == false && !seed.lists($0)
    }.min { $0.name < $1.name }
    let former: String? = names.first { name in
      guard let one = program.nodes[name], let other = seed.nodes[name] else { return false }
      return one.state.isDeadOrLeft != other.state.isDeadOrLeft
    }
    guard let name = duplicate?.name ?? former, let one = program.nodes[name], let other = seed.nodes[name] else {
      return nil
    }
    self.name = name
    (address, otherAddress) = one.state.isDeadOrLeft ? (other.address, one.address) : (one.address, other.address)
    isBetweenLiveMembers = duplicate != nil
  }

  var description: String {
    if isBetweenLiveMembers {
      return "name conflict: the program lists '\(name)' at \(address), and the seed at \(otherAddress); give one of "
        + "them another name, or wait if one has replaced the other"
    }
    let cause: String =
      address == otherAddress
      ? "'\(name)' at \(address) is not accepted yet, because it is still listed as failed or left"
      : "name conflict: '\(name)' at \(address) is not accepted yet, because a member at \(otherAddress) had this name"
    return "\(cause); wait, since such a record is usually removed after 30 s"
  }
}
