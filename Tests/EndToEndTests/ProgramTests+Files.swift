import Glibc
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A file that blocks its reader, such as an unused named pipe, delays only what needs it")
  struct Files {
    private static let entry = "provider=digitalocean region=ams3 tag_name=dkron"

    /// Runs `body` with the path of a named pipe that has no writer.
    private func withPipe(_ body: (Program, String) async throws -> Void) async throws {
      try await Program.with { program in
        let path = "\(program.folder)/fifo"
        try #require(mkfifo(path, 0o600) == 0)
        try await body(program, path)
      }
    }

    @Test("validate warns about each of a hundred references to the file, but waits for the file only once")
    func validate() async throws {
      try await withPipe { program, pipe in
        let entries = String(repeating: "  - \(Self.entry) api_token=@file:\(pipe)\n", count: 100)
        let file = try program.write("retry-join:\n\(entries)", to: "dkron.yml")
        let result = try await program.run("validate", "--config", file)
        #expect(result.status == .code(0))
        #expect(result.errors.split(separator: "\n").count { $0.contains("\(pipe) could not be read in time") } == 100)
      }
    }

    @Test("validate does not wait for each of a hundred such files")
    func manyPipes() async throws {
      try await Program.with { program in
        for number in 1...100 { try #require(mkfifo("\(program.folder)/\(number)", 0o600) == 0) }
        let entries = (1...100).map { "  - \(Self.entry) api_token=@file:\(program.folder)/\($0)\n" }
        let file = try program.write("retry-join:\n\(entries.joined())", to: "dkron.yml")
        let result = try await program.run("validate", "--config", file)
        #expect(result.errors.split(separator: "\n").count { $0.contains("could not be read in time") } == 100)
      }
    }

    @Test("discover gives up on the file after the time limit of files, or of the entry if that is shorter")
    func discover() async throws {
      try await withPipe { program, pipe in
        let reference = try await program.run("discover", "\(Self.entry) api_token=@file:\(pipe) timeout=1s")
        #expect(reference.status == .code(78))
        #expect(reference.errors.contains("api_token: the file \(pipe) could not be read in time"))
        let credentials = try await program.run(
          "discover", "\(FakeEC2.entry) region=eu-west-1 timeout=1s",
          variables: ["AWS_SHARED_CREDENTIALS_FILE": pipe])
        #expect(credentials.status == .code(69))
        #expect(credentials.errors.contains("timed out after 1s while waiting for the file \(pipe)"))
        let list = try await program.run("discover", "provider=file file=\(pipe) timeout=10m")
        #expect(list.status == .code(69))
        #expect(list.errors.contains("the file \(pipe) could not be read in time"))
      }
    }

    @Test("An agent joins as soon as an ordinary file has replaced the file")
    func replaced() async throws {
      let seed = try LoopbackListener()
      try await withPipe { program, pipe in
        let flags = ["--retry-join", "provider=file file=\(pipe) timeout=1s", "--retry-interval", "1s"]
        try await program.withAgent(flags) { agent in
          try await agent.waitForLine(containing: "join failed attempt=1 ")
          try #require(rename(try program.write("127.0.0.1:\(seed.port)", to: "new"), pipe) == 0)
          try await agent.waitForLine(containing: " peers=stub-127.0.0.1:\(seed.port)@")
        }
      }
    }

    @Test(
      "An agent joins through another entry, and stops while the lookup still waits for the file",
      arguments: [false, true])
    func agent(isReference: Bool) async throws {
      let seed = try LoopbackListener()
      try await withPipe { program, pipe in
        // Either the entry refers to the pipe, or the provider expects its credentials there.
        let entry = isReference ? "\(Self.entry) api_token=@file:\(pipe)" : "\(FakeEC2.entry) region=eu-west-1"
        try await program.withAgent(
          ["--retry-join", "\(entry) timeout=10m", "--retry-join", "127.0.0.1:\(seed.port)"],
          variables: ["AWS_SHARED_CREDENTIALS_FILE": pipe]
        ) { agent in
          try await agent.waitForLine(containing: " peers=stub-127.0.0.1:\(seed.port)@")
          try await agent.stop()
        }
      }
    }
  }
}
