import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite(
    "A mount that never answers", .needsNetworkNamespaces,
    .skipped(because: access("/dev/fuse", W_OK) == 0 ? nil : "cannot use /dev/fuse; load the module fuse"))
  struct DeadMounts {
    /// Mounts a file system at `mount` whose server reads no request.
    private static let wrapper = Program.isolated(
      "--mount",
      script: "mkdir mount; exec 7<>/dev/fuse; mount -i -t fuse -o fd=7,rootmode=40000,user_id=0,group_id=0 dead mount")

    @Test("The timeout ends the start of a program there, and other programs run meanwhile")
    func start() async throws {
      try await Program.with { program in
        let entries = ["provider=exec command=./mount/list timeout=1s", "exec=echo 10.0.0.1"]
        try await program.start(["discover", "exec=sleep 600"] + entries, under: Self.wrapper) { command in
          try await command.waitForLine(containing: "10.0.0.1")
          try await command.waitForLine(containing: "timed out after 1s")
          try await eventually("only sleep runs") {
            // `cat` fails if a thread ends meanwhile.
            let children = try? await runTool("sh", ["-c", "cat /proc/\(command.id)/task/*/children"])
            return children?.split(separator: " ").count == 1
          }
        }
      }
    }

    @Test("A file there is read again after a new mount, however many reads still hang", arguments: [0, 100])
    func remount(otherCount: Int) async throws {
      let seed = try LoopbackListener()
      try await Program.with { program in
        // On a slow machine, the last file needs longer than a second to get its turn.
        let files = (0..<otherCount).map { "\($0) timeout=1s" } + ["hosts timeout=5s"]
        let flags =
          files.flatMap { ["--retry-join", "provider=file file=./mount/\($0)"] } + ["--retry-interval", "1s"]
        try await program.withAgent(flags, under: Self.wrapper) { agent in
          try await agent.waitForLine(containing: "join failed attempt=2 ")
          let mount = "\(program.folder)/mount"
          let script = "umount -lc \(mount); mount -t tmpfs new \(mount); echo 127.0.0.1:\(seed.port) >\(mount)/hosts"
          try await runTool("nsenter", ["--mount", "--target", "\(agent.id)", "sh", "-ec", script])
          try await agent.waitForLine(containing: " peers=stub-127.0.0.1:\(seed.port)@")
          try await agent.stop()
        }
      }
    }

    @Test("Hundreds of files that hang there take no further threads, and hold up no file elsewhere")
    func threads() async throws {
      let seed = try LoopbackListener()
      try await Program.with { program in
        let files = (1...500).map { "./mount/\($0) timeout=2s" } + ["./late"]
        let flags = files.flatMap { ["--retry-join", "provider=file file=\($0)"] }
        try await program.withAgent(flags + ["--retry-interval", "1s"], under: Self.wrapper) { agent in
          try await agent.waitForLine(containing: "join failed attempt=2 ")
          #expect(try ResourceUsage(of: agent.id).threads < 32 + 2 * sysconf(Int32(_SC_NPROCESSORS_ONLN)))
          try program.write("127.0.0.1:\(seed.port)", to: "late")
          try await agent.waitForLine(containing: " peers=stub-127.0.0.1:\(seed.port)@")
          try await agent.stop()
        }
      }
    }
  }
}
