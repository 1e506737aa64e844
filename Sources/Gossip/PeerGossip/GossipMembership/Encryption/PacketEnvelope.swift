internal import JoinCryptography
internal import JoinPrimitives

/// The label and encryption of a packet. The label is not encrypted.
struct PacketEnvelope: Sendable {
  let label: ClusterLabel
  let ring: KeyRing?

  /// The bytes that are added to a packet.
  var overhead: Int { label.header.count + (ring == nil ? 0 : SealedPayload.overhead) }

  /// Encrypts a packet and adds the label.
  func wrap(_ packet: [UInt8]) throws(Explanation) -> [UInt8] {
    guard let ring else { return label.header + packet }
    return label.header + (try SealedPayload.seal(packet, with: ring.primary, authenticating: label.bytes))
  }

  /// Checks the label and decrypts a packet.
  func unwrap(_ bytes: [UInt8]) throws(EnvelopeError) -> [UInt8] {
    guard case .label(let receivedLabel, let length) = ClusterLabel.readHeader(bytes[...]) else { throw .malformed }
    guard receivedLabel == label else { throw .labelMismatch }
    let content = bytes[length...]
    guard let ring else {
      if Self.looksEncrypted(content) { throw .noKey }
      return Array(content)
    }
    if let opened = SealedPayload.open(content, with: ring, authenticating: label.bytes) { return opened }
    throw Self.looksEncrypted(content) ? .unknownEncryptionKey : .notEncrypted
  }

  /// Whether the bytes look like a payload from `seal`. An indirect ping starts with the same byte, but a map follows.
  private static func looksEncrypted(_ content: ArraySlice<UInt8>) -> Bool {
    guard content.count >= SealedPayload.overhead, content.first == SealedPayload.Version.unpadded.rawValue else {
      return false
    }
    // A random nonce can look like a map, but hardly ever like one whose first key starts with four letters.
    let bytes = Array(content.dropFirst().prefix(6))
    let isMap = (0x80...0x8F).contains(bytes[0]) && (0xA4...0xBF).contains(bytes[1])
    return !isMap || !bytes[2...].allSatisfy { (0x41...0x5A).contains($0) || (0x61...0x7A).contains($0) }
  }
}

/// An encrypted message: a version, a nonce, the ciphertext and its tag.
enum SealedPayload {
  /// The versions of the format.
  enum Version: UInt8 {
    /// The plaintext is padded to blocks of 16 bytes, as in version 1 of memberlist's protocol.
    case padded = 0
    /// The plaintext is not padded.
    case unpadded = 1
  }

  /// The number of bytes that `seal` adds to a message.
  static let overhead = 1 + AESGCM.nonceSize + AESGCM.tagSize

  private static let blockSize = 16

  /// Encrypts a message with a new nonce.
  static func seal(
    _ plaintext: [UInt8], with key: GossipKey, authenticating context: [UInt8]
  ) throws(Explanation) -> [UInt8] {
    let nonce = try SecureRandom.bytes(AESGCM.nonceSize)
    return [Version.unpadded.rawValue] + nonce + key.cipher.seal(plaintext, nonce: nonce, authenticating: context)
  }

  /// Decrypts a payload with the first key that fits; nil if no key fits or the payload is invalid.
  static func open(
    _ payload: ArraySlice<UInt8>, with ring: KeyRing, authenticating context: [UInt8]
  ) -> [UInt8]? {
    guard payload.count >= overhead, let first = payload.first, let version = Version(rawValue: first) else {
      return nil
    }
    let nonce = Array(payload.dropFirst().prefix(AESGCM.nonceSize))
    let sealed = payload.dropFirst(1 + AESGCM.nonceSize)
    for key in ring.keys {
      guard let plaintext = key.cipher.open(sealed, nonce: nonce, authenticating: context) else { continue }
      return version == .unpadded ? plaintext : withoutPadding(plaintext)
    }
    return nil
  }

  /// Removes PKCS#7 padding, whose last byte is its length; nil if that length is invalid.
  private static func withoutPadding(_ plaintext: [UInt8]) -> [UInt8]? {
    guard let last = plaintext.last, (1...blockSize).contains(Int(last)), plaintext.count >= Int(last) else {
      return nil
    }
    return Array(plaintext.dropLast(Int(last)))
  }
}
