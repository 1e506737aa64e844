import Foundation
import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Metrics", .needs("curl"))
  struct Metrics {
    /// Gets a page from the agent's HTTP server. `status` also contains the content type.
    private func fetch(
      _ path: String, _ options: [String] = [], from agent: ChildProcess
    ) async throws -> (status: String, body: String) {
      let line = try await agent.waitForLine(containing: "HTTP server started address=")
      let address = try #require(line.split(separator: "=").last)
      let output = try await runTool(
        "curl", ["-s", "-w", "\n%{http_code} %{content_type}", "\(address)\(path)"] + options)
      let lines = output.split(separator: "\n", omittingEmptySubsequences: false)
      return (lines.last.map(String.init) ?? "", lines.dropLast().joined(separator: "\n"))
    }

    /// Gets the values of the metrics without labels.
    private func values(from agent: ChildProcess) async throws -> [String: Double] {
      let lines = try await fetch("/metrics", from: agent).body.split(separator: "\n")
      let samples = lines.map { $0.split(separator: " ") }.filter { $0.count == 2 }
      return Dictionary(samples.compactMap { words in Double(words[1]).map { (String(words[0]), $0) } }) { $1 }
    }

    @Test("With --enable-prometheus, the agent serves its metrics in the Prometheus format, without the entries")
    func enabled() async throws {
      let port = try FreePort.find()
      try await Program.withAgent([
        "--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)", "--profile", "local", "--enable-prometheus",
        "--retry-join", "nobody.invalid",
      ]) { _, agent in
        try await agent.waitForLine(containing: "join failed attempt=1 ")
        let page = try await fetch("/metrics", from: agent)
        #expect(page.status == "200 text/plain; version=0.0.4; charset=utf-8")
        #expect(page.body.contains("dkron_members{status=\"alive\"} 1"))
        #expect(page.body.contains("dkron_gossip_health_score 0"))
        #expect(page.body.contains("dkron_build_info{version="))
        #expect(page.body.contains("dkron_retry_join_lookup_failures_total{provider=\"dns\",cause="))
        #expect(page.body.contains("dkron_gossip_name_conflicts_total 0"))
        #expect(!page.body.contains("nobody.invalid"))
        expectPrometheusFormat(page.body)
        try await agent.stop()
      }
    }

    @Test("The metrics of the process have the units of Prometheus' client libraries")
    func process() async throws {
      let start = Date().timeIntervalSince1970
      try await Program.withAgent(["--enable-prometheus"]) { _, agent in
        let values = try await values(from: agent)
        func value(_ name: String) throws -> Double { try #require(values[name], "\(name) is missing") }
        #expect(try abs(value("process_start_time_seconds") - start) < 60)
        #expect(try (0.001..<60).contains(value("process_cpu_seconds_total")))
        #expect(try value("process_resident_memory_bytes") > 1_000_000)
        #expect(try value("process_resident_memory_bytes") < value("process_virtual_memory_bytes"))
        #expect(try value("process_open_fds") > 3)
        #expect(try value("process_open_fds") < value("process_max_fds"))
        try await agent.stop()
      }
    }

    @Test("The metrics show whether the last reload succeeded, and when the configuration was last loaded")
    func reload() async throws {
      try await Program.with { program in
        let path = try program.write("tags: {a: b}\n", to: "dkron.yml")
        try await program.withAgent(["--config", path, "--enable-prometheus"]) { agent in
          func expectReload(isSuccessful: Bool) async throws -> Double {
            let values = try await values(from: agent)
            #expect(values["dkron_config_last_reload_successful"] == (isSuccessful ? 1 : 0))
            return try #require(values["dkron_config_last_reload_success_timestamp_seconds"])
          }
          let startTime = try await expectReload(isSuccessful: true)
          #expect(abs(startTime - Date().timeIntervalSince1970) < 60)
          try program.write("tgas: {a: b}\n", to: "dkron.yml")
          agent.send(SIGHUP)
          try await agent.waitForLine(containing: "cannot reload the configuration")
          #expect(try await expectReload(isSuccessful: false) == startTime)
          try program.write("tags: {a: c}\n", to: "dkron.yml")
          agent.send(SIGHUP)
          try await agent.waitForLine(containing: "configuration reloaded")
          #expect(try await expectReload(isSuccessful: true) >= startTime)
          try await agent.stop()
        }
      }
    }

    @Test("A node that has not joined lists no targets, so that Prometheus keeps its last list")
    func targets() async throws {
      try await Program.withAgent(["--retry-join", "nobody.invalid"]) { _, agent in
        try await agent.waitForLine(containing: "join failed attempt=1 ")
        #expect(try await fetch("/v1/sd", from: agent).status.hasPrefix("503"))
        try await agent.stop()
      }
      try await Program.withAgent { _, agent in
        let page = try await fetch("/v1/sd?port=9100", from: agent)
        #expect(page.body.contains(#""__meta_dkron_name":"me""#))
        #expect(page.body.contains(#"["\#(Program.stubAddress):9100"]"#))
        try await agent.stop()
      }
    }

    @Test("A failed member is a target only if the request asks for failed members", .needsSerf)
    func failedTarget() async throws {
      let serfs = [try SerfAgent("a"), try SerfAgent("b")]
      let port = try FreePort.find()
      let flags = ["--membership", "gossip", "--profile", "local", "--bind-addr", "\(ownAddress):\(port)"]
      try await SerfAgent.run(serfs) { processes in
        try await Program.withAgent(flags + serfs.flatMap { ["--retry-join", "\($0.seed.endpoint)"] }) { _, agent in
          @Sendable func waitForTargets(_ names: String..., at path: String) async throws {
            try await eventually("the targets \(names)", within: Program.convergence, seen: { agent.errors }) {
              try await fetch(path, from: agent).body.matches(of: /"__meta_dkron_name":"(\w+)"/).map { String($0.1) }
                == names
            }
          }
          // The agent lists targets only while it is ready, which needs a ping from its first seed.
          try await waitForTargets("a", "b", "me", at: "/v1/sd")
          processes[0].send(SIGKILL)
          try await waitForTargets("b", "me", at: "/v1/sd")
          try await waitForTargets("a", "b", "me", at: "/v1/sd?failed=true")
          try await agent.stop()
        }
      }
    }

    @Test("Without --enable-prometheus, the agent serves other pages but no metrics")
    func disabled() async throws {
      try await Program.withAgent { _, agent in
        let page = try await fetch("/metrics", from: agent)
        #expect(page.status.hasPrefix("404"))
        #expect(page.body.contains("enable-prometheus"))
        // Load balancers send HEAD requests.
        for path in ["/health", "/v1/"] {
          #expect(try await fetch(path, ["--head"], from: agent).status == "200 application/json")
        }
        try await agent.stop()
      }
    }

    /// Checks that each metric has one help line, which comes before its type and its samples, and that the names of
    /// counters, and no others, end with `_total`.
    private func expectPrometheusFormat(_ text: String) {
      var metric = ""
      var metrics: Set<String> = []
      for line in text.split(separator: "\n") {
        let words = line.split(separator: " ")
        if line.hasPrefix("# HELP ") {
          metric = String(words[2])
          #expect(metrics.insert(metric).inserted, "\(metric) has two help lines")
          #expect(line.hasSuffix("."), "the help of \(metric) is not a sentence")
        } else if line.hasPrefix("# TYPE ") {
          #expect(words[2] == metric)
          #expect((words[3] == "counter") == metric.hasSuffix("_total"), "\(line)")
        } else {
          #expect(line.prefix { $0 != "{" && $0 != " " } == metric)
          #expect(metric.hasPrefix("dkron_") || metric.hasPrefix("process_"))
          #expect(words.last.flatMap { Double($0) } != nil, "\(line)")
        }
      }
      #expect(metrics.count > 20)
    }
  }
}
