import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Probes between attempts")
struct ProbeTests {
  private static let seed = Seed.host(2, port: 8946)

  /// Returns a loop whose first attempt has failed, and that waits about 30 s for the second of three.
  private func waiting(_ seeds: [Seed] = [seed], _ result: DialResult = .refused, canProbe: Bool = true)
    -> TestLoop
  {
    var loop = TestLoop()
    loop.machine = RetryJoinStateMachine(
      entries: ["a"], configuration: RetryJoinConfiguration(maxAttempts: 3), canProbe: canProbe, seed: 1, now: loop.now)
    loop.send(.started)
    loop.send(.local(.sample))
    loop.answer(0, seeds)
    loop.finish(seeds, result)
    loop.clearActions()
    return loop
  }

  /// Fires the timer, ends the probes with a result, and returns their seeds.
  @discardableResult
  private func probe(_ loop: inout TestLoop, _ result: DialResult?) -> [Seed] {
    guard case .probe(let seeds)? = loop.fire(.probe).first else { return [] }
    if let result { for seed in seeds { loop.send(.probeOutcome(seed, isUp: result == .joined(name: nil))) } }
    loop.fire(.gather)
    return seeds
  }

  @Test(
    "A seed that starts late is joined within a second, without another lookup",
    arguments: [DialResult.refused, .timedOut, .failed(reason: "no route to the host")])
  func lateSeed(result: DialResult) throws {
    var loop = waiting([Self.seed], result)
    for _ in 0..<10 {
      #expect(try #require(loop.remaining(.probe)) < .seconds(1))
      #expect(probe(&loop, result) == [Self.seed])
    }
    #expect(loop.dials.isEmpty && loop.reports.isEmpty)
    probe(&loop, .joined(name: nil))
    #expect(loop.dials == [[Self.seed]])
    loop.finish([Self.seed], .joined(name: "b"))
    #expect(loop.phase == .joined && loop.remaining(.probe) == nil && loop.lookups(in: loop.actions).isEmpty)
    #expect(loop.reports.map(\.number) == [1] && loop.reports.first?.peers.map(\.name) == ["b"])
    #expect(loop.status.entries[0].seeds?.possibleMembers == 1)
  }

  @Test("Probes use up no attempt, and change neither the wait nor the counters")
  func sameMeaning() {
    var loop = waiting()
    let (wait, counters) = (loop.machine.timers[.wait], loop.status.counters)
    for _ in 0..<20 { probe(&loop, .refused) }
    #expect(loop.machine.timers[.wait] == wait && loop.status.counters == counters && loop.exhaustion == nil)
    for _ in 2...3 {
      loop.fire(.wait)
      loop.answer(0, [Self.seed])
      loop.finish([Self.seed], .refused)
    }
    #expect(loop.exhaustion?.attempts == 3 && loop.remaining(.probe) == nil)
  }

  @Test("A seed that accepts connections and fails is dialed only once more")
  func failingSeed() {
    var loop = waiting([Self.seed], .failed(reason: "the name is taken"))
    probe(&loop, .joined(name: nil))
    loop.finish([Self.seed], .failed(reason: "the name is taken"))
    #expect(probe(&loop, .joined(name: nil)).isEmpty)
    #expect(loop.dials.count == 1 && loop.reports.isEmpty && loop.remaining(.probe) == nil)
  }

  @Test("If a late seed rejects this node, the status stays that of the last attempt")
  func lateRejection() {
    var loop = waiting()
    let before = loop.status
    probe(&loop, .joined(name: nil))
    loop.finish([Self.seed], .otherCluster(reason: "key"))
    #expect(loop.status.entries.map(\.seeds) == before.entries.map(\.seeds) && loop.status.hint == before.hint)
  }

  @Test("There are no probes of another cluster or of this node, or with a driver that cannot probe")
  func noProbes() {
    #expect(waiting([Self.seed], .otherCluster(reason: "key")).remaining(.probe) == nil)
    #expect(waiting([Self.seed], .thisNode).remaining(.probe) == nil)
    #expect(waiting(canProbe: false).remaining(.probe) == nil)
  }

  @Test("At most 16 probes run at the same time, and 1,024 seeds take turns")
  func budget() {
    let seeds = (1...2000).map { Seed.host(2, port: $0) }
    var loop = waiting(seeds)
    let rounds = (0..<100).map { _ in probe(&loop, .refused) }
    #expect(rounds.allSatisfy { $0.count == 16 } && Set(rounds.joined()).count == 1024)
    #expect(probe(&loop, nil).count == 16)
    #expect(probe(&loop, nil).isEmpty)
  }

  @Test("The next attempt and a reload forget the seeds", arguments: [false, true])
  func outdated(isReload: Bool) {
    var loop = waiting()
    probe(&loop, nil)
    if isReload { loop.send(.reloaded(["b"])) } else { loop.fire(.wait) }
    loop.fail(0)
    loop.send(.probeOutcome(Self.seed, isUp: true))
    loop.fire(.gather)
    #expect(loop.phase == .waiting && loop.dials.isEmpty && loop.remaining(.probe) == nil)
  }
}
