internal import Dispatch
internal import Synchronization

/// Runs tasks that make blocking calls, such as file access, on separate threads.
///
/// A blocking call on Swift's cooperative thread pool would delay all other tasks of the process. Child tasks inherit
/// the executor. Threads start on demand and end after a second without work.
package final class BlockingExecutor: TaskExecutor {
  private struct State {
    var jobs: ArraySlice<UnownedJob> = []
    var threadCount = 0
    /// The semaphores of the threads that wait for a job. The last one is woken first, so that the others can end even
    /// if jobs are frequent.
    var idleThreads: [DispatchSemaphore] = []
    /// The number of threads in `waiting`, which do not count for the limit.
    var waitingCount = 0
  }

  /// The way a new job gets a thread.
  private enum Action {
    case wakeThread(DispatchSemaphore)
    case startThread, waitForThread
  }

  /// The executor that the whole process shares.
  package static let shared = BlockingExecutor(threadLimit: 256)
  private static let idleTimeout = DispatchTimeInterval.seconds(1)

  private let threadLimit: Int
  private let state = Mutex(State())

  /// Creates an executor with at most `threadLimit` threads. Further tasks wait for a free one.
  package init(threadLimit: Int) {
    self.threadLimit = threadLimit
  }

  /// Runs `body`, which may block, on a thread of the shared executor.
  package static func run<Value, Failure: Error>(
    _ body: () throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    try await withTaskExecutorPreference(shared) { () async throws(Failure) in try body() }
  }

  /// Runs `body`, which may block for a long time, and lets another thread take the place of the current one. The
  /// caller must limit the number of such waits.
  package func waiting<Value>(_ body: () -> Value) -> Value {
    let needsThread = state.withLock { state in
      state.waitingCount += 1
      guard !state.jobs.isEmpty, state.threadCount - state.waitingCount < threadLimit else { return false }
      state.threadCount += 1
      return true
    }
    defer { state.withLock { $0.waitingCount -= 1 } }
    if needsThread { startThread() }
    return body()
  }

  /// Schedules a job. The Swift runtime calls this method.
  package func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    let action = state.withLock { state -> Action in
      state.jobs.append(job)
      if let wakeup = state.idleThreads.popLast() { return .wakeThread(wakeup) }
      guard state.threadCount - state.waitingCount < threadLimit else { return .waitForThread }
      state.threadCount += 1
      return .startThread
    }
    switch action {
    case .wakeThread(let wakeup): wakeup.signal()
    case .startThread: startThread()
    case .waitForThread: break
    }
  }

  private func startThread() {
    if DetachedThread.startIfPossible({ [self] in runJobs() }) { return }
    let hasOtherThreads = state.withLock { state in
      state.threadCount -= 1
      return state.threadCount > 0
    }
    if hasOtherThreads { return }
    // No thread exists and none can be created, so the current thread runs the jobs.
    while let job = state.withLock({ $0.jobs.popFirst() }) { run(job) }
  }

  private func runJobs() {
    let wakeup = DispatchSemaphore(value: 0)
    while true {
      if let job = nextJob(orWakeBy: wakeup) {
        run(job)
      } else if wakeup.wait(timeout: .now() + Self.idleTimeout) == .timedOut {
        if removeIdleThread(wakeup) { return }
        // `enqueue` no longer counts this thread as idle, and is about to signal it.
        wakeup.wait()
      }
    }
  }

  /// Returns the next job. If no job is waiting, counts the current thread as idle, and returns nil.
  private func nextJob(orWakeBy wakeup: DispatchSemaphore) -> UnownedJob? {
    state.withLock { state in
      if let job = state.jobs.popFirst() { return job }
      state.idleThreads.append(wakeup)
      return nil
    }
  }

  /// Removes the current thread from the counts. Returns false if the thread must stay, since it is about to be woken.
  private func removeIdleThread(_ wakeup: DispatchSemaphore) -> Bool {
    state.withLock { state in
      guard let index = state.idleThreads.firstIndex(where: { $0 === wakeup }) else { return false }
      state.idleThreads.remove(at: index)
      state.threadCount -= 1
      return true
    }
  }

  private func run(_ job: UnownedJob) {
    job.runSynchronously(on: asUnownedTaskExecutor())
  }
}
