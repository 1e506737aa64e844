import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("Monitoring with a real Prometheus", .realTime, .ownAddresses, .needs("curl", "prometheus"))
struct PrometheusTests {
  /// The part of the response to `/api/v1/targets` that the test reads.
  private struct Targets: Decodable {
    struct Content: Decodable {
      let activeTargets: [Target]
    }
    struct Target: Decodable {
      let labels: [String: String]
      let health: String
    }
    let data: Content
  }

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
          try await Self.run(in: program, agentPort: httpPort) { api in
            try await eventually("Prometheus reads the metrics of both members") {
              let json = try? await runTool("curl", ["-sf", "\(api)/targets"])
              let targets = try? JSONDecoder().decode(Targets.self, from: Data((json ?? "").utf8)).data.activeTargets
              return targets?.filter { $0.health == "up" }.compactMap { $0.labels["instance"] }.sorted() == [
                "one", "two",
              ]
            }
          }
          try await two.stop()
        }
        try await one.stop()
      }
    }
  }

  /// Runs Prometheus with the example configuration and short intervals. Passes the URL of its API to `body`.
  private static func run(
    in program: Program, agentPort: UInt16, _ body: @Sendable (String) async throws -> Void
  ) async throws {
    let folder = BuiltTool.root.appending(path: "config/prometheus")
    let example = try String(contentsOf: folder.appending(path: "prometheus.yml"), encoding: .utf8)
      .replacing("127.0.0.1:8080", with: "\(ownAddress):\(agentPort)").replacing("15s", with: "1s")
      .replacing("rule_files: [alerts.yml]", with: "rule_files: [\(folder.path)/alerts.yml]")
    try program.write(example, to: "prometheus.yml")
    let port = try FreePort.find()
    let arguments = [
      "--config.file=\(program.folder)/prometheus.yml", "--storage.tsdb.path=\(program.folder)/tsdb",
      "--web.listen-address=\(ownAddress):\(port)",
    ]
    try await withProcess("prometheus", arguments) { process in
      try await process.waitForLine(containing: "Server is ready to receive web requests")
      try await body("http://\(ownAddress):\(port)/api/v1")
    }
  }
}
