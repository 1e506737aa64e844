import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The counters for metrics")
struct RetryJoinCountersTests {
  @Test("Lookups, attempts, seeds, rejoin checks and lost clusters are counted")
  func counts() {
    var loop = TestLoop.started(["a", "b"])
    loop.fail(0, .denied)
    loop.answer(1, [.host(1), .host(2), .host(3), .host(4)])
    loop.finish([.host(2, port: 8946)], .failed(reason: "no route"))
    loop.finish([.host(3, port: 8946), .host(4, port: 8946)], .refused)
    loop.fire(.wait)
    loop.answer(1, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "n2"))
    loop.beginRejoinCheck()
    loop.answer(1)
    loop.send(.members(live: 0))
    loop.fire(.isolation)

    let counters = loop.status.counters
    #expect(counters.lookups == 3)
    #expect(counters.lookupFailures == [RetryJoinCounters.LookupFailure(provider: "aws", code: .denied): 1])
    #expect(counters.seeds == ["refused": 2, "failed": 1, "joined": 1])
    #expect([counters.failed, counters.alone, counters.joined, counters.rejoinChecks] == [1, 0, 1, 1])
    #expect(counters.isolations == 1)
  }

  @Test("The last failed attempt and giving up are each counted once")
  func exhaustion() {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(maxAttempts: 1))
    loop.fail(0)
    #expect(loop.status.counters.failed == 1)
    #expect(loop.status.counters.exhaustions == 1)
  }
}
