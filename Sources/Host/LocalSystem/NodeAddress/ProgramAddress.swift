package import JoinPrimitives

/// The setting `sidecar-addr`: the address at which another program listens for gossip.
package struct ProgramAddress: Sendable {
  private static let key: String = "sidecar-addr"

  private let setting: String?

  /// Creates an address from `host`, `host:port`, `:port` or a template. Nil is the default port on this machine.
  package init(_ setting: String?) {
    self.setting = setting
  }

  /// Returns the current address. Without a host, that is the address of this machine at which the port is open.
  /// While the port is closed, it is `last`. The open port also decides between the equal addresses of a template.
  package func find(last: IPAddress?) async throws(NodeAddressError) -> (address: IPAddress, port: UInt16) {
    let interfaces: [NetworkInterface] = await BlockingExecutor.run { NetworkInterface.all() }
    let own: [IPAddress] = interfaces.flatMap(\.assignedAddresses).map(\.ip)
    let resolved: String? = try await AddressSettings.resolve(Self.key, setting, by: SystemResolver(), on: interfaces) {
      $0.filter { $0.isOnMachine(with: own) } + $0
    }
    let value = try EvaluatedSetting(Self.key, resolved, interfaces: interfaces)
    let port: UInt16 = value.port ?? NodeAddresses.defaultPort
    let chosen: IPAddress? = value.address.flatMap { $0.isUnspecified ? nil : $0 }
    if let chosen, resolved?.contains("{{") != true { return (chosen, port) }
    let listeners: [IPAddress] = await BlockingExecutor.run {
      ListeningSockets.addresses(port: port).sorted().filter { listener in
        chosen == nil || listener == chosen || Self.mayChoose(listener, by: resolved ?? "", on: interfaces)
      }
    }
    guard listeners.count <= 1 else {
      let list: String = listeners.prefix(3).map { "\(HostPort($0, port: port))" }.joined(separator: ", ")
      throw .unresolved("several programs listen at port \(port), for example at \(list)")
    }
    return ((listeners.first ?? chosen ?? last).flatMap { $0.isUnspecified ? nil : $0 } ?? .loopbackV4, port)
  }

  /// Returns whether a Go program may get this address from a template, because it breaks a tie in another way.
  private static func mayChoose(_ address: IPAddress, by template: String, on interfaces: [NetworkInterface]) -> Bool {
    let endpoint: String? = try? AddressTemplate.evaluateEndpoint(template, interfaces: interfaces, tieWinner: address)
    return endpoint.flatMap { try? ListenAddress(parsing: $0) }?.host == .address(address)
  }
}
