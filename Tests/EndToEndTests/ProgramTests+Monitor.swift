import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("dkron monitor and dkron members --watch")
  struct Monitor {
    @Test("monitor shows earlier lines and then new ones, at its own level, until the agent stops")
    func monitor() async throws {
      try await Program.withAgent(["--retry-join", "nobody.invalid"]) { program, agent in
        try await agent.waitForLine(containing: "join failed attempt=1 ")
        try await program.waitForCommands(to: agent)
        try await program.start(["monitor", "--data-dir", "data", "--log-level", "debug"]) { monitor in
          try await monitor.waitForLine(containing: "agent started version=")
          try await monitor.waitForLine(containing: "join failed attempt=1 ")
          _ = try await program.run("join", "provider=http url=http://127.0.0.1:1/list", "--data-dir", "data")
          try await monitor.waitForLine(containing: "DEBUG GET http://127.0.0.1:1/…")
          try await agent.stop()
          try await monitor.expectExit(.code(0))
          #expect(monitor.output.contains("agent stopping"))
          #expect(monitor.errors == "The agent has stopped.\n")
        }
        #expect(!agent.errors.contains("DEBUG"))
        let invalid = try await program.run("monitor", "--data-dir", "data")
        #expect(invalid.status == .code(69) && invalid.errors.contains("no agent answers"))
      }
    }

    @Test(
      "The commands end without an error when their reader has read enough", arguments: ["monitor", "members --watch"])
    func pipe(_ command: String) async throws {
      try await Program.withAgent { program, agent in
        try await program.waitForCommands(to: agent)
        let pipeline = "\(try Program.binary()) \(command) --data-dir \(program.folder)/data | head -n 1"
        let result = try await withProcess(
          "bash", ["-o", "pipefail", "-c", pipeline], environment: ["HOME": program.folder]
        ) { try await $0.result() }
        #expect(result.status == .code(0) && !result.output.isEmpty && result.errors.isEmpty, "\(result)")
        try await agent.stop()
      }
    }

    @Test("An unknown level is an error that lists the known ones")
    func level() async throws {
      try await Program.withAgent { program, agent in
        try await program.waitForCommands(to: agent)
        let result = try await program.run("monitor", "--data-dir", "data", "--log-level", "loud")
        #expect(result.status == .code(78) && result.errors.contains("trace, debug, info, warn, error"))
        try await agent.stop()
      }
    }

    @Test("members --watch first lists all members, and then each one that changes", .needsSerf)
    func watch() async throws {
      let serf = try SerfAgent("serf")
      let port = try FreePort.find()
      try await serf.run { process in
        let flags = [
          "--membership", "gossip", "--profile", "local", "--bind-addr", "\(ownAddress):\(port)", "--retry-join",
          "\(serf.seed.endpoint)",
        ]
        try await Program.withAgent(flags) { program, agent in
          try await agent.expectFirstAttempt(joins: "serf")
          try await program.start(["members", "--watch", "--data-dir", "data"]) { watch in
            try await watch.waitForLine(containing: "serf  \(serf.seed.endpoint)  alive")
            process.send(SIGKILL)
            try await watch.waitForLine(containing: "serf  \(serf.seed.endpoint)  failed")
            #expect(watch.output.hasPrefix("NAME  ADDRESS"))
            #expect(watch.output.split(separator: "\n").count { $0.hasPrefix("me ") } == 1)
            try await agent.stop()
            try await watch.expectExit(.code(69))
          }
        }
      }
    }
  }
}
