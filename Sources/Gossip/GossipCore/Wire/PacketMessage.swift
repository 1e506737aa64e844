internal import JoinPrimitives

/// The first byte of a memberlist message.
enum MessageType: UInt8 {
  case ping = 0
  case indirectPing = 1
  case ack = 2
  case suspect = 3
  case alive = 4
  case dead = 5
  case pushPull = 6
  case compound = 7
  case user = 8
  case compressed = 9
  case encrypted = 10
  case nack = 11
  case checksummed = 12
  case error = 13
}

/// A message in a packet.
enum PacketMessage: Sendable, Hashable {
  case ping(Ping)
  case indirectPing(IndirectPing)
  case ack(Ack)
  case nack(Nack)
  case suspect(Accusation)
  case alive(Alive)
  case dead(Accusation)
  /// An encoded `SerfMessage`.
  case user([UInt8])

  /// Whether the message belongs to a probe.
  var isProbe: Bool {
    switch self {
    case .ping, .indirectPing, .ack, .nack: true
    case .suspect, .alive, .dead, .user: false
    }
  }

  var encoded: [UInt8] {
    switch self {
    case .ping(let ping): ping.encoded(MessageType.ping.rawValue)
    case .indirectPing(let ping): ping.encoded(MessageType.indirectPing.rawValue)
    case .ack(let ack): ack.encoded(MessageType.ack.rawValue)
    case .nack(let nack): nack.encoded(MessageType.nack.rawValue)
    case .suspect(let accusation): accusation.encoded(MessageType.suspect.rawValue)
    case .alive(let alive): alive.encoded(MessageType.alive.rawValue)
    case .dead(let accusation): accusation.encoded(MessageType.dead.rawValue)
    case .user(let message): [MessageType.user.rawValue] + message
    }
  }
}

// MARK: - Probes

/// A ping. A live node answers it with an ack.
package struct Ping: Sendable, Hashable {
  /// The number that the ack repeats.
  var sequence: UInt32
  /// The name of the node that is to answer. If it is empty, any node answers.
  var node: String
  /// The address for the ack. Old versions of memberlist omit it.
  var source: PeerAddress?
  var sourceName = ""
}

extension Ping {
  /// Creates a ping for a stream, which needs no address for the ack.
  package init(to name: String, sequence: UInt32) {
    self.init(sequence: sequence, node: name)
  }
}

extension Ping: WireMessage {
  static let arrayOrder = ["SeqNo", "Node", "SourceAddr", "SourcePort", "SourceNode"]

  init(_ fields: WireFields) throws(WireError) {
    sequence = try fields.number("SeqNo")
    node = try fields.string("Node")
    source = try fields.optionalAddress("SourceAddr", port: "SourcePort")
    sourceName = try fields.string("SourceNode")
  }

  var body: MessagePackValue {
    .fields([
      "Node": .string(node), "SeqNo": .unsigned(UInt64(sequence)), "SourceAddr": source.map { .raw($0.bytes) },
      "SourceNode": sourceName.isEmpty ? nil : .string(sourceName),
      "SourcePort": source.map { .unsigned(UInt64($0.port)) },
    ])
  }
}

/// A request to ping another node, and to pass on its ack.
struct IndirectPing: Sendable, Hashable {
  var sequence: UInt32
  var target: PeerAddress
  var node: String
  /// Whether to send a nack if the target does not answer in time.
  var requestsNack: Bool
  var source: PeerAddress?
  var sourceName: String
}

extension IndirectPing: WireMessage {
  static let arrayOrder = ["SeqNo", "Target", "Port", "Node", "Nack", "SourceAddr", "SourcePort", "SourceNode"]

  init(_ fields: WireFields) throws(WireError) {
    sequence = try fields.number("SeqNo")
    target = try fields.address("Target", port: "Port")
    node = try fields.string("Node")
    requestsNack = try fields.bool("Nack")
    source = try fields.optionalAddress("SourceAddr", port: "SourcePort")
    sourceName = try fields.string("SourceNode")
  }

  var body: MessagePackValue {
    .fields([
      "Nack": .bool(requestsNack), "Node": .string(node), "Port": .unsigned(UInt64(target.port)),
      "SeqNo": .unsigned(UInt64(sequence)), "SourceAddr": source.map { .raw($0.bytes) },
      "SourceNode": sourceName.isEmpty ? nil : .string(sourceName),
      "SourcePort": source.map { .unsigned(UInt64($0.port)) }, "Target": .raw(target.bytes),
    ])
  }
}

/// The answer to a ping.
package struct Ack: Sendable, Hashable {
  /// The number of the ping.
  package var sequence: UInt32
  /// The encoded network coordinate of the node, or empty.
  var payload: [UInt8] = []
}

extension Ack: WireMessage {
  static let arrayOrder = ["SeqNo", "Payload"]

  init(_ fields: WireFields) throws(WireError) {
    sequence = try fields.number("SeqNo")
    payload = try fields.bytes("Payload")
  }

  var body: MessagePackValue {
    .fields(["Payload": .bytesOrNull(payload), "SeqNo": .unsigned(UInt64(sequence))])
  }
}

/// The answer to an indirect ping whose target does not answer in time.
struct Nack: Sendable, Hashable {
  var sequence: UInt32
}

extension Nack: WireMessage {
  static let arrayOrder = ["SeqNo"]

  init(_ fields: WireFields) throws(WireError) { sequence = try fields.number("SeqNo") }

  var body: MessagePackValue { .fields(["SeqNo": .unsigned(UInt64(sequence))]) }
}

// MARK: - States of nodes

/// The message that a node is alive, with its address and tags.
struct Alive: Sendable, Hashable {
  var incarnation: UInt32
  var node: String
  var address: PeerAddress
  /// The encoded tags.
  var meta: [UInt8]
  var versions: ProtocolVersions
}

extension Alive: WireMessage {
  static let arrayOrder = ["Incarnation", "Node", "Addr", "Port", "Meta", "Vsn"]

  init(_ fields: WireFields) throws(WireError) {
    incarnation = try fields.number("Incarnation")
    node = try fields.string("Node")
    address = try fields.address("Addr", port: "Port")
    meta = try fields.bytes("Meta")
    guard meta.count <= WireLimits.meta else { throw .badField("Meta") }
    versions = ProtocolVersions(wire: try fields.bytes("Vsn"))
  }

  var body: MessagePackValue {
    .fields([
      "Addr": .raw(address.bytes), "Incarnation": .unsigned(UInt64(incarnation)), "Meta": .raw(meta),
      "Node": .string(node), "Port": .unsigned(UInt64(address.port)), "Vsn": .raw(versions.wire),
    ])
  }
}

/// The message that a node is suspect or dead. If the node itself sends it, it has left.
struct Accusation: Sendable, Hashable {
  var incarnation: UInt32
  var node: String
  /// The name of the node that reports this.
  var from: String
}

extension Accusation: WireMessage {
  static let arrayOrder = ["Incarnation", "Node", "From"]

  init(_ fields: WireFields) throws(WireError) {
    incarnation = try fields.number("Incarnation")
    node = try fields.string("Node")
    from = try fields.string("From")
  }

  var body: MessagePackValue {
    .fields(["From": .string(from), "Incarnation": .unsigned(UInt64(incarnation)), "Node": .string(node)])
  }
}
