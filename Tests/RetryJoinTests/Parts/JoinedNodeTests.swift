import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("A joined node by itself")
struct JoinedNodeTests {
  private var node = JoinedNode<ManualClock.Instant>(liveMembers: 2, at: .at(0))
  private var random = SeededGenerator(seed: 1)

  @Test("The join is reported once")
  mutating func report() {
    #expect(node.timers.next?.at == .at(0.25))
    #expect(node.takeUnreportedJoin() == .at(0))
    #expect(node.takeUnreportedJoin() == nil)
    #expect(node.timers.next == nil)
  }

  @Test("A peer that the driver does not list within 5 s counts as lost", arguments: [(0, 5.0), (1, nil), (nil, nil)])
  func unconfirmed(liveMembers: Int?, seconds: Double?) {
    let node = JoinedNode<ManualClock.Instant>(liveMembers: liveMembers, at: .at(0))
    #expect(node.timers[.isolation] == seconds.map { .at($0) })
  }

  @Test("Isolation follows the loss of the last member, unless the driver lists none at all")
  mutating func isolation() throws {
    node.update(liveMembers: 0, at: .at(9), using: &random)
    #expect(try (.at(9) ... .at(9.02)).contains(#require(node.timers[.isolation])))
    node.loseTrackOfMembers()
    #expect(node.timers[.isolation] == nil)
  }

  @Test("A check after a loss probes its seeds, and its results are not reused", arguments: [false, true])
  mutating func check(followsLoss: Bool) {
    node.restartChecks(every: .seconds(100), at: .at(0), using: &random)
    if followsLoss { node.recordLoss(at: .at(1), using: &random) }
    #expect(node.takeDueCheck(at: .at(5), using: &random)?.probeEnd == (followsLoss ? .at(65) : nil))
    node.beginCheck()
    #expect(node.goal == .rejoinCheck(resultLifetime: followsLoss ? nil : .seconds(90)))
  }

  @Test("New entries count for one check, even if that must wait for a running one")
  mutating func newEntries() {
    node.beginCheck()
    node.restartChecks(every: .seconds(100), hasNewEntries: true, at: .at(0), using: &random)
    #expect(node.takeDueCheck(at: .at(5), using: &random) == nil)
    node.endCheck()
    #expect(node.takeDueCheck(at: .at(10), using: &random)?.hasNewEntries == true)
    #expect(node.takeDueCheck(at: .at(20), using: &random)?.hasNewEntries == false)
  }

  @Test("Without an interval, nothing causes a check")
  mutating func noChecks() {
    node.restartChecks(every: .zero, hasNewEntries: true, at: .at(0), using: &random)
    node.recordLoss(at: .at(1), using: &random)
    node.bringCheckForward(to: .at(2))
    #expect(!node.hasChecks)
  }
}

@Suite("The members by themselves")
struct MemberWatchTests {
  private var members = MemberWatch<ManualClock.Instant>(budget: LookupBudget(seed: 1), canProbe: true)

  /// Returns whether a member is lost.
  private mutating func list(_ hosts: [UInt8]) -> Bool {
    members.update(count: hosts.count, endpoints: LiveMembers(among: hosts.map { .worker($0) }).endpoints)
  }

  @Test(
    "A loss is noticed even if another member joins meanwhile",
    arguments: [([2, 3], false), ([2, 3, 4], false), ([2], true), ([2, 4], true)] as [([UInt8], Bool)])
  mutating func loss(hosts: [UInt8], isLoss: Bool) {
    _ = list([2, 3])
    #expect(list(hosts) == isLoss)
  }

  @Test("After the second isolation, a member is probed every 11 s")
  mutating func probes() {
    _ = list([2])
    members.recordIsolation(at: .at(0))
    #expect(members.probe(at: .at(0)) == [])
    members.recordIsolation(at: .at(1))
    #expect(members.probe(at: .at(1)).count == 1)
    #expect(members.probe(at: .at(2)) == [])
    #expect(members.timers.next?.at == .at(12))
    #expect(members.probeAgain(at: .at(12)).count == 1)
  }
}
