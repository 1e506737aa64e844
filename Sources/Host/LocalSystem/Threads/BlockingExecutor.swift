internal import NIOPosix

/// Runs tasks that make blocking calls, such as file access, on separate threads.
///
/// A blocking call on Swift's cooperative thread pool would delay all other tasks of the process. Child tasks inherit
/// the executor.
package final class BlockingExecutor: TaskExecutor {
  /// The executor that the whole process shares.
  package static let shared = BlockingExecutor()

  private let threads = NIOThreadPool(numberOfThreads: 8)

  private init() { threads.start() }

  /// Runs `body`, which may block, on a thread of the shared executor.
  package static func run<Value, Failure: Error>(
    _ body: () throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    try await withTaskExecutorPreference(shared) { () async throws(Failure) in try body() }
  }

  /// Schedules a job. The Swift runtime calls this method.
  package func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    threads.submit { _ in job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }
}
