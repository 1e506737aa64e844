import JoinMembership
import JoinTestKit
import SimulationKit
import Testing

@testable import GossipCore

extension JoinTests {
  @Test("A join is confirmed by the answer to a ping, before the first round of gossip")
  func quickConfirmation() {
    var network = SimulatedNetwork()
    network.delay = Duration.milliseconds(1)...Duration.milliseconds(1)
    var simulation = GossipSimulation(seed: 1, network: network)
    let (seed, node) = (simulation.start("seed", at: 1), simulation.start("node", at: 2))
    simulation.join(node, to: seed)
    simulation.run(for: .milliseconds(30))
    #expect(simulation.machines[node].joins == [.joined(name: "seed")])
  }

  @Test("The ping for the readiness does not use up the news of a join", arguments: 1...30)
  func newsOfJoin(seed: Int) async {
    var simulation = GossipSimulation(seed: UInt64(seed))
    simulation.startCluster(of: 2)
    let node = simulation.start("node", at: 3)
    simulation.join(node, to: 0)
    simulation.run(for: .milliseconds(500))
    #expect(simulation.hasConverged && simulation.machines[node].node.isReachable)
  }

  @Test("Joins through several seeds at the same time share one intent")
  func oneIntent() {
    var simulation = GossipSimulation(seed: 1)
    simulation.startCluster(of: 3)
    let node = simulation.start("node", at: 4)
    for seed in 0..<3 { simulation.join(node, to: seed) }
    simulation.run(for: .milliseconds(150))
    #expect(simulation.machines[node].node.statistics.merges == 3)
    #expect(simulation.machines[node].node.statistics.queuedIntents == 1)
  }

  @Test("A second seed that remembers a later intent about this node gets a newer one", arguments: [0, 7 as UInt64])
  func outdatedIntent(time: UInt64) throws {
    var test = try announceNode()
    test.step(.join(JoinID(2), TestNode.peerAddress(3)))
    let serf = SerfMessage.state(SerfState(time: time + 1, statusTimes: ["local": time], eventTime: 1, queryTime: 1))
    let state = PushPull(isJoin: true, nodes: [TestNode.record(3)], userState: serf.encoded)
    for _ in 1...2 {
      let stream = try #require(test.openedStreams.last)
      test.step(.stream(stream.id, .opened))
      test.step(.stream(stream.id, .message(.pushPull(state))))
    }
    #expect(test.node.statistics.queuedIntents == (time == 0 ? 1 : 2) && test.node.lastJoinIntent.time > time)
  }

  @Test("After a join, early push/pulls go on only while the cluster grows", arguments: [(0, 1), (2, 2), (100, 9)])
  func catchUp(newMembers: UInt8, exchanges: Int) throws {
    var test = try announceNode()
    test.node.timers.cancel(.pushPull)
    test.node.timers.cancel(.probe)
    test.node.timers.cancel(.joinRecheck(Self.id))
    test.effects = []
    for number in 0..<100 as Range<UInt8> {
      if number < newMembers { test.addMembers(10 + number) }
      test.advance(by: .seconds(1))
    }
    #expect(test.openedStreams.count == exchanges)
  }

  @Test("A node that joins a large cluster passes on only itself")
  func largeCluster() async {
    var simulation = GossipSimulation(seed: 1)
    simulation.startCluster(of: 40)
    let node = simulation.start("node", at: 99)
    for seed in 0..<3 { simulation.join(node, to: seed) }
    simulation.run(for: .milliseconds(300))
    let statistics = simulation.machines[node].node.statistics
    #expect(statistics.merges == 3 && statistics.queuedStates == 1)
    #expect(await simulation.run(atMost: .seconds(3)) { $0.hasConverged })
  }

  /// Returns separate clusters of these sizes, whose gossip has ended. They make no regular push/pulls.
  private func clusters(_ sizes: Int...) async -> GossipSimulation {
    var timing = GossipTiming.lan
    timing.pushPullInterval = .seconds(1_000_000)
    var simulation = GossipSimulation(seed: 1, timing: timing)
    for size in sizes {
      let first = simulation.machines.count
      for index in first..<first + size {
        _ = simulation.start("n\(index)", at: index + 1)
        if index > first { simulation.join(index, to: first) }
      }
    }
    _ = await simulation.run(atMost: .seconds(15)) { _ in false }
    simulation.network.delay = Duration.milliseconds(1)...Duration.milliseconds(1)
    return simulation
  }

  @Test("If two clusters merge, the news is passed on", arguments: [5, 20])
  func merge(size: Int) async {
    var simulation = await clusters(size, 20)
    simulation.join(0, to: size)
    simulation.run(for: .milliseconds(30))
    let queued = [0, size].map { simulation.machines[$0].node.statistics.queuedStates }
    #expect(queued[0] >= 20 && queued[1] >= size)
  }

  @Test("A few nodes that join a large cluster give each other its state instead", arguments: [2, 4])
  func fewJoin(size: Int) async {
    var simulation = await clusters(size, 20)
    simulation.join(0, to: size)
    simulation.run(for: .milliseconds(30))
    #expect(
      simulation.machines.prefix(size).allSatisfy {
        $0.node.members.count == size + 20 && $0.node.statistics.queuedStates < size
      })
  }

  @Test(
    "A companion gets no state if nothing was learned, or if it may be dead",
    arguments: [(1, PeerState.alive, 1), (0, .alive, 0), (1, .dead, 0)] as [(UInt32, PeerState, Int)])
  func noEcho(incarnation: UInt32, companion: PeerState, exchanges: Int) throws {
    var test = TestNode()
    test.addMembers(2)
    let nodes = [TestNode.record(2, state: companion)] + (10..<26).map { TestNode.record($0, incarnation: incarnation) }
    _ = try test.receiveOnStream(.pushPull(PushPull(isJoin: false, nodes: nodes)))
    #expect(test.openedStreams.count == exchanges)
  }

  @Test("A new node that joins two clusters at once makes each known to the other")
  func bridge() async {
    var simulation = await clusters(20, 20)
    let node = simulation.start("node", at: 99)
    for seed in [0, 20] { simulation.join(node, to: seed) }
    simulation.run(for: .milliseconds(30))
    let counts = [0, 20].map { simulation.machines[$0].node.members.count }
    #expect(counts.max() == 41 && simulation.machines[node].node.statistics.queuedStates >= 20)
  }

  @Test(
    "Nodes that start together know each other within seconds, even if gossip misses some",
    arguments: LongTests.sample(1...3, step: 3))
  func burst(seed: Int) async {
    var timing = GossipTiming.lan
    timing.retransmitFactor = 2
    var simulation = GossipSimulation(seed: UInt64(seed), timing: timing)
    for index in 0..<40 {
      let machine = simulation.start("n\(index)", at: index + 1)
      if machine > 0 { simulation.join(machine, to: 0) }
      simulation.run(for: .milliseconds(10))
    }
    #expect(await simulation.run(atMost: .seconds(5)) { $0.hasConverged })
  }
}
