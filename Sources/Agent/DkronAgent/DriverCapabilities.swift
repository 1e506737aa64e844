internal import GossipCore
internal import GossipMembership
package import JoinMembership
internal import NodeAddress
internal import PeerDiscovery
package import PeerGossip
internal import SidecarMembership
internal import StatusServer
internal import StubMembership

// What a membership driver may offer in addition to `MembershipDriver` and `MemberVersionSource`. The agent works with
// a driver that adopts none of these protocols.

/// A driver that chooses its addresses on this machine, so that the status can say what is wrong with them.
protocol AddressOwner {
  var addressMonitor: AddressMonitor? { get }
}

extension ClusterNode {
  var addressMonitor: AddressMonitor? { (driver as? any AddressOwner)?.addressMonitor }
}

/// A driver with gossip keys, for `dkron keys`.
protocol KeyRingOwner: MembershipDriver {
  /// Sends a request to all members, and returns the responses by name. Throws `MembershipError`.
  func requestKeys(_ request: KeyRingRequest) async throws -> [String: KeyRingResponse]
}

/// A driver whose gossip key can change while it runs.
protocol KeyUser {
  /// Returns whether the driver already encrypts with this new value of `encrypt`.
  func adopt(configured key: GossipKey) async -> Bool
}

/// A driver that measures itself and the other members.
protocol StatisticsSource {
  /// The driver's own metrics.
  var metrics: [MetricFamily] { get }
  /// Returns the known latencies by name.
  func latencies() async -> [String: MemberLatency]
}

/// A driver that can show the watchdog of systemd that it does not hang.
protocol WatchedDriver {
  /// Returns when the driver has handled a request, or at once if it does not run.
  func waitForResponse() async
}

extension StubMembership: AddressOwner {}

extension GossipDriver: AddressOwner, KeyRingOwner, StatisticsSource, WatchedDriver, MemberVersionSource, ProblemSource
{
  var addressMonitor: AddressMonitor? { monitor }

  func requestKeys(_ request: KeyRingRequest) async throws -> [String: KeyRingResponse] {
    try await node.requestKeys(request)
  }

  var metrics: [MetricFamily] { node.statistics.map(GossipMetrics.families) ?? [] }

  func latencies() async -> [String: MemberLatency] { await node.latencies() }

  func waitForResponse() async { _ = await node.latencies() }

  package func memberVersions() async -> [String: MemberVersions] { await node.memberVersions() }

  package func problems() async -> [Problem] { await node.problems() }
}

extension GossipDriver: KeyUser {
  func adopt(configured key: GossipKey) -> Bool { node.adopt(configured: key) }
}

extension SidecarDriver: KeyUser {
  func adopt(configured key: GossipKey) async -> Bool { await sidecar.primaryKey == key }
}

extension SidecarDriver: StatisticsSource, ProblemSource {
  var metrics: [MetricFamily] { [GossipMetrics.nameConflicts(nameConflicts)] }

  func latencies() -> [String: MemberLatency] { [:] }

  package func problems() async -> [Problem] { await sidecar.problems() }
}
