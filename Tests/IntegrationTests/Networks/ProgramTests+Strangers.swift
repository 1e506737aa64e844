import Foundation
import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  /// Serf agents with Dkron's tags stand in for Dkron.
  @Suite("Strangers stay apart, and dead servers are removed", .needsSerf, .needsNetworkNamespaces)
  struct Strangers {
    private static let sidecar = ["--membership", "sidecar", "--sidecar-addr", ":7946"]

    private func servers(on hosts: some Sequence<NetworkNamespaces.Host>, expect: Int) throws -> [SerfAgent] {
      let tags = ["role=dkron", "port=6868", "server=true", "expect=\(expect)"].map { "-tag=\($0)" }
      return try hosts.map { try SerfAgent($0.name, on: $0, options: tags) }
    }

    /// Joins the agents, and waits until all list each other.
    private func join(_ agents: some Collection<SerfAgent>) async throws {
      for agent in agents {
        for other in agents where other.name != agent.name { _ = try await agent.command("join", "\(other.address)") }
      }
    }

    private func waitForPeersFile(of program: Program, node: String, with name: String) async throws {
      try await eventually("\(name) in the peers file") {
        (try? String(contentsOfFile: "\(program.folder)/data/join/\(node).json", encoding: .utf8))?.contains(
          "\"\(name)\":") == true
      }
    }

    @Test(
      "Two clusters stay apart until an operator merges them, also if a server fails",
      arguments: ["sidecar", "gossip"],
      [true, false])
    func twoClusters(membership: String, isWhole: Bool) async throws {
      try await NetworkNamespaces.with("b1", "b2", "g1", "g2") { network in
        let agents = try servers(on: network.hosts, expect: 2)
        let own = [
          "--membership", "gossip", "--bind-addr", "\(agents[0].address)", "--join-port", "7946", "--profile", "local",
        ]
        try await SerfAgent.run(agents) { processes in
          try await join(agents[..<2])
          try await join(agents[2...])
          try await Program.with { program in
            let list = try program.write("\(agents[1].address)", to: "list")
            let flags = ["--retry-join", "provider=file file=\(list)", "--rejoin-interval", "1s"]
            let kind = membership == "gossip" ? own : Self.sidecar
            try await program.withAgent(kind + flags, on: network["b1"]) {
              agent in
              try await agent.waitForJoin()
              try program.write(agents[1...].map { "\($0.address)\n" }.joined(), to: "list")
              try await agent.waitForLine(containing: "other cluster found")
              let remedy =
                "and the other one g1@\(agents[2].seed.endpoint), g2@\(agents[3].seed.endpoint); correct the entries"
              try await eventually("the status names both") {
                try await program.ask("join-status").output.contains(remedy)
              }
              if isWhole { try await agent.waitForLine(containing: "problem began kind=other_cluster") }
              for green in agents[2...] { #expect(try await green.members().count == 2) }
              if !isWhole {
                processes[1].send(SIGKILL)
                try await agents[0].waitFor("b2", "failed")
                try await eventually("a check after the failure") {
                  let status = try await program.ask("join-status").output
                  return status.contains("1 refused") && status.contains(remedy)
                }
                let doctor = try await program.run(
                  ["doctor", "--data-dir", "data", "--node-name", "me"] + kind + flags, on: network["b1"])
                #expect(doctor.output.contains("other cluster"), "\(doctor)")
                #expect(try await agents[2].members().count == 2)
              }
              let refusal = try await program.ask("join", "\(agents[2].seed.endpoint)")
              #expect(refusal.status == .code(1) && refusal.output.contains("join --merge"), "\(refusal)")
              #expect(try await agents[2].members().count == 2)
              #expect(try await program.ask("join", "--merge", "\(agents[2].seed.endpoint)").status == .code(0))
              try await agent.waitForLine(containing: "clusters merged")
              if isWhole { try await agent.waitForLine(containing: "problem ended kind=other_cluster") }
              try await agents[3].waitFor("b1", "alive")
            }
          }
        }
      }
    }

    @Test("Servers that each bootstrap find each other after a restart of all, by the saved names")
    func restartOfAll() async throws {
      try await NetworkNamespaces.with("s1", "s2") { network in
        let agents = try servers(on: network.hosts, expect: 1)
        try await Program.with { program in
          for isFirst in [true, false] {
            try await SerfAgent.run(agents) { _ in
              if isFirst { try await join(agents) }
              try await program.withAgent(Self.sidecar + ["--retry-join", "\(agents[1].address)"], on: network["s1"]) {
                _ in
                try await agents[1].waitFor("s1", "alive")
                try await waitForPeersFile(of: program, node: "me", with: "s2")
              }
            }
          }
        }
      }
    }

    @Test("A stranger at the address of a failed member or a saved peer gets no state")
    func reusedAddress() async throws {
      try await NetworkNamespaces.with("ours", "other") { network in
        let (member, stranger) = (
          try SerfAgent("old", on: network["other"]), try SerfAgent("new", on: network["other"])
        )
        try await Program.with { program in
          let list = try program.write("\(member.seed.endpoint)", to: "list")
          let flags = ["--retry-join", "provider=file file=\(list)", "--profile", "local"]
          try await GossipAgent.run(of: program, on: network["ours"], flags) { agent in
            try await member.run { _ in
              try await waitForPeersFile(of: program, node: "ours", with: "old")
              try FileManager.default.removeItem(atPath: list)
            }
            try await agent.waitFor("old", "failed")
            try await stranger.run { process in
              try await agent.process.waitForLine(containing: "no longer in this cluster", within: Program.convergence)
              try await process.waitForLine(containing: "ping for unexpected node old", within: Program.convergence)
              #expect(try await stranger.members().count == 1)
            }
            try await member.run { _ in try await agent.waitFor("old", "alive") }
          }
        }
      }
    }

    @Test(
      "A dead server is left for all servers, also for a later one, on request or by default once it is replaced",
      arguments: [true, false])
    func deadServer(onRequest: Bool) async throws {
      try await NetworkNamespaces.with("s1", "s2", "s3", "later") { network in
        let agents = try servers(on: network.hosts, expect: 2)
        try await SerfAgent.run(agents) { processes in
          try await join(agents[..<3])
          try await Program.with { program in
            let list = try program.write(agents[..<3].map { "\($0.address)\n" }.joined(), to: "list")
            let delay = onRequest ? ["--sidecar-remove-dead-servers", "1s"] : []
            let flags = ["--retry-join", "provider=file file=\(list)"] + delay
            try await program.withAgent(Self.sidecar + flags, on: network["s1"]) { sidecar in
              try await sidecar.waitForLine(containing: "INFO  joined ")
              processes[2].send(SIGKILL)
              try await sidecar.waitForLine(containing: "a new name replace it", within: Program.convergence)
              try await agents[1].waitFor("s3", "failed")
              let live = [agents[0], agents[1], agents[3]]
              try await join(live)
              try await sidecar.waitForLine(containing: "the entries do not find the live server 'later'")
              if onRequest {
                #expect(try await program.ask("force-leave", "s3", "--prune").errors.contains("could keep its vote"))
                #expect(try await program.ask("force-leave", "s3").output == "s3 is marked as left.\n")
              } else {
                try program.write(live.map { "\($0.address)\n" }.joined(), to: "list")
                try await sidecar.waitForLine(containing: "dead server removed", within: Program.convergence)
              }
              for agent in live { try await agent.waitFor("s3", "left") }
            }
          }
        }
      }
    }
  }
}
