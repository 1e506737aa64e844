import Synchronization

/// Reads the files of one lookup or command. A read ends when its task is cancelled or a timeout passes, even if the
/// system never returns, as with a FIFO without a writer.
///
/// A read blocks its thread, so read files on a `BlockingExecutor`.
package final class InterruptibleFileSystem: FileSystem {
  /// The timeout of each read for callers without a deadline of their own.
  package static let defaultTimeout = Duration.seconds(5)
  /// The timeout of a read while another one is pending or has timed out. The timeouts of many files add up, so it
  /// shrinks with each further file, down to `shortestTimeout`.
  private static let shortTimeout = Duration.milliseconds(100)
  private static let shortestTimeout = Duration.milliseconds(2)

  private let files: DetachedFileSystem
  private let timeout: Duration?
  /// The paths of the files that are being read, and of those that timed out.
  private let pendingPaths = Mutex<[String]>([])
  private let firstShortage = Mutex<Shortage?>(nil)

  /// Creates a file system that reads from `files`. `timeout` limits each read; nil waits until the task is cancelled.
  package init(_ files: any FileSystem, timeout: Duration? = defaultTimeout) {
    self.files = files as? DetachedFileSystem ?? DetachedFileSystem(files)
    self.timeout = timeout
  }

  /// The first file that is being read or has timed out.
  package var firstPendingPath: String? { pendingPaths.withLock { $0.first } }

  /// The first shortage for which a file could not be read.
  package var shortage: Shortage? { firstShortage.withLock { $0 } }

  package func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    let timeout = pendingPaths.withLock { pendingPaths in
      let timeout = self.timeout(for: path, pendingPaths: pendingPaths)
      pendingPaths.append(path)
      return timeout
    }
    do {
      let bytes = try files.read(path, limit: limit, timeout: timeout)
      removePending(path)
      return bytes
    } catch {
      if error.reason != .timedOut { removePending(path) }
      firstShortage.withLock { $0 = $0 ?? error.shortage }
      throw error
    }
  }

  /// Returns how long to wait for a file; nil means without a limit. With a `timeout`, a file that is being read or has
  /// timed out gets no time. As long as there is such a file, others get little time.
  private func timeout(for path: String, pendingPaths: [String]) -> Duration? {
    guard let timeout, !pendingPaths.isEmpty else { return timeout }
    if pendingPaths.contains(path) { return .zero }
    return min(timeout, max(Self.shortTimeout / Set(pendingPaths).count, Self.shortestTimeout))
  }

  private func removePending(_ path: String) {
    pendingPaths.withLock { pendingPaths in
      if let index = pendingPaths.firstIndex(of: path) { pendingPaths.remove(at: index) }
    }
  }
}
