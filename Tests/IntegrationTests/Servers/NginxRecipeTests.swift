import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite("The recipe for a load balancer", .realTime, .needsNetworkNamespaces, .needs("nginx", "curl", "jq"))
struct NginxRecipeTests {
  /// Runs nginx with this content of its block `http`, and with its files in the folder of `files`.
  private func withNginx(
    _ http: String, of files: Program, on host: NetworkNamespaces.Host, _ body: () async throws -> Void
  ) async throws {
    let paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map { "\($0)_temp_path \(files.folder);" }
    let file = try files.write(
      """
      daemon off; user root; pid \(files.folder)/nginx.pid; error_log stderr notice; events {}
      http { access_log off; \(paths.joined()) \(http) }
      """, to: "nginx.conf")
    try await withProcess("nginx", ["-c", file], on: host) { nginx in
      try await nginx.waitForLine(containing: "start worker process ")
      try await body()
    }
  }

  private func withBackend(
    on host: NetworkNamespaces.Host, _ flags: [String], _ body: @escaping (GossipAgent) async throws -> Void
  ) async throws {
    try await GossipAgent.run(on: host, flags + ["--tag", "role=web"]) { agent in
      try await withNginx("server { listen 8000; return 200 \(host.name); }", of: agent.program, on: host) {
        try await body(agent)
      }
    }
  }

  /// Returns a script of the manual that uses the files of this test.
  private func script(containing text: String, beside agent: GossipAgent) throws -> String {
    let folder = agent.program.folder
    return try sidecarRecipe("sh", containing: text, in: "operation")
      .replacing("/etc/nginx/conf.d", with: folder).replacing("/var/lib/dkron", with: "\(folder)/data")
      .replacing("nginx -s", with: "nginx -c \(folder)/nginx.conf -s").replacing("sudo ", with: "")
      .replacing("dkron ", with: "\(try Program.binary()) ")
  }

  @Test("nginx follows the members, and the script fails when the agent stops")
  func follow() async throws {
    try await NetworkNamespaces.with("one", "two", "balancer") { network in
      let flags = ["--retry-join", "\(network["one"].address)"]
      try await withBackend(on: network["one"], flags) { _ in
        try await GossipAgent.run(on: network["balancer"], flags) { agent in
          func expectBackends(_ names: Set<String>) async throws {
            try await eventually("nginx uses \(names)", within: Program.convergence) {
              Set(try await agent.host.lines(of: "for n in 1 2 3 4; do curl -sm 5 127.0.0.1; echo; done")) == names
            }
          }
          try agent.program.write("upstream web { server 127.0.0.1:1; }", to: "web-upstream.conf")
          let site =
            "include \(agent.program.folder)/web-upstream.conf; server { location / { proxy_pass http://web; } }"
          try await withNginx(site, of: agent.program, on: agent.host) {
            try await withProcess("bash", ["-c", script(containing: "upstream", beside: agent)], on: agent.host) {
              follower in
              try await expectBackends(["one"])
              try await withBackend(on: network["two"], flags) { two in
                try await expectBackends(["one", "two"])
                // Its nginx still runs, so only the list can take it out.
                two.process.send(SIGKILL)
                try await expectBackends(["one"])
              }
              let cleanup = try script(containing: "--prune", beside: agent)
              try await runTool("env", ["DKRON_DATA_DIR=\(agent.program.folder)/data", "bash", "-ec", cleanup])
              try await eventually("two is forgotten") { try await !agent.ask("members").output.contains("two") }
              try await agent.process.stop()
              try await follower.expectExit(.code(69))
              try await expectBackends(["one"])
            }
          }
        }
      }
    }
  }
}
