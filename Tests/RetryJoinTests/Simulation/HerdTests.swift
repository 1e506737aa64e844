import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The load of many nodes")
struct HerdTests {
  /// Returns the state of nodes three minutes after they started together.
  private func herd(_ answer: LoopSimulation.Answer, seed: UInt64 = 1, count: Int) -> LoopSimulation {
    var herd = LoopSimulation(count, seed: seed) { _, _, _ in answer }
    for node in 0..<count { herd.start(node) }
    herd.run(for: .seconds(180))
    return herd
  }

  @Test(
    "After a minute, many nodes without a cluster make one lookup an interval each, at different times",
    arguments: LongTests.sample([true, false], step: 2))
  func rate(isAlone: Bool) {
    let count = LongTests.size(200, long: 1000)
    let herd = herd(isAlone ? .seeds([]) : .fails(.unreachable), count: count)
    let perSecond = herd.lookupsPerSecond(in: 60..<180)
    let mean = Double(perSecond.reduce(0, +)) / Double(perSecond.count)
    #expect(mean < 1.1 / 30 * Double(count))
    // Without a lower bound, loops that have stopped would pass.
    #expect(mean > 0.9 / 30 * Double(count))
    // With few nodes, chance alone makes higher peaks.
    #expect(Double(perSecond.max() ?? 0) <= max(2.5 * mean, mean + 5 * mean.squareRoot()))
  }

  @Test("A refused password causes one warning, and two lookups in ten minutes")
  func refused() {
    var herd = LoopSimulation(100, seed: 2) { _, _, _ in .fails(.denied) }
    for node in 0..<100 { herd.start(node) }
    herd.run(for: .seconds(600))
    for node in 0..<100 {
      #expect(herd.lookups.count { $0.node == node } == 2)
      #expect(herd.nodes[node].warnings.map { if case .lookupsPaused = $0 { true } else { false } } == [true])
    }
  }

  @Test("The same random seed gives the same history")
  func reproducible() {
    func history(_ seed: UInt64) -> [String] {
      herd(.fails(.throttled), seed: seed, count: 20).lookups.map { "\($0.node) \($0.time)" }
    }
    #expect(history(3) == history(3))
    #expect(history(3) != history(4))
  }

  @Test(
    "A cluster of any size makes about eight lookups an interval",
    arguments: LongTests.size([10, 200], long: [10, 1000, 10000]))
  func rejoinChecks(size: Int) {
    let interval = Duration.seconds(900)
    var cluster = LoopSimulation(size, seed: 5) { _, _, _ in .seeds([]) }
    cluster.formCluster(Array(0..<size))
    for node in 0..<size { cluster.start(node, after: .milliseconds(node % 1000)) }
    // The simulation of a large cluster is slow.
    let intervals = size > 1000 ? 4 : 10
    // The first interval does not count, because of the early checks after the join.
    cluster.run(for: interval * (intervals + 1))
    let lookups = cluster.lookupCount(in: interval..<(interval * (intervals + 1)))
    let average = Double(lookups) / Double(intervals)
    #expect(average >= 5 && average <= 12)
    #expect(!cluster.nodes.contains { !$0.machine.isJoined })
  }
}
