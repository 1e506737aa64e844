internal import GossipCore

/// Checks the label of a stream, then decrypts and decodes the message of the other side. The bytes arrive in pieces.
struct StreamDecoder: Sendable {
  /// The reason why the message is rejected.
  enum Failure: Error, Hashable {
    /// The label or the encryption is wrong, or the message is too long.
    case envelope(EnvelopeError)
    /// The content is not a gossip message.
    case message(WireError)
    /// The other side is not a gossip node.
    case otherProtocol(OtherProtocol)
  }

  /// The maximum size of an encrypted message in bytes, as in memberlist.
  static let frameLimit = 20 << 20

  private let envelope: StreamEnvelope
  private let side: StreamSide
  private let acceptsPlain: Bool
  private var isLabelRead: Bool
  private var isPlain = false
  private var buffer: [UInt8] = []
  private var messageDecoder: StreamMessageDecoder
  private let decompressionLimit: @Sendable () -> Int
  /// Whether the message is encrypted; false until it is complete.
  private(set) var isEncrypted: Bool = false

  /// Creates a decoder for the message of `side`.
  ///
  /// - Parameters:
  ///   - acceptsPlain: whether the message may be unencrypted although the envelope has keys.
  ///   - limit: replaces the usual maximum size of the message.
  ///   - decompressionLimit: returns the maximum size after decompression.
  init(
    _ envelope: StreamEnvelope, from side: StreamSide, acceptsPlain: Bool = false, limit: Int? = nil,
    decompressionLimit: @escaping @Sendable () -> Int = { .max }
  ) {
    self.envelope = envelope
    self.side = side
    self.acceptsPlain = acceptsPlain
    messageDecoder = StreamMessageDecoder(limit: limit)
    self.decompressionLimit = decompressionLimit
    isLabelRead = side == .acceptor
  }

  /// The size of the message after decompression; 0 if it was not compressed.
  var decompressedSize: Int { messageDecoder.decompressedSize }

  /// Adds bytes; returns the message when it is complete.
  mutating func append(_ bytes: some Sequence<UInt8>) throws(Failure) -> StreamMessage? {
    if isPlain { return try decodePlain(Array(bytes)) }
    buffer.append(contentsOf: bytes)
    guard try readLabel(), let first = buffer.first else { return nil }
    if side == .acceptor, let other = OtherProtocol(firstBytes: buffer) { throw .otherProtocol(other) }
    if first == StreamEnvelope.messageType { return try decodeFrame() }
    guard envelope.ring == nil || acceptsPlain else { throw .envelope(.notEncrypted) }
    isPlain = true
    defer { buffer = [] }
    return try decodePlain(buffer)
  }

  private mutating func readLabel() throws(Failure) -> Bool {
    if isLabelRead { return true }
    switch ClusterLabel.readHeader(buffer[...]) {
    case .incomplete: return false
    case .malformed: throw .envelope(.malformed)
    case .label(let label, let length):
      guard label == envelope.label else { throw .envelope(.labelMismatch) }
      buffer.removeFirst(length)
      isLabelRead = true
      return true
    }
  }

  private mutating func decodeFrame() throws(Failure) -> StreamMessage? {
    guard envelope.ring != nil else { throw .envelope(.noKey) }
    guard buffer.count >= StreamEnvelope.headerSize else { return nil }
    let payload = StreamEnvelope.payloadLength(buffer[...])
    guard payload <= Self.frameLimit else { throw .envelope(.tooLong) }
    let length = StreamEnvelope.headerSize + payload
    guard buffer.count >= length else { return nil }
    let opened: [UInt8]
    do throws(EnvelopeError) { opened = try envelope.unwrap(buffer[..<length]) } catch { throw .envelope(error) }
    isEncrypted = true
    buffer = []
    guard let message = try decodePlain(opened) else { throw .message(.truncated) }
    return message
  }

  private mutating func decodePlain(_ bytes: [UInt8]) throws(Failure) -> StreamMessage? {
    do throws(WireError) {
      return try messageDecoder.append(bytes, decompressionLimit: decompressionLimit())
    } catch {
      throw .message(error)
    }
  }
}

/// A protocol other than gossip, recognized by the first bytes that a server sends.
enum OtherProtocol: String {
  case http = "HTTP"
  case grpc = "gRPC"
  case tls = "TLS"
  case ssh = "SSH"

  /// Recognizes the protocol; nil for gossip and for unknown protocols.
  init?(firstBytes bytes: [UInt8]) {
    // Some servers answer an invalid request with an HTML page without a header.
    if bytes.starts(with: Array("HTTP/".utf8)) || bytes.first == UInt8(ascii: "<") {
      self = .http
    } else if bytes.starts(with: Array("SSH-".utf8)) {
      self = .ssh
    } else if bytes.starts(with: [21, 3]) {
      // An alert of any TLS version (RFC 8446, section 5.1).
      self = .tls
    } else if bytes.starts(with: [0, 0]), bytes.dropFirst(3).starts(with: [4, 0, 0, 0, 0, 0]) {
      // The SETTINGS frame that an HTTP/2 server sends first (RFC 9113, section 3.4).
      self = .grpc
    } else {
      return nil
    }
  }
}
