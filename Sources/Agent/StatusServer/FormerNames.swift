internal import AgentAPI
internal import JoinPrimitives

/// The names that earlier releases had for metrics and fields. The agent offers them beside the current ones.
///
/// A renamed label value has no row, because a sum over its metric would count it twice.
package enum FormerNames {
  /// Metrics that repeat a current metric.
  private static let metrics: [(former: String, current: String)] = [
    ("dkron_gossip_refused_total", "dkron_gossip_rejected_total"),
    ("dkron_gossip_streams_turned_away_total", "dkron_gossip_streams_rejected_total"),
    ("dkron_retry_join_live_peers", "dkron_retry_join_live_members"),
  ]

  /// Label values that are now a metric of their own.
  private static let labelValues: [(metric: String, former: KeyValuePairs<String, String>, current: String)] = [
    ("dkron_retry_join_attempts_total", ["result": "looked_around"], "dkron_retry_join_rejoin_checks_total")
  ]

  /// Fields of the JSON log, in the lines of one event or of all events.
  private static let logFields: [(event: String?, former: String, current: String)] = [
    (nil, "next_try_ms", "next_attempt_ms"),
    ("lookup started", "deadline", "timeout"),
  ]

  /// Fields of the response to `GET /v1/join`.
  private static let joinStatusFields: [(former: String, current: any KeyPath<JoinStatus, String?> & Sendable)] = [
    ("layerFault", \.membershipError)
  ]

  /// Returns the metrics together with their former names and label values.
  static func added(to families: [MetricFamily]) -> [MetricFamily] {
    families.flatMap { family -> [MetricFamily] in
      var (help, samples): (String, [MetricFamily.Sample]) = (family.help, family.samples)
      for row in labelValues where row.metric == family.name {
        help += " \(row.former.map(\.value).joined()) is deprecated: use \(row.current)."
        samples += families.filter { $0.name == row.current }.flatMap(\.samples).map { (row.former, $0.value) }
      }
      return [MetricFamily(family.name, help, samples)]
        + metrics.filter { $0.current == family.name }.map {
          MetricFamily($0.former, "Deprecated: use \(family.name).", family.samples)
        }
    }
  }

  /// Adds the former names of the fields of a log line.
  package static func add<Value>(to fields: inout [String: Value], ofEvent event: String) {
    for row in logFields where (row.event ?? event) == event && fields[row.former] == nil {
      fields[row.former] = fields[row.current]
    }
  }

  /// Returns a document that has the fields of a status, and also their former names.
  static func added(to status: JoinStatus) -> some Encodable { ExtendedStatus(status: status) }

  private struct ExtendedStatus: Encodable {
    let status: JoinStatus

    func encode(to encoder: any Encoder) throws {
      try status.encode(to: encoder)
      var container: KeyedEncodingContainer<StringKey> = encoder.container(keyedBy: StringKey.self)
      for row in joinStatusFields {
        try container.encodeIfPresent(status[keyPath: row.current], forKey: StringKey(stringValue: row.former))
      }
    }
  }
}
