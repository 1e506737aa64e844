import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import RetryJoin

@Suite("The loop adds no remedy to one that a result has")
struct RemedyTests {
  private func emptyLookup(explanation: String?, listsMachines: Bool) -> TestLoop {
    var loop = TestLoop.started(["tasks"])
    let report = EntryReport(
      entry: "", found: 0, rowCount: 2, skipped: ["in the mode bridge": 2], explanation: explanation,
      listsMachines: listsMachines)
    loop.send(.lookupFinished(0, report))
    return loop
  }

  @Test("The explanation of an empty result is its only remedy", arguments: ["use awsvpc", nil], [true, false])
  func emptyResult(explanation: String?, listsMachines: Bool) {
    let status = emptyLookup(explanation: explanation, listsMachines: listsMachines).status
    #expect(Set(status.findings().flatMap(\.details).map(\.remedy)) == [explanation])
    #expect(status.hint == nil)
  }

  @Test(
    "A loop that gives up names the first failure of a lookup, or else of a seed",
    arguments: [(true, "b: x is not resolvable yet"), (false, "10.0.0.2:8946: connection refused")])
  func exhausted(hasFailedLookup: Bool, cause: String) {
    var loop = TestLoop.started(["a", "b"], RetryJoinConfiguration(maxAttempts: 1))
    loop.answer(0, [.host(2)])
    if hasFailedLookup { loop.fail(1) } else { loop.answer(1, [.host(2)]) }
    loop.finish([.host(2, port: 8946)], .refused)
    #expect(loop.exhaustion?.description.contains(": \(cause); ") == true)
  }
}
