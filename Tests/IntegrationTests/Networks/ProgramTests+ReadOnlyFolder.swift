import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A read-only data folder", .needsNetworkNamespaces)
  struct ReadOnlyFolder {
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
          try await program.waitForCommands(to: agent, in: folder, under: readOnly)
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
