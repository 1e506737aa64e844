import HashTreeCollections
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Rejoin checks after a member is lost")
struct LostMemberTests {
  private func members(_ hosts: UInt8...) -> RetryJoinEvent {
    .members(live: hosts.count, at: TreeSet(hosts.map { Seed.host($0, port: 8946).endpoint }))
  }

  /// Returns a node with the members 2 and 3, whose early checks are over.
  private func settled(interval: Duration = .seconds(900), seed: UInt64 = 1) -> TestLoop {
    var loop = TestLoop()
    loop.machine = RetryJoinStateMachine(
      entries: ["a"], configuration: RetryJoinConfiguration(rejoinInterval: interval), canProbe: true, seed: seed,
      now: loop.now)
    loop.send(.started)
    loop.send(.local(.sample))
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
    #expect(try #require(loop.remaining(.rejoinCheck)) < .seconds(7))
  }

  /// Returns the times of a node's lookups in the hour after it has lost three members, two seconds apart.
  private func lookupsAfterLoss(others: Int, interval: Duration = .seconds(900), seed: UInt64) -> [Duration] {
    var loop = settled(interval: interval, seed: seed)
    for live in (others...others + 3).reversed() {
      loop.advance(by: .seconds(2))
      loop.send(.members(live: live))
    }
    let start = loop.now
    var times: [Duration] = []
    while let wait = loop.remaining(.rejoinCheck), start.duration(to: loop.now) + wait < .seconds(3600) {
      guard !loop.lookups(in: loop.fire(.rejoinCheck)).isEmpty else { continue }
      times.append(start.duration(to: loop.now))
      loop.answer(0)
    }
    return times
  }

  @Test("The checks become rarer, but are never further apart than the interval", arguments: [60, 900])
  func later(interval: Int) {
    for seed in 1...20 as ClosedRange<UInt64> {
      let times = lookupsAfterLoss(others: 2, interval: .seconds(interval), seed: seed)
      let gaps = zip(times, times.dropFirst()).map { $1 - $0 }
      #expect(zip(times, gaps).allSatisfy { $1 <= min(.seconds(interval), $0 * 1.25 + .seconds(12)) })
      #expect(gaps.last ?? .zero >= .seconds(interval) * 0.9)
    }
  }

  @Test(
    "The hour after a loss costs about 220 lookups in a cluster of any size",
    arguments: [10, LongTests.size(100, long: 1000)])
  func cost(size: Int) {
    let lookups = (0..<size).reduce(0) { $0 + lookupsAfterLoss(others: size - 1, seed: UInt64($1)).count }
    #expect((170...270).contains(lookups))
  }

  @Test("Twelve nodes take turns, so one of them looks soon after any moment", arguments: [(20, 1), (120, 6)])
  func turns(moment: Int, meanWait: Int) {
    #expect(waits(from: moment).reduce(.zero, +) / Self.clusters < .seconds(meanWait))
  }

  @Test("In the first minute, no cluster waits five seconds for a lookup", arguments: [25, 45, 58])
  func firstMinute(moment: Int) {
    #expect(waits(from: moment).filter { $0 >= .seconds(4.5) } == [])
  }

  private static let clusters = LongTests.size(8, long: 40)

  /// The times of the lookups after a loss, for each of some clusters of twelve.
  private static let lookupsByCluster: [[Duration]] = (0..<clusters).map { cluster in
    (0..<12).flatMap { Self().lookupsAfterLoss(others: 11, seed: UInt64(cluster * 12 + $0)) }
  }

  /// Returns the time from a moment after a loss to the next lookup, for each cluster.
  private func waits(from moment: Int) -> [Duration] {
    Self.lookupsByCluster.map { times in
      times.map { $0 - .seconds(moment) }.filter { $0 >= .zero }.min() ?? .seconds(3600)
    }
  }

  /// Returns a node whose first check after a loss has found seeds that are down.
  private func probing(_ seeds: [Seed]) -> TestLoop {
    var loop = settled()
    loop.send(members(2))
    loop.fire(.rejoinCheck)
    loop.answer(0, seeds)
    loop.finish(seeds, .timedOut)
    loop.clearActions()
    return loop
  }

  @Test(
    "A seed that was down is joined as soon as a probe reaches it, unless it is a member", arguments: [true, false])
  func endOfPartition(isMember: Bool) {
    let seed = Seed.host(3, port: 8946)
    var loop = probing([seed])
    #expect(loop.fire(.probe) == [.probe([seed])])
    if isMember { loop.send(members(2, 3)) }
    loop.send(.probeOutcome(seed, isUp: true))
    loop.fire(.gather)
    loop.finish([seed], .joined(name: "c"))
    #expect(loop.lookups(in: loop.actions).isEmpty && loop.dials == (isMember ? [] : [[seed]]))
    #expect(loop.reports.map { $0.peers.map(\.name) } == (isMember ? [] : [["c"]]))
  }

  @Test("Four seeds are probed at a time, for at most a minute, and only after a loss")
  func probeLimits() {
    var loop = probing((1...100).map { Seed.host(3, port: $0) })
    let start = loop.now
    for _ in 0..<200 {
      guard case .probe(let seeds)? = loop.fire(.probe).first else { break }
      #expect(seeds.count == 4)
      for seed in seeds { loop.send(.probeOutcome(seed, isUp: false)) }
    }
    #expect((.seconds(59) ... .seconds(61)).contains(start.duration(to: loop.now)) && loop.remaining(.probe) == nil)
    #expect(settled().remaining(.probe) == nil)
  }

  @Test("The probes end with the next check, even if other nodes make it")
  func othersProbe() {
    var loop = probing([.host(3, port: 8946)])
    loop.send(.members(live: 100_000, at: [Seed.host(2, port: 8946).endpoint]))
    #expect(loop.fire(.rejoinCheck).isEmpty && loop.fire(.probe).isEmpty && loop.remaining(.probe) == nil)
  }

  @Test("If rejoin-interval is 0, there is no check")
  func noChecks() {
    var loop = settled(interval: .zero)
    loop.send(members(2))
    #expect(loop.phase == .joined && loop.remaining(.rejoinCheck) == nil)
  }

  /// Returns the lookups of a node in an hour, in which one of its members fails and returns with a period.
  private func lookupsWhileFlapping(every period: Int, others: Int, interval: Int = 900, seed: UInt64) -> Int {
    var loop = settled(interval: .seconds(interval), seed: seed)
    for second in 0..<3600 {
      if second % period == 0 { for live in [others, others - 1] { loop.send(.members(live: live)) } }
      loop.advance(by: .seconds(1))
      if !loop.lookups(in: loop.send(.timerFired(.rejoinCheck))).isEmpty { loop.answer(0) }
    }
    return loop.lookups(in: loop.actions).count
  }

  @Test(
    "A member that flaps causes twenty checks, and then one a minute",
    arguments: LongTests.sample([1, 7, 30, 100], step: 2), [60, 900])
  func flapping(period: Int, interval: Int) {
    #expect((65...82).contains(lookupsWhileFlapping(every: period, others: 2, interval: interval, seed: 1)))
  }

  @Test("In a large cluster, about eight nodes take part in each of them")
  func largeCluster() {
    // A tenth of the nodes.
    let size = LongTests.size(100, long: 400)
    let lookups = (0..<size / 10).reduce(0) { $0 + lookupsWhileFlapping(every: 30, others: size, seed: UInt64($1)) }
    #expect((5 * 75...11 * 75).contains(lookups * 10))
  }
}
