package import JoinPrimitives

/// The reason why bytes are not a valid gossip message.
package enum WireError: Error, Sendable, Hashable, CustomStringConvertible {
  /// The bytes end too early.
  case truncated
  /// The message type is unknown, or not allowed here.
  case unexpectedType(UInt8)
  /// The body is not a MessagePack object within the limits.
  case messagePack(MessagePackError)
  /// A field has the wrong type, or its value is out of range.
  case badField(String)
  /// The checksum is wrong.
  case badChecksum
  /// The compressed bytes are invalid.
  case badCompression
  /// There are more bytes or nodes than allowed.
  case tooLong(limit: Int)
  /// A compound contains another one, or a message is compressed twice.
  case tooDeep

  /// The reason, for a log line.
  package var description: String {
    switch self {
    case .truncated: "the message is incomplete"
    case .unexpectedType(let type): "a message of type \(type) is not allowed here"
    case .messagePack(let error): error.description
    case .badField(let name): "the field \(name) has the wrong type or is out of range"
    case .badChecksum: "the checksum is wrong"
    case .badCompression: "the compressed bytes are invalid"
    case .tooLong(let limit): "the message exceeds the limit of \(limit)"
    case .tooDeep: "the message is compressed twice, or is a compound in a compound"
    }
  }
}

/// The limits for messages from other nodes.
enum WireLimits {
  /// Bytes of a node's name.
  static let name = 512
  /// Bytes of a node's encoded tags.
  static let meta = 512
  /// Bytes of a packet after decompression: the maximum size of a UDP packet.
  static let packet = 1 << 16
  /// Bytes of a stream message, before and after decompression. Memberlist has the same limit after decompression.
  static let stream = 40 << 20
  /// Bytes of Serf's part of a push/pull.
  static let userState = 20 << 20
  /// Nodes in a push/pull. A node stores at most half as many.
  static let nodes = 1 << 17

  /// The limits for one object in a packet or stream.
  static let body = MessagePackLimits(bytes: stream, depth: 8, values: 4096)
  /// The limits for Serf's part of a push/pull, which has a time for each member and the latest events.
  static let state = MessagePackLimits(bytes: userState, depth: 8, values: 1 << 20)
}
