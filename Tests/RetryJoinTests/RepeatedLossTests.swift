import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("A node that loses all members again and again")
struct RepeatedLossTests {
  private var loop = TestLoop()

  init() {
    loop.machine = RetryJoinStateMachine(
      entries: ["a"], configuration: RetryJoinConfiguration(), canProbe: true, seed: 1, now: loop.now)
    loop.send(.started)
    loop.list([.worker(9)])
  }

  private var hasProblem: Bool {
    loop.status.faults.contains { $0.kind == .membersLost && $0.message.contains("10.0.0.9:8946: a member advertises") }
  }

  private mutating func endProbes(isUp: Bool) {
    for case .probe(let seeds) in loop.actions {
      loop.send(.probeOutcome(seeds[0], isUp: isUp))
    }
    loop.clearActions()
  }

  private mutating func loseAndRejoin(isUp: Bool = false) {
    loop.list([])
    loop.fire(.isolation)
    loop.fire(.memberProbe)
    loop.list([.worker(9)])
    endProbes(isUp: isUp)
  }

  @Test(
    "The problem lasts from the third loss, unless the member returns at its address or the losses are rare",
    arguments: [(5, false, true), (20, false, true), (200, false, true), (5, true, false), (400, false, false)])
  mutating func losses(gap: Int, isUp: Bool, isProblem: Bool) {
    for count in 1...10 {
      loseAndRejoin(isUp: isUp)
      #expect(hasProblem == (isProblem && count >= 3))
      loop.advance(by: .seconds(gap))
      #expect(hasProblem == (isProblem && count >= 3))
    }
  }

  @Test("It ends with the next probe that reaches a member, also at a new address", arguments: [9, 2] as [UInt8])
  mutating func corrected(host: UInt8) {
    for _ in 1...3 { loseAndRejoin() }
    loop.list([.worker(host)])
    #expect(loop.fire(.memberProbe) == [.probe([.host(host, port: 8946)])])
    endProbes(isUp: true)
    #expect(!hasProblem && loop.fire(.memberProbe) == [])
  }

  @Test("It ends, with its probes, five minutes after the last loss")
  mutating func expiry() {
    for _ in 1...3 { loseAndRejoin() }
    loop.advance(by: .seconds(300))
    #expect(!hasProblem && loop.fire(.memberProbe) == [])
  }
}
