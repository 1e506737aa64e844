internal import JoinPrimitives

/// A Serf message. Memberlist carries it in a message of type `user`, and `state` in a push/pull.
enum SerfMessage: Sendable, Hashable {
  case leave(LeaveIntent)
  case join(JoinIntent)
  case state(SerfState)
  case userEvent(UserEventMessage)
  case query(QueryMessage)
  case queryResponse(QueryResponse)
  case relay(Relay)

  /// The first byte of a message. Types 6 to 8 begin only the payload of a query or its response.
  enum Kind: UInt8 {
    case leave = 0
    case join = 1
    case state = 2
    case userEvent = 3
    case query = 4
    case queryResponse = 5
    case conflictResponse = 6
    case keyRequest = 7
    case keyResponse = 8
    case relay = 9
  }

  init(decoding bytes: [UInt8]) throws(WireError) {
    guard let first = bytes.first else { throw .truncated }
    switch Kind(rawValue: first) {
    case .leave: self = .leave(try LeaveIntent(wire: bytes))
    case .join: self = .join(try JoinIntent(wire: bytes))
    case .state: self = .state(try SerfState(wire: bytes, limits: WireLimits.state))
    case .userEvent: self = .userEvent(try UserEventMessage(wire: bytes))
    case .query: self = .query(try QueryMessage(wire: bytes))
    case .queryResponse: self = .queryResponse(try QueryResponse(wire: bytes))
    case .relay: self = .relay(try Relay(decoding: bytes))
    default: throw .unexpectedType(first)
    }
  }

  var encoded: [UInt8] {
    switch self {
    case .leave(let intent): intent.encoded(Kind.leave.rawValue)
    case .join(let intent): intent.encoded(Kind.join.rawValue)
    case .state(let state): state.encoded(Kind.state.rawValue)
    case .userEvent(let event): event.encoded(Kind.userEvent.rawValue)
    case .query(let query): query.encoded(Kind.query.rawValue)
    case .queryResponse(let response): response.encoded(Kind.queryResponse.rawValue)
    case .relay(let relay): relay.encoded
    }
  }
}

/// A user event, which applications send to all members.
struct UserEventMessage: Sendable, Hashable {
  var time: UInt64
  var name: String
  var payload: [UInt8]
  /// Whether a receiver may keep only the latest event with this name.
  var coalesce = false
}

extension UserEventMessage: WireMessage {
  static let arrayOrder = ["LTime", "Name", "Payload", "CC"]

  init(_ fields: WireFields) throws(WireError) {
    time = try fields.number("LTime")
    name = try fields.string("Name")
    payload = try fields.bytes("Payload")
    coalesce = try fields.bool("CC")
  }

  var body: MessagePackValue {
    .fields([
      "CC": .bool(coalesce), "LTime": .unsigned(time), "Name": .string(name), "Payload": .bytesOrNull(payload),
    ])
  }
}

/// A Serf message that a member forwards to its destination.
struct Relay: Sendable, Hashable {
  var destination: PeerAddress
  var destinationName: String
  /// The message, with its type byte.
  var message: [UInt8]
}

extension Relay {
  init(decoding bytes: [UInt8]) throws(WireError) {
    let header: MessagePackValue
    do throws(MessagePackError) {
      var reader = MessagePackReader(bytes, offset: 1, limits: WireLimits.body)
      header = try reader.read()
      message = Array(bytes[reader.offset...])
    } catch {
      throw .messagePack(error)
    }
    let fields = try WireFields(header, arrayOrder: ["DestAddr", "DestName"])
    let address = try WireFields(fields["DestAddr"] ?? .null, arrayOrder: ["IP", "Port", "Zone"])
    destination = try address.address("IP", port: "Port")
    destinationName = try fields.string("DestName")
    guard !message.isEmpty else { throw .truncated }
  }

  var encoded: [UInt8] {
    let address = MessagePackValue.fields([
      "IP": .raw(destination.bytes), "Port": .unsigned(UInt64(destination.port)), "Zone": .string(""),
    ])
    let header = MessagePackValue.fields(["DestAddr": address, "DestName": .string(destinationName)])
    return [SerfMessage.Kind.relay.rawValue] + header.encoded + message
  }
}
