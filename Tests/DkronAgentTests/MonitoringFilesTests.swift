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
    #expect(names.filter { !sources.contains("\"\($0)\"") } == [])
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
}
