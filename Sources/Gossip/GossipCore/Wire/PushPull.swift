internal import JoinPrimitives

/// The full state that two nodes exchange over a stream.
package struct PushPull: Sendable, Hashable {
  /// Whether the sender is joining the cluster.
  var isJoin: Bool
  /// All nodes that the sender knows.
  package var nodes: [NodeState] = []
  /// The number of further nodes, whose entries are invalid.
  var malformedNodes = 0
  /// The part that belongs to the program, such as an encoded `SerfState`; may be empty.
  package var userState: [UInt8] = []
  /// A random number. A node that receives its own has connected to itself. Other implementations ignore it.
  var origin: UInt64 = 0

  var encoded: [UInt8] {
    let header = Header(nodeCount: nodes.count, userStateLength: userState.count, isJoin: isJoin, origin: origin)
    var bytes = header.encoded(MessageType.pushPull.rawValue)
    for node in nodes { node.body.encode(into: &bytes) }
    return bytes + userState
  }

  /// The first object of the message. The nodes and the user state follow.
  struct Header: Sendable, Hashable {
    var nodeCount: Int
    var userStateLength: Int
    var isJoin: Bool
    var origin: UInt64 = 0
  }
}

extension PushPull {
  /// An empty state, which only asks for the state of the receiver.
  package static let empty: PushPull = .init(isJoin: false)

  /// Returns a state from which the receiver learns of a member that has left. Only a live node can leave.
  package static func leave(of record: NodeState) -> PushPull {
    var (alive, left) = (record, record)
    (alive.state, left.state) = (.alive, .left)
    return PushPull(isJoin: false, nodes: [alive, left])
  }

  /// The message with which the node that has this state would join another one.
  package var asJoin: PushPull { PushPull(isJoin: true, nodes: nodes, userState: userState) }

  /// All members in Serf's part with the times of their latest intents, and those that have left; nil if the sender
  /// does not use Serf.
  package var serfMembers: (times: [String: UInt64], left: Set<String>)? {
    serfState.map { ($0.statusTimes, Set($0.leftMembers)) }
  }

  /// Returns a join intent that is newer than all intents that the sender has seen; nil if it does not use Serf.
  package func joinIntent(of name: String) -> StreamMessage? {
    serfState.map { .user(SerfMessage.join(JoinIntent(time: $0.time, node: name)).encoded) }
  }

  /// Returns intents that mark failed members as left; none if the sender does not use Serf.
  package func leaveIntents(of names: [String], prune: Bool = false) -> [StreamMessage] {
    guard let state = serfState else { return [] }
    return names.map { name in
      // The time of a leave that Serf has learned from another state can be as high as its clock.
      let time: UInt64 = max(state.time, min(state.statusTimes[name] ?? 0, .max - 1) + 1)
      return .user(SerfMessage.leave(LeaveIntent(time: time, node: name, prune: prune)).encoded)
    }
  }

  /// The names of the user events that the sender passes on, and whether its clock shows that its cluster has had
  /// others. A node does not store the events that it ignores, but other members may still pass them on.
  package var userEvents: (names: [String], isIncomplete: Bool) {
    guard let state = serfState else { return ([], false) }
    // The clock starts at 1, and is one ahead of the last event.
    let expected = min(max(state.eventTime, 1) - 1, UInt64(GossipLimits.ring))
    return (state.events.flatMap(\.events).map(\.name), state.events.count < expected)
  }

  private var serfState: SerfState? {
    if case .state(let state)? = try? SerfMessage(decoding: userState) { state } else { nil }
  }
}

extension PushPull.Header: WireMessage {
  static let arrayOrder = ["Nodes", "UserStateLen", "Join", "Origin"]

  init(_ fields: WireFields) throws(WireError) {
    nodeCount = try fields.number("Nodes")
    userStateLength = try fields.number("UserStateLen")
    isJoin = try fields.bool("Join")
    origin = try fields.number("Origin")
    guard nodeCount >= 0 else { throw .badField("Nodes") }
    guard userStateLength >= 0 else { throw .badField("UserStateLen") }
    guard nodeCount <= WireLimits.nodes else { throw .tooLong(limit: WireLimits.nodes) }
    guard userStateLength <= WireLimits.userState else { throw .tooLong(limit: WireLimits.userState) }
  }

  var body: MessagePackValue {
    .fields([
      "Join": .bool(isJoin), "Nodes": .integer(nodeCount),
      "Origin": origin == 0 ? nil : .unsigned(origin), "UserStateLen": .integer(userStateLength),
    ])
  }
}

/// A node in a push/pull, in the state that the sender has recorded.
package struct NodeState: Sendable, Hashable {
  package var name: String
  package var address: PeerAddress
  /// The encoded tags.
  package var meta: [UInt8]
  package var incarnation: UInt32
  package var state: PeerState
  package var versions: ProtocolVersions
}

extension NodeState: WireMessage {
  static let arrayOrder = ["Name", "Addr", "Port", "Meta", "Incarnation", "State", "Vsn"]

  init(_ fields: WireFields) throws(WireError) {
    name = try fields.string("Name")
    address = try fields.address("Addr", port: "Port")
    meta = try fields.bytes("Meta")
    guard meta.count <= WireLimits.meta else { throw .badField("Meta") }
    incarnation = try fields.number("Incarnation")
    guard let state = PeerState(rawValue: try fields.number("State")) else { throw .badField("State") }
    self.state = state
    versions = ProtocolVersions(wire: try fields.bytes("Vsn"))
  }

  var body: MessagePackValue {
    .fields([
      "Addr": .raw(address.bytes), "Incarnation": .unsigned(UInt64(incarnation)), "Meta": .raw(meta),
      "Name": .string(name), "Port": .unsigned(UInt64(address.port)), "State": .unsigned(UInt64(state.rawValue)),
      "Vsn": .raw(versions.wire),
    ])
  }
}
