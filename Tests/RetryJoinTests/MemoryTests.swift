import JoinMembership
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("What the loop remembers")
struct MemoryTests {
  private var loop = TestLoop.started()

  init() {
    loop.send(.remembered(ClusterMemory()))
    loop.answer(0)
  }

  private mutating func refuse(_ strangers: [Member]) {
    let exchange = ExchangeResult.refusal(of: strangers)
    loop.send(.seedOutcome(SeedOutcome(seed: .host(11, port: 8946), result: exchange.result), exchange.verdict))
  }

  @Test(
    "A node that is alone, or whose seeds are dead, dials its last members, unless its entries have changed",
    arguments: [1, 7] as [UInt8], ["a", "b"] as [LoopEntry])
  mutating func lastMembers(found: UInt8, entry: LoopEntry) {
    loop.list([.worker(2)])
    loop.list([])
    loop.fire(.isolation)
    loop.send(.reloaded([entry]))
    loop.answer(0, [.host(found)])
    loop.finish([.host(7, port: 8946)], .timedOut)
    #expect(loop.fire(.gather) == (entry == "a" ? [.dial([.host(2, port: 8946)])] : []))
  }

  @Test("It stays alone, whatever else is at their addresses", arguments: [nil, .startingDkron] as [JoinObstacle?])
  mutating func alone(obstacle: JoinObstacle?) {
    let seed = Seed.host(2, port: 8946)
    loop.list([.worker(2)])
    loop.list([])
    loop.fire(.isolation)
    loop.answer(0, [.host(1)])
    loop.fire(.gather)
    if let obstacle { loop.hold(seed, obstacle) } else { loop.finish([seed], .otherCluster(reason: "another key")) }
    #expect(loop.dials == [[seed]] && loop.phase == .alone)
  }

  @Test("Strangers are saved within a second, members within ten, and everything every ten minutes")
  mutating func saves() {
    loop.list([.worker(2)])
    #expect(loop.remaining(.save) == .zero && loop.fire(.save).count == 1 && loop.remaining(.save) == .seconds(600))
    loop.list([.worker(2), .worker(3)])
    #expect(loop.remaining(.save) == .seconds(10))
    refuse([.server(11)])
    #expect(loop.fire(.save) == [.save(loop.machine.memory, at: 1)] && loop.machine.memory.strangers.all.count == 1)
  }

  @Test("If an operator chooses one of two clusters, the other is a stranger")
  mutating func choice() {
    let seeds = [2, 11].map { Seed.host($0, port: 8946) }
    loop.fire(.wait)
    loop.answer(0, seeds)
    var verdict = JoinVerdict(.wait(.unreadSeeds))
    for (seed, host) in zip(seeds, [2, 11] as [UInt8]) {
      verdict.nodes = [KnownNode(.server(host))]
      loop.send(.seedOutcome(SeedOutcome(seed: seed, result: .failed(reason: "wait")), verdict))
    }
    verdict.answer = .join
    loop.send(.manualOutcome(SeedOutcome(seed: seeds[1], result: .joined(name: nil)), verdict))
    #expect(loop.machine.memory.strangers.all.map(\.name) == ["n2"])
  }

  @Test("Whatever has not been seen for three days is forgotten")
  mutating func lifetime() {
    loop.list([.server(2), .server(3)])
    refuse([.server(11)])
    loop.list([.server(2)])
    for _ in 0...432 { loop.fire(.save) }
    #expect(loop.machine.memory.servers.all.count == 3 && loop.machine.memory.strangers.all.count == 1)
    loop.fire(.save)
    #expect(loop.machine.memory.names.all == ["n1", "n2"] && loop.machine.memory.servers.all.count == 2)
    #expect(loop.machine.memory.strangers.all.isEmpty)
  }

  @Test("A merge ends the memory of strangers, with a warning unless this node was asked", arguments: [true, false])
  mutating func merge(isManual: Bool) {
    let (blue, green): ([Member], [Member]) = ([.server(2), .server(3)], [.server(11), .server(12), .server(13)])
    loop.list(blue)
    refuse(green + [.server(21)])
    if isManual { loop.send(.manualJoin) }
    for count in [1, 3, 3] { loop.list(blue + green.prefix(count)) }
    #expect(loop.warnings.count { $0.hasPrefix("clusters merged | ") } == (isManual ? 0 : 1))
    #expect(loop.machine.memory.strangers.all.map(\.name) == ["n21"] && loop.machine.memory.servers.all.count == 6)
  }
}
