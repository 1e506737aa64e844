internal import Glibc
internal import Synchronization
internal import SystemPackage

/// The files of this machine.
package struct LocalFileSystem: FileSystem {
  /// The content of pipes that a shell creates for `<(command)`. A pipe can be read only once, but `@file:` references
  /// are read at each attempt.
  private static let shellPipes = Mutex<[String: [UInt8]]>([:])

  /// The file system that refuses the files of other users than this one and root.
  package static var own: LocalFileSystem {
    var files = LocalFileSystem()
    files.checksOwner = true
    return files
  }

  private var checksOwner: Bool = false

  /// Creates the file system.
  package init() {}

  /// Reads a regular file, a pipe or a file below /proc. Throws `timedOut` if a pipe stays empty for five seconds.
  package func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    if let content = Self.shellPipes.withLock({ $0[path] }), content.count <= limit { return content }
    let isPipe: Bool = Self.isPipe(path)
    let content: [UInt8] = try content(of: path, limit: limit, isPipe: isPipe)
    if isPipe, path.hasPrefix("/dev/fd/") { Self.shellPipes.withLock { $0[path] = content } }
    return content
  }

  private func content(of path: String, limit: Int, isPipe: Bool) throws(FileError) -> [UInt8] {
    // Otherwise, `open` would wait for the writer of a FIFO, possibly for ever.
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | (isPipe ? O_NONBLOCK : 0))
    guard descriptor >= 0 else { throw Self.error(errno, path: path) }
    defer { _ = close(descriptor) }
    var content: [UInt8] = []
    var status = stat()
    if fstat(descriptor, &status) == 0 { content.reserveCapacity(min(Int(clamping: status.st_size), limit)) }
    // The open file is checked, because its owner could replace the one at the path.
    if checksOwner, ![0, geteuid()].contains(status.st_uid) { throw FileError(path: path, reason: .foreignOwner) }
    var chunk = [UInt8](repeating: 0, count: 16384)
    while true {
      // What a writer has begun is read to its end, or the next read would take the rest for the whole.
      if isPipe, !Self.waitForInput(from: descriptor) {
        if content.isEmpty { throw FileError(path: path, reason: .timedOut) }
        continue
      }
      let count = chunk.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if count > 0 {
        content += chunk[..<count]
        if content.count > limit { throw FileError(path: path, reason: .tooLarge(limit: limit)) }
      } else if count == 0 {
        return content
      } else if errno != EINTR, !isPipe || errno != EAGAIN {
        throw Self.error(errno, path: path)
      }
    }
  }

  static func isPipe(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFIFO
  }

  /// Waits until a pipe has data, or a writer has come and gone. Returns false at the time limit.
  private static func waitForInput(from descriptor: Int32) -> Bool {
    var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    var count: Int32
    repeat { count = poll(&request, 1, Int32(FileRead.limitInSeconds * 1000)) } while count < 0 && errno == EINTR
    return count > 0
  }

  private static func error(_ code: Int32, path: String) -> FileError {
    switch code {
    // Callers ignore `notFound` for files at default paths. They must not ignore a broken link, which somebody created.
    case ENOENT where isBrokenLink(path): FileError(path: path, reason: .brokenLink)
    case ENOENT, ENOTDIR: FileError(path: path, reason: .notFound)
    case EACCES, EPERM: FileError(path: path, reason: .denied)
    case EISDIR: FileError(path: path, reason: .folder)
    case ELOOP: FileError(path: path, reason: .loopOfLinks)
    case ENAMETOOLONG: FileError(path: path, reason: .nameTooLong)
    case EMFILE, ENFILE: FileError(path: path, reason: .shortage(.descriptors))
    default: FileError(path: path, reason: .other("\(Errno(rawValue: code))"))
    }
  }

  /// Whether the path leads to nothing because the file itself or one of its parent folders is a broken link.
  private static func isBrokenLink(_ path: String) -> Bool {
    var status = stat()
    var part = path
    while lstat(part, &status) != 0 {
      guard let slash = part.lastIndex(of: "/"), slash > part.startIndex else { return false }
      part = String(part[..<slash])
    }
    return status.st_mode & S_IFMT == S_IFLNK && stat(part, &status) != 0
  }
}
