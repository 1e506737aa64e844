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
