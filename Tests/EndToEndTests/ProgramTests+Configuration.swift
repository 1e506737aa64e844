import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Configuration")
  struct Configuration {
    /// Invalid flags of the agent with the exit code and parts of the error.
    static let mistakes: [([String], code: Int32, messages: [String])] = [
      (
        ["--retry-join", "provider=aws tag_key=dkron tag_value=server regoin=eu-west-1"], 78,
        ["regoin", "did you mean region?"]
      ),
      (["--retry-join", "provider=asw tag_key=a"], 78, ["asw", "did you mean aws?"]),
      (["--retry-join", "provider=aws tag_key=a tag_key=b tag_value=c"], 78, ["tag_key", "twice"]),
      (["--retry-join", "provider=aws tag_key=a tag_value=b region=EU_WEST"], 78, ["region", "EU_WEST"]),
      (["--retry-join", "10.0.0.256"], 78, ["10.0.0.256"]),
      (["--retry-interval", "30"], 78, ["retry-interval", "30s"]),
      (["--retry-max", "many"], 78, ["retry-max", "number"]),
      (["--log-level", "loud"], 78, ["log-level", "debug"]),
      (["--profile", "wna"], 78, ["profile", "wan"]),
      (["--bind-addr", "{{ GetPrivateIp }}"], 78, ["bind-addr", "GetPrivateIP"]),
      (["--http-addr", "127.0.0.1:99999"], 78, ["http-addr", "99999"]),
      (["--retry-jion", "10.0.0.1"], 64, ["--retry-jion", "--retry-join"]),
    ]

    @Test("The error for an invalid flag says what is wrong and what is valid", arguments: mistakes)
    func invalidFlag(_ flags: [String], code: Int32, messages: [String]) async throws {
      try await Program.with { program in
        let result = try await program.run(["agent"] + flags)
        #expect(result.status == .code(code))
        #expect(result.output.isEmpty)
        for message in messages { #expect(result.errors.contains(message)) }
        for detail in ["Error(", "nil", "NIO", "errno", "Optional("] { #expect(!result.errors.contains(detail)) }
      }
    }

    @Test("All errors in a file are reported at once, each with its line and column")
    func invalidFile() async throws {
      try await Program.with { program in
        let path = try program.write(
          """
          retry-join: [10.0.0.5]
          retry-intervall: 10s
          retry-deadline: soon
          Retry-Max: 3
          retry_max: 4
          """, to: "dkron.yml")
        for command in ["agent", "validate"] {
          let result = try await program.run(command, "--config", path)
          #expect(result.status == .code(78))
          #expect(result.errors.contains("\(path):2:1"))
          #expect(result.errors.contains("did you mean 'retry-interval'"))
          #expect(result.errors.contains("\(path):3:17"))
          #expect(result.errors.contains("soon"))
          #expect(result.errors.contains("\(path):5:1"))
        }
      }
    }

    @Test("Each error starts with the name of the program, and the lines that quote the input are indented")
    func severalErrors() async throws {
      try await Program.with { program in
        let path = try program.write(
          "retry-intervall: 10s\nretry-join: [provider=aws tag_kye=x tag_value=y]\n", to: "dkron.yml")
        let result = try await program.run("validate", "--config", path, "provider=asw a=b", "10.0.0.256")
        #expect(result.status == .code(78))
        let lines = result.errors.split(separator: "\n").filter { !$0.hasPrefix("    ") }
        #expect(lines.count == 4)
        #expect(lines.allSatisfy { $0.hasPrefix("dkron: ") })
        #expect(result.errors.contains("corrected: provider=aws tag_key=x tag_value=y"))
      }
    }

    @Test("The error for a file that is not UTF-8 text contains the path, line and column", arguments: ["json", "yml"])
    func binaryFile(_ type: String) async throws {
      try await Program.with { program in
        let path = "\(program.folder)/dkron.\(type)"
        let files: [([UInt8], String)] = [
          ([0xFF, 0xFF], ":1:1: the file is not UTF-8 text"),
          (Array("\n\0".utf8), ":2:1: the file contains a NUL byte"),
        ]
        for (bytes, message) in files {
          try Data(bytes).write(to: URL(filePath: path))
          let result = try await program.run("validate", "--config", path)
          #expect(result.status == .code(78))
          #expect(result.errors.contains(path + message))
        }
      }
    }

    @Test("An agent that only its own machine can reach does not start if a seed is on another machine")
    func loopback() async throws {
      try await Program.with { program in
        try await program.withAgent(["--retry-join", "192.0.2.7:8946"]) { agent in
          try await agent.expectExit(.code(78))
          #expect(agent.errors.contains("cannot join 192.0.2.7:8946 (--retry-join)"))
          #expect(agent.errors.contains("this node advertises \(Program.stubAddress):8946"))
          #expect(agent.errors.contains("set bind-addr or advertise-addr"))
        }
        // With another advertised address, the agent starts and fails to join.
        let flags = ["--retry-join", "192.0.2.7", "--advertise-addr", "192.0.2.1", "--retry-max", "1"]
        try await program.withAgent(flags) { try await $0.expectExit(.code(1)) }
      }
    }

    @Test("If its HTTP port is in use, the agent exits with 69 and says what to do")
    func httpPortInUse() async throws {
      let listener = try LoopbackListener()
      try await Program.withAgent(["--http-addr", "127.0.0.1:\(listener.port)"]) { _, agent in
        try await agent.expectExit(.code(69))
        #expect(agent.errors.contains("cannot start the HTTP server at 127.0.0.1:\(listener.port) (http-addr)"))
        #expect(agent.errors.contains("another program listens there already; stop that program"))
        #expect(!agent.errors.contains("errno"))
      }
    }

    @Test("If the data folder cannot hold the agent's socket, the agent logs a warning and runs without the socket")
    func unusableDataFolder() async throws {
      try await Program.with { program in
        let file = try program.write("", to: "file")
        let longPath = "\(program.folder)/" + String(repeating: "long/", count: 18)
        for (folder, cause) in [(file, "'\(file)' is not a folder"), (longPath, "the limit is 107")] {
          try await program.withAgent(["--data-dir", folder]) { agent in
            let warning = try await agent.waitForLine(containing: "cannot create dkron.sock in data-dir '\(folder)'")
            #expect(warning.contains(" WARN "))
            #expect(warning.contains(cause))
            try await program.waitForCommands(to: agent, in: folder)
            try await agent.stop()
          }
        }
      }
    }

    @Test("--print-config prints the settings with their sources, reports warnings, and hides secrets")
    func printConfig() async throws {
      try await Program.with { program in
        let result = try await program.run(
          "agent", "--print-config", "--retry-max", "4", "--serf-rpc-auth", "canary-1",
          variables: ["DKRON_RETRY_MAXX": "1", "DKRON_NODE_NAME": "n1"])
        #expect(result.status == .code(0))
        #expect(result.output.contains("retry-max: 4"))
        #expect(result.output.contains("DKRON_NODE_NAME"))
        #expect(result.errors.contains("warning: "))
        #expect(result.errors.contains("DKRON_RETRY_MAXX"))
        #expect(!(result.output + result.errors).contains("canary"))
      }
    }
  }
}
