import Foundation
import JoinTestKit
import Testing

extension ProgramTests {
  @Suite("A system without /proc or with a read-only data folder", .needsNetworkNamespaces)
  struct BareSystem {
    /// Replaces `/proc` with an empty folder.
    private static let withoutProc = Program.isolated("--mount", script: "mount -t tmpfs none /proc")

    static let commands: [[String]] = [
      ["version"], ["--help"], ["agent", "--help"], ["agent", "--print-config"], ["completion", "bash"],
      ["discover", "--probe", "127.0.0.1:1"], ["force-leave", "x"], ["health"], ["join", "127.0.0.1"], ["join-status"],
      ["members"], ["providers", "aws"], ["template", "{{ GetInterfaceIP \"lo\" }}"], ["validate", "provider=asw"],
      ["keygen", "--bytes", "20"], ["memebrs"],
    ]

    @Test("Without /proc, a command has the same output and exit code as with it", arguments: commands)
    func command(_ arguments: [String]) async throws {
      try await Program.with { program in
        // With processes of its own, the command finds no agent of another test.
        let alone = Program.isolated("--net", "--pid", "--kill-child", "--mount-proc", script: "ip link set lo up")
        let expected = try await program.run(arguments, under: alone)
        let result = try await program.run(arguments, under: alone + Self.withoutProc)
        #expect(result == expected)
      }
    }

    @Test("Without /proc, an agent joins a member and answers commands")
    func agent() async throws {
      let (firstPort, port) = (try FreePort.find(), try FreePort.find())
      try await Program.withAgent([
        "--membership", "gossip", "--bind-addr", "\(ownAddress):\(firstPort)", "--node-name", "first", "--data-dir",
        "first",
      ]) { program, first in
        try await first.waitForLine(containing: "HTTP server started")
        // This agent has no --node-name, so that it reads the host name.
        let arguments = [
          "agent", "--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)", "--data-dir", "data",
          "--http-addr",
          "127.0.0.1:0", "--retry-join", "\(ownAddress):\(firstPort)",
        ]
        try await program.start(arguments, under: Self.withoutProc) { agent in
          try await agent.expectFirstAttempt(joins: "first")
          let members = try await program.run(["members", "--data-dir", "data"], under: Self.withoutProc)
          #expect(members.output.contains("\n\(ProcessInfo.processInfo.hostName) "))
          #expect(members.output.contains("\nfirst "))
          try await agent.stop()
        }
        try await first.stop()
      }
    }

    @Test("With a read-only data folder, commands can read the state of its agent, but not change it")
    func readOnlyDataFolder() async throws {
      try await Program.with { program in
        let (folder, otherFolder) = ("\(program.folder)/one", "\(program.folder)/other")
        for path in [folder, otherFolder] {
          try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        }
        let readOnly = Program.isolated(
          "--mount", script: "mount --bind '\(folder)' '\(folder)'\nmount -o remount,bind,ro '\(folder)'")
        try await program.withAgent(["--data-dir", folder, "--node-name", "node-1"], under: readOnly) { agent in
          let warning = try await agent.waitForLine(containing: "cannot create dkron.sock")
          #expect(warning.contains("'\(folder)' is on a read-only file system; mount a writable volume"))
          try await agent.waitForLine(containing: "HTTP server started")
          for command in ["health", "members", "join-status"] {
            let result = try await program.run([command, "--data-dir", folder], under: readOnly)
            #expect(result.status == .code(0), "\(result.errors)")
            #expect(result.output.contains("node-1"))
          }
          let refused = try await program.run(["force-leave", "x", "--data-dir", folder], under: readOnly)
          #expect(refused.status == .code(69))
          #expect(refused.errors.contains("the agent cannot create its socket in data-dir"))
          let other = try await program.run("health", "--data-dir", otherFolder)
          #expect(other.status == .code(69))
          #expect(other.errors.contains("no agent answers at \(otherFolder)/dkron.sock"))
          try await agent.stop()
        }
      }
    }
  }
}
