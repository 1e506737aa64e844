import GossipCore
import JoinPrimitives
import SimulationKit

// A model of Dkron's own `retry-join`. Serf's reconnects are part of each simulated program.
extension World {
  private static let retryInterval: Duration = .seconds(30)

  /// Joins every address that the entry finds, without any check. The start of the program ends once one has answered,
  /// which may be its own. After that, it never looks again.
  func makeOwnJoin(of host: Host, machine: Int) {
    guard gossip.machines[machine].isRunning else { return }
    let found: [Seed] = entries[host.home].fails ? [] : seeds(for: host).shuffled(using: &jitter)
    let answering: [Host] = found.compactMap { connect(from: host, to: $0.endpoint).host }
    guard !answering.isEmpty else {
      return after(Self.retryInterval) { [unowned self] in makeOwnJoin(of: host, machine: machine) }
    }
    for other in answering where other !== host { exchangeStates(of: host, and: other) }
    if let intent = node(of: host).localState(isJoin: true, origin: 0).joinIntent(of: host.name) {
      _ = gossip.send(intent, to: machine, from: host.address)
    }
    finishStart(of: host)
  }

  private func exchangeStates(of host: Host, and other: Host) {
    let state: StreamMessage = .pushPull(node(of: host).localState(isJoin: true, origin: 0))
    guard let answer = gossip.send(state, to: other.machine, from: host.address) else { return }
    _ = gossip.send(answer, to: host.machine, from: other.address)
  }
}
