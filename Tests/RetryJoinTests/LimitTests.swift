import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("retry-max, retry-deadline and retry-exhausted")
struct LimitTests {
  @Test("retry-max is exactly the number of attempts", arguments: [1, 3])
  func maxAttempts(limit: Int) throws {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(maxAttempts: limit))
    for attempt in 1...limit {
      #expect(loop.exhaustion == nil)
      #expect(loop.status.attempt == attempt)
      loop.fail(0)
      loop.fire(.wait)
    }
    let exhaustion = try #require(loop.exhaustion)
    #expect(exhaustion.attempts == limit)
    #expect(
      exhaustion.reasons == [
        .init(entry: "a", reason: "failed: x is not resolvable yet; check the name")
      ])
    #expect(loop.reports.count == limit)
    #expect(loop.reports.last?.nextAttempt == nil)
    #expect(loop.phase == .exhausted)
    #expect(loop.remaining(.wait) == nil)
  }

  @Test("retry-max 0 means no limit")
  func noLimit() {
    var loop = TestLoop.started(["a"])
    for _ in 0..<500 {
      loop.fail(0)
      loop.fire(.wait)
    }
    #expect(loop.exhaustion == nil)
    #expect(loop.status.attempt == 501)
  }

  @Test("With retry-max, each wait is the interval, plus or minus a tenth")
  func noRamp() throws {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(interval: .seconds(10), maxAttempts: 3))
    loop.fail(0)
    let wait = try #require(loop.remaining(.wait))
    #expect(wait >= .seconds(9))
    #expect(wait <= .seconds(11))
  }

  @Test("retry-exhausted continue: the loop goes on at ten times the interval, and can still join")
  func continues() throws {
    let configuration = RetryJoinConfiguration(interval: .seconds(10), maxAttempts: 1, onExhausted: .continue)
    var loop = TestLoop.started(["a"], configuration)
    for _ in 0..<3 {
      loop.fail(0)
      let wait = try #require(loop.remaining(.wait))
      #expect(wait >= .seconds(90))
      #expect(wait <= .seconds(110))
      #expect(loop.status.hasGivenUp)
      loop.fire(.wait)
    }
    #expect(loop.actions.count { if case .giveUp = $0 { true } else { false } } == 1)
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    #expect(loop.phase == .joined)
    #expect(!loop.status.hasGivenUp)
  }

  @Test("retry-exhausted standalone: the loop looks nothing up until a reload")
  func standalone() {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(maxAttempts: 1, onExhausted: .standalone))
    loop.fail(0)
    #expect(loop.phase == .exhausted)
    loop.send(.members(live: 2))
    #expect(loop.phase == .joined)
    loop.send(.members(live: 0))
    #expect(loop.lookups(in: loop.fire(.isolation)).isEmpty)
    #expect(loop.phase == .exhausted)
    #expect(loop.lookups(in: loop.send(.reloaded(["a"]))) == [0])
  }

  @Test("retry-deadline ends a running attempt or a wait", arguments: [true, false])
  func deadline(isWaiting: Bool) throws {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(deadline: .seconds(20)))
    if isWaiting { loop.fail(0) }
    loop.fire(.deadline)
    let exhaustion = try #require(loop.exhaustion)
    #expect(exhaustion.elapsed == .seconds(20))
    #expect(exhaustion.attempts == 1)
    #expect(exhaustion.reasons.count == 1)
    #expect(loop.reports.count == 1)
    #expect(loop.phase == .exhausted)
  }

  @Test("A node that is alone after its last attempt does not give up", arguments: [true, false])
  func alone(hasDeadline: Bool) {
    let limits = hasDeadline ? RetryJoinConfiguration(deadline: .seconds(10)) : RetryJoinConfiguration(maxAttempts: 1)
    var loop = TestLoop.started(["a"], limits)
    // The last attempt is extended to dial the saved peers. Meanwhile, the lookup finds only this node.
    loop.fire(hasDeadline ? .deadline : .attemptEnd, answersSavedPeers: false)
    loop.answer(0, [.host(1)])
    loop.send(.savedPeers([]))
    #expect(loop.phase == .alone)
    #expect(loop.remaining(.wait) != nil)
    #expect((loop.remaining(.deadline) != nil) == hasDeadline)
    #expect(loop.exhaustion == nil)
  }

  @Test("An attempt that ends alone does not restart a running retry-deadline")
  func deadlineStays() {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(deadline: .seconds(60)))
    loop.advance(by: .seconds(20))
    loop.answer(0, [.host(1)])
    #expect(loop.phase == .alone)
    #expect(loop.remaining(.deadline) == .seconds(40))
  }

  @Test("The limits do not apply after the first join")
  func afterJoin() {
    let configuration = RetryJoinConfiguration(maxAttempts: 1, deadline: .seconds(60))
    var loop = TestLoop.started(["a"], configuration)
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    #expect(loop.remaining(.deadline) == nil)
    loop.send(.members(live: 1))
    loop.send(.members(live: 0))
    loop.fire(.isolation)
    for _ in 0..<10 {
      loop.fail(0)
      loop.fire(.wait)
    }
    #expect(loop.exhaustion == nil)
  }

  @Test("With the option `join`, there is only one attempt, whatever its result", arguments: [true, false])
  func oneShot(isAlone: Bool) {
    var loop = TestLoop.started(["a"], .oneShot())
    if isAlone { loop.answer(0, [.host(1)]) } else { loop.fail(0) }
    #expect(loop.reports.count == 1)
    #expect(loop.remaining(.wait) == nil)
    #expect((loop.exhaustion == nil) == isAlone)
    #expect(loop.phase == (isAlone ? .alone : .exhausted))
  }
}
