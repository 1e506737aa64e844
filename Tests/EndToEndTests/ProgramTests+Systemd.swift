import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Running under systemd")
  struct Systemd {
    @Test("The agent reports that it is ready, each attempt, reloads, that it still responds, and that it stops")
    func notifications() async throws {
      let closed = try FreePort.find()
      try await Program.with { program in
        let socket = try NotifySocket(path: "\(program.folder)/notify")
        let variables = ["NOTIFY_SOCKET": socket.path, "WATCHDOG_USEC": "200000"]
        let config = try program.write("retry-join: ['\(ownAddress):\(closed)']\n", to: "dkron.yml")
        try await program.withAgent(["--config", config], variables: variables) { agent in
          try await socket.messages(until: "READY=1")
          // systemctl may call the agent as soon as it is ready.
          let status = try await program.ask("join-status")
          #expect(status.status == .code(1))
          try await socket.messages(until: "STATUS=join failed ")
          try await socket.messages(until: "WATCHDOG=1")
          agent.send(SIGHUP)
          try await socket.messages(until: "RELOADING=1")
          try await socket.messages(until: "READY=1")
          agent.send(SIGTERM)
          try await socket.messages(until: "STOPPING=1")
          try await agent.expectExit(.code(0))
        }
      }
    }

    @Test("With notify-ready=joined, the agent is ready once it has joined")
    func readyAfterJoin() async throws {
      let closed = try FreePort.find()
      let seed = try LoopbackListener()
      try await Program.with { program in
        let socket = try NotifySocket(path: "\(program.folder)/notify")
        let flags = ["--notify-ready", "joined", "--retry-join", "\(ownAddress):\(closed)"]
        try await program.withAgent(flags, variables: ["NOTIFY_SOCKET": socket.path]) { agent in
          let messages = try await socket.messages(until: "STATUS=join failed ")
          #expect(!messages.contains("READY=1"))
          let join = try await program.ask("join", "127.0.0.1:\(seed.port)")
          #expect(join.status == .code(0))
          let rest = try await socket.messages(until: "READY=1")
          #expect(rest.contains { $0.hasPrefix("STATUS=me: joined") })
          try await agent.stop()
        }
      }
    }

    @Test("In the journal, lines have a priority, and only JSON contains the time", arguments: ["text", "json"])
    func journal(_ format: String) async throws {
      let wrapper = ["sh", "-c", #"JOURNAL_STREAM=$(stat -Lc %d:%i /dev/fd/2) exec "$@""#, "sh"]
      try await Program.with { program in
        try await program.withAgent(["--log-format", format], under: wrapper) { agent in
          let line = try await agent.waitForLine(containing: "agent started")
          #expect(line.hasPrefix(format == "text" ? "<6>INFO  agent started version=" : #"<6>{"time":""#))
          // Before its servers run, the agent stops without a message.
          try await agent.waitForLine(containing: "HTTP server started")
          try await agent.stop()
        }
        let invalid = ["agent", "--log-format", format, "--retry-max", "x", "--join-port", "y"]
        let result = try await program.run(invalid, under: wrapper)
        let lines = result.errors.split(separator: "\n")
        #expect(lines.count == 2)
        #expect(lines.allSatisfy { $0.hasPrefix("<2>") })
      }
    }
  }
}
