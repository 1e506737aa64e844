import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Lookups of the loop that the removal of servers uses")
struct SharedLookupsTests {
  private let clock = ManualClock()

  @Test(
    "A result counts once, and only if all entries are complete and current",
    arguments: [
      (ScriptedSource.Answer.seeds([.host(3)]), 29, true), (.seeds([.host(3)]), 30, false),
      (.partial([.host(3)]), 0, false), (.fails(.unreachable), 0, false),
    ])
  func take(answer: ScriptedSource.Answer, seconds: Int, counts: Bool) async {
    let shared = SharedLookups(clock: clock)
    let sources = shared.recording([ScriptedSource("a", .seeds([.host(2)])), ScriptedSource("b", answer)])
    for source in sources {
      clock.advance(by: .seconds(seconds))
      #expect(shared.take() == nil)
      _ = await source.lookUp(demand: nil) { _ in }
    }
    #expect(shared.take().map(Set.init) == (counts ? [.host(2), .host(3)] : nil))
    #expect(shared.take() == nil)
  }
}
