import Dispatch
import JoinTestKit
import Testing

@testable import LocalSystem

@Suite("Threads for blocking calls", .realTime)
struct ThreadPoolTests {
  private let counts = AwaitableValue((running: 0, highest: 0, ended: 0))
  private let gate = DispatchSemaphore(value: 0)

  private func block() {
    counts.change { counts in
      counts.running += 1
      counts.highest = max(counts.highest, counts.running)
    }
    gate.wait()
    counts.change { counts in
      counts.running -= 1
      counts.ended += 1
    }
    // Wake the next one.
    gate.signal()
  }

  @Test("As much work as the limit allows blocks at the same time, and the rest waits", arguments: [1, 3, 64])
  func limit(_ limit: Int) async throws {
    let pool = ThreadPool(limit: limit)
    for _ in 1...100 { try pool.submit(block) }
    try await withDeadline(for: "the threads") { try await counts.waitUntil { $0.running >= limit } }
    gate.signal()
    try await withDeadline(for: "all work") { try await counts.waitUntil { $0.ended == 100 } }
    #expect(counts.current.highest == limit)
  }

  @Test("A thread that only waits makes room for another one")
  func waiting() async throws {
    let pool = ThreadPool(limit: 1)
    defer { gate.signal() }
    for _ in 1...3 { try pool.submit { pool.waiting(block) } }
    try await withDeadline(for: "the threads") { try await counts.waitUntil { $0.running == 3 } }
  }

  @Test("Child tasks block on the executor too, even more of them than the machine has cores")
  func executor() async throws {
    try await withTaskExecutorPreference(BlockingExecutor()) {
      try await withThrowingDiscardingTaskGroup { group in
        defer { gate.signal() }
        for _ in 1...32 { group.addTask { block() } }
        try await withDeadline(for: "the threads") { try await counts.waitUntil { $0.running == 32 } }
      }
    }
  }
}
