import GossipCore
import SimulationKit

/// Measures the time until all members know that one has failed or joined.
struct ConvergenceExperiment {
  let size: Int
  /// The number of members that fail, and of members that join, one after the other.
  let runs: Int

  /// A local network that loses few packets.
  static let network = SimulatedNetwork(loss: 0.01)
  /// The longest time to wait until all members know of a change.
  static let timeoutSeconds = 240

  struct Result {
    let size: Int
    let failures: [PropagationTimes]
    let joins: [PropagationTimes]
  }

  func run() -> Result {
    var simulation = GossipSimulation(seed: UInt64(size), network: Self.network)
    simulation.startCluster(of: size) { $0.limitPushPulls(in: size) }
    simulation.run(for: .seconds(2))
    let failures = (0..<runs).map { number -> PropagationTimes in
      let victim = 1 + number * (size - 1) / runs
      return measurePropagation(of: "n\(victim)", .failed, in: &simulation) { $0.kill(victim) }
    }
    let joins = (0..<runs).map { number -> PropagationTimes in
      measurePropagation(of: "new\(number)", .joined, in: &simulation) { simulation in
        let machine = simulation.start("new\(number)", at: size + 1 + number) { $0.limitPushPulls(in: size) }
        simulation.join(machine, to: 0)
      }
    }
    precondition(simulation.violations.isEmpty, simulation.violations.joined(separator: "\n"))
    return Result(size: size, failures: failures, joins: joins)
  }

  /// Causes a change of a member, and measures when the others see it.
  private func measurePropagation(
    of name: String, _ kind: MemberChange.Kind, in simulation: inout GossipSimulation,
    after change: (inout GossipSimulation) -> Void
  ) -> PropagationTimes {
    simulation.observedMembers = [name]
    let start = simulation.now
    let deadline = start.advanced(by: .seconds(Self.timeoutSeconds))
    let earlierChanges = simulation.observedChanges.count
    change(&simulation)
    // A member does not report changes of itself.
    let members = simulation.running.count { simulation.machines[$0].name != name }
    while simulation.observedChanges.count - earlierChanges < members, simulation.now < deadline {
      simulation.run(for: .milliseconds(200))
    }
    // After a refutation, a member can see the change twice. Only the first time counts.
    var first: [Int: Double] = [:]
    for change in simulation.observedChanges[earlierChanges...]
    where change.kind == kind && first[change.machine] == nil {
      first[change.machine] = start.duration(to: change.instant) / .seconds(1)
    }
    return PropagationTimes(seconds: first.values.sorted(), members: members)
  }
}

extension GossipConfiguration {
  /// Switches push/pulls off in large clusters. They would take most of the time, and only bring changes to the few
  /// members that have missed the gossip.
  mutating func limitPushPulls(in size: Int) {
    if size > 2000 { timing.pushPullInterval = .seconds(24 * 3600) }
  }
}
