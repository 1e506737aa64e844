package import AgentConfiguration
internal import JoinDrivers
internal import LocalSystem
internal import PeerDiscovery
package import PeerGossip
internal import RetryJoin

extension NodeService {
  /// Creates the driver that the setting `membership` names. One that listens itself first waits for an address.
  func makeDriver() async throws -> any AgentDriver {
    let configuration = configuration
    let seeds = KnownSeeds(configuration.entries.map(\.entry))
    let dialer = SeedDialer(connectTimeout: configuration[Settings.profile].gossip.connectTimeout)
    switch configuration[Settings.membership] {
    case .gossip: return try await GossipDriver(.init(configuration), seeds: seeds, logger: logger)
    case .serf: return SerfMembership(.init(configuration, environment), dialer: dialer, logger: logger)
    case .sidecar: return try makeSidecar()
    case .stub:
      let settings = AddressSettings(configuration)
      let addresses = try await NodeAddresses.wait(for: settings, seeds: seeds, logger: logger)
      return StubMembership(
        name: configuration[Settings.nodeName], address: addresses.advertisedAddress, port: addresses.advertisedPort,
        tags: configuration[Settings.tags], dialer: dialer,
        addressMonitor: AddressMonitor(addresses, settings: settings, seeds: seeds, node: nil, logger: logger),
        logger: logger)
    }
  }

  /// Does what `sidecar-remove-dead-servers` says, until the task is cancelled.
  func removeDeadServers(of node: ClusterNode) async {
    let delay: Duration = configuration[Settings.sidecarRemoveDeadServers]
    guard delay > .zero, let driver = node.driver as? SidecarDriver else { return }
    let client = VoteClient(connectTimeout: connectTimeout)
    let sources = SidecarMembership.RemovalSources(ask: client.ask(_:)) {
      try await node.findAll(self.configuration.entries.map(\.entry), with: self.deadServerLookup)
    }
    let isDefault = configuration.origin(of: Settings.sidecarRemoveDeadServers.key) == .default
    await driver.sidecar.removeDeadServers(after: delay, isDefault: isDefault, using: sources)
  }
}

extension GossipDriver.Configuration {
  fileprivate init(_ agent: AgentConfiguration) {
    self.init(
      name: agent[Settings.nodeName], bindAddress: agent[Settings.bindAddress],
      advertiseAddress: agent[Settings.advertiseAddress], tags: agent[Settings.tags],
      encryptionKey: agent[Settings.encrypt], clusterLabel: agent[Settings.clusterLabel],
      profile: agent[Settings.profile].gossip)
    reconnectTimeout = agent[Settings.serfReconnectTimeout]
    dataDirectory = agent[Settings.dataDirectory]
  }
}

extension SerfMembershipConfiguration {
  init(_ agent: AgentConfiguration, _ environment: CommandEnvironment) {
    self.init(agent: agent[Settings.serfRPCAddress], jitterSeed: .random(in: .min ... .max)) {
      try agent[Settings.serfRPCAuth]?.resolved(
        environment: environment.variables, files: TimedFileSystem())
    }
  }
}

extension SidecarDriver.Configuration {
  init(_ agent: AgentConfiguration, _ environment: CommandEnvironment) {
    self.init(
      address: agent[Settings.sidecarAddress], encryptionKey: agent[Settings.encrypt],
      keyRingFile: agent[Settings.sidecarKeyRingFile], clusterLabel: agent[Settings.clusterLabel],
      profile: agent[Settings.profile].gossip)
    isPassive = agent.entries.isEmpty
    replaysEvents = agent[Settings.sidecarReplayEvents]
    interfaces.askServers = VoteClient(connectTimeout: profile.connectTimeout).ask(servers:)
    interfaces.serf = SerfAPI(SerfMembershipConfiguration(agent, environment))
    interfaces.consul = ConsulAPI(environment: environment)
    if let file = agent.dkronFile, file.keys.contains(Settings.encrypt.key) {
      keyOrigin = .dkronFile(file.path)
    } else {
      keyOrigin = .setting("\(agent.origin(of: Settings.encrypt.key))")
    }
  }
}

extension ClusterNode.Configuration {
  /// Creates the configuration from the settings, in which zero means no limit.
  init(_ agent: AgentConfiguration) {
    self.init(
      retryInterval: agent[Settings.retryInterval], rejoinInterval: agent[Settings.rejoinInterval],
      joinPort: agent[Settings.joinPort], leaveTimeout: agent[Settings.leaveTimeout])
    joinsAtBoundPort = true
    followsWithoutEvidence = agent[Settings.followWithoutEvidence]
    if agent.isSidecar { joinPort = NodeAddresses.joinPort(in: agent) ?? NodeAddresses.defaultPort }
    if agent[Settings.retryMax] > 0 { retryMax = agent[Settings.retryMax] }
    if agent[Settings.retryDeadline] > .zero { retryDeadline = agent[Settings.retryDeadline] }
    // Without `retry-join`, the entries of `join` are tried once.
    isOneShot = agent[Settings.retryJoin].isEmpty
    onExhausted =
      switch agent[Settings.retryExhausted] {
      case .exit: .exit
      case .continue: .continue
      case .standalone: .standalone
      }
  }
}

extension TimingProfile {
  /// The intervals and timeouts of this profile.
  package var gossip: GossipDriver.Profile {
    switch self {
    case .lan: .lan
    case .wan: .wan
    case .local: .local
    }
  }
}
