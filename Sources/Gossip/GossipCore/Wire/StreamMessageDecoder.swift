internal import JoinPrimitives

/// Decodes the message of a stream from bytes that arrive in pieces.
///
/// It checks each length before it allocates memory. After the message or an error, it ignores further bytes.
package struct StreamMessageDecoder: Sendable {
  private enum Stage {
    case type
    case body(MessageType)
    case user(length: Int)
    case nodes(PushPull.Header)
    case done
  }

  private static let nodeKeys: [[UInt8]] = NodeState.arrayOrder.map { Array($0.utf8) }

  private var stage = Stage.type
  private var stream = MessagePackStream(limits: WireLimits.body)
  private var received = 0
  /// The nodes of a push/pull so far. They are not part of `stage`, which would copy them for every piece.
  private(set) var nodes: [NodeState] = []
  private var malformedNodes = 0
  /// The size of the message after decompression; 0 if it was not compressed.
  package private(set) var decompressedSize = 0
  /// Whether the bytes come from a compressed message, which cannot contain another one.
  private let isDecompressed: Bool
  private let limit: Int

  /// Creates a decoder for one message. `limit` replaces its usual maximum size, before and after decompression.
  package init(limit: Int? = nil) { self.init(limit: limit ?? WireLimits.stream, isDecompressed: false) }

  private init(limit: Int, isDecompressed: Bool) {
    self.limit = limit
    self.isDecompressed = isDecompressed
  }

  /// Adds bytes. Returns the message when it is complete.
  ///
  /// - Parameter decompressionLimit: the maximum size after decompression.
  package mutating func append(_ bytes: [UInt8], decompressionLimit: Int = .max) throws(WireError) -> StreamMessage? {
    if case .done = stage { return nil }
    do throws(WireError) {
      received += bytes.count
      guard received <= limit else { throw WireError.tooLong(limit: limit) }
      stream.append(bytes)
      return try continueReading(decompressionLimit: decompressionLimit)
    } catch {
      stage = .done
      throw error
    }
  }

  private mutating func continueReading(decompressionLimit: Int) throws(WireError) -> StreamMessage? {
    while true {
      switch stage {
      case .type:
        guard let byte = stream.take(1)?.first else { return nil }
        guard let type = MessageType(rawValue: byte) else { throw .unexpectedType(byte) }
        if type == .compressed, isDecompressed { throw .tooDeep }
        stage = .body(type)
      case .body(let type):
        guard let value = try next() else { return nil }
        if let message = try read(type, value, decompressionLimit: decompressionLimit) { return end(message) }
      case .user(let length):
        guard let message = stream.take(length) else { return nil }
        return end(.user(message))
      case .nodes(let header):
        while nodes.count + malformedNodes < header.nodeCount {
          guard let value = try next(keys: Self.nodeKeys) else { return nil }
          // An invalid entry does not affect the others.
          if let node = try? NodeState(value) { nodes.append(node) } else { malformedNodes += 1 }
        }
        guard let userState = stream.take(header.userStateLength) else { return nil }
        return end(
          .pushPull(
            PushPull(
              isJoin: header.isJoin, nodes: nodes, malformedNodes: malformedNodes, userState: userState,
              origin: header.origin)))
      case .done: return nil
      }
    }
  }

  /// Reads the first object of a message. Returns nil if the message continues after it.
  private mutating func read(
    _ type: MessageType, _ value: MessagePackValue, decompressionLimit: Int
  ) throws(WireError) -> StreamMessage? {
    switch type {
    case .ping: return .ping(try Ping(value))
    case .ack: return .ack(try Ack(value))
    case .error: return .error(try WireFields(value, arrayOrder: ["Error"]).string("Error", limit: 4096))
    case .user:
      let length = try WireFields(value, arrayOrder: ["UserMsgLen"]).number("UserMsgLen", Int.self)
      guard length >= 0 else { throw .badField("UserMsgLen") }
      guard length <= WireLimits.userState else { throw .tooLong(limit: WireLimits.userState) }
      stage = .user(length: length)
    case .pushPull: stage = .nodes(try PushPull.Header(value))
    case .compressed:
      let bytes = try CompressedMessage(value).decompressed(limit: min(limit, decompressionLimit))
      decompressedSize = bytes.count
      var decoder = StreamMessageDecoder(limit: limit, isDecompressed: true)
      guard let message = try decoder.append(bytes) else { throw .truncated }
      return message
    default: throw .unexpectedType(type.rawValue)
    }
    return nil
  }

  private mutating func next(keys: [[UInt8]]? = nil) throws(WireError) -> MessagePackValue? {
    do throws(MessagePackError) { return try stream.next(keys: keys) } catch { throw .messagePack(error) }
  }

  private mutating func end(_ message: StreamMessage) -> StreamMessage {
    stage = .done
    nodes = []
    return message
  }
}
