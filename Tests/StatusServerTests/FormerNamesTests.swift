import AgentAPI
import FoundationEssentials
import Testing

@testable import StatusServer

@Suite("The names of earlier releases")
struct FormerNamesTests {
  @Test("A former metric and a former label value have the value of the current metric")
  func metrics() {
    let families = [
      MetricFamily("dkron_retry_join_live_members", "Members.", 4),
      MetricFamily("dkron_retry_join_attempts_total", "Attempts.", by: "result", [("joined", 1)]),
      MetricFamily("dkron_retry_join_rejoin_checks_total", "Checks.", 7),
    ]
    let samples = PrometheusText.format(FormerNames.added(to: families)).split(separator: "\n").filter {
      $0.first != "#"
    }
    #expect(
      samples == [
        "dkron_retry_join_live_members 4", "dkron_retry_join_live_peers 4",
        #"dkron_retry_join_attempts_total{result="joined"} 1"#,
        #"dkron_retry_join_attempts_total{result="looked_around"} 7"#, "dkron_retry_join_rejoin_checks_total 7",
      ])
  }

  @Test(
    "A log line has a former field only where it has the current one",
    arguments: [
      ("join failed", ["next_attempt_ms": 5], ["next_try_ms": 5]), ("joined", ["attempt": 1], [:]),
      ("lookup started", ["timeout": 5], ["deadline": 5]), ("leave timed out", ["timeout": 5], [:]),
    ])
  func logFields(event: String, current: [String: Int], former: [String: Int]) {
    var fields = current
    FormerNames.add(to: &fields, ofEvent: event)
    #expect(fields == current.merging(former) { $1 })
  }

  @Test("layerFault repeats membershipError", arguments: ["no Serf agent", nil])
  func joinStatus(error: String?) throws {
    struct Document: Decodable { let layerFault, membershipError: String? }
    let status = JoinStatus(
      node: "a", membership: "serf", phase: .trying, attempt: 1, peers: 0, entries: [], membershipError: error)
    let document = try JSONDecoder().decode(Document.self, from: JSONEncoder().encode(FormerNames.added(to: status)))
    #expect(document.layerFault == error && document.membershipError == error)
  }
}
