import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  /// Serf agents with Dkron's tags stand in for Dkron.
  @Suite("In a cluster with Dkron members", .needsSerf, .needs("curl"), .needsNetworkNamespaces)
  struct BesideDkron {
    private static let key = "MDEyMzQ1Njc4OWFiY2RlZg=="

    /// Runs an agent that has joined a Serf agent with these tags, for as long as `body` runs.
    private func withCluster(
      tags: [String], _ flags: [String], _ body: @Sendable (GossipAgent, SerfAgent, ChildProcess) async throws -> Void
    ) async throws {
      try await NetworkNamespaces.with("me", "other") { network in
        let options = ["-encrypt=\(Self.key)"] + tags.map { "-tag=\($0)" }
        let serf = try SerfAgent("other", on: network["other"], options: options)
        try await serf.run { process in
          let common = ["--encrypt", Self.key, "--profile", "local", "--retry-join", "\(serf.seed.endpoint)"]
          try await GossipAgent.run(on: network["me"], common + flags) { agent in
            try await agent.process.waitForJoin()
            try await body(agent, serf, process)
          }
        }
      }
    }

    @Test("The node gets no jobs, is no leader, is not ready as a server, and warns of each command that can do harm")
    func server() async throws {
      try await withCluster(tags: ["role=dkron", "server=true"], ["--server", "--tag", "region=global"]) {
        agent, serf, process in
        try await serf.waitFor("me", "alive", tags: ["rpc_addr": "none"])
        try await agent.process.waitForLine(containing: "this program runs no jobs, but the configuration has")
        try await agent.process.waitForLine(containing: "the cluster has Dkron members cause=")
        let leader = try await agent.get("/v1/leader")
        #expect(leader.status == 503 && leader.text.contains("runs no jobs"))
        #expect(try await agent.get("/ready").status == 200)
        let keys = try await agent.ask("keys", "install", "Dw4NDAsKCQgHBgUEAwIBAA==")
        #expect(keys.errors.contains("warning: Dkron members forget the new key when they restart: other;"))

        process.send(SIGKILL)
        try await agent.waitFor("other", "failed")
        let prune = try await agent.ask("force-leave", "--prune", "other")
        #expect(prune.status == .code(0) && prune.errors.contains("warning: other is a Dkron server"))
      }
    }

    @Test(
      "/v1/leader answers 200 unless this node is configured as a server beside a real one",
      arguments: [(["role=dkron", "server=true"], "--server=false"), (["role=dkron"], "--server"), ([], "--server")])
    func leader(tags: [String], flag: String) async throws {
      try await withCluster(tags: tags, [flag, "--tag", "region=eu"]) { agent, serf, _ in
        try await serf.waitFor("me", "alive", tags: tags.isEmpty ? ["region": "eu"] : ["rpc_addr": "none"])
        #expect(try await agent.get("/v1/leader").status == 200)
      }
    }

    @Test("A Serf agent loses a tag region that an earlier run has set")
    func earlierRegion() async throws {
      try await NetworkNamespaces.with("me", "other") { network in
        let dkron = try SerfAgent("other", on: network["other"], options: ["-tag=role=dkron"])
        let own = try SerfAgent("me", on: network["me"], options: ["-tag=region=eu", "-tag=own=1"])
        try await SerfAgent.run([dkron, own]) { _ in
          try await Program.with { program in
            let flags = ["--membership", "serf", "--retry-join", "\(dkron.seed.endpoint)"]
            try await program.withAgent(flags, on: network["me"]) { _ in
              try await dkron.waitFor("me", "alive", tags: ["own": "1", "rpc_addr": "none"])
            }
          }
        }
      }
    }

    @Test(
      "With each driver that sets tags, they are harmless, and /v1/members has Dkron's fields and header",
      arguments: [DriverUnderTest.gossip, .serf])
    func members(driver: DriverUnderTest) async throws {
      try await NetworkNamespaces.with("me", "other") { network in
        let serf = try SerfAgent("other", on: network["other"], options: ["-tag=role=dkron", "-protocol=5"])
        try await serf.run { _ in
          try await Program.with { program in
            let flags = ["--http-addr", ":8080", "--tag", "region=eu", "--retry-join", "\(serf.seed.endpoint)"]
            try await driver.withAgent(of: program, on: network["me"], flags) { process in
              try await serf.waitFor("me", "alive", tags: ["rpc_addr": "none"])
              try await process.waitForJoin()
              try await process.waitForLine(containing: "HTTP server started")
              let agent = GossipAgent(program: program, host: network["me"], process: process)
              let parts = try await agent.get("/v1/members", "-i").text.components(separatedBy: "\r\n\r\n")
              #expect(parts[0].contains("X-Total-Count: 2"))
              let list = try JSONSerialization.jsonObject(with: Data(parts[1].utf8)) as? [[String: Any]]
              let member = try #require(list?.last)
              let keys = "Status ProtocolMin ProtocolMax ProtocolCur DelegateMin DelegateMax DelegateCur"
              #expect(keys.split(separator: " ").map { member[String($0)] as? Int } == [1, 1, 5, 2, 2, 5, 5])
              #expect(UUID(uuidString: member["id"] as? String ?? "") != nil)
            }
          }
        }
      }
    }
  }
}
