import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The seeds by themselves")
struct SeedsTests {
  private static let check = SearchGoal.rejoinCheck(resultLifetime: nil)

  private let seed = Seed.host(2, port: 8946)
  private var seeds = Seeds<ManualClock.Instant>(canProbe: true)
  private var random = SeededGenerator(seed: 1)

  init() {
    seeds.update(.sample, for: .attempt, at: .at(0))
  }

  /// Lets an entry find the seed, and returns the dials.
  private mutating func find(from entry: Int = 0, for goal: SearchGoal = .attempt, at now: Double = 0)
    -> [RetryJoinAction]
  {
    seeds.add([seed], from: entry, for: goal, at: .at(now))
    return seeds.fire(.gather, for: goal, at: .at(now), using: &random)
  }

  private mutating func finish(
    _ result: DialResult, _ verdict: JoinVerdict? = nil, for goal: SearchGoal = .attempt
  ) {
    _ = seeds.finishDial(SeedOutcome(seed, result), verdict, for: goal, at: .at(0), using: &random)
  }

  @Test("A seed of two entries is dialed once, and counts for both")
  mutating func shared() {
    #expect(find(from: 0) == [.dial([seed])])
    #expect(find(from: 1) == [])
    finish(.refused)
    #expect([0, 1].map { seeds.result(of: $0)?.refused.count } == [1, 1])
    #expect(seeds.counts.refused.count == 1)
  }

  @Test("A seed that is queued and blocked at once is not dialed twice")
  mutating func queuedAndBlocked() {
    _ = find()
    finish(.failed(reason: "starting"), JoinVerdict(.wait(.startingDkron)))
    #expect(seeds.timers.next?.timer == .redial)
    seeds.beginAttempt(running: [], skipping: [], probes: false, at: .at(1))
    #expect(find(at: 1) == [.dial([seed])])
    #expect(seeds.fire(.redial, for: .attempt, at: .at(1), using: &random) == [])
    #expect(seeds.timers[.redial] == .at(1.25))
  }

  @Test("A seed that was down is probed between attempts, and queued once it is up")
  mutating func down() {
    _ = find()
    finish(.refused)
    #expect(seeds.timers.next == nil)
    seeds.beginProbes(at: .at(0), using: &random)
    #expect(seeds.timers.next?.timer == .probe)
    #expect(seeds.fire(.probe, for: .betweenAttempts, at: .at(1), using: &random) == [.probe([seed])])
    let isQueued = seeds.finishProbe(of: seed, isUp: true, for: .betweenAttempts, at: .at(1))
    #expect(isQueued)
    #expect(seeds.fire(.gather, for: .betweenAttempts, at: .at(2), using: &random) == [.dial([seed])])
  }

  @Test("A rejoin check skips a seed that was tried lately", arguments: [(9.0, false), (10, true)])
  mutating func triedLately(seconds: Double, isDialed: Bool) {
    seeds.keepResult(SeedOutcome(seed, .refused), nil, until: .at(10))
    seeds.beginCheck(probingUntil: nil, at: .at(seconds))
    #expect(find(for: Self.check, at: seconds) == (isDialed ? [.dial([seed])] : []))
  }

  @Test("Only a rejoin check skips a live member", arguments: [(SearchGoal.attempt, true), (check, false)])
  mutating func member(goal: SearchGoal, isDialed: Bool) {
    seeds.update(members: LiveMembers(among: [.worker(2)]).endpoints)
    #expect(find(for: goal) == (isDialed ? [.dial([seed])] : []))
  }

  @Test("A postponed seed is dialed when no more are expected, or its patience is over")
  mutating func postponed() {
    _ = find()
    var verdict = JoinVerdict(.wait(.unreadSeeds))
    verdict.pause = .seconds(10)
    let isPutBack = seeds.putBack(SeedOutcome(seed, .notNeeded), verdict, for: .attempt, at: .at(0))
    #expect(isPutBack)
    #expect(seeds.settle(for: .attempt, expectsSeeds: true, at: .at(9)) == [])
    #expect(seeds.timers.next?.at == .at(10))
    var other = seeds
    #expect(other.settle(for: .attempt, expectsSeeds: false, at: .at(9)) == [.dial([seed])])
    #expect(seeds.settle(for: .attempt, expectsSeeds: true, at: .at(10)) == [.dial([seed])])
  }
}
