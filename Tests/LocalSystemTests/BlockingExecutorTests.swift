import Dispatch
import JoinPrimitives
import LocalSystem
import Synchronization
import Testing

@Suite("The executor for blocking calls")
struct BlockingExecutorTests {
  /// Counts tasks, and remembers the highest count.
  private final class TaskCounter: Sendable {
    private let counts = Mutex((current: 0, highest: 0))
    var highest: Int { counts.withLock { $0.highest } }

    @discardableResult
    func add(_ difference: Int) -> Int {
      counts.withLock { counts in
        counts.current += difference
        counts.highest = max(counts.highest, counts.current)
        return counts.current
      }
    }
  }

  @Test("64 tasks can block at the same time, even on a machine with fewer cores")
  func manyBlockedTasks() async {
    let count = 64
    let started = TaskCounter()
    let allStarted = DispatchSemaphore(value: 0)
    let results = await withTaskExecutorPreference(BlockingExecutor(threadLimit: count)) {
      // Child tasks inherit the executor.
      await withTaskGroup(of: DispatchTimeoutResult.self) { group in
        for _ in 1...count {
          group.addTask {
            if started.add(1) == count { allStarted.signal() }
            // The last task to start wakes one task, and each task wakes another one.
            defer { allStarted.signal() }
            return allStarted.wait(timeout: .now() + 60)
          }
        }
        return await group.reduce(into: []) { $0.append($1) }
      }
    }
    #expect(results.allSatisfy { $0 == .success })
  }

  @Test("Tasks beyond the thread limit wait for a free thread", arguments: [1, 3])
  func threadLimit(limit: Int) async {
    let executor = BlockingExecutor(threadLimit: limit)
    let running = TaskCounter()
    await withDiscardingTaskGroup { group in
      for _ in 1...50 {
        group.addTask(executorPreference: executor) {
          running.add(1)
          let end = ContinuousClock.now + .milliseconds(1)
          // Blocks the thread.
          while ContinuousClock.now < end {}
          running.add(-1)
          await Task.yield()
        }
      }
    }
    #expect((1...limit).contains(running.highest))
  }
}
