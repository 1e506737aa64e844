internal import GossipCore
internal import GossipMembership
internal import JoinMembership
internal import NodeAddress
internal import PeerDiscovery
internal import PeerGossip
internal import SerfMembership
internal import SidecarMembership
internal import StatusServer
internal import StubMembership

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
  /// The driver's own metrics.
  var metrics: [MetricFamily] { get }
  /// Returns whether the driver already encrypts with this new value of `encrypt`.
  func adopt(configured key: GossipKey) async -> Bool
  /// Returns the known latencies by name. The watchdog of systemd takes its return as a sign of life.
  func latencies() async -> [String: MemberLatency]
  /// Returns the protocol versions by name.
  func memberVersions() async -> [String: MemberVersions]
  /// Returns the problems that the list of members does not show.
  func problems() async -> [Problem]
  /// Returns all that is known about the members; nil while they cannot be read.
  func view() async -> ClusterView?
}

extension AgentDriver {
  var addressMonitor: AddressMonitor? { nil }
  var keyRingOwner: GossipMembership? { nil }
  var voteReceiver: SidecarMembership? { nil }
  var keysRemedy: String { "use 'serf keys'" }
  var metrics: [MetricFamily] { [] }
  func adopt(configured key: GossipKey) async -> Bool { false }
  func latencies() async -> [String: MemberLatency] { [:] }
  func memberVersions() async -> [String: MemberVersions] { [:] }
  func problems() async -> [Problem] { [] }
  func view() async -> ClusterView? { try? await ClusterView(members(), of: localMember?.name) }
}

extension ClusterNode {
  var agentDriver: (any AgentDriver)? { driver as? any AgentDriver }
  var addressMonitor: AddressMonitor? { agentDriver?.addressMonitor }
}

extension StubMembership: AgentDriver {
  nonisolated var keysRemedy: String { "use --membership gossip" }
}

extension SerfMembership: AgentDriver {}

extension GossipDriver: AgentDriver {
  var addressMonitor: AddressMonitor? { monitor }
  var keyRingOwner: GossipMembership? { node }
  var metrics: [MetricFamily] { node.statistics.map(GossipMetrics.families) ?? [] }
  func adopt(configured key: GossipKey) async -> Bool { node.adopt(configured: key) }
  func latencies() async -> [String: MemberLatency] { await node.latencies() }
  func memberVersions() async -> [String: MemberVersions] { await node.memberVersions() }

  func problems() async -> [Problem] {
    await node.problems().map { problem in
      // The node knows only its address, not the host name that it came from.
      guard problem.kind == .unreachable, let address = localMember?.endpoint else { return problem }
      return .unreachable("this node", at: address, setting: monitor.advertisedSource)
    }
  }
}

extension SidecarDriver: AgentDriver {
  var voteReceiver: SidecarMembership? { sidecar }
  var metrics: [MetricFamily] { [GossipMetrics.nameConflicts(nameConflicts)] }
  func adopt(configured key: GossipKey) async -> Bool { await sidecar.primaryKey == key }
  func memberVersions() async -> [String: MemberVersions] { await sidecar.memberVersions() }
  func problems() async -> [Problem] { await sidecar.problems() }
  func view() async -> ClusterView? { await sidecar.view }
}
