internal import Glibc

/// Small files that only their owner may read, and that are replaced atomically.
package enum PrivateFile {
  /// An error of a system call.
  package struct Failure: Error, Sendable, Hashable, CustomStringConvertible {
    /// The name of the system call.
    package let call: String
    /// Its error number.
    package let code: Int32

    package init(call: String, code: Int32) {
      self.call = call
      self.code = code
    }

    /// Both in words.
    package var description: String { "\(call): \(String(cString: strerror(code)))" }

    /// What the error points to, for a file in `data-dir`; empty if it points to nothing.
    package var remedy: String {
      switch code {
      case EACCES, EPERM: "give the folder and its files to \(ProcessUser.name), or choose another data-dir"
      case EROFS: "mount a writable volume there, or choose another data-dir"
      case ENOSPC, EDQUOT: "free some space there"
      case ENOTDIR: "remove the file that has the name of the folder, or choose another data-dir"
      case EISDIR: "remove the folder that has the name of the file"
      default: Shortage(errno: code)?.remedy ?? ""
      }
    }
  }

  /// Returns the bytes of a file; nil if there is none. Throws if it is longer than `limit`.
  package static func read(_ path: String, limit: Int) throws(Failure) -> [UInt8]? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else {
      if errno == ENOENT || errno == ENOTDIR { return nil }
      throw Failure(call: "open", code: errno)
    }
    defer { _ = close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: limit + 1)
    var count = 0
    while count <= limit {
      let piece = bytes[count...].withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if piece < 0, errno == EINTR { continue }
      guard piece >= 0 else { throw Failure(call: "read", code: errno) }
      if piece == 0 { return Array(bytes[..<count]) }
      count += piece
    }
    throw Failure(call: "read", code: EFBIG)
  }

  /// Creates a folder that only its owner may enter, and the folders above it, unless they exist.
  package static func makeFolder(_ path: String) throws(Failure) {
    let parent = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? ""
    if !parent.isEmpty, access(parent, F_OK) != 0 { try makeFolder(parent) }
    if mkdir(path, 0o700) != 0, errno != EEXIST { throw Failure(call: "mkdir", code: errno) }
  }

  /// Writes a new file and renames it, so that no process reads an incomplete file.
  package static func write(_ bytes: [UInt8], to path: String) throws(Failure) {
    let draft = "\(path).new"
    unlink(draft)
    let descriptor = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw Failure(call: "open", code: errno) }
    do throws(Failure) {
      try writeAndClose(bytes, to: descriptor)
      guard rename(draft, path) == 0 else { throw Failure(call: "rename", code: errno) }
    } catch {
      unlink(draft)
      throw error
    }
  }

  private static func writeAndClose(_ bytes: [UInt8], to descriptor: Int32) throws(Failure) {
    // After `fsync`, an error of `close` does not matter.
    defer { _ = close(descriptor) }
    var written = 0
    while written < bytes.count {
      let count = bytes[written...].withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw Failure(call: "write", code: errno) }
      written += count
    }
    guard fsync(descriptor) == 0 else { throw Failure(call: "fsync", code: errno) }
  }
}
