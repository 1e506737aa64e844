internal import Glibc
internal import Synchronization
internal import SystemPackage

/// The files of this machine.
package struct LocalFileSystem: FileSystem {
  /// A caller's answer to whether it still waits for a FIFO, given whether a writer has it open.
  typealias PipeCheck = (_ hasWriter: Bool) -> Bool

  /// The content of pipes that a shell creates for `<(command)`. A pipe can be read only once, but `@file:` references
  /// are read at each attempt.
  private static let shellPipes = Mutex<[String: [UInt8]]>([:])
  /// The time between two checks whether a FIFO is still wanted and still has its path, in milliseconds.
  private static let pipeCheckInterval: Int32 = 200

  /// The file system that refuses the files of other users than this one and root.
  package static var own: LocalFileSystem {
    var files = LocalFileSystem()
    files.checksOwner = true
    return files
  }

  private var checksOwner: Bool = false

  /// Creates the file system.
  package init() {}

  /// Reads a regular file, a pipe or a file below /proc.
  package func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    try read(path, limit: limit) { _ in true }
  }

  /// Reads a file, and waits for a FIFO only while `waitsForPipe` returns true. Then throws `timedOut`.
  func read(_ path: String, limit: Int, waitsForPipe: PipeCheck) throws(FileError) -> [UInt8] {
    if let content = Self.shellPipes.withLock({ $0[path] }), content.count <= limit { return content }
    while true {
      let pipe: FileID? = Self.pipe(at: path)
      guard let content = try content(of: path, limit: limit, pipe: pipe, waitsForPipe) else { continue }
      if pipe != nil, path.hasPrefix("/dev/fd/") { Self.shellPipes.withLock { $0[path] = content } }
      return content
    }
  }

  /// Returns nil if the file is a FIFO that was replaced or removed before its end.
  private func content(
    of path: String, limit: Int, pipe: FileID?, _ waitsForPipe: PipeCheck
  ) throws(FileError) -> [UInt8]? {
    // Otherwise, `open` would wait for the writer of a FIFO, possibly for ever.
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | (pipe == nil ? 0 : O_NONBLOCK))
    guard descriptor >= 0 else { throw Self.error(errno, path: path) }
    defer { _ = close(descriptor) }
    var content: [UInt8] = []
    var status = stat()
    if fstat(descriptor, &status) == 0 { content.reserveCapacity(min(Int(clamping: status.st_size), limit)) }
    // The open file is checked, because its owner could replace the one at the path.
    if checksOwner, ![0, geteuid()].contains(status.st_uid) { throw FileError(path: path, reason: .foreignOwner) }
    var chunk = [UInt8](repeating: 0, count: 16384)
    var hasWriter: Bool = false
    while true {
      let count = chunk.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if count > 0 {
        content += chunk[..<count]
        if content.count > limit { throw FileError(path: path, reason: .tooLarge(limit: limit)) }
        hasWriter = true
      } else if count == 0, pipe == nil || hasWriter {
        return content
      } else if count == 0 || (pipe != nil && errno == EAGAIN) {
        // A FIFO reads as empty before its first writer. `poll` tells whether one has come and gone.
        guard waitsForPipe(count < 0) else { throw FileError(path: path, reason: .timedOut) }
        var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        let isReady: Bool = poll(&request, 1, Self.pipeCheckInterval) > 0
        if !isReady, Self.pipe(at: path) != pipe { return nil }
        hasWriter = hasWriter || isReady
      } else if errno != EINTR {
        throw Self.error(errno, path: path)
      }
    }
  }

  /// Returns the identity of the FIFO at a path; nil for anything else.
  private static func pipe(at path: String) -> FileID? {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFIFO ? FileID(status) : nil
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
    case EMFILE, ENFILE: FileError(path: path, shortage: .descriptors)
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

extension DetachedFileSystem {
  /// The files of this machine. Callers share this instance, so that a read that hangs occupies one extra thread, even
  /// if several callers wait for it.
  package static let local = DetachedFileSystem(LocalFileSystem())
}
