import JoinPrimitives
import Synchronization

/// Reads the files of one lookup or command. A read fails with `timedOut` after five seconds or when its task is
/// cancelled, even if the system never returns, as with an unreachable file server.
///
/// A read blocks its thread, so read files on the `BlockingExecutor`.
package final class TimedFileSystem: FileSystem {
  private let files: any FileSystem
  private let pendingPaths = Mutex<[String]>([])
  private let failure = Mutex<FileError?>(nil)

  /// Creates a file system that reads from `files`, which must not have a time limit of its own.
  package init(_ files: any FileSystem = LocalFileSystem()) {
    self.files = files
  }

  /// The first file that is being read.
  package var firstPendingPath: String? { pendingPaths.withLock { $0.first } }

  /// The error of the first read that timed out or lacked a descriptor. That file may well exist, so a caller must not
  /// trust a result for which it counted as missing.
  package var temporaryFailure: FileError? { failure.withLock { $0 } }

  package func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    pendingPaths.withLock { $0.append(path) }
    defer { pendingPaths.withLock { $0.removeFirst(of: path) } }
    do {
      return try FileRead.content(of: path, limit: limit, in: files)
    } catch {
      error.shortage?.note()
      let hasTimedOut: Bool = error.reason == .timedOut && !Task.isCancelled
      if hasTimedOut || error.shortage != nil { failure.withLock { $0 = $0 ?? error } }
      throw error
    }
  }
}
