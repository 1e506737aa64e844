import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite("Monitoring with a real Prometheus", .realTime, .ownAddresses, .needs("curl", "prometheus", "promtool"))
struct PrometheusTests {
  /// The part of the response to `/api/v1/query` that the tests read.
  private struct QueryResponse: Decodable {
    struct Content: Decodable {
      let result: [Series]
    }
    struct Series: Decodable {
      let metric: [String: String]
    }
    let data: Content
  }

  /// An element of a file for `file_sd_configs`.
  private struct TargetList: Encodable {
    let targets: [String]
    let labels: [String: String]
  }

  private static let folder: URL = BuiltTool.root.appending(path: "config/prometheus")

  @Test("With the example configuration, Prometheus finds all members through one agent, and reads their metrics")
  func discovery() async throws {
    try await Program.with { program in
      let (port, httpPort) = (try FreePort.find(), try FreePort.find())
      func flags(_ name: String, at address: IPAddress) -> [String] {
        [
          "--membership", "gossip", "--profile", "local", "--enable-prometheus", "--node-name", name, "--data-dir",
          name,
          "--bind-addr", "\(address):\(port)", "--http-addr", "\(address):\(httpPort)", "--retry-join",
          "\(ownAddress):\(port)",
        ]
      }
      try await program.withAgent(flags("one", at: .own(1))) { one in
        try await one.waitForLine(containing: "gossip started")
        try await program.withAgent(flags("two", at: .own(2))) { two in
          try await two.expectFirstAttempt(joins: "one")
          let configuration = try Self.example().replacing("127.0.0.1:8080", with: "\(ownAddress):\(httpPort)")
          try await Self.run(configuration, in: program) { address in
            try await eventually("Prometheus reads the metrics of both members") {
              (try? await Self.instances(of: "up == 1", at: address)) == ["one", "two"]
            }
          }
          try await two.stop()
        }
        try await one.stop()
      }
    }
  }

