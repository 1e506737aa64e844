import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("Joined nodes and lost clusters")
struct MembershipTests {
  private func joined(members: Int = 1) -> TestLoop {
    var loop = TestLoop.started(["a"])
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    loop.send(.members(live: members))
    return loop
  }

  @Test(
    "A node has joined once another member is live, whatever its phase",
    arguments: [RetryJoinStatus.Phase.idle, .attempting, .waiting])
  func joinedByOthers(phase: RetryJoinStatus.Phase) {
    var loop = TestLoop(phase == .idle ? [] : ["a"])
    loop.send(.started)
    if phase == .waiting { loop.fail(0) }
    #expect(loop.phase == phase)
    loop.send(.members(live: 3))
    #expect(loop.phase == .joined)
    loop.fire(.joinReport)
    #expect(loop.reports.last?.liveMembers == 3)
    #expect(loop.remaining(.wait) == nil)
  }

  @Test("A node that loses all other members begins an attempt after a short random delay")
  func isolation() throws {
    var loop = joined(members: 100)
    loop.send(.members(live: 0))
    let delay = try #require(loop.remaining(.isolation))
    #expect(delay <= .seconds(1))
    #expect(loop.lookups(in: loop.fire(.isolation)) == [0])
    #expect(loop.warnings == [.allMembersLost])
    #expect(loop.status.attempt == 2)
  }

  @Test("Even in a very large cluster, the delay before the attempt is at most 30 seconds", arguments: UInt64(0)..<20)
  func longestDelay(seed: UInt64) throws {
    var loop = TestLoop.started(seed: seed)
    loop.send(.members(live: 1_000_000))
    loop.send(.members(live: 0))
    #expect(try #require(loop.remaining(.isolation)) <= .seconds(30))
  }

  @Test("If a member comes back in time, no attempt begins")
  func comesBack() {
    var loop = joined(members: 100)
    loop.send(.members(live: 0))
    loop.send(.members(live: 1))
    #expect(loop.remaining(.isolation) == nil)
    #expect(loop.phase == .joined)
  }

  @Test("The driver has five seconds after a join to list the member")
  func lateMember() {
    var loop = TestLoop.started(["a"])
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    loop.send(.members(live: 0))
    #expect(loop.remaining(.isolation) == .seconds(5))
    loop.send(.members(live: 1))
    #expect(loop.remaining(.isolation) == nil)
  }

  @Test("If the driver never lists the joined member, the next attempt begins")
  func missingMember() {
    var loop = TestLoop.started(["a"])
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    #expect(loop.remaining(.isolation) == .seconds(5))
    #expect(loop.lookups(in: loop.fire(.isolation)) == [0])
    #expect(loop.phase == .attempting)
  }

  @Test("While the members are unknown, no attempt begins", arguments: [true, false])
  func unknownMembers(hasLostMember: Bool) {
    var loop = TestLoop.started(["a"])
    if hasLostMember {
      loop.send(.members(live: 1))
      loop.send(.members(live: 0))
      loop.send(.membersUnknown)
    } else {
      loop.send(.membersUnknown)
      loop.answer(0, [.host(2)])
      loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    }
    #expect(loop.phase == .joined)
    #expect(loop.remaining(.isolation) == nil)
    loop.send(.members(live: 0))
    #expect(loop.remaining(.isolation) != nil)
  }

  @Test("A node can lose all other members several times")
  func severalTimes() {
    var loop = joined()
    for attempt in 2...4 {
      loop.send(.members(live: 0))
      loop.fire(.isolation)
      #expect(loop.status.attempt == attempt)
      loop.answer(0, [.host(3)])
      loop.finish([.host(3, port: 8946)], .joined(name: "c"))
      loop.send(.members(live: 1))
      #expect(loop.phase == .joined)
    }
    #expect(loop.reports.count == 4)
  }
}
