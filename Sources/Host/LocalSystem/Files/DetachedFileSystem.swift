import Dispatch
import Synchronization

/// Reads files on detached threads, so that a caller can stop waiting for a FIFO without a writer or for a network
/// mount that hangs.
///
/// Such a read cannot be cancelled: it occupies its thread until the system call returns. Later reads of the same file
/// with the same limit wait for its result instead of occupying more threads.
package final class DetachedFileSystem: FileSystem {
  private struct Key: Hashable {
    let path: String
    let limit: Int
  }

  private final class PendingRead: Sendable {
    /// Callers wait for this group until `result` is set.
    let completion = DispatchGroup()
    let result = Mutex<Result<[UInt8], FileError>?>(nil)
  }

  /// The first and the longest time between two checks whether the task of a caller is cancelled, in milliseconds.
  private static let checkInterval = (first: 20, longest: 200)

  private let files: any FileSystem
  private let pendingReads = Mutex<[Key: PendingRead]>([:])

  package init(_ files: any FileSystem) {
    self.files = files
  }

  /// Blocks the calling thread until the file is read or the current task is cancelled.
  package func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    try read(path, limit: limit, timeout: nil)
  }

  /// Blocks the calling thread until the file is read, the current task is cancelled or `timeout` has passed.
  /// Throws `timedOut` in the last two cases. Cancellation counts as a timeout, because a lookup cancels its tasks at
  /// its deadline.
  func read(_ path: String, limit: Int, timeout: Duration?) throws(FileError) -> [UInt8] {
    if Task.isCancelled { throw FileError(path: path, reason: .timedOut) }
    let deadline = timeout.map { DispatchTime.now() + .milliseconds(Int($0 / .milliseconds(1))) } ?? .distantFuture
    let read = pendingRead(for: Key(path: path, limit: limit))
    var interval = Self.checkInterval.first
    func isRead() -> Bool { read.completion.wait(timeout: min(deadline, .now() + .milliseconds(interval))) == .success }
    if !isRead() {
      // Otherwise, many entries that wait for files would occupy all threads of the executor.
      BlockingExecutor.shared.waiting {
        while !Task.isCancelled, .now() < deadline, !isRead() {
          interval = min(interval * 2, Self.checkInterval.longest)
        }
      }
    }
    guard let result = read.result.withLock({ $0 }) else { throw FileError(path: path, reason: .timedOut) }
    return try result.get()
  }

  /// Returns the pending read of a file, or starts a new one.
  private func pendingRead(for key: Key) -> PendingRead {
    let (read, isNew) = pendingReads.withLock { pendingReads in
      if let read = pendingReads[key] { return (read, false) }
      let read = PendingRead()
      read.completion.enter()
      pendingReads[key] = read
      return (read, true)
    }
    if isNew { DetachedThread.start { [self] in complete(read, for: key) } }
    return read
  }

  /// Reads the file, and passes the result to all callers that wait for it.
  private func complete(_ read: PendingRead, for key: Key) {
    let result = Result { () throws(FileError) in try files.read(key.path, limit: key.limit) }
    read.result.withLock { $0 = result }
    pendingReads.withLock { $0[key] = nil }
    read.completion.leave()
  }
}
