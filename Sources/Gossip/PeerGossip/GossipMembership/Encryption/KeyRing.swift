internal import JoinCryptography
package import JoinPrimitives

/// The encryption keys of a node. The primary key encrypts; all keys decrypt.
///
/// To change the key of a running cluster, all nodes first install the new one, then use it, then remove the old one.
package struct KeyRing: Sendable, Hashable {
  /// The maximum number of keys.
  package static let limit: Int = GossipKeyText.limit

  /// All keys, the primary one first.
  package private(set) var keys: [GossipKey]

  /// Creates a ring with one key.
  init(primary: GossipKey) {
    keys = [primary]
  }

  /// Creates a ring from its keys, the primary one first; nil if there are none or too many.
  init?(_ keys: [GossipKey]) {
    var ring: [GossipKey] = []
    for key in keys where !ring.contains(key) { ring.append(key) }
    guard (1...Self.limit).contains(ring.count) else { return nil }
    self.keys = ring
  }

  /// Creates a ring from a value of `encrypt`. Its first key is the primary one.
  package init(parsing text: Secret) throws(Explanation) {
    let valid = try GossipKeyText.keys(in: text).compactMap { try? GossipKey($0) }
    keys = valid.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
  }

  /// The key that encrypts.
  package var primary: GossipKey { keys[0] }

  var digests: [String] { keys.map(\.digest) }

  /// The SHA-256 digest of all keys with commas between them. For a single key, it is that key's digest.
  var digest: String { Hex.encode(Digest.sha256(Array(keys.map { $0.base64.reveal() }.joined(separator: ",").utf8))) }

  /// Returns whether this ring has all keys of another one.
  func includes(_ other: KeyRing) -> Bool { other.keys.allSatisfy(keys.contains) }

  /// Adds a key that only decrypts.
  package mutating func install(_ key: GossipKey) throws(KeyRingError) {
    if keys.contains(key) { return }
    guard keys.count < Self.limit else { throw .full }
    keys.append(key)
  }

  /// Makes an installed key the primary one.
  package mutating func use(_ key: GossipKey) throws(KeyRingError) {
    guard let index = keys.firstIndex(of: key) else { throw .unknownKey }
    keys.remove(at: index)
    keys.insert(key, at: 0)
  }

  /// Removes a key, if it is in the ring.
  package mutating func remove(_ key: GossipKey) throws(KeyRingError) {
    if key == primary { throw .cannotRemovePrimary }
    keys.removeAll { $0 == key }
  }
}

/// The reason why a key ring cannot be changed.
package enum KeyRingError: Error, Sendable, Hashable, CustomStringConvertible {
  /// The ring is full.
  case full
  /// The key has not been installed.
  case unknownKey
  /// The primary key cannot be removed.
  case cannotRemovePrimary

  /// The cause in words.
  package var description: String {
    switch self {
    case .full: "the key ring is full with \(KeyRing.limit) keys; remove old keys first"
    case .unknownKey: "the key is unknown; install it first"
    case .cannotRemovePrimary: "the primary key cannot be removed; use another key first"
    }
  }
}

/// An encryption key for AES-128, AES-192 or AES-256.
package struct GossipKey: Sendable {
  /// The key in base64.
  package let base64: Secret
  let cipher: AESGCM

  /// A short name for the key, which does not reveal it: the first eight hexadecimal digits of its SHA-256 digest.
  package var id: String { String(digest.prefix(8)) }
  var digest: String { KeyRing(primary: self).digest }

  /// Reads a key of 16, 24 or 32 bytes in base64. White space around it does not matter.
  package init(_ base64: Secret) throws(GossipKeyError) {
    guard let bytes = Base64.decode(String(base64.reveal().trimming(while: \.isWhitespace))) else { throw .notBase64 }
    try self.init(bytes: bytes)
  }

  /// Creates a key from its bytes.
  init(bytes: [UInt8]) throws(GossipKeyError) {
    guard let cipher = AESGCM(key: bytes) else { throw .invalidLength(bytes.count) }
    self.cipher = cipher
    base64 = Secret(Base64.encode(bytes))
  }
}

extension GossipKey: Hashable {
  package static func == (left: GossipKey, right: GossipKey) -> Bool { left.base64 == right.base64 }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(base64)
  }
}

/// The reason why a key is invalid.
package enum GossipKeyError: Error, Sendable, Hashable, CustomStringConvertible {
  /// It is not base64.
  case notBase64
  /// It does not have 16, 24 or 32 bytes.
  case invalidLength(Int)

  /// The cause in words.
  package var description: String {
    switch self {
    case .notBase64: "the key is not base64"
    case .invalidLength(let count): "the key has \(count) bytes instead of 16, 24 or 32"
    }
  }
}
