internal import GossipCore
internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import PeerDiscovery
internal import PeerGossip
internal import Synchronization

/// What a driver offers for the status and the commands of the agent. Each part has a default.
protocol AgentDriver: MembershipDriver {
  /// Knows what is wrong with the addresses that the driver has chosen on this machine.
  var addressMonitor: AddressMonitor? { get }
  /// The node whose keys `dkron keys` changes.
  var keyRingOwner: GossipMembership? { get }
  /// The sidecar that needs the votes of the servers.
  var voteReceiver: SidecarMembership? { get }
  /// How to change the keys without such a node.
  var keysRemedy: String { get }
  /// The error behind the last event `unavailable`, which has only its text.
  var failure: MembershipError? { get }
  /// The driver's own metrics.
  var metrics: [MetricFamily] { get }
  /// Returns whether the driver already uses the keys of this new value of `encrypt`.
  func uses(configured keys: KeyRing) async -> Bool
  /// Returns the known latencies by name. The watchdog of systemd takes its return as a sign of life.
  func latencies() async -> [String: MemberLatency]
  /// Returns the protocol versions by name.
  func memberVersions() async -> [String: MemberVersions]
  /// Returns what the list of members does not show.
  func findings() async -> [Finding]
  /// Returns whether gossip is encrypted; nil if that is unknown.
  func isEncrypted() async -> Bool?
  /// Returns all that is known about the members; nil while they cannot be read.
  func view() async -> ClusterView?
}

extension AgentDriver {
  var addressMonitor: AddressMonitor? { nil }
  var keyRingOwner: GossipMembership? { nil }
  var voteReceiver: SidecarMembership? { nil }
  var keysRemedy: String { "use 'serf keys'" }
  var failure: MembershipError? { nil }
  var metrics: [MetricFamily] { [] }
  func uses(configured keys: KeyRing) async -> Bool { false }
  func latencies() async -> [String: MemberLatency] { [:] }
  func memberVersions() async -> [String: MemberVersions] { [:] }
  func findings() async -> [Finding] { [] }
  func isEncrypted() async -> Bool? { nil }
  func view() async -> ClusterView? { try? await ClusterView(members(), of: localMember?.name) }
}

extension ClusterNode {
  var agentDriver: (any AgentDriver)? { driver as? any AgentDriver }
  var addressMonitor: AddressMonitor? { agentDriver?.addressMonitor }
}

extension StubMembership: AgentDriver {
  nonisolated var keysRemedy: String { "use --membership gossip" }
}

extension SerfMembership: AgentDriver {
  nonisolated var failure: MembershipError? { lastFailure.withLock { $0 } }
}

extension GossipDriver: AgentDriver {
  var addressMonitor: AddressMonitor? { monitor }
  var keyRingOwner: GossipMembership? { node }
  var metrics: [MetricFamily] { node.statistics.map(GossipMetrics.families) ?? [] }
  func uses(configured keys: KeyRing) async -> Bool { node.uses(configured: keys) }
  func latencies() async -> [String: MemberLatency] { await node.latencies() }
  func memberVersions() async -> [String: MemberVersions] { await node.memberVersions() }
  func isEncrypted() async -> Bool? { node.hasKey }

  func findings() async -> [Finding] {
    let address = monitor.addresses.advertisedAddress
    let isForeign = !address.isOnMachine(with: monitor.addresses.interfaceAddresses)
    return await node.findings() + (isForeign ? [.foreignAddress(address)] : [])
  }
}

extension SidecarDriver: AgentDriver {
  var voteReceiver: SidecarMembership? { sidecar }
  var failure: MembershipError? { sidecar.lastFailure.withLock { $0 } }
  var metrics: [MetricFamily] { [GossipMetrics.nameConflicts(nameConflicts)] }
  func uses(configured keys: KeyRing) async -> Bool { await sidecar.primaryKey == keys.primary }
  func memberVersions() async -> [String: MemberVersions] { await sidecar.memberVersions() }
  func isEncrypted() async -> Bool? { await sidecar.isEncrypted }
  func view() async -> ClusterView? { await sidecar.view }

  func findings() async -> [Finding] {
    let faults = await sidecar.findings()
    guard faults.contains(where: { $0.severity != .note }), let program = await sidecar.localMember else {
      return faults
    }
    let listeners = await BlockingExecutor.run { ListeningSockets.addresses(port: program.port) }
    return faults.map { $0.blamingLoopback(of: program, listeningAt: listeners) }
  }
}