  @Test("Only a failed worker of Dkron is marked, and only in the metric `up`")
  func failedWorkers() async throws {
    let members: [String: [String: String]] = [
      "failed-worker": ["status": "failed", "tag_role": "dkron"],
      "failed-worker-with-tag": ["status": "failed", "tag_role": "dkron", "tag_server": "web-1"],
      "live-worker": ["status": "alive", "tag_role": "dkron"],
      "worker-without-status": ["tag_role": "dkron"],
      "failed-server": ["status": "failed", "tag_role": "dkron", "tag_server": "true"],
      "failed-agent": ["status": "failed"],
      "failed-consul": ["status": "failed", "tag_role": "node"],
      "failed-nomad": ["status": "failed", "tag_role": "nomad"],
    ]
    let configuration = try Self.example().replacing("http_sd_configs", with: "file_sd_configs")
      .replacing("url: http://127.0.0.1:8080/v1/sd?failed=true", with: "{ files: [sd.json], refresh_interval: 1s }")
    try await Program.with { program in
      try await Self.run(configuration, in: program) { address in
        // Prometheus itself answers for all members.
        let groups = members.map { name, facts in
          var labels = ["__meta_dkron_name": name]
          for (key, value) in facts { labels["__meta_dkron_\(key)"] = value }
          return TargetList(targets: [address], labels: labels)
        }
        try program.write(String(decoding: try JSONEncoder().encode(groups), as: UTF8.self), to: "sd.json")
        try await eventually("Prometheus reads the metrics of all members") {
          (try? await Self.instances(of: "prometheus_build_info", at: address)) == members.keys.sorted()
        }
        let marked = try await Self.instances(of: #"up{failed_worker="true"}"#, at: address)
        #expect(marked == ["failed-worker", "failed-worker-with-tag"])
        let others = try await Self.instances(of: #"{__name__!~"up|scrape_.*", failed_worker!=""}"#, at: address)
        #expect(others.isEmpty)
      }
    }
  }

  @Test("The job in the comment has one target for each machine that `discover` finds, at the port for HTTP")
  func allMachines() async throws {
    let parts = try Self.example().components(separatedBy: "  # - job_name:")
    try #require(parts.count == 2)
    // Nothing can listen at port 0, so the scrapes reach no other program.
    let job = "  - job_name:" + parts[1].replacing("\n  # ", with: "\n  ").replacing(":8080", with: ":0")
    try await Program.with { program in
      let hosts = """
        [{"ip": "\(IPAddress.own(1))", "name": "web"}, {"ip": "\(IPAddress.own(2))", "name": "web"},
         {"ip": "\(IPAddress.own(3))"}, {"ip": "\(IPAddress.own(4))", "port": 8946}]
        """
      try program.write(hosts, to: "hosts.json")
      let found = try await program.run("discover", "--format", "file_sd", "provider=file file=hosts.json")
      try program.write(found.output, to: "targets.json")
      let expected = (1...4).map { "\(IPAddress.own($0)):0" }
      try await Self.run("global: { scrape_interval: 1s }\nscrape_configs:\n" + job, in: program) { address in
        try await eventually("Prometheus scrapes \(expected)") {
          (try? await Self.instances(of: #"up{job="dkron"}"#, at: address)) == expected
        }
      }
    }
  }

  @Test("The files for the sidecar's package are valid, and differ only in the command and the port")
  func sidecarFiles() async throws {
    try await Program.with { program in
      try await runTool(BuiltTool.root.appending(path: "scripts/lib/sidecar-examples").path, [program.folder])
      try await runTool("promtool", ["check", "config", "\(program.folder)/prometheus.yml"])
      var texts = ""
      for file in ["prometheus/alerts.yml", "prometheus/prometheus.yml", "grafana/dashboard.json"] {
        let source = BuiltTool.root.appending(path: "config/\(file)")
        let original = try String(contentsOf: source, encoding: .utf8)
        let text = try String(contentsOfFile: "\(program.folder)/\(source.lastPathComponent)", encoding: .utf8)
        #expect(text.replacing("dkron-sidecar", with: "dkron").replacing(":8947", with: ":8080") == original)
        texts += text
      }
      // These are the commands of DkronMessagesRejected, which only agents raise.
      let commands = texts.matches(of: /`dkron\s+([a-z-]+)/).map { String($0.1) }
      #expect(commands == ["keys", "monitor"])
      #expect(texts.contains("dkron-sidecar discover --format file_sd"))
      #expect(!texts.contains(":8080"))
    }
  }

  /// Returns the text of the example configuration.
  private static func example() throws -> String {
    try String(contentsOf: folder.appending(path: "prometheus.yml"), encoding: .utf8)
  }

  /// Returns the label `instance` of each series that a query finds, in alphabetical order.
  private static func instances(of query: String, at address: String) async throws -> [String] {
    let json = try await runTool("curl", ["-sf", "--data-urlencode", "query=\(query)", "\(address)/api/v1/query"])
    let series = try JSONDecoder().decode(QueryResponse.self, from: Data(json.utf8)).data.result
    return series.compactMap { $0.metric["instance"] }.sorted()
  }

  /// Runs Prometheus with a variant of the example and short intervals. Passes its address and port to `body`.
  private static func run(
    _ configuration: String, in program: Program, _ body: @Sendable (String) async throws -> Void
  ) async throws {
    let text = configuration.replacing("15s", with: "1s")
      .replacing("rule_files: [alerts.yml]", with: "rule_files: [\(folder.path)/alerts.yml]")
    try program.write(text, to: "prometheus.yml")
    let arguments = [
      "--config.file=\(program.folder)/prometheus.yml", "--storage.tsdb.path=\(program.folder)/tsdb",
      "--web.listen-address=\(ownAddress):0",
    ]
    try await withProcess("prometheus", arguments) { process in
      let line = try await process.waitForLine(containing: "Listening on")
      let address = try #require(line.firstMatch(of: /address=(\S+)/)?.1)
      try await process.waitForLine(containing: "Server is ready to receive web requests")
      try await body(String(address))
    }
  }
}
