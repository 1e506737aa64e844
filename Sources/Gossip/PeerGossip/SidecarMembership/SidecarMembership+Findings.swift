internal import GossipCore
package import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Synchronization

// The findings that the sidecar contributes to the agent's diagnosis.
extension SidecarMembership {
  /// Returns the findings about the program that the sidecar runs beside, and about that program's network connections.
  package func findings() async -> [Finding] {
    let now = stopwatch.elapsed
    let restarts = machine.recentStarts.note(about: product.withLock { $0?.subject } ?? "the program", at: now)
    return [fault(at: now), await wrongPort(), restarts].compactMap(\.self)
  }

  /// Returns a value that changes when one of these servers restarts.
  package func runs(of servers: ServerGroup) -> ServerRuns {
    let times = machine.program?.state.serfMembers?.times
    let others = servers.live.filter { $0.name != machine.program?.record.name }
    return ServerRuns(ownStarts: machine.recentStarts.count, joinTimes: others.map { times?[$0.name] })
  }

  /// Returns a finding if the program beside the sidecar is still starting, or has trouble with its connections. The
  /// connections can be judged only while the sidecar can read the program's state.
  private func fault(at now: Duration) -> Finding? {
    guard let failure = machine.failure else {
      return machine.program.flatMap { machine.reachability.fault(of: $0, at: now) }
    }
    guard machine.isStarting else { return nil }
    return Finding(.programStarting, failure.message, remedy: failure.remedy, delay: .seconds(60), about: [.program])
  }

  /// Returns a finding if the program beside the sidecar advertises the wrong port.
  ///
  /// The test is skipped once a member has reached the advertised port. A firewall may forward that port only for other
  /// machines, so a test from this machine could fail even though the port works.
  private func wrongPort() async -> Finding? {
    guard machine.failure == nil, !machine.reachability.hasAddressWorked else { return nil }
    return await machine.program?.wrongPort()
  }
}

extension ProgramState {
  /// Returns a finding if the program listens on one port of this machine, but advertises a different port at which it
  /// does not answer. Dkron 4.0.9 and later advertise the wrong port if a port is set only in `bind-addr`.
  func wrongPort() async -> Finding? {
    guard record.address.port != address.port else { return nil }
    let own = await BlockingExecutor.run { NetworkInterface.all() }.flatMap(\.assignedAddresses).map(\.ip)
    guard record.address.address.isOnMachine(with: own),
      (try? await client.identify(record.address, among: [record.name])) == nil
    else { return nil }
    return .wrongPort(of: Member(record, in: state), listeningAt: address.port)
  }
}
