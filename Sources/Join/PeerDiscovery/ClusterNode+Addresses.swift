package import JoinDiscovery
import JoinMembership
import JoinPrimitives
package import LocalSystem
import RetryJoin

extension KnownSeeds {
  /// Creates the list from the entries that are addresses, or `localhost`.
  package init(_ entries: [JoinEntry]) {
    self.init(
      literals: entries.map { entry in
        guard case .host(let host) = entry.kind else { return nil }
        return switch host.host {
        case .address(let address): address
        case .name(let name): name == "localhost" ? .loopbackV4 : nil
        }
      })
  }
}

extension LocalNode {
  /// Creates the description of a node whose driver knows its addresses.
  init(_ member: Member?, at addresses: LocalAddresses, _ configuration: ClusterNode.Configuration) {
    // Port 0 means any free port, which only the running driver knows.
    var addresses: LocalAddresses = addresses
    if let bound = addresses.bound, bound.port == 0 { addresses.bound = HostPort(host: bound.host, port: member?.port) }
    if addresses.advertised?.port ?? 0 == 0 { addresses.advertised = member?.endpoint }
    let port: UInt16? = addresses.bound?.port
    let ownPort: UInt16? = configuration.joinsAtBoundPort ? port : member?.port
    let isPortAssumed: Bool = configuration.joinPort == nil && ownPort == port && port != NodeAddresses.defaultPort
    self.init(
      joinPort: configuration.joinPort ?? ownPort, usualPort: isPortAssumed ? NodeAddresses.defaultPort : nil,
      addresses: addresses)
  }
}

extension Discovery {
  /// Returns the sources with which the retry loop or a manual join looks up these entries.
  func sources(
    of entries: [JoinEntry], _ capabilities: DriverCapabilities, _ localNode: @escaping @Sendable () async -> LocalNode
  ) -> [any LoopSource] {
    let session: DiscoverySession = session.with { await localNode().joinPort }
    return entries.map { EntrySource($0, session: session, capabilities: capabilities) }
  }
}
