internal import FoundationEssentials
internal import Glibc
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
      throw damage("it is not a JSON array of keys")
    }
    var keys: [GossipKey] = []
    for (index, text) in texts.enumerated() {
      do {
        keys.append(try GossipKey(Secret(text)))
      } catch {
        throw damage("entry \(index + 1): \(error)")
      }
    }
    guard let ring = KeyRing(keys) else {
      throw damage("it has \(keys.count) keys instead of 1 to \(KeyRing.limit)")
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
    } catch let failure as PrivateFile.Failure {
      throw KeyRingFileError(path: path, failure)
    } catch {
      throw KeyRingFileError(path: path, cause: "\(error)", remedy: "")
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
      if error.code == EFBIG { throw damage("it is larger than \(Self.sizeLimit) bytes") }
      throw KeyRingFileError(path: path, error, isVisible: FileManager.default.fileExists(atPath: path))
    }
  }

  /// Returns the error for a file that can be read, but is no key ring.
  private func damage(_ cause: String) -> KeyRingFileError {
    KeyRingFileError(
      path: path, cause: cause, remedy: "correct the file, or remove it and set encrypt to the cluster's current key")
  }
}

/// A failure to read or store a key ring.
package struct KeyRingFileError: Error, Sendable, Hashable, CustomStringConvertible {
  /// The path of the file.
  package let path: String
  /// The cause.
  package let cause: String
  /// What the cause points to; empty if it points to nothing.
  package let remedy: String
  /// Whether this user lacks a permission.
  package private(set) var isDenied: Bool = false
  /// False if the file may not exist at all.
  private var isVisible: Bool = true

  init(path: String, cause: String, remedy: String) {
    self.path = path
    self.cause = cause
    self.remedy = remedy
  }

  /// Creates the error for a failed system call. `isVisible` says whether this user can see that the file exists.
  init(path: String, _ failure: PrivateFile.Failure, isVisible: Bool = true) {
    let isHidden = failure.code == EACCES && !isVisible
    self.init(
      path: path, cause: isHidden ? "\(ProcessUser.name) may not enter its folder" : "\(failure)",
      remedy: failure.remedy)
    isDenied = [EACCES, EPERM].contains(failure.code)
    self.isVisible = !isHidden
  }

  /// The file and the cause.
  package var problem: String {
    let start = isVisible ? "cannot use the key ring" : "cannot tell whether there is a key ring"
    return "\(start) \(path.escapingControls): \(cause)"
  }

  /// The file, the cause and the remedy.
  package var description: String { problem.withRemedy(remedy) }
}
