import Foundation
import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  /// Serf agents with Dkron's tags stand in for Dkron.
  @Suite("A worker follows new servers only with evidence", .needsSerf, .needsNetworkNamespaces)
  struct Following {
    /// A worker that has joined the server `old`. The server `new` is a cluster of its own.
    private struct Site {
      let network: NetworkNamespaces
      let old: SerfAgent
      let new: SerfAgent
      let oldProcess: ChildProcess
      let program: Program
      let agent: ChildProcess
      /// The name of the worker.
      let name: String

      func cutOffOldServer() async throws {
        try await network.partition([network["old"]], from: [network["worker"], network["new"]])
      }

      /// Lets the entry find only this server.
      func publish(_ server: SerfAgent) throws { try program.write("\(server.seed.endpoint)\n", to: "list") }

      func expectMove() async throws {
        try await new.waitFor(name, "alive")
        try await agent.waitForLine(containing: "new servers followed")
        try await eventually("the old server as left") {
          try await program.ask("members").output.contains(/\nold .* left/)
        }
        #expect(try await new.members()["old"] == nil)
      }
    }

    private func withSite(_ membership: String, _ flags: [String] = [], _ body: (Site) async throws -> Void)
      async throws
    {
      try await NetworkNamespaces.with("old", "new", "worker") { network in
        let tags = ["-tag=role=dkron", "-tag=port=6868"]
        let servers = try ["old", "new"].map {
          try SerfAgent($0, on: network[$0], options: tags + ["-tag=server=true", "-tag=expect=1"])
        }
        let isSidecar = membership == "sidecar"
        let worker = try SerfAgent("worker", on: network["worker"], options: tags)
        let own = isSidecar ? ["--sidecar-addr", ":7946"] : ["--bind-addr", "\(worker.address)", "--profile", "local"]
        try await SerfAgent.run(servers + (isSidecar ? [worker] : [])) { processes in
          try await Program.with { program in
            let list = try program.write("\(servers[0].seed.endpoint)\n", to: "list")
            let entry = ["--retry-join", "provider=file file=\(list)", "--retry-interval", "1s"]
            try await program.withAgent(["--membership", membership] + own + entry + flags, on: network["worker"]) {
              agent in
              try await Self.waitUntilServerIsKnown(to: program)
              try await body(
                Site(
                  network: network, old: servers[0], new: servers[1], oldProcess: processes[0], program: program,
                  agent: agent, name: isSidecar ? "worker" : "me"))
            }
          }
        }
      }
    }

    /// Lets the entry find the new server once the old one has failed, and waits until the worker has refused that.
    private func failOver(_ site: Site) async throws {
      try await eventually("the failure", within: Program.convergence) {
        try await site.program.ask("members").output.contains(/\nold .* failed/)
      }
      try site.publish(site.new)
      try await site.agent.waitForLine(containing: "problem began kind=other_cluster", within: Program.convergence)
      let command = "'dkron join \(site.new.seed.endpoint) --data-dir \(site.program.folder)/data'"
      #expect(try await site.program.ask("join-status").output.contains(command))
      #expect(try await site.new.members().count == 1)
    }

    @Test("A failover and its end leave the clusters apart", arguments: ["sidecar", "gossip"])
    func failover(membership: String) async throws {
      try await withSite(membership) { site in
        try await site.cutOffOldServer()
        try await failOver(site)
        try site.publish(site.old)
        try await site.network.heal()
        try await site.old.waitFor(site.name, "alive")
        try await site.agent.waitForLine(containing: "problem ended kind=other_cluster", within: Program.convergence)
        #expect(try await site.new.members().count == 1)
      }
    }

    @Test(
      "A refused connection does not move the worker, but the command of the finding does",
      arguments: ["sidecar", "gossip"])
    func command(membership: String) async throws {
      try await withSite(membership) { site in
        site.oldProcess.send(SIGKILL)
        try await failOver(site)
        #expect(try await site.program.ask("join", "\(site.new.seed.endpoint)").status == .code(0))
        try await site.expectMove()
      }
    }

    @Test("With the option, it needs no evidence", arguments: ["sidecar", "gossip"])
    func follows(membership: String) async throws {
      try await withSite(membership, ["--follow-without-evidence"]) { site in
        try await site.cutOffOldServer()
        try await eventually("the failure", within: Program.convergence) {
          try await site.program.ask("members").output.contains(/\nold .* failed/)
        }
        try site.publish(site.new)
        try await site.expectMove()
      }
    }

    @Test("It follows a silent server's successor once the cloud no longer lists the old machine")
    func cloud() async throws {
      let port = try FreePort.find()
      let roles = [("old", true), ("new", true), ("worker", false)]
      let agents = try roles.enumerated().map { index, role in
        let tags = ["role=dkron", "port=6868", "server=\(role.1)", "expect=1"].map { "-tag=\($0)" }
        return try SerfAgent(role.0, at: .own(index + 1), port: port, options: tags)
      }
      let listed = AwaitableValue(agents[0].address)
      try await withFakeHTTPServer(answering: { _ in FakeEC2.page("\(listed.current)") }) { ec2 in
        try await SerfAgent.run(agents) { processes in
          let flags = [
            "--membership", "sidecar", "--sidecar-addr", "\(agents[2].seed.endpoint)", "--retry-join", FakeEC2.entry,
            "--retry-interval", "1s",
          ]
          try await Program.withAgent(flags, variables: FakeEC2.variables(ec2)) { program, _ in
            try await Self.waitUntilServerIsKnown(to: program)
            processes[0].send(SIGSTOP)
            defer { processes[0].send(SIGKILL) }
            try await agents[2].waitFor("old", "failed")
            listed.change { $0 = agents[1].address }
            try await agents[1].waitFor("worker", "alive")
            try await agents[2].waitFor("old", "left")
          }
        }
      }
    }

    private static func waitUntilServerIsKnown(to program: Program) async throws {
      try await eventually("the server in the peers file") {
        (try? String(contentsOfFile: "\(program.folder)/data/join/me.json", encoding: .utf8))?.contains("\"old\":")
          == true
      }
    }
  }
}
