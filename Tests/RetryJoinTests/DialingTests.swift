import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Dialing")
struct DialingTests {
  @Test("No seed is dialed before this node's own address is known")
  func waitsForLocalNode() {
    var loop = TestLoop()
    loop.send(.started)
    loop.answer(0, [.host(1), .host(2)])
    #expect(loop.dials.isEmpty)
    loop.send(.local(.sample))
    loop.fire(.gather)
    #expect(loop.dials == [[.host(2, port: 8946)]])
  }

  @Test("Only seeds without a port wait for the join port")
  func waitsForPort() {
    var loop = TestLoop.started(local: LocalNode())
    loop.answer(0, [.host(2), .host(3, port: 7946)])
    #expect(loop.dials == [[.host(3, port: 7946)]])
    loop.finish([.host(3, port: 7946)], .refused)
    #expect(loop.reports.isEmpty)
    #expect(loop.fire(.localPoll) == [.askLocal])
    loop.send(.local(LocalNode()))
    #expect(loop.remaining(.localPoll) == .seconds(1))
    loop.send(.local(LocalNode(joinPort: 9000)))
    loop.fire(.gather)
    #expect(loop.dials.last == [.host(2, port: 9000)])
  }

  @Test("Results of seeds that come after the report of their attempt are reported separately")
  func reportsLateSeeds() {
    var loop = TestLoop.started(local: LocalNode())
    loop.answer(0, [.host(2)])
    loop.fire(.attemptEnd)
    #expect(loop.reports.map(\.conclusion) == [.failed])
    loop.send(.local(LocalNode(joinPort: 9000)))
    loop.fire(.gather)
    loop.finish([.host(2, port: 9000)], .refused)
    #expect(loop.reports.map(\.conclusion) == [.failed, .finishedLate])
    #expect(loop.reports.last?.seeds.refused.named == [Seed.host(2, port: 9000).endpoint])
    #expect(loop.reports.last?.nextAttempt == loop.remaining(.wait))
  }

  @Test("The report counts the seeds that wait for the join port")
  func reportsMissingPort() {
    var loop = TestLoop.started(local: LocalNode())
    loop.answer(0, [.host(2)])
    loop.fire(.attemptEnd)
    #expect(loop.reports.last?.seeds.withoutPort == 1)
    #expect(loop.reports.last?.conclusion == .failed)
  }

  @Test("Each address and port is dialed once, even if several entries find it")
  func merges() {
    var loop = TestLoop.started(["a", "b"])
    loop.answer(0, [.host(2), .host(2, port: 8946)])
    loop.answer(1, [.host(2), .host(2, port: 8947)])
    #expect(loop.dials.flatMap(\.self) == [.host(2, port: 8946), .host(2, port: 8947)])
  }

  @Test("Seeds above the limit of an attempt are only counted", .slow)
  func leavesOut() {
    var queue = SeedQueue()
    func add(first count: Int) {
      for number in 0..<count { queue.add(Seed(Seed.node(number).address), from: .entry(0)) }
    }
    add(first: SeedQueue.seedLimit)
    #expect(queue.counts.leftOut == 0)
    add(first: SeedQueue.seedLimit + 3)
    #expect(queue.counts.leftOut == 3)
    #expect(queue.counts.withoutPort == SeedQueue.seedLimit)
    queue.removeFinishedSeeds()
    #expect(queue.counts.leftOut == 0)
  }

  @Test("Seeds that several entries find at the same time are dialed together")
  func gathers() {
    var loop = TestLoop.started(["a", "b", "c"])
    for index in 0..<3 { loop.send(.page(index, [.host(UInt8(2 + index))])) }
    #expect(loop.dials.isEmpty)
    loop.fire(.gather)
    #expect(loop.dials.map(\.count) == [3])
  }

  @Test("Ready seeds are dialed first, and each node has its own random order")
  func order() {
    func dials(_ seed: UInt64) -> [Seed] {
      var loop = TestLoop.started(seed: seed)
      loop.answer(0, (2..<30).map { .host($0, isReady: $0 % 2 == 0) })
      return loop.dials.flatMap(\.self)
    }
    #expect(dials(1).map(\.isReady) == Array(repeating: true, count: 14) + Array(repeating: false, count: 14))
    #expect(dials(1) == dials(1))
    #expect(dials(1) != dials(2))
    #expect(Set(dials(1)) == Set(dials(2)))
  }

