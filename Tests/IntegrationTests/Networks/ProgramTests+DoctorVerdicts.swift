import Foundation
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("dkron doctor fails if this node cannot do its work", .needsSerf, .needsNetworkNamespaces)
  struct DoctorVerdicts {
    private static let folder = ["--data-dir", "data"]
    private static let sidecar = ["--membership", "sidecar"]

    /// Returns a Serf agent with the tags and the port of a Dkron worker.
    private static func dkron(on host: NetworkNamespaces.Host, _ options: String...) throws -> SerfAgent {
      try SerfAgent(host.name, on: host, port: 8946, options: ["-tag=role=dkron", "-tag=port=6868"] + options)
    }

    @Test("A program that is alone while its sidecar does not run", arguments: [false, true])
    func missingSidecar(hasJoinedItself: Bool) async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        let seed = try SerfAgent("seed", on: network["seed"], port: 8946)
        let join = hasJoinedItself ? ["-join=\(seed.seed.endpoint)"] : []
        try await seed.run { _ in
          try await SerfAgent("me", on: network["me"], port: 8946, options: join).run { _ in
            try await eventually("the join") { try await seed.members().count == (hasJoinedItself ? 2 : 1) }
            try await Program.with { program in
              try program.write("membership: sidecar\nretry-join: [\(seed.address)]\n", to: "config/dkron.yml")
              let problems = try await DoctorResult.of(Self.folder, in: program, on: network["me"]).problems
              #expect(problems.map(\.kind) == (hasJoinedItself ? [] : ["agent"]))
              #expect(problems.allSatisfy { $0.message.contains("is not in the cluster") })
            }
          }
        }
      }
    }

    @Test("An agent that has stopped, unless the question is about entries")
    func stoppedAgent() async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        try await SerfAgent("seed", on: network["seed"], port: 8946).run { _ in
          try await Program.with { program in
            let seed = "\(network["seed"].address)"
            try program.write("node-name: me\nretry-join: [\(seed)]\n", to: "config/dkron.yml")
            #expect(try await DoctorResult.of(Self.folder, in: program, on: network["me"]).problems.isEmpty)
            try await GossipAgent.run(of: program, on: network["me"]) { try await $0.process.stop() }
            #expect(
              try await DoctorResult.of(Self.folder, in: program, on: network["me"]).problems.map(\.kind) == ["agent"])
            #expect(try await DoctorResult.of(Self.folder + [seed], in: program, on: network["me"]).problems.isEmpty)
          }
        }
      }
    }

    @Test("A sidecar that looks after the program of another machine")
    func otherMachine() async throws {
      try await NetworkNamespaces.with("other", "me") { network in
        let address = "\(network["other"].address)"
        try await SerfAgent("other", on: network["other"], port: 8946).run { _ in
          let flags = Self.sidecar + ["--sidecar-addr", address, "--retry-join", address]
          try await GossipAgent.run(on: network["me"], flags) { agent in
            let problems = try await DoctorResult.of(Self.folder, in: agent.program, on: agent.host).problems
            #expect(problems.map(\.kind) == ["program"] && problems[0].message.contains("on another machine"))
          }
        }
      }
    }

    @Test("Versions that cannot exchange jobs", arguments: ["3.2.1", "4.1.2"])
    func versions(worker: String) async throws {
      try await NetworkNamespaces.with("server", "me") { network in
        let server = try Self.dkron(on: network["server"], "-tag=version=4.2.1", "-tag=server=true")
        let me = try Self.dkron(on: network["me"], "-tag=version=\(worker)", "-join=\(server.seed.endpoint)")
        try await server.run { _ in
          try await me.run { _ in
            try await eventually("the join") { try await me.members().count == 2 }
            try await Program.with { program in
              let result = try await DoctorResult.of(
                Self.sidecar + ["\(server.address)"], in: program, on: network["me"])
              #expect(result.problems.contains { $0.kind == "mixed_versions" } == (worker == "3.2.1"))
            }
          }
        }
      }
    }

    @Test("An option that Dkron's file repeats is the cause of the problem, and not a note")
    func repeatedOption() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Self.dkron(on: network["me"]).run { _ in
          try await Program.with { program in
            try program.write("encrypt: \(Program.gossipKey)\nlog-level: a\nlog-level: b\n", to: "theirs.yml")
            let flags =
              Self.sidecar + ["--sidecar-dkron-config", "theirs.yml", "--retry-join", "\(network["me"].address)"]
            try await program.withAgent(flags + ["--bind-addr", ":8946"], on: network["me"]) { _ in
              try await eventually("the status names the option") {
                try await program.ask("join-status").output.contains("- Dkron's file: theirs.yml:3:1: 'log-level'")
              }
              let findings = try await DoctorResult.of(Self.folder, in: program, on: network["me"]).diagnosis.findings
              #expect(findings.filter { $0.message.contains("'log-level'") }.map(\.severity) == [.problem])
            }
          }
        }
      }
    }

    @Test("A finding says which variable overrides the file")
    func override() async throws {
      try await NetworkNamespaces.with("me", "closed") { network in
        try await Program.with { program in
          try program.write("retry-join: [\(network["me"].address)]\nlog-level: info\n", to: "config/dkron.yml")
          let variables = ["DKRON_RETRY_JOIN": "\(network["closed"].address)", "DKRON_LOG_LEVEL": "info"]
          try await GossipAgent.run(of: program, on: network["me"], variables: variables) { agent in
            try await agent.process.waitForLine(containing: "join failed")
            for command in ["doctor", "join-status"] {
              let lines = try await agent.ask(command).output.split(separator: "\n").filter { $0.contains("overrides") }
              #expect(lines == ["  - DKRON_RETRY_JOIN overrides retry-join in config/dkron.yml"], "\(command)")
            }
          }
        }
      }
    }
  }
}
