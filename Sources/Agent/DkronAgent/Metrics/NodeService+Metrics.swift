internal import AgentConfiguration
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import PeerDiscovery
internal import Synchronization

extension NodeService {
  func metrics() async -> [MetricFamily] {
    let build = MetricFamily(
      "dkron_build_info", "The version of dkron; the value is always 1.", [(["version": Version.current], 1)])
    let process = await BlockingExecutor.run { ProcessMetrics.families() }
    let status = await joinStatus()
    let general = [build, MetricFamily(problems: status.problems)] + configurationMetrics + process
    guard let node = runningNode else { return general }
    let driver = MetricFamily(
      "dkron_membership_info", "The membership driver; the value is always 1.",
      [(["driver": configuration[Settings.membership].rawValue], 1)])
    let members = (try? await node.driver.members()).map { members in
      MetricFamily(
        "dkron_members", "Known members, including this node, by status.", by: "status",
        Member.Status.allCases.map { status in (status.rawValue, members.count { $0.status == status }) })
    }
    let name: String? = await node.driver.localMember?.name
    let own = (node.agentDriver?.metrics ?? []) + VoteMetrics.families(of: status.votes, node: name)
    let isAvailable = MetricFamily(
      "dkron_membership_available", "Whether the agent can read the members: 1 or 0.", members == nil ? 0 : 1)
    return general + [driver, isAvailable] + [members].compactMap(\.self) + RetryJoinMetrics.families(of: node.status)
      + own
  }

  private var configurationMetrics: [MetricFamily] {
    let state = state.withLock(\.self)
    return [
      MetricFamily(
        "dkron_config_last_reload_successful", "Whether the last reload of the configuration succeeded: 1 or 0.",
        state.seen.hasReloadFailed ? 0 : 1),
      MetricFamily(
        "dkron_config_last_reload_success_timestamp_seconds",
        "The Unix time in seconds when the configuration was last loaded, at the start or by a reload.", state.loadTime),
    ]
  }
}

extension MetricFamily {
  init(problems: [JoinStatus.Problem]) {
    let current = problems.map(\.kind)
    self.init(
      "dkron_problems", "Whether the agent has a problem of this kind: 1 or 0.", by: "kind",
      Finding.Kind.all(.isMetric).map { ($0.rawValue, current.contains($0.rawValue) ? 1 : 0) })
  }
}
