import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("An agent that is a gossip node", .needsSerf)
  struct Gossip {
    @Test("The agent joins a Serf agent, lists its members, and leaves when it stops")
    func joinsAndLeaves() async throws {
      let serf = try SerfAgent("serf", options: ["-tag", "color=red"])
      let port = try FreePort.find()
      try await serf.run { _ in
        try await Program.withAgent([
          "--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)", "--profile", "local", "--tag", "dc=x",
          "--retry-join", "\(serf.seed.endpoint)",
        ]) { program, agent in
          try await serf.waitFor("me", "alive", tags: ["dc": "x"])
          let members = try await program.ask("members")
          #expect(members.status == .code(0))
          #expect(members.output.contains("\(ownAddress):\(port)"))
          #expect(members.output.contains("color=red"))
          let status = try await program.ask("join-status")
          #expect(status.status == .code(0), "\(status.output)")
          try await agent.stop()
        }
        try await serf.waitFor("me", "left")
      }
    }

    @Test(
      "Serf: a killed agent is listed as failed, rejoins after a restart, and can force a failed member to leave")
    func killed() async throws {
      let serf = try SerfAgent("serf")
      let port = try FreePort.find()
      let flags = [
        "--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)", "--profile", "local", "--retry-join",
        "\(serf.seed.endpoint)",
      ]
      try await serf.run { process in
        try await Program.with { program in
          try await program.withAgent(flags) { agent in
            try await serf.waitFor("me", "alive")
            agent.send(SIGKILL)
            try await agent.waitForExit()
          }
          try await serf.waitFor("me", "failed")
          try await program.withAgent(flags) { agent in
            try await serf.waitFor("me", "alive")
            let refused = try await program.ask("force-leave", "serf")
            #expect(refused.status == .code(69))
            #expect(refused.errors.contains("'serf' is alive"))

            process.send(SIGKILL)
            try await agent.waitForLine(containing: "member failed name=serf address=\(serf.seed.endpoint)")
            let accepted = try await program.ask("force-leave", "serf")
            #expect(accepted.status == .code(0), "\(accepted.errors)")
            try await agent.waitForLine(containing: "member left name=serf address=\(serf.seed.endpoint)")
            let members = try await program.ask("members")
            #expect(members.output.contains("left"))
            let several = try await program.ask("force-leave", "--prune", "nobody", "serf", "me")
            #expect(several.status == .code(69) && several.output == "serf is removed.\n")
            #expect(several.errors.contains("'nobody'") && several.errors.contains("'me' is this node"))
            try await agent.stop()
          }
        }
      }
    }

    @Test("The error for a key that the cluster does not use names the option to set")
    func wrongKey() async throws {
      let serf = try SerfAgent("serf", options: ["-encrypt=AAECAwQFBgcICQoLDA0ODw=="])
      let port = try FreePort.find()
      try await serf.run { _ in
        try await Program.withAgent(
          [
            "--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)", "--encrypt", "@env:KEY", "--retry-join",
            "\(serf.seed.endpoint)",
          ], variables: ["KEY": "Dw4NDAsKCQgHBgUEAwIBAA=="]
        ) { _, agent in
          let line = try await agent.waitForLine(containing: "unknown encryption key")
          #expect(line.contains("set encrypt to"))
          #expect(line.contains("\(serf.seed.endpoint)"))
          try await agent.stop()
          #expect(!agent.errors.contains("Dw4NDAsK"))
        }
      }
    }

    @Test("If its gossip port is in use, the agent exits with 75 and names the option to change")
    func portInUse() async throws {
      let serf = try SerfAgent("serf")
      try await serf.run { _ in
        try await Program.withAgent(["--membership", "gossip", "--bind-addr", "\(serf.seed.endpoint)"]) { _, agent in
          try await agent.expectExit(.code(75))
          #expect(agent.errors.contains("cannot bind the gossip port \(serf.seed.endpoint)"))
          #expect(agent.errors.contains("set bind-addr"))
        }
      }
    }
  }
}
