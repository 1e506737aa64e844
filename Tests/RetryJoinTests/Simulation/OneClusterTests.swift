import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("One cluster")
struct OneClusterTests {
  private static let size = 50
  /// The time after which each lookup finds all nodes.
  private static let discoveryTime = Duration.seconds(30)

  /// The random seeds, one per simulation. `scripts/simulate joins` sets their number.
  private static let seeds: Range<UInt64> = {
    let count = ProcessInfo.processInfo.environment["DKRON_SIMULATED_JOINS"].flatMap(UInt64.init)
    return 0..<(count ?? LongTests.size(20, long: 300))
  }()

  /// Returns nodes that start within 20 seconds. At first, lookups may fail, and find only some of the nodes.
  private static func startedTogether(seed: UInt64) -> LoopSimulation {
    var random = SeededGenerator(seed: ~seed)
    var cluster = LoopSimulation(size, seed: seed) { node, time, random in
      if time < discoveryTime, random.fraction() < 0.1 { return .fails(.unreachable) }
      let share = time / discoveryTime
      return .seeds((0..<size).filter { $0 == node || random.fraction() < share }.map(Seed.node))
    }
    for node in 0..<size { cluster.start(node, after: random.duration(from: .zero, to: .seconds(20))) }
    return cluster
  }

  @Test("Fifty nodes that start in random order, and find only some of the others at first, form one cluster")
  func parallelStart() async {
    for seed in Self.seeds {
      var cluster = Self.startedTogether(seed: seed)
      // After 30 seconds, lookups find all nodes. Rejoin checks then follow 40, 80 and 160 seconds after each join.
      let time = cluster.runUntilOneCluster(within: .seconds(220))
      #expect(time != nil, "seed \(seed): \(Set(cluster.nodes.map(\.cluster)).count) clusters after 220 seconds")
      #expect(cluster.errors == [], "seed \(seed)")
      // Let other tests run.
      await Task.yield()
    }
  }
}
