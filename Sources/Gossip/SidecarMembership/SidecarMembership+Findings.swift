internal import GossipCore
package import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Synchronization

// What the sidecar contributes to the diagnosis.
extension SidecarMembership {
  /// Returns what is wrong with the program and its connections.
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

  /// Nothing is known about the connections of a program that cannot be read.
  private func fault(at now: Duration) -> Finding? {
    guard let failure = machine.failure else {
      return machine.program.flatMap { machine.reachability.fault(of: $0, at: now) }
    }
    guard machine.isStarting else { return nil }
    return Finding(.programStarting, failure.message, remedy: failure.remedy, delay: .seconds(60), about: [.program])
  }

  /// Tests the advertised port, unless a member has reached it. A firewall may redirect it only for other machines.
  private func wrongPort() async -> Finding? {
    guard machine.failure == nil, !machine.reachability.hasAddressWorked else { return nil }
    return await machine.program?.wrongPort()
  }
}

extension ProgramState {
  /// Returns a finding if the program advertises another port of this machine than it listens at, and does not answer
  /// there. Dkron 4.0.9 to 4.1.2 do that if only `bind-addr` has a port.
  func wrongPort() async -> Finding? {
    guard record.address.port != address.port else { return nil }
    let own = await BlockingExecutor.run { NetworkInterface.all() }.flatMap(\.assignedAddresses).map(\.ip)
    guard record.address.address.isOnMachine(with: own),
      (try? await client.identify(record.address, among: [record.name])) == nil
    else { return nil }
    return .wrongPort(of: Member(record, in: state), listeningAt: address.port)
  }
}
