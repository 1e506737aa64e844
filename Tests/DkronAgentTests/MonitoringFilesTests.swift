import Foundation
import JoinMembership
import RetryJoin
import Testing

@Suite("Alerts, dashboard and documentation of the metrics")
struct MonitoringFilesTests {
  private static let files = ["config/prometheus/alerts.yml", "config/grafana/dashboard.json", "docs/monitoring.md"]

  private static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()

  private func text(_ path: String) throws -> String {
    try String(contentsOf: Self.root.appending(path: path), encoding: .utf8)
  }

  @Test("The agent has all metrics that the file names", arguments: files)
  func metricNames(_ file: String) throws {
    let folder = Self.root.appending(path: "Sources/Agent/DkronAgent/Metrics")
    let sources = try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: nil)
      .map { try String(contentsOf: $0, encoding: .utf8) }.joined()
    let names = Set(try text(file).matches(of: /\b(?:dkron|process)_[a-z_]+/).map { String($0.output) })
    #expect(!names.isEmpty)
    // The metrics of jobs are Dkron's own.
    #expect(names.filter { !sources.contains("\"\($0)\"") && !$0.hasPrefix("dkron_job_") } == [])
  }

  @Test("The phases and the member states in expressions exist", arguments: files.dropLast())
  func labelValues(_ file: String) throws {
    // In JSON, there is a backslash before the quotation mark.
    let matchers = try text(file).matches(of: /\b(phase|status)=~?\\?"([a-z|]+)/)
    #expect(!matchers.isEmpty)
    for matcher in matchers {
      let known =
        matcher.1 == "phase" ? RetryJoinStatus.Phase.allCases.map(\.rawValue) : Member.Status.allCases.map(\.rawValue)
      #expect(matcher.2.split(separator: "|").filter { !known.contains(String($0)) } == [])
    }
  }

  @Test("Each kind of problem has an alert")
  func kinds() throws {
    let alerts = try text(Self.files[0])
    // The alerts for these use a metric of their own.
    let others: [Finding.Kind] = [.program, .reloadFailed]
    #expect(Finding.Kind.all(.isMetric).filter { !alerts.contains("kind=\"\($0.rawValue)\"") } == others)
  }

  @Test("The dashboard counts the nodes that have not joined as the alert does")
  func notJoined() throws {
    let alert = try #require(try text(Self.files[0]).firstMatch(of: /(?s)DkronNotJoined\n +expr: >-(.*?)for:/)?.1)
    let dashboard = try text(Self.files[1]).replacing(/\{job=\\"\$job\\"\}|job=\\"\$job\\",|[\\ ]/, with: "")
    #expect(dashboard.contains("count(\(alert.filter { !$0.isWhitespace }))"))
  }
}
