internal import JoinPrimitives

/// The message that a node is leaving. An operator can also send it for a failed node, with force-leave.
struct LeaveIntent: Sendable, Hashable {
  var time: UInt64
  var node: String
  /// Whether the receivers also remove the node from their lists of members.
  var prune = false
}

extension LeaveIntent: WireMessage {
  static let arrayOrder = ["LTime", "Node", "Prune"]

  init(_ fields: WireFields) throws(WireError) {
    time = try fields.number("LTime")
    node = try fields.string("Node")
    prune = try fields.bool("Prune")
  }

  var body: MessagePackValue {
    .fields(["LTime": .unsigned(time), "Node": .string(node), "Prune": .bool(prune)])
  }
}

/// The message that a node has joined. It cancels an older intent to leave.
struct JoinIntent: Sendable, Hashable {
  var time: UInt64
  var node: String
}

extension JoinIntent: WireMessage {
  static let arrayOrder = ["LTime", "Node"]

  init(_ fields: WireFields) throws(WireError) {
    time = try fields.number("LTime")
    node = try fields.string("Node")
  }

  var body: MessagePackValue { .fields(["LTime": .unsigned(time), "Node": .string(node)]) }
}

/// Intents that have arrived before the alive message of their node.
struct IntentBuffer: Sendable {
  enum Kind: Sendable { case join, leave }

  struct Intent: Sendable {
    let kind: Kind
    let time: UInt64
    let receivedAt: GossipInstant
  }

  private var intents: [String: Intent] = [:]
  private let limit: Int

  init(limit: Int) { self.limit = limit }

  /// Stores an intent. Returns false if it is not new, or has no room. A leave intent may replace the oldest join
  /// intent, since the states of other members bring many join intents about nodes that failed long ago.
  mutating func insert(_ kind: Kind, _ time: UInt64, of name: String, now: GossipInstant) -> Bool {
    if let known = intents[name], known.time >= time { return false }
    if intents[name] == nil, intents.count >= limit {
      guard kind == .leave else { return false }
      let oldestJoin = intents.lazy.filter { $0.value.kind == .join }.min {
        ($0.value.receivedAt, $0.key) < ($1.value.receivedAt, $1.key)
      }
      guard let oldestJoin else { return false }
      intents[oldestJoin.key] = nil
    }
    intents[name] = Intent(kind: kind, time: time, receivedAt: now)
    return true
  }

  mutating func remove(_ name: String) -> Intent? { intents.removeValue(forKey: name) }

  mutating func expire(before instant: GossipInstant) {
    intents = intents.filter { $0.value.receivedAt >= instant }
  }
}
