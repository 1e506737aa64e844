import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// Returns the first code block in a language that contains `text`, from a page in `docs`.
func sidecarRecipe(_ language: String, containing text: String, in name: String = "sidecar-recipes") throws -> String {
  let page = try String(contentsOf: BuiltTool.root.appending(path: "docs/\(name).md"), encoding: .utf8)
  let blocks = page.matches(of: /(?s)```(\w+)\n(.*?)```/).filter { $0.1 == language && $0.2.contains(text) }
  return String(try #require(blocks.first).2)
}

@Suite(
  "The sidecar's recipe for Consul", .realTime, .needsNetworkNamespaces,
  .needs(MemberlistProgram.consulPath, "curl", "jq"))
struct ConsulRecipeTests {
  /// Runs Consul and its sidecar until the task is cancelled.
  private func run(on host: NetworkNamespaces.Host, settings: String, seeds: String, socket: String) async throws {
    try await Program.with { files in
      let own = try sidecarRecipe("yaml", containing: ":8301").replacing(/\/etc\/|\/opt\//, with: "\(files.folder)/")
      try files.write(MemberlistProgram.key, to: "consul.d/gossip-key")
      let consul = [
        "agent", "-node=\(host.name)", "-data-dir=\(files.folder)/consul", "-encrypt=\(MemberlistProgram.key)",
        "-config-file=\(try files.write("disable_update_check = true\n\(settings)", to: "consul.hcl"))",
      ]
      let sidecar = ["--membership", "sidecar", "--retry-join", seeds, "--config", try files.write(own, to: "own.yml")]
      try await withProcess(MemberlistProgram.consulPath, consul, on: host, environment: ["NOTIFY_SOCKET": socket]) {
        _ in try await files.withAgent(sidecar, on: host) { _ in await suspendUntilCancelled() }
      }
    }
  }

  @Test("Servers and clients tell systemd of their start, but not without the recipe", arguments: [false, true])
  func start(hasBindAddress: Bool) async throws {
    let recipe = try sidecarRecipe("hcl", containing: "retry_join")
    try await NetworkNamespaces.with("server1", "server2", "client", "control") { network in
      try await withTemporaryFolder { folder in
        let sockets = try network.hosts.map { try NotifySocket(path: "\(folder)/\($0.name)") }
        let seeds = "\(network["server1"].address),\(network["server2"].address)"
        try await withThrowingTaskGroup(of: Void.self) { group in
          defer { group.cancelAll() }
          for (host, socket) in zip(network.hosts, sockets) {
            var settings = host.name == "control" ? "" : recipe
            if host.name.hasPrefix("server") { settings += "server = true\nbootstrap_expect = 2\n" }
            if hasBindAddress {
              settings = settings.replacing("127.0.0.1", with: "\(host.address)") + "bind_addr = \"\(host.address)\""
            }
            group.addTask { [settings] in try await run(on: host, settings: settings, seeds: seeds, socket: socket.path)
            }
          }
          for socket in sockets.dropLast() {
            try await eventually("the message at \(socket.path)") { socket.unreadMessages == ["READY=1"] }
          }
          // Only a leader adds members to the catalog.
          for host in network.hosts {
            try await eventually("\(host.name) has the whole catalog", within: Program.convergence) {
              try await host.lines(of: "curl -s 127.0.0.1:8500/v1/catalog/nodes | jq length") == ["4"]
            }
          }
          #expect(sockets.last?.unreadMessages == [])
        }
      }
    }
  }
}
