import Dispatch
import Synchronization

/// Reads files on other threads, so that a caller can stop waiting for a FIFO without a writer or for a network mount
/// that hangs.
///
/// A read from such a mount cannot be cancelled: it occupies its thread until the system call returns. Later reads of
/// the same file with the same limit wait for its result, unless the path leads to another file by then.
package final class DetachedFileSystem: FileSystem {
  private struct State {
    /// The read that a further caller of each file waits for.
    var pending: [PendingRead.Key: PendingRead] = [:]
    /// The reads that occupy a thread, and since when.
    var running: [ObjectIdentifier: (read: PendingRead, start: DispatchTime)] = [:]
    /// The reads that wait because others of their mount occupy half of the threads.
    var deferred: [PendingRead] = []
    /// The reads among them that wait for a FIFO.
    var pipes: Set<ObjectIdentifier> = []
    /// The number of callers that wait for longer than a moment.
    var waitCount: Int = 0

    var hangingCount: Int {
      let now: DispatchTime = .now()
      return running.values.count { $0.start + DetachedFileSystem.patience <= now }
    }

    /// The mounts that may occupy no further thread, since one that hangs must leave some for the others.
    var busyMounts: Set<[Substring]> {
      let limit: Int = Share.fileReads.limit / 2
      guard running.count >= limit else { return [] }
      let mounts: [[Substring]] = running.filter { !pipes.contains($0.key) }.map(\.value.read.mounts)
      return Set(Dictionary(grouping: mounts, by: \.self).filter { $0.value.count >= limit }.keys)
    }

    mutating func removePending(_ read: PendingRead) {
      if pending[read.key] === read { pending[read.key] = nil }
    }
  }

  /// The first and the longest time between two checks whether the task of a caller is cancelled, in milliseconds.
  private static let checkInterval = (first: 20, longest: 200)
  /// A read that takes longer counts as hanging.
  private static let patience: DispatchTimeInterval = .seconds(1)
  private static let crowded = Shortage("too many files hang", remedy: FileError.timeoutRemedy)

  /// The threads that read.
  package let threads = ThreadPool(.fileReads)
  private let files: any FileSystem
  private let state = Mutex(State())

  package init(_ files: any FileSystem) {
    self.files = files
  }

  /// Blocks the calling thread until the file is read or the current task is cancelled.
  package func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    try read(path, limit: limit, timeout: nil)
  }

  /// Blocks the calling thread until the file is read, the current task is cancelled or `timeout` has passed.
  /// Throws `timedOut` in the last two cases, and if too many files hang. Cancellation counts as a timeout, because a
  /// lookup cancels its tasks at its deadline.
  func read(_ path: String, limit: Int, timeout: Duration?) throws(FileError) -> [UInt8] {
    let deadline = timeout.map { DispatchTime.now() + .milliseconds(Int($0 / .milliseconds(1))) } ?? .distantFuture
    let result: Result<[UInt8], FileError>?
    do {
      result = Task.isCancelled ? nil : try wait(for: join(PendingRead.Key(path: path, limit: limit)), until: deadline)
    } catch {
      error.note()
      throw error == Self.crowded ? FileError(path: path, reason: .timedOut) : FileError(path: path, shortage: error)
    }
    guard let result else { throw FileError(path: path, reason: .timedOut) }
    if case .failure(let error) = result { error.shortage?.note() }
    return try result.get()
  }

  // MARK: - Callers

  /// Returns the pending read of a file, or starts a new one. Counts the caller, until `wait` returns.
  private func join(_ key: PendingRead.Key) throws(Shortage) -> PendingRead {
    let earlier: PendingRead? = state.withLock { $0.pending[key] }
    let isReplaced: Bool = earlier?.isReplaced == true
    return try state.withLock { state throws(Shortage) in
      let hangingCount: Int = state.hangingCount
      if let read = state.pending[key], !isReplaced || read !== earlier {
        // A try without a sign of change must leave threads for other files.
        if !read.isDueAgain || hangingCount >= Share.fileReads.limit / 2 {
          read.callerCount.add(1, ordering: .relaxed)
          return read
        }
      }
      if hangingCount > 0, hangingCount >= Share.fileReads.limit { throw Self.crowded }
      let read = PendingRead(key, after: isReplaced ? nil : state.pending[key])
      try threads.submit { [self] in complete(read) }
      state.pending[key] = read
      return read
    }
  }

  /// Returns the result of a read, or nil at the deadline or after cancellation.
  private func wait(for read: PendingRead, until deadline: DispatchTime) throws(Shortage) -> Result<[UInt8], FileError>?
  {
    defer { read.callerCount.subtract(1, ordering: .relaxed) }
    var interval: Int = Self.checkInterval.first
    if !read.wait(until: min(deadline, .now() + .milliseconds(interval))) {
      read.noteOrigin()
      let hasRoom: Bool = state.withLock { state in
        state.waitCount += 1
        return state.waitCount <= Share.fileWaits.limit
      }
      defer { state.withLock { $0.waitCount -= 1 } }
      var shortage: Shortage?
      func wait() {
        while !Task.isCancelled, .now() < deadline {
          threads.retry()
          if read.start + Self.patience <= .now() {
            if !hasRoom || isStuckInQueue(read) { shortage = Self.crowded }
            if hasRoom, BlockingExecutor.shared.threads.isBlocked { shortage = .threads }
          }
          if shortage != nil || read.wait(until: min(deadline, .now() + .milliseconds(interval))) { return }
          interval = min(interval * 2, Self.checkInterval.longest)
        }
      }
      // Otherwise, entries that wait for files would occupy all threads of the executor.
      if hasRoom { BlockingExecutor.shared.threads.waiting(wait) } else { wait() }
      if let shortage, read.result == nil { throw shortage }
    }
    if case .failure(let error) = read.result, error.reason == .timedOut, files is LocalFileSystem {
      throw Self.crowded
    }
    return read.result
  }

  /// Whether a read has no thread, because all threads hang.
  private func isStuckInQueue(_ read: PendingRead) -> Bool {
    state.withLock {
      $0.running[ObjectIdentifier(read)] == nil && !$0.running.isEmpty && $0.hangingCount == $0.running.count
    }
  }

  // MARK: - Threads that read

  /// Reads the file, and passes the result to all callers that wait for it.
  private func complete(_ read: PendingRead) {
    let (id, path, limit) = (ObjectIdentifier(read), read.key.path, read.key.limit)
    guard begin(read) else { return }
    let result = Result { () throws(FileError) in
      guard let local = files as? LocalFileSystem else { return try files.read(path, limit: limit) }
      return try local.read(path, limit: limit) { hasWriter in waitsForPipe(read, hasWriter: hasWriter) }
    }
    state.withLock { state in
      state.removePending(read)
      state.running[id] = nil
      state.pipes.remove(id)
    }
    read.finish(with: result)
    resumeDeferred()
  }

  /// Counts a read as running. If its mount is busy, defers it and returns false.
  private func begin(_ read: PendingRead) -> Bool {
    while true {
      let others: [PendingRead] = state.withLock { $0.running.values.map(\.read) }
      let isCrowded: Bool = others.count >= Share.fileReads.limit / 2
      if isCrowded { for one in others + [read] { one.noteOrigin() } }
      let mayBegin: Bool? = state.withLock { state in
        // The mounts of reads that have begun meanwhile are unknown.
        guard isCrowded || state.running.count < Share.fileReads.limit / 2 else { return nil }
        guard state.busyMounts.contains(read.mounts) else {
          state.running[ObjectIdentifier(read)] = (read, .now())
          return true
        }
        for old in exchange(&state.deferred, with: []) {
          if old.isAwaited { state.deferred.append(old) } else { state.removePending(old) }
        }
        state.deferred.append(read)
        return false
      }
      if let mayBegin { return mayBegin }
    }
  }

  /// Queues the first deferred read whose mount is no longer busy.
  private func resumeDeferred() {
    let read: PendingRead? = state.withLock { state in
      guard !state.deferred.isEmpty else { return nil }
      let busy: Set<[Substring]> = state.busyMounts
      return state.deferred.firstIndex { !busy.contains($0.mounts) }.map { state.deferred.remove(at: $0) }
    }
    // The pool has a thread: this one.
    if let read { try? threads.submit { [self] in complete(read) } }
  }

  /// Returns whether a read may go on waiting for a FIFO. Half of the threads remain for other files.
  private func waitsForPipe(_ read: PendingRead, hasWriter: Bool) -> Bool {
    defer { resumeDeferred() }
    return state.withLock { state in
      let id = ObjectIdentifier(read)
      if state.pipes.count < Share.fileReads.limit / 2 { state.pipes.insert(id) }
      let isBrief: Bool = hasWriter && state.running[id].map { $0.start + Self.patience > .now() } == true
      // What a writer has begun stays for the next caller.
      if hasWriter || read.isAwaited, state.pipes.contains(id) || isBrief { return true }
      state.removePending(read)
      return false
    }
  }
}
