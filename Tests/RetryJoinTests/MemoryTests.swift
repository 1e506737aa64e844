import JoinMembership
import JoinPrimitives
import JoinTestKit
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
    loop.send(.seedOutcome(SeedOutcome(.host(11, port: 8946), exchange.result), exchange.verdict))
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
    if let obstacle { loop.block(seed, obstacle) } else { loop.finish([seed], .otherCluster(reason: "another key")) }
    #expect(loop.dials == [[seed]])
    #expect(loop.phase == .alone)
  }

  @Test("Strangers are saved within a second, members within ten, and everything every ten minutes")
  mutating func saves() {
    loop.list([.worker(2)])
    #expect(loop.remaining(.save) == .zero)
    #expect(loop.fire(.save).count == 1)
    #expect(loop.remaining(.save) == .seconds(600))
    loop.list([.worker(2), .worker(3)])
    #expect(loop.remaining(.save) == .seconds(10))
    refuse([.server(11)])
    #expect(loop.fire(.save) == [.save(loop.machine.terms.memory, at: 1)])
    #expect(loop.machine.terms.memory.strangers.all.count == 1)
  }

  @Test(
    "A stop saves even without a change, since the clock may have been set, and a failed save is repeated",
    arguments: [true, false])
  mutating func stop(hasFailed: Bool) {
    loop.list([.worker(2)])
    loop.fire(.save)
    var unchanged = loop
    #expect(unchanged.send(.stopRequested) == [.save(loop.machine.terms.memory, at: 0)])
    if hasFailed { loop.send(.saveFailed) } else { loop.list([.worker(3)]) }
    #expect(loop.remaining(.save) == .seconds(10))
    #expect(loop.send(.stopRequested) == [.save(loop.machine.terms.memory, at: 0)])
  }

  @Test("Saved peers are dialed by their names, and not because the program is down", arguments: [true, false])
  mutating func programDown(isDown: Bool) {
    loop.list([.worker(2)])
    loop.list([])
    loop.fire(.isolation)
    if isDown { loop.send(.membersUnknown) }
    loop.answer(0, [.host(7)])
    loop.finish([.host(7, port: 8946)], .failed(reason: "no answer"))
    #expect(loop.fire(.gather).isEmpty == isDown)
    #expect(loop.terms(.host(2, port: 8946)).name == (isDown ? nil : "n2"))
  }

  @Test("The first attempt lasts until a seed answers, and only a start of the program brings another")
  mutating func firstAttempt() {
    loop.list([])
    loop.fire(.wait)
    loop.answer(0, [.host(7)])
    loop.finish([.host(7, port: 8946)], .refused)
    #expect(loop.machine.terms.run.isFirstAttempt)
    loop.fire(.wait)
    loop.answer(0, [.host(1)])
    loop.send(.reloaded(["b"]))
    #expect(!loop.machine.terms.run.isFirstAttempt)
    loop.send(.census(Census(local: .server(1), programStarts: 2)))
    #expect(loop.machine.terms.run.isFirstAttempt)
  }

  @Test(
    "An attempt in which the program comes up is its first, unless a dial came too early", arguments: [true, false])
  mutating func lateProgram(isDialEarly: Bool) {
    loop.send(.membersUnknown)
    loop.fire(.wait)
    loop.answer(0, [.host(2), .host(3)])
    loop.send(.driverRecovered)
    loop.list([])
    loop.finish([.host(2, port: 8946)], isDialEarly ? .failed(reason: "cannot read the program") : .refused)
    loop.finish([.host(3, port: 8946)], .joined(name: "n3"))
    loop.list([.server(3)])
    #expect(loop.machine.terms.run.isFirstAttempt == isDialEarly)
  }

  @Test("Whatever has not been seen for three days is forgotten")
  mutating func lifetime() {
    loop.list([.server(2), .server(3)])
    refuse([.server(11)])
    loop.list([.server(2)])
    for _ in 0...432 { loop.fire(.save) }
    #expect(loop.machine.terms.memory.servers.all.count == 3)
    #expect(loop.machine.terms.memory.strangers.all.count == 1)
    loop.fire(.save)
    #expect(loop.machine.terms.memory.names.all == ["n1", "n2"])
    #expect(loop.machine.terms.memory.servers.all.count == 2)
    #expect(loop.machine.terms.memory.strangers.all.isEmpty)
  }

  @Test("A merge ends the memory of strangers, with one warning")
  mutating func merge() {
    let (blue, green): ([Member], [Member]) = ([.server(2), .server(3)], [.server(11), .server(12), .server(13)])
    loop.list(blue)
    refuse(green + [.server(21)])
    for count in [1, 3, 3] { loop.list(blue + green.prefix(count)) }
    #expect(loop.warnings.count { if case .clustersMerged = $0 { true } else { false } } == 1)
    #expect(loop.machine.terms.memory.strangers.all.map(\.name) == ["n21"])
    #expect(loop.machine.terms.memory.servers.all.count == 6)
  }
}
