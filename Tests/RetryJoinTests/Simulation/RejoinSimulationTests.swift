import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Rejoin checks in a simulated cluster")
struct RejoinSimulationTests {
  @Test(
    "Two clusters merge within a rejoin interval after the entries of each begin to lead to the other",
    arguments: UInt64(0)..<LongTests.size(4, long: 20))
  func newAddresses(seed: UInt64) {
    let size = Int(3 + seed % 4)
    // The new addresses begin at 100 for the first cluster, and at 200 for the second one.
    var cluster = LoopSimulation(size * 2, seed: seed) { node, _, _ in
      let (own, future) = node < size ? (0..<size, 200..<(200 + size)) : (size..<(size * 2), 100..<(100 + size))
      return .seeds((Array(own) + Array(future)).map(Seed.node))
    }
    for node in 0..<(size * 2) { cluster.start(node, after: .milliseconds(node * 100)) }
    // With each random seed, the addresses appear at another time between two checks.
    cluster.run(for: .seconds(3000 + Int(seed) * 61))
    #expect(Set(cluster.nodes.map(\.cluster)).count == 2)
    for node in 0..<size { cluster.addAddress(Seed.node(100 + node).endpoint, to: node) }
    for node in size..<(size * 2) { cluster.addAddress(Seed.node(200 + node - size).endpoint, to: node) }
    // The lookup and the update of the members take up to a second.
    #expect(cluster.runUntilOneCluster(within: RetryJoinConfiguration().rejoinInterval + .seconds(1)) != nil)
  }

  @Test("A node that loses all other members joins new seeds at once", arguments: UInt64(0)..<10)
  func newSeeds(seed: UInt64) {
    let (node, old, new) = (0, 1...3, 4...6)
    var cluster = LoopSimulation(7, seed: seed) { index, time, _ in
      if index != node { return .seeds([]) }
      return .seeds((time < .seconds(3600) ? old : new).map(Seed.node))
    }
    cluster.formCluster(Array(old))
    cluster.formCluster(Array(new))
    for index in 0..<7 { cluster.start(index) }
    cluster.run(for: .seconds(3600))
    #expect(cluster.nodes[node].cluster == cluster.nodes[1].cluster)
    for index in old { cluster.crash(index) }
    #expect(cluster.runUntilOneCluster(within: cluster.detectionTime + .seconds(1)) != nil)
    #expect(cluster.nodes[node].cluster == cluster.nodes[4].cluster)
    #expect(cluster.nodes[node].warnings == [.allMembersLost])
  }

  @Test(
    "Workers that still see each other find new servers within seconds after the old ones have failed",
    arguments: [2, 12, LongTests.size(40, long: 300)], UInt64(0)..<3)
  func newServers(workers: Int, seed: UInt64) {
    let (old, new) = (workers..<(workers + 3), (workers + 3)..<(workers + 6))
    var cluster = LoopSimulation(workers + 6, seed: seed) { _, time, _ in
      .seeds((time < .seconds(3000) ? old : new).map(Seed.node))
    }
    cluster.formCluster(Array(0..<old.upperBound))
    for node in 0..<old.upperBound { cluster.start(node) }
    cluster.run(for: .seconds(3000))
    for node in old { cluster.crash(node) }
    for node in new { cluster.start(node) }
    #expect(cluster.runUntilOneCluster(within: cluster.detectionTime + .seconds(7)) != nil)
  }

  @Test("If a name gets another address, the node dials it, before and after the join", arguments: [true, false])
  func otherAddress(isJoined: Bool) {
    let (node, before, after) = (0, Seed.node(1), Seed.node(2))
    let changeTime = Duration.seconds(isJoined ? 3600 : 60)
    var cluster = LoopSimulation(3, seed: 1) { index, time, _ in
      if index != node { return .seeds([]) }
      return .seeds([time < changeTime ? before : after])
    }
    cluster.start(node)
    if isJoined { cluster.start(1) }
    cluster.run(for: changeTime)
    let old = cluster.nodes[node].dialed
    #expect(Set(old) == [before.endpoint])
    cluster.start(2)
    cluster.run(for: .seconds(2000))
    // A lookup that began before the change may still find the old address.
    let new = cluster.nodes[node].dialed.dropFirst(old.count)
    #expect(new.count { $0 == before.endpoint } <= 1)
    #expect(Set(new.drop { $0 == before.endpoint }) == [after.endpoint])
    #expect(cluster.nodes[node].cluster == cluster.nodes[2].cluster)
  }
}