  @Test("Very many seeds are dialed once each, a limited number at a time")
  func manySeeds() {
    var loop = TestLoop.started()
    let pages = LongTests.size(10, long: 100)
    for page in 1...pages { loop.findSeeds(0, (0..<1000).map { Seed.node(page * 1000 + $0) }) }
    loop.answer(0)
    var open = loop.dials.flatMap(\.self)
    #expect(open.count == SeedQueue.defaultDialLimit)
    var dialed = Set(open)
    while let seed = open.popLast() {
      loop.clearActions()
      loop.finish([seed], .timedOut)
      let next = loop.dials.flatMap(\.self)
      #expect(dialed.isDisjoint(with: next))
      dialed.formUnion(next)
      open += next
    }
    #expect(dialed.count == pages * 1000)
    #expect(loop.reports.map(\.seeds.timedOut.count) == [pages * 1000])
    #expect(loop.machine.search.seeds.counts == SeedCounts())
  }

  @Test("A new seed is dialed before the many seeds that were found earlier")
  func laterPage() {
    var loop = TestLoop.started()
    for page in 1...LongTests.size(10, long: 100) { loop.findSeeds(0, (0..<1000).map { Seed.node(page * 1000 + $0) }) }
    let first = loop.dials.flatMap(\.self)[0]
    loop.findSeeds(0, [.host(2, port: 8946)])
    loop.clearActions()
    loop.finish([first], .timedOut)
    #expect(loop.dials == [[.host(2, port: 8946)]])
  }

  @Test("Once a member is joined, no further seed of its entry is dialed")
  func joinedEntry() {
    var loop = TestLoop.started()
    for page in 1...20 { loop.findSeeds(0, (0..<1000).map { Seed.node(page * 1000 + $0) }) }
    let dials = loop.dials.flatMap(\.self)
    loop.finish([dials[0]], .joined(name: "n"))
    loop.clearActions()
    loop.finish(Array(dials.dropFirst()), .notNeeded)
    #expect(loop.dials.isEmpty)
    #expect(!loop.machine.search.hasUnfinishedSeeds)
  }

  @Test("Seeds that were not needed are dialed again if no member was joined through their entry")
  func dialsAgain() {
    var loop = TestLoop.started(["a", "b"])
    loop.findSeeds(0, [.host(2), .host(3)])
    loop.findSeeds(1, [.host(3), .host(4)])
    loop.finish([.host(2, port: 8946)], .joined(name: "n2"))
    loop.clearActions()
    loop.finish([.host(3, port: 8946), .host(4, port: 8946)], .notNeeded)
    loop.fire(.gather)
    #expect(loop.dials.map(Set.init) == [[.host(3, port: 8946), .host(4, port: 8946)]])
    loop.finish([.host(4, port: 8946)], .joined(name: "n4"))
    loop.finish([.host(3, port: 8946)], .notNeeded)
    #expect(!loop.machine.search.hasUnfinishedSeeds)
  }

  @Test("After a join, only seeds of entries without a joined member are dialed")
  func afterJoin() {
    var loop = TestLoop.started(["a", "b"])
    loop.findSeeds(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .joined(name: "n2"))
    loop.findSeeds(0, [.host(3)])
    #expect(loop.dials.count == 1)
    loop.findSeeds(1, [.host(4)])
    #expect(loop.dials.last == [.host(4, port: 8946)])
  }

  @Test("A join has one report, with the members that were joined shortly after the first one")
  func joinReport() {
    var loop = TestLoop.started(["a"])
    loop.answer(0, [.host(2), .host(3), .host(4)])
    loop.finish([.host(2, port: 8946)], .joined(name: "n2"))
    loop.finish([.host(3, port: 8946)], .joined(name: "n3"))
    #expect(loop.reports.isEmpty)
    loop.fire(.joinReport)
    #expect(loop.reports.first?.peers.map(\.name) == ["n2", "n3"])
    #expect(loop.reports.first?.seeds.open == 1)
    loop.finish([.host(4, port: 8946)], .joined(name: "n4"))
    #expect(loop.reports.count == 1)
  }

  @Test("The outcome of a seed that was not dialed is ignored")
  func unknownSeed() {
    var loop = TestLoop.started(["a"])
    loop.answer(0, [.host(2)])
    #expect(loop.send(.seedOutcome(SeedOutcome(.host(9, port: 8946), .refused))) == [])
    #expect(loop.phase == .attempting)
  }
}
