import JoinMembership
import JoinTestKit
import SimulationKit
import Testing

@testable import GossipCore

@Suite("A simulated cluster")
struct SimulationTests {
  /// Starts nodes within two seconds. Each one joins through an earlier one.
  private func cluster(_ count: Int, seed: UInt64, network: SimulatedNetwork = SimulatedNetwork()) -> GossipSimulation {
    var timing = GossipTiming.lan
    // In a large cluster, half of the transmissions are enough, and the test is twice as fast.
    if count > 50 { timing.retransmitFactor = 2 }
    var simulation = GossipSimulation(seed: seed, network: network, timing: timing)
    for index in 0..<count {
      let machine = simulation.start("n\(index)", at: index + 1, tags: ["index": "\(index)"])
      if machine > 0 { simulation.join(machine, to: Int(seed) * 7 % machine) }
      simulation.run(for: .milliseconds(2000 / count))
    }
    return simulation
  }

  /// The seeds and sizes of the clusters.
  static let sizes: [(UInt64, Int)] = (1...LongTests.size(20, long: 200)).map { seed in
    (seed, seed % 20 == 0 ? 100 : seed % 9 == 0 ? 40 : 20)
  }

  @Test(
    "Nodes form one cluster on a lossy network, and see a failure and a leave",
    arguments: LongTests.sample(sizes, step: 7))
  func life(seed: UInt64, count: Int) async {
    var network = SimulatedNetwork(loss: Double(seed % 4) * 0.03, duplication: 0.05)
    if seed % 3 == 0 { network.delay = Duration.milliseconds(1)...Duration.milliseconds(150) }
    network.segmentLoss = seed % 5 == 0 ? 0.02 : 0
    var simulation = cluster(count, seed: seed, network: network)
    // A push/pull brings what gossip has missed. Each of 100 nodes begins one every 90 seconds.
    #expect(await simulation.run(atMost: .seconds(240)) { $0.hasConverged })
    if seed % 6 == 1 {
      // Long enough for suspicions, which must be refuted, and too short for failures.
      simulation.partition { $0 % 3 }
      simulation.run(for: .seconds(3))
      simulation.heal()
      #expect(await simulation.run(atMost: .seconds(60)) { $0.hasConverged })
    }
    // The last joins can end after the members know each other.
    #expect(await simulation.run(atMost: .seconds(60)) { $0.machines.dropFirst().allSatisfy { !$0.joins.isEmpty } })
    // All confirmations of a join can be lost, but almost every node has received one by now.
    let unconfirmed = simulation.machines.dropFirst().count { machine in
      !machine.joins.contains { if case .joined = $0 { true } else { false } }
    }
    #expect(unconfirmed <= count / 10)

    let killed = Int(seed) % count
    let leaver = (killed + 1) % count
    simulation.kill(killed)
    simulation.step(leaver, .leave)
    #expect(
      await simulation.run(atMost: .seconds(240)) { simulation in
        simulation.hasConverged
          && simulation.running.allSatisfy { machine in
            simulation.status(of: "n\(killed)", at: machine) == .failed
              && simulation.status(of: "n\(leaver)", at: machine) == .left
          }
      })
    #expect(simulation.violations == [])
  }

  @Test("Three nodes that start together know each other after two seconds", arguments: [GossipTiming.lan, .local])
  func three(timing: GossipTiming) {
    for seed in UInt64(1)...LongTests.size(40, long: 400) {
      var simulation = GossipSimulation(seed: seed, timing: timing)
      let first = simulation.start("a", at: 1)
      for (host, name) in [(2, "b"), (3, "c")] { simulation.join(simulation.start(name, at: host), to: first) }
      simulation.run(for: .seconds(2))
      #expect(simulation.hasConverged, "seed \(seed)")
    }
  }

  @Test("The parts of a cluster become one again after a partition", arguments: [31, 32])
  func partition(seed: UInt64) async {
    var simulation = cluster(16, seed: seed)
    #expect(await simulation.run(atMost: .seconds(60)) { $0.hasConverged })
    simulation.partition { $0 % 2 }
    let halves = [simulation.running.filter { $0 % 2 == 0 }, simulation.running.filter { $0 % 2 == 1 }]
    #expect(
      await simulation.run(atMost: .seconds(90)) { simulation in
        halves.allSatisfy { simulation.hasConverged(among: $0) }
      })
    simulation.heal()
    #expect(await simulation.run(atMost: .seconds(120)) { $0.hasConverged })
    #expect(simulation.violations == [])
  }

  @Test(
    "No member fails after a partition of three seconds", arguments: LongTests.sample([4, 19, 23, 31, 73], step: 3))
  func shortPartition(seed: UInt64) async {
    var simulation = cluster(9, seed: seed)
    #expect(await simulation.run(atMost: .seconds(30)) { $0.hasConverged })
    simulation.partition { $0 < 3 ? 0 : 1 }
    simulation.run(for: .seconds(3))
    simulation.heal()
    let hasFailure = await simulation.run(atMost: .seconds(30)) { !$0.hasConverged }
    #expect(!hasFailure)
  }

  @Test("A killed node can return with its name and new tags before it counts as failed")
  func restart() async {
    var simulation = cluster(8, seed: 41)
    #expect(await simulation.run(atMost: .seconds(30)) { $0.hasConverged })
    simulation.kill(3)
    simulation.run(for: .seconds(2))
    let again = simulation.start("n3", at: 4, tags: ["run": "second"])
    simulation.join(again, to: 0)
    #expect(await simulation.run(atMost: .seconds(30)) { $0.hasConverged })
    #expect(simulation.violations == [])
  }

  @Test("A node that has left can return with its name at another address")
  func moved() async {
    var simulation = cluster(8, seed: 42)
    #expect(await simulation.run(atMost: .seconds(30)) { $0.hasConverged })
    simulation.step(3, .leave)
    simulation.run(for: .seconds(10))
    #expect(!simulation.machines[3].isRunning)
    let again = simulation.start("n3", at: 99)
    simulation.join(again, to: 0)
    #expect(await simulation.run(atMost: .seconds(60)) { $0.hasConverged })
    #expect(simulation.violations == [])
  }

  @Test("A join with the name of a live member fails with both addresses, and causes no name conflict")
  func takenName() async {
    var simulation = cluster(4, seed: 43)
    #expect(await simulation.run(atMost: .seconds(30)) { $0.hasConverged })
    let twin = simulation.start("n2", at: 77)
    simulation.join(twin, to: 0)
    simulation.run(for: .seconds(5))
    #expect(
      simulation.machines[twin].joins.first
        == .nameTaken("n2", by: simulation.machines[2].address, thisNode: simulation.machines[twin].address))
    let logEvents = simulation.machines.prefix(4).flatMap(\.logEvents)
    #expect(!logEvents.contains { if case .nameConflict = $0 { true } else { false } })
  }

  @Test("A user event and a query reach every member, and each confirms the query")
  func eventsAndQueries() async {
    var simulation = cluster(12, seed: 44, network: SimulatedNetwork(loss: 0.05, duplication: 0.1))
    #expect(await simulation.run(atMost: .seconds(60)) { $0.hasConverged })
    let client = TestNode.peerAddress(200)
    func send(_ message: SerfMessage, to machine: Int) {
      let packet = Packet(decoding: PacketMessage.user(message.encoded).encoded)
      simulation.step(machine, .packet(packet, from: client))
    }
    send(.userEvent(UserEventMessage(time: 5, name: "deploy", payload: [1, 2])), to: 5)
    simulation.run(for: .seconds(10))
    #expect(
      simulation.machines.allSatisfy { $0.node.userEvents.ring.inOrder.flatMap(\.items).map(\.name) == ["deploy"] })

    // A lost confirmation is not repeated.
    simulation.network.loss = 0
    let query = QueryMessage(
      time: 5, id: 1, replyTo: client, sourceNode: "client", flags: QueryMessage.ackFlag, timeout: 10_000_000_000,
      name: "who", payload: [])
    send(.query(query), to: 6)
    simulation.run(for: .seconds(10))
    // No machine has the address of the client, so the confirmations are undeliverable.
    var confirming: Set<String> = []
    for message in simulation.undeliverablePackets.flatMap({ Packet(decoding: $0).messages }) {
      if case .user(let bytes) = message, case .queryResponse(let response)? = try? SerfMessage(decoding: bytes) {
        confirming.insert(response.from)
      }
    }
    #expect(confirming == Set(simulation.machines.map(\.name)))
  }

  @Test("Nodes that reach each other only over streams stay alive")
  func streamsAlone() async {
    var simulation = cluster(6, seed: 45)
    #expect(await simulation.run(atMost: .seconds(30)) { $0.hasConverged })
    simulation.network.loss = 1
    #expect(await !simulation.run(atMost: .seconds(40)) { !$0.hasConverged })
  }

  @Test("A node that was unreachable for a few seconds refutes the suspicion")
  func unreachableNode() async {
    var simulation = cluster(10, seed: 46)
    #expect(await simulation.run(atMost: .seconds(30)) { $0.hasConverged })
    simulation.partition { $0 == 3 ? 1 : 0 }
    simulation.run(for: .seconds(4))
    simulation.heal()
    simulation.run(for: .seconds(40))
    #expect(simulation.hasConverged)
    #expect(simulation.machines[3].node.statistics.refutations > 0)
  }

  @Test("The same seed gives the same result")
  func replay() {
    let results = (0..<2).map { _ in
      var simulation = cluster(10, seed: 5, network: SimulatedNetwork(loss: 0.1, duplication: 0.1))
      simulation.run(for: .seconds(20))
      return (simulation.steps, simulation.machines.map(\.node.statistics))
    }
    #expect(results[0].0 == results[1].0)
    #expect(results[0].1 == results[1].1)
  }
}
