internal import FoundationEssentials
internal import JoinCryptography
internal import JoinPrimitives
internal import LocalSystem

/// The file that keeps the key ring across restarts. Only its owner can read it.
///
/// It has the format of Serf's keyring files: a JSON array of keys in base64, the primary one first.
package struct KeyRingFile: Sendable {
  /// The path of the file.
  package let path: String

  /// The maximum size of the file in bytes.
  package static let sizeLimit = 16 << 10

  /// The file `keyring.json` in a folder.
  package init(folder: String) {
    self.init(path: folder.hasSuffix("/") ? "\(folder)keyring.json" : "\(folder)/keyring.json")
  }

  /// The file at a path. It does not have to exist.
  package init(path: String) {
    self.path = path
  }

  /// Reads the key ring; nil if the file does not exist.
  package func load() throws(KeyRingFileError) -> KeyRing? {
    guard let bytes = try readBytes() else { return nil }
    return try decode(bytes)
  }

  /// Returns the key ring in the content of the file.
  package func decode(_ bytes: [UInt8]) throws(KeyRingFileError) -> KeyRing {
    guard let texts = try? JSONDecoder().decode([String].self, from: Data(SavedText.withoutComments(bytes))) else {
      throw error("it is not a JSON array of keys")
    }
    var keys: [GossipKey] = []
    for (index, text) in texts.enumerated() {
      do {
        keys.append(try GossipKey(Secret(text)))
      } catch {
        throw self.error("entry \(index + 1): \(error)")
      }
    }
    guard let ring = KeyRing(keys) else {
      throw error("it has \(keys.count) keys instead of 1 to \(KeyRing.limit)")
    }
    return ring
  }

  /// Whether the setting `encrypt` has changed since `remember`. If not, the cluster may already have a newer key.
  ///
  /// False without a digest, which the first release did not store: a retired key must not replace the stored ones.
  package func isNew(_ configured: GossipKey) -> Bool {
    storedDigest.map { $0 != Self.digest(of: configured) } ?? false
  }

  /// Stores a digest of the key in `encrypt` for `isNew`. Ignores errors.
  func remember(_ configured: GossipKey) {
    let digest = Self.digest(of: configured)
    if storedDigest != digest { try? PrivateFile.write(digest, to: digestPath) }
  }

  /// Stores the key ring. If that fails, the old file remains.
  package func store(_ ring: KeyRing) throws(KeyRingFileError) {
    do {
      let document = try JSONEncoder().encode(ring.keys.map { $0.base64.reveal() })
      if let end = path.lastIndex(of: "/"), end > path.startIndex { try PrivateFile.makeFolder(String(path[..<end])) }
      try PrivateFile.write(Array(document), to: path)
    } catch {
      throw self.error("\(error)")
    }
  }

  private var digestPath: String { "\(path).encrypt-sha256" }

  private var storedDigest: [UInt8]? {
    (try? PrivateFile.read(digestPath, limit: 256)).flatMap { $0.isEmpty ? nil : $0 }
  }

  private static func digest(of key: GossipKey) -> [UInt8] {
    Array(Hex.encode(Digest.sha256(Array(key.base64.reveal().utf8))).utf8)
  }

  private func readBytes() throws(KeyRingFileError) -> [UInt8]? {
    do {
      return try PrivateFile.read(path, limit: Self.sizeLimit)
    } catch {
      throw self.error("\(error)")
    }
  }

  private func error(_ cause: String) -> KeyRingFileError { KeyRingFileError(path: path, cause: cause) }
}

/// A failure to read or store a key ring.
package struct KeyRingFileError: Error, Sendable, Hashable, CustomStringConvertible {
  /// The path of the file.
  package let path: String
  /// The cause.
  package let cause: String

  /// The remedy.
  package static let remedy = "correct the file, or remove it and set encrypt to the cluster's current key"

  /// The file and the cause.
  package var problem: String { "cannot use the key ring \(path): \(cause)" }

  /// The file, the cause and the remedy.
  package var description: String { "\(problem); \(Self.remedy)" }
}
