import Foundation
import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("dkron doctor beside a running agent", .needsNetworkNamespaces)
  struct DoctorBesideAgent {
    private static let key = Program.gossipKey
    /// With this profile, a busy machine causes no problem.
    private static let slow = ["--profile", "wan"]

    private func doctor(_ agent: GossipAgent, _ arguments: String...) async throws -> DoctorResult {
      try await DoctorResult.of(["--data-dir", "data"] + arguments, in: agent.program, on: agent.host)
    }

    @Test("It tests the agent's entries, key, label and credentials, and shows no secret")
    func healthy() async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        let shared = Self.slow + ["--cluster-label", "blue", "--encrypt", "@env:KEY"]
        let variables = ["KEY": Self.key, "SEED": "./list"]
        try await Program.with { seedFiles in
          try await GossipAgent.run(of: seedFiles, on: network["seed"], shared, variables: variables) { seed in
            try await Program.with { program in
              try program.write("\(seed.host.address)\n", to: "list")
              let flags = shared + ["--retry-join", "provider=file file=@env:SEED"]
              try await GossipAgent.run(of: program, on: network["me"], flags, variables: variables) { agent in
                try await agent.process.waitForJoin()
                let text = try await agent.ask("doctor")
                #expect(text.status == .code(0) && !text.output.contains(Self.key), "\(text)")
                #expect(text.output.hasPrefix("settings: those of the running agent 'me'\n"))
                #expect(text.output.contains("me advertises \(agent.host.address):8946"))
                #expect(try await doctor(agent).seeds.map(\.name) == ["seed"])
                // Neither the agent's own file nor its own name is mistaken for something else.
                try await Program.with { elsewhere in
                  let folder = ["--data-dir", "\(program.folder)/data"]
                  let flags =
                    folder + ["--tag", "a=./list", "--bind-addr", "\(agent.host.address):9", "--join-port", "8946"]
                  #expect(try await DoctorResult.of(flags, in: elsewhere, on: agent.host).problems.map(\.message) == [])
                  chmod(try elsewhere.write("#!/bin/sh\necho \(seed.host.address)", to: "print"), 0o700)
                  let typed = try await DoctorResult.of(folder + ["exec=./print"], in: elsewhere, on: agent.host)
                  #expect(typed.seeds.map(\.name) == ["seed"])
                }
                // An agent without entries is tested against the members that have joined it.
                try await seed.waitFor("me", "alive")
                let first = try await doctor(seed)
                #expect(first.seeds.map(\.name) == ["me"] && first.problems.isEmpty)
              }
            }
          }
        }
      }
    }

    @Test("A flag wins, also with a path of the command's folder, but an agent that is refused stays a problem")
    func correction() async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        try await GossipAgent.run(on: network["seed"], Self.slow + ["--encrypt", Self.key]) { seed in
          let address = "\(seed.host.address)"
          try await GossipAgent.run(on: network["me"], Self.slow + ["--retry-join", address]) { agent in
            try await agent.process.waitForLine(containing: "join failed")
            #expect(try await doctor(agent).problems.first?.kind == "other_key")
            #expect(try await doctor(agent, address).seeds.map(\.result) == ["other_key"])
            try await Program.with { elsewhere in
              try elsewhere.write(Self.key, to: "key")
              let flags = ["--data-dir", "\(agent.program.folder)/data", "--encrypt", "@file:key"]
              let trial = try await DoctorResult.of(flags, in: elsewhere, on: agent.host)
              #expect(trial.settings == "those of the running agent 'me', except for encrypt")
              #expect(trial.seeds.map(\.result) == ["ok"])
              #expect(trial.problems.map { $0.message.hasPrefix("the running agent reports: ") } == [true])
              #expect(trial.warnings.contains { $0.hasPrefix("the tests pass with your settings") })
            }
            let invalid = try await doctor(agent, "--retry-max", "x")
            #expect(invalid.settings.contains("cannot use yours") && invalid.problems.first?.kind == "configuration")
          }
        }
      }
    }

    @Test("It says that the agent has not read a changed file, and that it would not start with an invalid one")
    func changedFile() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          try program.write(#"{"retry-join": ["\#(network["me"].address)"]}"#, to: "a.json")
          try await GossipAgent.run(of: program, on: network["me"], Self.slow + ["--config", "a.json"]) { agent in
            try await agent.process.waitForLine(containing: "alone attempt=")
            try program.write(#"{"retry-join": ["\#(network["me"].address):1"]}"#, to: "a.json")
            let changed = try await agent.ask("doctor")
            #expect(changed.status == .code(0) && changed.output.contains("the new value of retry-join"), "\(changed)")
            #expect(try await doctor(agent, "--config", "a.json").seeds.map(\.result) == ["refused"])
            try program.write("{", to: "a.json")
            let broken = try await agent.ask("doctor")
            #expect(broken.status == .code(1) && broken.output.contains("problem: a.json:1:"), "\(broken)")
            let flagged = try await doctor(agent, "--retry-max", "1")
            #expect(flagged.problems.map { $0.message.hasPrefix("a.json:1:") } == [true])
            // After a refused reload, the status says so too.
            #expect(try await agent.ask("reload").status == .code(78))
            try await eventually("the problem", within: Program.convergence) {
              try await agent.ask("join-status").output.contains("problem: the agent has refused")
            }
          }
        }
      }
    }

    @Test("It does not read a pipe of the agent again, and names an HTTP port that is taken")
    func pipe() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await GossipAgent.run(on: network["me"], ["--bind-addr", "127.0.0.1:1"]) { _ in
          try await Program.with { program in
            let host = network["me"]
            let piped = ["bash", "-c", "exec \"$@\" < <(echo \(Self.key))", "bash"]
            let flags = ["--data-dir", "data", "--encrypt", "@file:/dev/stdin", "--retry-join", "\(host.address)"]
            try await program.start(["agent"] + flags + Self.slow, under: piped, on: host) { agent in
              try await agent.waitForLine(containing: "alone attempt=")
              try await agent.waitForLine(containing: "running without the HTTP server")
              try await eventually("the socket") { try await program.ask("health").status == .code(0) }
              let text = try await program.ask("doctor")
              #expect(
                text.status == .code(0) && text.output.contains("note: cannot start the HTTP server"), "\(text)")
            }
          }
        }
      }
    }

    @Test("Without an agent, and with one that hangs, it uses its own settings")
    func fallback() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          func expectOwnSettings(since reason: String) async throws {
            let result = try await DoctorResult.of(
              ["--data-dir", "data", "127.0.0.1:1"], in: program, on: network["me"])
            #expect(result.settings == "this command's own, since \(reason)")
            #expect(result.seeds.map(\.result) == ["refused"])
          }
          try await expectOwnSettings(since: "no agent runs with the data-dir data")
          try await GossipAgent.run(of: program, on: network["me"]) { agent in
            agent.process.send(SIGSTOP)
            try await expectOwnSettings(since: "the agent does not answer")
            #expect(try await doctor(agent, "127.0.0.1:1").problems.map(\.kind) == ["agent_hangs", "refused"])
            agent.process.send(SIGCONT)
            try await agent.process.stop()
          }
        }
      }
    }

    @Test("The tests in the agent end with the command, and do not keep the agent from stopping")
    func cancellation() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await GossipAgent.run(on: network["me"]) { agent in
          let folder = agent.program.folder
          let script = try agent.program.write("echo $$ >new; mv new id; exec sleep 600", to: "list")
          func whileLookingUp(_ body: (ChildProcess) async throws -> Void) async throws {
            try await agent.program.start(["doctor", "--data-dir", "data", "exec=sh \(script)"], on: agent.host) {
              try await eventually("the program runs") { access("\(folder)/id", F_OK) == 0 }
              let id = try String(contentsOfFile: "\(folder)/id", encoding: .utf8).dropLast()
              unlink("\(folder)/id")
              try await body($0)
              try await eventually("the program has ended") { access("/proc/\(id)/cwd", F_OK) != 0 }
              $0.send(SIGTERM)
              _ = try await $0.waitForExit()
            }
          }
          try await whileLookingUp { $0.send(SIGKILL) }
          try await whileLookingUp { _ in try await agent.process.stop() }
        }
      }
    }

    @Test("For a stub, an open port is enough")
    func stub() async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        let stub = Self.slow + ["--membership", "stub"]
        try await GossipAgent.run(on: network["seed"], stub) { seed in
          let entries = network.hosts.flatMap { ["--retry-join", "\($0.address)"] }
          try await GossipAgent.run(on: network["me"], stub + entries) { agent in
            try await agent.process.waitForJoin()
            let result = try await doctor(agent)
            #expect(result.seeds.map(\.result) == ["ok", "this_node"] && result.problems.isEmpty)
            #expect(result.warnings.contains { $0.hasPrefix("membership stub is only for tests") })
            #expect(try await doctor(agent, "\(seed.host.address):1").problems.map(\.kind) == ["refused"])
          }
        }
      }
    }
  }
}
