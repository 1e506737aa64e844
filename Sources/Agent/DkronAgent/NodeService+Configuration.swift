internal import AgentConfiguration
internal import GossipCore
internal import GossipMembership
internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import NodeAddress
package import PeerGossip
internal import RetryJoin
internal import SeedDialing
internal import SerfMembership
internal import StubMembership

extension NodeService {
  /// Creates the driver that the setting `membership` names. `addresses` is nil for a Serf agent, which has its own
  /// addresses.
  func makeDriver(_ configuration: AgentConfiguration, _ addresses: NodeAddresses?) -> any MembershipDriver {
    let dialer = SeedDialer(connectTimeout: configuration[Settings.profile].gossip.connectTimeout)
    let seed = UInt64.random(in: .min ... .max)
    guard let addresses else {
      let serf = SerfMembershipConfiguration(agent: configuration[Settings.serfRPCAddress], jitterSeed: seed) {
        [environment] in
        try configuration[Settings.serfRPCAuth]?.resolved(
          environment: environment.variables, files: InterruptibleFileSystem(DetachedFileSystem.local))
      }
      return SerfMembership(serf, dialer: dialer, logger: logger)
    }
    if configuration[Settings.membership] == .stub {
      return StubMembership(
        name: configuration[Settings.nodeName], address: addresses.advertisedAddress, port: addresses.advertisedPort,
        tags: configuration[Settings.tags], dialer: dialer, logger: logger)
    }
    var gossip = GossipMembershipConfiguration(
      name: configuration[Settings.nodeName], bindAddress: addresses.boundAddress, port: addresses.boundPort,
      tags: configuration[Settings.tags], randomSeed: seed)
    gossip.advertised = addresses.advertised
    gossip.timing = configuration[Settings.profile].gossip.timing
    gossip.reconnectTimeout = configuration[Settings.serfReconnectTimeout]
    gossip.key = configuration[Settings.encrypt]
    gossip.keyRingFile = KeyRingFile(folder: configuration[Settings.dataDirectory])
    gossip.label = configuration[Settings.clusterLabel].flatMap { ClusterLabel($0) } ?? .none
    return GossipMembership(gossip, dialer: dialer, logger: logger)
  }
}

extension RetryJoinConfiguration {
  /// Creates the configuration of the retry loop. Without `retry-join`, the entries of `join` are tried once.
  init(_ configuration: AgentConfiguration) {
    let interval = configuration[Settings.retryInterval]
    if configuration[Settings.retryJoin].isEmpty {
      self = .oneShot(timeout: interval)
      return
    }
    let policy: ExhaustedPolicy =
      switch configuration[Settings.retryExhausted] {
      case .exit: .exit
      case .continue: .continue
      case .standalone: .standalone
      }
    self.init(
      interval: interval, maxAttempts: configuration[Settings.retryMax],
      deadline: configuration[Settings.retryDeadline], onExhausted: policy,
      rejoinInterval: configuration[Settings.rejoinInterval])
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
