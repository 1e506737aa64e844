internal import DequeModule
internal import Dispatch
internal import Synchronization

/// Runs blocking work on threads that start on demand, and end after a second without work.
///
/// If the limit is reached or the system refuses a thread, work waits for a thread that the pool already has.
package final class ThreadPool: Sendable {
  private struct State {
    var queue: Deque<@Sendable () -> Void> = []
    var threadCount: Int = 0
    /// The number of threads in `waiting`, which do not count for the limit.
    var waitingCount: Int = 0
    /// The semaphores of the threads that wait for work. The last one is woken first, so that the others can end even
    /// if work is frequent.
    var idleThreads: [DispatchSemaphore] = []
  }

  private static let idleTimeout: DispatchTimeInterval = .seconds(1)

  private let share: Share
  private let state = Mutex(State())

  /// Creates a pool with as many threads as a share allows.
  package init(_ share: Share) {
    self.share = share
  }

  /// Creates a pool with up to `limit` threads.
  package convenience init(limit: Int) {
    self.init(Share(limit...limit))
  }

  /// Whether work is queued while all threads are in `waiting`, and no further one starts.
  var isBlocked: Bool {
    retry()
    return state.withLock { !$0.queue.isEmpty && $0.threadCount <= $0.waitingCount }
  }

  /// Queues work. Throws if the pool has no thread, and cannot start one.
  package func submit(_ work: @escaping @Sendable () -> Void) throws(Shortage) {
    try state.withLock { state throws(Shortage) in
      let wakeup: DispatchSemaphore? = findThread(&state)
      guard state.threadCount > 0 else { throw .threads }
      state.queue.append(work)
      return wakeup
    }?.signal()
  }

  /// Tries again to find a thread for queued work. The threads that the pool has may all hang.
  package func retry() {
    state.withLock { $0.queue.isEmpty ? nil : findThread(&$0) }?.signal()
  }

  /// Runs `body`, which may block for a long time, and lets another thread take the place of the current one. The
  /// caller must limit the number of such waits.
  func waiting(_ body: () -> Void) {
    state.withLock { $0.waitingCount += 1 }
    retry()
    body()
    state.withLock { $0.waitingCount -= 1 }
  }

  /// Returns the semaphore of an idle or new thread, which the caller must signal.
  private func findThread(_ state: inout State) -> DispatchSemaphore? {
    if state.idleThreads.isEmpty, state.threadCount - state.waitingCount < share.limit { try? startThread(&state) }
    return state.idleThreads.popLast()
  }

  private func startThread(_ state: inout State) throws(Shortage) {
    let wakeup = DispatchSemaphore(value: 0)
    try DetachedThread.start { [self] in run(wokenBy: wakeup) }
    state.threadCount += 1
    state.idleThreads.append(wakeup)
  }

  private func run(wokenBy wakeup: DispatchSemaphore) {
    while true {
      if wakeup.wait(timeout: .now() + Self.idleTimeout) == .timedOut {
        if removeIdleThread(wakeup) { return }
        wakeup.wait()
      }
      while let work = nextWork(orWakeBy: wakeup) { work() }
    }
  }

  /// Returns the next work. If there is none, counts the current thread as idle, and returns nil.
  private func nextWork(orWakeBy wakeup: DispatchSemaphore) -> (@Sendable () -> Void)? {
    state.withLock { state in
      if let work = state.queue.popFirst() { return work }
      state.idleThreads.append(wakeup)
      return nil
    }
  }

  /// Removes the current thread from the counts. Returns false if it must stay: it is about to be woken.
  private func removeIdleThread(_ wakeup: DispatchSemaphore) -> Bool {
    state.withLock { state in
      guard let index = state.idleThreads.firstIndex(where: { $0 === wakeup })
      else { return false }
      state.idleThreads.remove(at: index)
      state.threadCount -= 1
      return true
    }
  }
}
