import JoinMembership
import JoinPrimitives
import JoinTestKit
import SimulationKit
import Testing

@testable import GossipCore

@Suite("A simulated cluster in which many members restart")
struct RestartSimulationTests {
  private static let seeds = UInt64(1)...LongTests.size(16, long: 400)

  @Test("Each running member becomes alive everywhere, and stays so", arguments: LongTests.sample(seeds, step: 11))
  func restarts(seed: UInt64) async {
    var random = SeededGenerator(seed: seed)
    var network = SimulatedNetwork(loss: Double(seed % 3) * 0.03, duplication: 0.02)
    if seed % 4 == 0 { network.delay = Duration.milliseconds(1)...Duration.milliseconds(60) }
    var simulation = GossipSimulation(seed: seed, network: network, timing: seed % 2 == 0 ? .lan : .local)
    let count = Int.random(in: 6...14, using: &random)
    simulation.startCluster(of: count)
    // The current machine of each member.
    var machines = Array(0..<count)
    for round in 1...2 {
      let members = machines.indices.shuffled(using: &random)
      let restarting = members.prefix(Int.random(in: count / 2...count - 2, using: &random))
      let staying = members.dropFirst(restarting.count)
      for member in restarting { simulation.step(machines[member], .leave) }
      // After a short pause, some members are killed while they leave.
      simulation.run(for: .milliseconds([300, 4000, 12000, 12000, 45000].randomElement(using: &random) ?? 0))
      for member in restarting { simulation.kill(machines[member]) }
      for member in restarting {
        machines[member] = simulation.start("n\(member)", at: member + 1)
        for peer in staying.prefix(3) { simulation.join(machines[member], to: machines[peer]) }
        simulation.run(for: .milliseconds(Int.random(in: 0...30, using: &random)))
      }
      simulation.run(for: .seconds(10))
      #expect(await simulation.run(atMost: .seconds(120)) { $0.hasConverged }, "round \(round): \(wrong(simulation))")
    }

    simulation.network.loss = 0
    simulation.run(for: .seconds(60))
    let clocks = simulation.running.map { simulation.machines[$0].node.roster.clock.time }
    #expect(await !simulation.run(atMost: .seconds(40)) { !$0.hasConverged }, "\(wrong(simulation))")
    #expect(simulation.running.map { simulation.machines[$0].node.roster.clock.time }.max() == clocks.max())
    #expect(simulation.violations == [])
  }

  private func wrong(_ simulation: GossipSimulation) -> [String] {
    simulation.running.map { simulation.machines[$0] }.flatMap { machine in
      machine.node.members.filter { $0.status != .alive }.map { "\(machine.name) lists \($0.name) as \($0.status)" }
    }
  }
}
