package import JoinDiscovery
import JoinMembership
import JoinPrimitives
package import NodeAddress
import RetryJoin

extension KnownSeeds {
  /// Creates the list from the entries that are addresses.
  package init(_ entries: [JoinEntry]) {
    self.init(
      literals: entries.map { entry in
        if case .host(let host) = entry.kind, case .address(let address) = host.host { address } else { nil }
      })
  }
}

extension LocalNode {
  /// Creates the description of a node whose addresses were chosen on this machine.
  init(_ member: Member?, at chosen: NodeAddresses, _ configuration: ClusterNode.Configuration) {
    // Port 0 means any free port, which only the running driver knows.
    let port: UInt16? = chosen.boundPort == 0 ? member?.port : chosen.boundPort
    let ownPort: UInt16? = configuration.joinsAtBoundPort ? port : member?.port
    let isPortAssumed: Bool = configuration.joinPort == nil && ownPort == port && port != NodeAddresses.defaultPort
    self.init(
      joinPort: configuration.joinPort ?? ownPort, usualPort: isPortAssumed ? NodeAddresses.defaultPort : nil,
      addresses: LocalAddresses(
        bound: HostPort(chosen.boundAddress, port: port),
        advertised: chosen.advertisedPort == 0 ? member?.endpoint : chosen.advertised,
        interfaces: chosen.interfaceAddresses))
  }
}

/// An entry that reports its seeds only after the address of this node has been checked with them.
struct MonitoredSource: LoopSource {
  let source: EntrySource
  let monitor: AddressMonitor?

  var entry: LoopEntry { source.entry }

  func lookUp(report: @escaping @Sendable (SeedPage) async throws -> Void) async -> EntryReport {
    await source.lookUp { [monitor, label = entry.label] page in
      await monitor?.add(page.seeds, from: label)
      try await report(page)
    }
  }
}

extension Discovery {
  /// Returns the sources with which the retry loop or a manual join looks up these entries.
  func sources(
    of entries: [JoinEntry], _ monitor: AddressMonitor?, _ localNode: @escaping @Sendable () async -> LocalNode
  ) -> [any LoopSource] {
    let session: DiscoverySession = session.with { await localNode().joinPort }
    return entries.map { MonitoredSource(source: EntrySource($0, session: session), monitor: monitor) }
  }
}
