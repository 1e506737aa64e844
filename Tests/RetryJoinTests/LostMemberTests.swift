import HashTreeCollections
import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("Rejoin checks after a member is lost")
struct LostMemberTests {
  private func members(_ hosts: UInt8...) -> RetryJoinEvent {
    .members(live: hosts.count, at: TreeSet(hosts.map { Seed.host($0, port: 8946).endpoint }))
  }

  /// Returns a node with the members 2 and 3, whose early checks are over.
  private func settled(interval: Duration = .seconds(900), seed: UInt64 = 1) -> TestLoop {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(rejoinInterval: interval), seed: seed)
    loop.answer(0)
    loop.send(members(2, 3))
    for _ in 1...9 {
      loop.fire(.rejoinCheck)
      loop.answer(0, [.host(5)])
      loop.finish([.host(5, port: 8946)], .refused)
    }
    loop.clearActions()
    return loop
  }

  @Test("A check follows within seconds, also if another member joins at the same time", arguments: [true, false])
  func soon(isReplaced: Bool) throws {
    var loop = settled()
    loop.send(members(2, 3, 4))
    #expect(try #require(loop.remaining(.rejoinCheck)) > .seconds(800))
    loop.send(isReplaced ? members(2, 4, 9) : members(2, 4))
    #expect(try #require(loop.remaining(.rejoinCheck)) < .seconds(6))
  }

  @Test("The checks become rarer, and each dials a seed that was down")
  func later() throws {
    var loop = settled()
    loop.send(members(2))
    var elapsed = Duration.zero
    for expected in [5, 10, 20, 40, 80, 160, 320, 640] {
      elapsed += try #require(loop.remaining(.rejoinCheck))
      #expect(elapsed > .seconds(expected) * 0.9 && elapsed < .seconds(expected) * 1.1)
      loop.fire(.rejoinCheck)
      loop.answer(0, [.host(5)])
      loop.finish([.host(5, port: 8946)], .refused)
    }
    #expect(loop.dials.count == 8)
    #expect(try #require(loop.remaining(.rejoinCheck)) > .seconds(800))
  }

  @Test("If rejoin-interval is 0, there is no check")
  func noChecks() {
    var loop = settled(interval: .zero)
    loop.send(members(2))
    #expect(loop.phase == .joined && loop.remaining(.rejoinCheck) == nil)
  }

  /// Returns the lookups of a node in an hour, in which one of its members fails and returns with a period.
  private func lookupsWhileFlapping(every period: Int, others: Int, seed: UInt64) -> Int {
    var loop = settled(seed: seed)
    for second in 0..<3600 {
      if second % period == 0 { for live in [others, others - 1] { loop.send(.members(live: live)) } }
      loop.advance(by: .seconds(1))
      if !loop.lookups(in: loop.send(.timerFired(.rejoinCheck))).isEmpty { loop.answer(0) }
    }
    return loop.lookups(in: loop.actions).count
  }

  @Test("A member that flaps causes six checks, and then one a minute", arguments: [1, 7, 30, 100])
  func flapping(period: Int) {
    #expect((55...67).contains(lookupsWhileFlapping(every: period, others: 2, seed: 1)))
  }

  @Test("In a large cluster, about eight nodes take part in each of them")
  func largeCluster() {
    // A tenth of a cluster of 400 nodes.
    let lookups = (0..<40).reduce(0) { $0 + lookupsWhileFlapping(every: 30, others: 400, seed: UInt64($1)) }
    #expect((5 * 65...11 * 65).contains(lookups * 10))
  }
}
