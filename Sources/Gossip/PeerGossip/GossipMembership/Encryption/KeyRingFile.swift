internal import FoundationEssentials
internal import Glibc
internal import JoinPrimitives
internal import LocalSystem

/// The file that keeps the key ring across restarts. Only its owner can read it.
///
/// It has the format of Serf's keyring files: a JSON array of keys in base64, the primary one first.
package struct KeyRingFile: Sendable {
  /// The path of the file.
  package let path: String

  /// The maximum size of the file in bytes.
  static let sizeLimit = 16 << 10

  /// The file `keyring.json` in a folder.
  package init(folder: String) {
    self.init(path: folder.hasSuffix("/") ? "\(folder)keyring.json" : "\(folder)/keyring.json")
  }

  /// The file at a path. It does not have to exist.
  init(path: String) {
    self.path = path
  }

  /// Reads the key ring; nil if the file does not exist.
  package func load() throws(KeyRingFileError) -> KeyRing? {
    if let bytes = try readBytes() { return try decode(bytes) }
    // For example, the volume with the keys is not mounted.
    if hasDirectoryEntry { throw damage("it is a broken symbolic link") }
    return nil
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

  /// Whether the file exists. True if this user cannot tell, because `load` then reports the cause.
  var mayExist: Bool {
    get async { await BlockingExecutor.run { hasDirectoryEntry || ![ENOENT, ENOTDIR].contains(errno) } }
  }

  /// Stores the key ring. If that fails, the old file remains.
  package func store(_ ring: KeyRing) throws(KeyRingFileError) { try write(ring.keys.map { $0.base64.reveal() }) }

  func delete() throws(KeyRingFileError) {
    if unlink(path) == 0 || errno == ENOENT { return }
    throw KeyRingFileError(path: path, PrivateFile.Failure(call: "unlink", code: errno))
  }

  /// Replaces the file with a JSON document.
  func write(_ value: some Encodable) throws(KeyRingFileError) {
    do {
      let document = try JSONEncoder().encode(value)
      if let end = path.lastIndex(of: "/"), end > path.startIndex { try PrivateFile.makeFolder(String(path[..<end])) }
      try PrivateFile.write(Array(document), to: path)
    } catch let failure as PrivateFile.Failure {
      throw KeyRingFileError(path: path, failure)
    } catch {
      throw KeyRingFileError(path: path, cause: "\(error)", remedy: "")
    }
  }

  /// Whether the path exists, if only as a broken link.
  private var hasDirectoryEntry: Bool {
    var status = stat()
    return lstat(path, &status) == 0
  }

  func readBytes() throws(KeyRingFileError) -> [UInt8]? {
    do {
      return try PrivateFile.read(path, limit: Self.sizeLimit)
    } catch {
      if error.code == EFBIG { throw damage("it is larger than \(Self.sizeLimit) bytes") }
      throw KeyRingFileError(path: path, error, isVisible: FileManager.default.fileExists(atPath: path))
    }
  }

  /// Returns the error for a file that can be read, but is no key ring.
  func damage(_ cause: String) -> KeyRingFileError {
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
  private(set) var isDenied: Bool = false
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
