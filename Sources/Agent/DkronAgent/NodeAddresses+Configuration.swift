package import AgentConfiguration
internal import JoinDiscovery
internal import JoinPrimitives
internal import LocalSystem
internal import PeerDiscovery

extension AddressSettings {
  init(_ configuration: AgentConfiguration, allowsPublic: Bool = true) {
    self.init(
      bind: configuration[Settings.bindAddress], advertise: configuration[Settings.advertiseAddress],
      allowsPublic: allowsPublic)
  }
}

extension NodeAddresses {
  /// Returns the port for seeds without one: `join-port`, or the port of `bind-addr` or `sidecar-addr`. Nil if none is
  /// set.
  package static func joinPort(in configuration: AgentConfiguration) -> UInt16? {
    configuration[Settings.joinPort] ?? gossipPort(in: configuration)
  }

  /// Returns the port of `bind-addr`, or for a sidecar of `sidecar-addr`. Nil if it has none.
  static func gossipPort(in configuration: AgentConfiguration) -> UInt16? {
    let address: String? = configuration[configuration.isSidecar ? Settings.sidecarAddress : Settings.bindAddress]
    return address.flatMap { AddressTemplate.port(in: $0) ?? (try? ListenAddress(parsing: $0))?.port }
  }

  /// Throws if a setting makes this node advertise a loopback address, and an entry is the address of another machine.
  /// Does nothing if the addresses are not known yet, for example because a setting contains a host name.
  package static func checkLoopback(_ configuration: AgentConfiguration) throws(CommandFailure) {
    guard [.gossip, .stub].contains(configuration[Settings.membership]) else { return }
    let entries = configuration.entries
    let addresses = try? NodeAddresses(
      AddressSettings(configuration), interfaces: NetworkInterface.all(), seeds: KnownSeeds(entries.map(\.entry)))
    try addresses?.checkLoopback(entries)
  }

  /// Throws if a setting makes this node advertise a loopback address, and an entry is the address of another machine.
  func checkLoopback(_ entries: [ConfiguredEntry]) throws(CommandFailure) {
    for entry in entries {
      guard case .host(let seed) = entry.entry.kind, let error = loopbackError(for: seed, from: "\(entry.origin)")
      else { continue }
      throw CommandFailure(.configuration, error.cause, remedy: error.remedy)
    }
  }
}
