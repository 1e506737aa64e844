import JoinDiscovery
import JoinMembership
import Testing

@testable import RetryJoin

@Suite("The loop tries again soon when its driver has recovered")
struct RecoveryTests {
  /// Without a ramp, each wait is about 30 s.
  private let slow = RetryJoinConfiguration(maxAttempts: 5)

  @Test("A loop that waits starts its next attempt at once")
  func waiting() {
    var loop = TestLoop.started(["a"], slow)
    loop.fail(0)
    #expect(loop.lookups(in: loop.send(.driverRecovered)) == [0])
  }

  @Test("An attempt that is running is followed by the next one after a second")
  func attempting() {
    var loop = TestLoop.started(["a"], slow)
    #expect(loop.send(.driverRecovered) == [])
    loop.fail(0)
    #expect(loop.remaining(.wait) == .seconds(1))
  }

  @Test("A joined node begins its early rejoin checks again")
  func joined() throws {
    var loop = TestLoop.started(["a"], slow)
    loop.send(.members(live: 1))
    loop.fail(0)
    for _ in 1...4 {
      loop.beginRejoinCheck()
      loop.fail(0)
    }
    #expect(try #require(loop.remaining(.rejoinCheck)) > .seconds(6))
    loop.send(.driverRecovered)
    #expect(try #require(loop.remaining(.rejoinCheck)) < .seconds(6))
  }

  /// Returns a node with another member, whose only seed has a result.
  private func joined(after result: SeedOutcome.Result, interval: Duration) -> TestLoop {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(rejoinInterval: interval))
    loop.answer(0, [.host(5)])
    loop.send(.members(live: 999))
    loop.finish([.host(5, port: 8946)], result)
    return loop
  }

  @Test("A joined node dials a seed that has failed again at once", arguments: [Duration.zero, .seconds(900)])
  func failedSeed(interval: Duration) {
    var loop = joined(after: .failed(reason: "name conflict"), interval: interval)
    loop.send(.driverRecovered)
    #expect(loop.remaining(.rejoinCheck) == .zero)
    loop.fire(.rejoinCheck)
    loop.answer(0, [.host(5)])
    loop.finish([.host(5, port: 8946)], .joined(name: "e"))
    #expect(loop.dials.count == 2 && loop.reports.last?.peers.map(\.name) == ["e"])
  }

  @Test("If a check is running, the next one follows it", arguments: [Duration.zero, .seconds(900)])
  func duringCheck(interval: Duration) {
    var loop = joined(after: .failed(reason: "name conflict"), interval: interval)
    loop.send(.driverRecovered)
    loop.fire(.rejoinCheck)
    loop.answer(0, [.host(5), .host(6)])
    loop.finish([.host(5, port: 8946)], .failed(reason: "name conflict"))
    loop.send(.driverRecovered)
    loop.finish([.host(6, port: 8946)], .timedOut)
    #expect(loop.remaining(.rejoinCheck) == .zero)
    loop.fire(.rejoinCheck)
    loop.answer(0, [.host(5)])
    loop.finish([.host(5, port: 8946)], .failed(reason: "name conflict"))
    #expect(loop.dials.count == 3 && loop.remaining(.rejoinCheck) != .zero)
  }

  @Test("Without such a seed and a rejoin interval, a joined node looks nothing up")
  func nothingFailed() {
    var loop = joined(after: .timedOut, interval: .zero)
    loop.send(.driverRecovered)
    #expect(loop.remaining(.rejoinCheck) == nil)
  }

  @Test("A driver that repeats `available` causes no attempts, unless it reports recoveries", arguments: [false, true])
  func repeats(isReporter: Bool) {
    var filter = RecoveryFilter(countsRepeats: isReporter)
    let events: [MembershipEvent] = [.available, .available, .unavailable(reason: ""), .changed([]), .available]
    #expect(events.map { filter.isRecovery($0) } == [false, isReporter, false, false, true])
  }

  @Test("A loop that has given up stays so")
  func exhausted() {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(maxAttempts: 1, onExhausted: .standalone))
    loop.fail(0)
    #expect(loop.send(.driverRecovered) == [])
  }
}
