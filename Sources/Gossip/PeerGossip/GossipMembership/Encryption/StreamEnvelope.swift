internal import GossipCore
internal import JoinPrimitives

/// The label and encryption of a message on a stream. An encrypted message comes in a frame with its length.
///
/// Only the side that connects sends the label, but both sides authenticate it when they encrypt.
struct StreamEnvelope: Sendable {
  /// The first byte of an encrypted frame, as in memberlist.
  static let messageType: UInt8 = 10
  /// The size of a frame's header: the type, and the length in four bytes.
  static let headerSize = 5

  let label: ClusterLabel
  let ring: KeyRing?

  /// Encrypts the message of one side, and adds the label if that side is the initiator.
  func wrap(_ message: [UInt8], from side: StreamSide) throws(Explanation) -> [UInt8] {
    let start = side == .initiator ? label.header : []
    guard let ring else { return start + message }
    let header = Self.header(length: message.count + SealedPayload.overhead)
    let context = header + label.bytes
    return start + header + (try SealedPayload.seal(message, with: ring.primary, authenticating: context))
  }

  /// Decrypts a complete frame.
  func unwrap(_ frame: ArraySlice<UInt8>) throws(EnvelopeError) -> [UInt8] {
    guard let ring else { throw .noKey }
    let context = Array(frame.prefix(Self.headerSize)) + label.bytes
    let payload = frame.dropFirst(Self.headerSize)
    guard let opened = SealedPayload.open(payload, with: ring, authenticating: context) else {
      throw .unknownEncryptionKey
    }
    return opened
  }

  /// Reads the length of the payload from a frame's header.
  static func payloadLength(_ header: ArraySlice<UInt8>) -> Int {
    header.dropFirst().prefix(4).reduce(0) { $0 << 8 | Int($1) }
  }

  private static func header(length: Int) -> [UInt8] {
    [messageType] + (0..<4).map { UInt8(truncatingIfNeeded: length >> (24 - $0 * 8)) }
  }
}

/// The two sides of a stream.
enum StreamSide: Sendable {
  /// The side that connects. It sends the label.
  case initiator
  /// The side that accepts the connection.
  case acceptor

  /// The side of this node in a stream.
  init(localSideOf id: StreamID) {
    self = id.side == .incoming ? .acceptor : .initiator
  }
}
