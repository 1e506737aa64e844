import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The loop by itself")
struct RetryLoopTests {
  private typealias Loop = RetryLoop<ManualClock.Instant>

  private var random = SeededGenerator(seed: 1)

  private func started(_ configuration: RetryJoinConfiguration = RetryJoinConfiguration()) -> Loop {
    var loop = Loop(configuration, hasEntries: true, at: .at(0))
    #expect(loop.start(hold: nil, at: .at(0)) == [.search])
    return loop
  }

  @Test(
    "The wait after an attempt is the interval, unless the driver has recovered or all entries are held",
    arguments: [(false, nil, 27.0...33), (true, nil, 1...1), (true, 5, 5...5), (false, 90, 90...90)])
  mutating func wait(isOutdated: Bool, hold: Int?, seconds: ClosedRange<Double>) throws {
    var loop = started(RetryJoinConfiguration(maxAttempts: 9))
    let progress = Loop.Progress(isOutdated: isOutdated, hold: hold.map { .seconds($0) })
    let steps = loop.endAttempt(progress, at: .at(0), using: &random)
    let wait = try #require(loop.timers[.wait]).offset
    #expect(seconds.contains(wait / .seconds(1)))
    #expect(steps == [.report(.failed, nextAttempt: wait), .probeSeeds])
  }

  @Test("No attempt begins while all entries are held")
  func held() {
    var loop = Loop(RetryJoinConfiguration(), hasEntries: true, at: .at(0))
    #expect(loop.start(hold: .seconds(7), at: .at(0)).last == .searchSavedPeers)
    #expect(loop.phase == .waiting(until: .at(7)))
    #expect(loop.attempt == 0)
  }

  @Test("An attempt that finds no other node counts for neither limit")
  mutating func alone() {
    var loop = started(RetryJoinConfiguration(maxAttempts: 1, deadline: .seconds(10)))
    _ = loop.endAttempt(Loop.Progress(isAlone: true), at: .at(1), using: &random)
    #expect(loop.reachDeadline(Loop.Progress(), at: .at(10), using: &random) == [])
    #expect(loop.timers[.deadline] == .at(20))
    #expect(!loop.hasGivenUp)
  }

  @Test("The last failure does what retry-exhausted says", arguments: RetryJoinConfiguration.ExhaustedPolicy.allCases)
  mutating func givesUp(policy: RetryJoinConfiguration.ExhaustedPolicy) {
    var loop = started(RetryJoinConfiguration(maxAttempts: 2, onExhausted: policy))
    _ = loop.endAttempt(Loop.Progress(), at: .at(1), using: &random)
    #expect(!loop.hasGivenUp)
    _ = loop.beginAttempt(hold: nil, at: .at(30))
    let steps = loop.endAttempt(Loop.Progress(), at: .at(31), using: &random)
    #expect(
      steps.dropFirst() == [
        .giveUp(failures: 2, elapsed: .seconds(31)), policy == .continue ? .probeSeeds : .stopDialing,
      ])
    #expect(loop.hasGivenUp)
    #expect(loop.timers[.wait].map { $0 > .at(300) } == (policy == .continue ? true : nil))
  }

  @Test("A slow lookup extends the last attempt for the saved peers")
  mutating func lastChance() {
    var loop = started(RetryJoinConfiguration(deadline: .seconds(10)))
    #expect(loop.reachDeadline(Loop.Progress(needsSavedPeers: true), at: .at(10), using: &random) == [.addSavedPeers])
    #expect(loop.timers.next?.at == .at(15))
    _ = loop.endAttempt(Loop.Progress(), at: .at(15), using: &random)
    #expect(loop.phase == .exhausted(hasGivenUp: true))
  }

  @Test("A reload counts the failures and the time from zero")
  mutating func reload() {
    var loop = started(RetryJoinConfiguration(maxAttempts: 2, deadline: .seconds(60)))
    _ = loop.endAttempt(Loop.Progress(), at: .at(1), using: &random)
    #expect(loop.reload(loop.configuration, hasEntries: true, hold: nil, at: .at(5)) == [.search])
    _ = loop.endAttempt(Loop.Progress(), at: .at(6), using: &random)
    #expect(!loop.hasGivenUp)
    #expect(loop.attempt == 1)
    #expect(loop.timers[.deadline] == .at(65))
  }

  @Test("After the loss of all members, attempts begin at once, and no limit applies")
  mutating func loss() {
    var loop = started(RetryJoinConfiguration(maxAttempts: 1, deadline: .seconds(10)))
    loop.join()
    #expect(loop.reload(loop.configuration, hasEntries: true, hold: nil, at: .at(1)) == [])
    #expect(loop.loseAllMembers(hold: nil, at: .at(2)) == [.warn(.allMembersLost), .search])
    _ = loop.endAttempt(Loop.Progress(), at: .at(3), using: &random)
    #expect(!loop.hasGivenUp)
    #expect(loop.timers[.deadline] == nil)
  }

  @Test("A node that is joined after it has given up stays passive until a manual join")
  mutating func passive() {
    var loop = started(RetryJoinConfiguration(maxAttempts: 1, onExhausted: .standalone))
    _ = loop.endAttempt(Loop.Progress(), at: .at(1), using: &random)
    loop.join()
    #expect(loop.rejoinInterval == .zero)
    var isolated = loop
    #expect(isolated.loseAllMembers(hold: nil, at: .at(2)) == [])
    #expect(isolated.phase == .exhausted(hasGivenUp: false))
    #expect(loop.resume(hold: nil, at: .at(2)) == [.beginRejoinChecks])
    #expect(loop.rejoinInterval == .seconds(900))
  }
}

extension ManualClock.Instant {
  static func at(_ seconds: Double) -> Self { Self().advanced(by: .seconds(seconds)) }
}
