internal import JoinPrimitives

/// The message that one side of a stream sends, without encryption and label. Each side sends only one.
package enum StreamMessage: Sendable, Hashable {
  /// A ping, for example to a node that has not answered a packet.
  case ping(Ping)
  /// The answer to a ping.
  case ack(Ack)
  /// The full state of a node.
  case pushPull(PushPull)
  /// An encoded `SerfMessage`.
  case user([UInt8])
  /// The reason why the sender has rejected the message of the other side.
  case error(String)

  /// Encodes the message. With `isCompressed`, it is compressed if that makes it shorter.
  package func encoded(isCompressed: Bool = false) -> [UInt8] {
    let bytes: [UInt8] =
      switch self {
      case .ping(let ping): ping.encoded(MessageType.ping.rawValue)
      case .ack(let ack): ack.encoded(MessageType.ack.rawValue)
      case .pushPull(let state): state.encoded
      case .user(let message):
        [MessageType.user.rawValue] + MessagePackValue.fields(["UserMsgLen": .integer(message.count)]).encoded + message
      case .error(let text):
        [MessageType.error.rawValue] + MessagePackValue.fields(["Error": .string(text)]).encoded
      }
    return isCompressed ? CompressedMessage.compress(bytes) : bytes
  }

  /// Decodes the message at the start of `bytes`; nil if it is incomplete.
  package static func decode(_ bytes: [UInt8]) throws(WireError) -> StreamMessage? {
    var decoder = StreamMessageDecoder()
    return try decoder.append(bytes)
  }
}
