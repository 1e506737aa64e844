/// The reason why this node rejects a packet or a stream.
enum EnvelopeError: Error, Sendable, Hashable, CaseIterable {
  /// The cluster label differs from this node's label.
  case labelMismatch
  /// The message is encrypted with a key that this node does not have.
  case unknownEncryptionKey
  /// The message is not encrypted, but this node has a key.
  case notEncrypted
  /// The message is encrypted, but this node has no key.
  case noKey
  /// The message does not follow the protocol.
  case malformed
  /// The message is longer than the limit.
  case tooLong
  /// More streams are open than the limits allow.
  case tooManyStreams
  /// Streams have buffered more bytes than the limits allow.
  case tooManyBytes

  /// Whether the same packet or stream might be accepted later.
  var isOverload: Bool { self == .tooManyStreams || self == .tooManyBytes }

  /// The cause in words.
  var message: String {
    switch self {
    case .labelMismatch: "different cluster-label"
    case .unknownEncryptionKey: "unknown encryption key"
    case .notEncrypted: "not encrypted, but this node has a key"
    case .noKey: "encrypted, but this node has no key"
    case .malformed: "not a gossip message"
    case .tooLong: "message too long"
    case .tooManyStreams: "too many open connections, from this address or in total"
    case .tooManyBytes: "too many bytes of incomplete messages, from this address or in total"
    }
  }

  /// The remedy if another node has opened the stream. Usually that node has the wrong key, and not this one.
  var incomingRemedy: String {
    self == .unknownEncryptionKey ? "if it belongs to this cluster, set its encrypt to the current key" : remedy
  }

  /// The remedy in all other cases.
  var remedy: String {
    switch self {
    case .labelMismatch: "set the same cluster-label on all members"
    case .unknownEncryptionKey: "set encrypt to the cluster's current key, and check cluster-label"
    case .notEncrypted, .noKey: "set encrypt to the same key on all members, or on none"
    case .malformed, .tooLong: "use the gossip port in entries, and let only members reach it"
    case .tooManyStreams, .tooManyBytes:
      "members try again by themselves; if this persists, let only members reach the gossip port"
    }
  }
}
