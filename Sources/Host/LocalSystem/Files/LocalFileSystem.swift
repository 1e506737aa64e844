internal import Glibc
internal import Synchronization
internal import SystemPackage

/// The files of this machine.
@_documentation(visibility: internal)
public struct LocalFileSystem: FileSystem {
  /// The content of pipes that a shell creates for `<(command)`. A pipe can be read only once, but `@file:` references
  /// are read at each attempt.
  private static let shellPipes = Mutex<[String: [UInt8]]>([:])

  /// Creates the file system.
  public init() {}

  /// Reads a regular file, a pipe or a file below /proc.
  public func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    guard path.hasPrefix("/dev/fd/") else { return try Self.content(of: path, limit: limit) }
    if let content = Self.shellPipes.withLock({ $0[path] }), content.count <= limit { return content }
    let content = try Self.content(of: path, limit: limit)
    var status = stat()
    if stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFIFO { Self.shellPipes.withLock { $0[path] = content } }
    return content
  }

  private static func content(of path: String, limit: Int) throws(FileError) -> [UInt8] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw error(errno, path: path) }
    defer { _ = close(descriptor) }
    var content: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 16384)
    while true {
      let count = chunk.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if count == 0 { return content }
      if count < 0 {
        if errno == EINTR { continue }
        throw error(errno, path: path)
      }
      content += chunk[..<count]
      if content.count > limit { throw FileError(path: path, reason: .tooLarge(limit: limit)) }
    }
  }

  private static func error(_ code: Int32, path: String) -> FileError {
    switch code {
    // Callers ignore `notFound` for files at default paths. They must not ignore a broken link, which somebody created.
    case ENOENT where isBrokenLink(path): FileError(path: path, reason: .other("a symbolic link on the path is broken"))
    case ENOENT, ENOTDIR: FileError(path: path, reason: .notFound)
    case EACCES, EPERM: FileError(path: path, reason: .denied)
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
