internal import JoinDiscovery
internal import RetryJoin

/// The metrics of joining. They contain the provider of an entry, but not the entry, which may contain secrets.
enum RetryJoinMetrics {
  static func families(of status: RetryJoinStatus) -> [MetricFamily] {
    let counters = status.counters
    return [
      MetricFamily(
        "dkron_retry_join_phase", "The phase of joining; 1 for the current phase.", by: "phase",
        RetryJoinStatus.Phase.allCases.map { ($0.rawValue, $0 == status.phase ? 1 : 0) }),
      MetricFamily("dkron_retry_join_live_members", "Live members other than this node.", status.liveMembers),
      MetricFamily(
        "dkron_retry_join_attempts_total", "Attempts to join, by result.", by: "result",
        [
          ("joined", counters.joined), ("alone", counters.alone), ("failed", counters.failed),
        ]),
      MetricFamily("dkron_retry_join_rejoin_checks_total", "Rejoin checks.", counters.rejoinChecks),
      MetricFamily(
        "dkron_retry_join_lookups_total", "Successful lookups of entries.", counters.lookups),
      MetricFamily(
        "dkron_retry_join_lookup_failures_total", "Failed lookups of entries, by provider and cause.",
        failures(counters)),
      MetricFamily(
        "dkron_retry_join_seeds_total", "Seeds, by result.", by: "result",
        counters.seeds.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }),
      MetricFamily(
        "dkron_retry_join_isolations_total", "How often this node lost all other members.", counters.isolations),
      MetricFamily(
        "dkron_retry_join_exhausted_total", "How often retry-max or retry-deadline was reached.", counters.exhaustions),
    ]
  }

  private static func failures(_ counters: RetryJoinCounters) -> [MetricFamily.Sample] {
    counters.lookupFailures
      .map { (provider: $0.key.provider, cause: name($0.key.code), count: $0.value) }
      .sorted { ($0.provider, $0.cause) < ($1.provider, $1.cause) }
      .map { (labels: ["provider": $0.provider, "cause": $0.cause], value: Double($0.count)) }
  }

  private static func name(_ code: DiscoveryError.Code) -> String {
    switch code {
    case .configuration: "configuration"
    case .noCredentials: "no_credentials"
    case .denied: "denied"
    case .throttled: "throttled"
    case .unreachable: "unreachable"
    case .proxy: "proxy"
    case .timedOut: "timed_out"
    case .cancelled: "cancelled"
    case .badResponse: "bad_response"
    case .serverFault: "server_fault"
    }
  }
}
