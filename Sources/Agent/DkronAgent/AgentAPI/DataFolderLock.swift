internal import Glibc
internal import Logging

/// Reserves a data folder for one agent. Two agents would overwrite each other's socket, keys and peers.
///
/// The kernel releases the lock when the process ends, even if it crashes.
final class DataFolderLock: Sendable {
  /// The name of the lock file in the data folder. The file contains the process ID of the agent.
  static let fileName = "dkron.lock"

  private let descriptor: Int32

  private init(descriptor: Int32) {
    self.descriptor = descriptor
  }

  deinit {
    close(descriptor)
  }

  /// Locks a data folder. Throws if another agent uses it.
  ///
  /// Returns nil if the folder cannot be locked, because the agent can run without a lock.
  static func acquire(in folder: String, logger: Logger) throws(CommandFailure) -> DataFolderLock? {
    do {
      try AgentSocket.createFolder(folder)
    } catch {
      // The agent logs this error when it creates its socket.
      return nil
    }
    let descriptor = open(path(in: folder), O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else {
      warn(folder, errno, logger)
      return nil
    }
    let lock = DataFolderLock(descriptor: descriptor)
    var isLocked = flock(descriptor, LOCK_EX | LOCK_NB) == 0
    if !isLocked, errno == EWOULDBLOCK {
      // `isHeld` may have the lock for a moment.
      poll(nil, 0, 20)
      isLocked = flock(descriptor, LOCK_EX | LOCK_NB) == 0
    }
    guard isLocked else {
      let code = errno
      if code == EWOULDBLOCK {
        let process = lock.readProcessID().map { " (process \($0))" } ?? ""
        throw CommandFailure(
          .temporary,
          "cannot use data-dir '\(folder)': another agent\(process) uses it; stop that agent, or use another data-dir")
      }
      warn(folder, code, logger)
      return nil
    }
    lock.writeProcessID()
    return lock
  }

  static func path(in folder: String) -> String { "\(folder)/\(fileName)" }

  /// Returns whether the locked file is still in the folder. Blocks the thread.
  func protects(_ folder: String) -> Bool {
    var locked = stat()
    return fstat(descriptor, &locked) == 0 && FileID(locked) == FileID(at: Self.path(in: folder))
  }

  /// Returns whether an agent uses a data folder. Blocks the thread while it opens the file.
  static func isHeld(in folder: String) -> Bool {
    let descriptor = open(path(in: folder), O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return flock(descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK
  }

  private static func warn(_ folder: String, _ code: Int32, _ logger: Logger) {
    logger.warning(
      "cannot lock data-dir '\(folder)': \(String(cString: strerror(code))); do not use it for another agent")
  }

  private func writeProcessID() {
    let bytes = Array("\(getpid())\n".utf8)
    if ftruncate(descriptor, 0) == 0 { _ = write(descriptor, bytes, bytes.count) }
  }

  private func readProcessID() -> String? {
    var bytes = [UInt8](repeating: 0, count: 16)
    let count = read(descriptor, &bytes, bytes.count)
    let digits = bytes.prefix(max(count, 0)).prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    return digits.isEmpty ? nil : String(decoding: digits, as: UTF8.self)
  }
}
