import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("An attempt")
struct AttemptTests {
  @Test("An attempt looks up the entry, dials its seed and joins the member")
  func joins() throws {
    var loop = TestLoop(["a"])
    #expect(loop.send(.started) == [.askLocal, .startLookup(0)])
    #expect(loop.remaining(.attemptEnd) == .seconds(30))
    #expect(loop.send(.local(.sample)) == [])
    #expect(loop.send(.page(0, [.host(2)])) == [])
    #expect(loop.remaining(.gather) == .milliseconds(10))
    #expect(loop.fire(.gather) == [.dial([.host(2, port: 8946)])])
    #expect(loop.send(.lookupFinished(0, EntryReport(entry: "", found: 1))) == [])
    loop.advance(by: .milliseconds(990))
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    #expect(loop.phase == .joined)
    #expect(loop.remaining(.attemptEnd) == nil)
    #expect(loop.remaining(.isolation) == .seconds(5))
    let report = try #require(loop.reports.first)
    #expect(report.conclusion == .joined(after: .seconds(1)))
    #expect(report.peers == [.init(name: "b", endpoint: HostPort(Seed.host(2).address, port: 8946))])
  }

  @Test("Seeds are dialed while other lookups run")
  func dialsEarly() {
    var loop = TestLoop.started(["slow", "fast"])
    loop.answer(1, [.host(2)])
    #expect(loop.dials.count == 1)
    #expect(loop.phase == .attempting)
    loop.finish([.host(2, port: 8946)], .joined(name: nil))
    #expect(loop.phase == .joined)
  }

  @Test("An attempt ends when all lookups have ended and all seeds have a result")
  func ends() throws {
    var loop = TestLoop.started(["a", "b"])
    loop.answer(0, [.host(2)])
    loop.fail(1)
    #expect(loop.reports.isEmpty)
    loop.finish([.host(2, port: 8946)], .refused)
    let report = try #require(loop.reports.first)
    #expect(report.conclusion == .failed)
    #expect(report.seeds.refused.count == 1)
    #expect(report.entries.map(\.found) == [1, nil] && report.entries.map(\.failure) == [nil, .unreachable])
    #expect(loop.phase == .waiting)
    #expect(report.nextAttempt == loop.remaining(.wait))
  }

  @Test("An attempt ends after retry-interval, even if a lookup still runs")
  func endsOnTime() throws {
    var loop = TestLoop.started(["slow"])
    loop.fire(.attemptEnd)
    #expect(loop.now.offset == .seconds(30))
    #expect(try #require(loop.reports.first).entries.map(\.isRunning) == [true])
  }

  @Test("A slow lookup is not started twice, and its result counts in the attempt in which it ends")
  func slowLookup() throws {
    var loop = TestLoop.started(["slow"])
    loop.fire(.attemptEnd)
    #expect(loop.lookups(in: loop.fire(.wait)) == [])
    loop.answer(0, [.host(2)])
    #expect(loop.dials == [[.host(2, port: 8946)]])
    loop.finish([.host(2, port: 8946)], .timedOut)
    let report = try #require(loop.reports.last)
    #expect(report.number == 2)
    #expect(report.entries.first?.found == 1)
    #expect(loop.lookups(in: loop.fire(.wait)) == [0])
  }

  @Test("A lookup that ends between two attempts can still lead to a join")
  func joinsWhileWaiting() {
    var loop = TestLoop.started(["slow"])
    loop.fire(.attemptEnd)
    #expect(loop.phase == .waiting)
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    #expect(loop.phase == .joined)
    #expect(loop.remaining(.wait) == nil)
  }

  @Test("A dial that takes longer than its attempt is not repeated, and its result counts in the next one")
  func slowDial() {
    var loop = TestLoop.started(["a"])
    loop.answer(0, [.host(2)])
    loop.fire(.attemptEnd)
    #expect(loop.reports.last?.seeds.open == 1)
    loop.fire(.wait)
    loop.answer(0, [.host(2)])
    #expect(loop.dials.count == 1)
    loop.finish([.host(2, port: 8946)], .timedOut)
    #expect(loop.reports.last?.number == 2)
    #expect(loop.reports.last?.seeds.timedOut.count == 1)
  }

  @Test("Each attempt looks up the entries again, and dials new addresses")
  func newAddress() {
    var loop = TestLoop.started(["name"])
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .timedOut)
    loop.fire(.wait)
    loop.answer(0, [.host(3)])
    #expect(loop.dials == [[.host(2, port: 8946)], [.host(3, port: 8946)]])
  }

  @Test("An event of a timer that is not due or no longer set is ignored")
  func lateTimers() {
    var loop = TestLoop.started(["a"])
    loop.fail(0)
    #expect(loop.send(.timerFired(.attemptEnd)) == [])
    #expect(loop.send(.timerFired(.wait)) == [], "the timer is not due")
    loop.fire(.wait)
    #expect(loop.send(.timerFired(.wait)) == [])
    #expect(loop.status.attempt == 2)
  }

  /// Each bit of `failing` selects an entry whose lookup fails.
  @Test("One working entry is enough to join", arguments: 0..<16)
  func failureCombinations(failing: Int) throws {
    var loop = TestLoop.started(["a", "b", "c", "d"])
    for index in 0..<4 {
      if failing & (1 << index) != 0 { loop.fail(index) } else { loop.answer(index, [.host(UInt8(10 + index))]) }
    }
    for dial in loop.dials { loop.finish(dial, .timedOut) }
    let report = try #require(loop.reports.first)
    #expect(report.seeds.timedOut.count == 4 - failing.nonzeroBitCount)
    for index in 0..<4 {
      #expect(report.entries[index].failure == (failing & (1 << index) != 0 ? .unreachable : nil))
    }
    // In the next attempt, the seeds of the working entries accept this node.
    loop.fire(.wait)
    for index in 0..<4 {
      if failing & (1 << index) != 0 { loop.fail(index) } else { loop.answer(index, [.host(UInt8(10 + index))]) }
    }
    for dial in loop.dials.dropFirst(4 - failing.nonzeroBitCount) { loop.finish(dial, .joined(name: "b")) }
    #expect(loop.phase == (failing == 15 ? .waiting : .joined))
  }

  @Test("The node joins in the first attempt in which the lookup succeeds", arguments: [1, 2, 5, 20])
  func recovery(failures: Int) {
    var loop = TestLoop.started(["a"])
    for _ in 0..<failures {
      loop.fail(0)
      loop.fire(.wait)
    }
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    #expect(loop.phase == .joined)
    #expect(loop.status.attempt == failures + 1)
    #expect(loop.warnings.isEmpty)
  }

  @Test("The same random seed gives the same waits")
  func reproducible() {
    func waits(_ seed: UInt64) -> [Duration?] {
      var loop = TestLoop.started(["a"], seed: seed)
      return (0..<10).map { _ in
        loop.fail(0)
        defer { loop.fire(.wait) }
        return loop.remaining(.wait)
      }
    }
    #expect(waits(5) == waits(5))
    #expect(waits(5) != waits(6))
  }
}
