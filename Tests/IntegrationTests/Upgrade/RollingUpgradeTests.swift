import Foundation
import JoinPrimitives
import JoinTestKit
import PeerGossip
import Testing

@testable import ProgramTestKit

/// The program of the last release. `scripts/test` builds it, and sets this variable.
private let previous = ProcessInfo.processInfo.environment["DKRON_PREVIOUS_BIN"]

@Suite(
  "A rolling upgrade from the last release", .realTime, .needsNetworkNamespaces,
  .skipped(because: previous == nil ? "cannot find the last release; run scripts/test --only upgrade" : nil))
struct RollingUpgradeTests {
  private struct Node: Sendable {
    let host: NetworkNamespaces.Host
    let folder: String
  }

  /// `encrypt` keeps the first key, which the cluster has retired before the upgrade.
  private static let flags = [
    "--profile", "local", "--encrypt", Release.firstKey, "--retry-join", "provider=file file=hosts",
  ]

  @Test("An encrypted cluster stays whole and keeps its rotated key, although no entry can be looked up any more")
  func upgrade() async throws {
    try await NetworkNamespaces.with("a", "b", "c") { network in
      try await withTemporaryFolder { folder in
        let nodes = network.hosts.map { Node(host: $0, folder: "\(folder)/\($0.name)") }
        for node in nodes {
          try Program(folder: node.folder).write(network.hosts.map { "\($0.address)\n" }.joined(), to: "hosts")
        }
        try await start(nodes[...], beside: []) { old in
          try await expectOneCluster(old, key: Release.firstKey)
          for step in [["install", Release.secondKey], ["use", Release.secondKey], ["remove", Release.firstKey]] {
            let result = try await old[0].ask("keys", step[0], step[1])
            try #require(result.status == .code(0), "\(result)")
          }
          for node in nodes {
            try await eventually("the peers file of \(node.host.name)", within: Program.convergence) {
              FileManager.default.fileExists(atPath: "\(node.folder)/data/join/\(node.host.name).json")
            }
            try FileManager.default.removeItem(atPath: "\(node.folder)/hosts")
          }
          try await upgrade(old[...], beside: [])
        }
      }
    }
  }

  /// Runs the last release on these nodes for as long as `body` runs.
  private func start(
    _ nodes: ArraySlice<Node>, beside running: [GossipAgent], _ body: ([GossipAgent]) async throws -> Void
  ) async throws {
    guard let node = nodes.first else { return try await body(running) }
    try await GossipAgent.run(of: Program(folder: node.folder, otherBinary: previous), on: node.host, Self.flags) {
      try await start(nodes.dropFirst(), beside: running + [$0], body)
    }
  }

  /// Replaces one agent after the other, and checks the cluster after each.
  private func upgrade(_ old: ArraySlice<GossipAgent>, beside upgraded: [GossipAgent]) async throws {
    guard let agent = old.first else { return }
    try await agent.process.stop()
    try await GossipAgent.run(of: Program(folder: agent.program.folder), on: agent.host, Self.flags) { new in
      try await new.process.waitForLine(containing: "dialing saved peers")
      try await expectOneCluster(upgraded + [new] + old.dropFirst(), key: Release.secondKey)
      try await upgrade(old.dropFirst(), beside: upgraded + [new])
    }
  }

  /// Waits until each agent lists all as alive, and each member tells it that it has only this key.
  private func expectOneCluster(_ agents: [GossipAgent], key: String) async throws {
    let id = try GossipKey(Secret(key)).id
    let table = "NAME  KEYS\n" + agents.map { "\($0.host.name)     \(id)\n" }.joined()
    for agent in agents {
      for other in agents { try await agent.waitFor(other.host.name, "alive") }
      try await eventually("\(agent.host.name) lists the key", seen: { agent.process.errors }) {
        try await agent.ask("keys", "list").output == table
      }
    }
  }
}
