import JoinTestKit
import Testing

@testable import SidecarMembership

@Suite("Operations that take turns", .timeLimit(.minutes(30)))
struct TurnsTests {
  @Test("No two operations overlap, also if callers are cancelled while they wait")
  func exclusion() async {
    let turns = Turns()
    let counts = AwaitableValue((running: 0, most: 0, done: 0))
    await withDiscardingTaskGroup { group in
      for index in 0..<200 {
        group.addTask {
          if index.isMultiple(of: 2) { withUnsafeCurrentTask { $0?.cancel() } }
          try? await turns.take {
            counts.change { $0 = ($0.running + 1, max($0.most, $0.running + 1), $0.done) }
            await Task.yield()
            counts.change { $0 = ($0.running - 1, $0.most, $0.done + 1) }
          }
        }
      }
    }
    #expect(counts.current == (0, 1, 100))
  }
}
