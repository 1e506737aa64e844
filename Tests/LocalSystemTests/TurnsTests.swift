import JoinTestKit
import Testing

@testable import LocalSystem

@Suite("Turns within a share", .realTime)
struct TurnsTests {
  @Test("No more tasks have a turn than the share allows, and each gets one", arguments: [1, 3])
  func limit(_ limit: Int) async throws {
    let turns = Turns(Share(limit...limit), of: "tests")
    let counts = AwaitableValue((running: 0, highest: 0, ended: 0))
    try await withThrowingDiscardingTaskGroup { group in
      for _ in 1...200 {
        group.addTask {
          let turn = try #require(await turns.take())
          counts.change { $0 = ($0.running + 1, max($0.highest, $0.running + 1), $0.ended) }
          try await counts.waitUntil { $0.highest >= limit }
          await Task.yield()
          withExtendedLifetime(turn) { counts.change { $0 = ($0.running - 1, $0.highest, $0.ended + 1) } }
        }
      }
    }
    #expect(counts.current == (0, limit, 200))
  }

  @Test("A task that waits in vain learns of the limit, and costs no turn")
  func cancellation() async throws {
    let turns = Turns(Share(1...1), of: "tests")
    var turn = await turns.take()
    #expect(turn != nil)
    let observer = ShortageObserver()
    let task = ShortageObserver.$current.withValue(observer) { Task { await turns.take() } }
    task.cancel()
    #expect(await task.value == nil)
    #expect(observer.shortage?.cause == "the limit of tests at a time, 1, was reached")
    turn = nil
    #expect(try await withDeadline(for: "a turn") { await turns.take() } != nil)
  }
}
