import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("An agent whose log nobody reads")
  struct UnreadLog {
    /// Returns a wrapper that connects the standard error of the program to a pipe.
    private static func logging(to pipe: NamedPipe) -> [String] {
      ["sh", "-c", #"exec "$@" 2>"$0""#, pipe.path]
    }

    @Test(
      "The agent stays a member, answers commands and leaves, and later logs how many lines it dropped", .slow,
      .needsSerf)
    func staysMember() async throws {
      let (pipe, closed) = (try NamedPipe(), try FreePort.find())
      let serf = try SerfAgent("serf")
      try pipe.fill()
      try await serf.run { _ in
        try await Program.with { program in
          let flags = ["--profile", "local", "--log-level", "trace", "--retry-join", "\(serf.seed.endpoint)"]
          try await DriverUnderTest.gossip.withAgent(of: program, flags, under: Self.logging(to: pipe)) { agent in
            try await serf.waitFor("me", "alive")
            // The agent logs the result of each entry. These are more lines than its buffer can hold.
            let entries = [String](repeating: "127.100.100.100:\(closed)", count: 256)
            for _ in 0..<18 {
              let result = try await program.run(["join", "--data-dir", "data"] + entries)
              #expect(result.status == .code(1), "\(result.errors)")
            }
            #expect(try await serf.members()["me"]?.status == "alive")
            #expect(try await program.ask("health").status == .code(0))
            #expect(try await program.ask("members").output.contains("\(serf.seed.endpoint)"))

            try await eventually("the number of dropped lines") { pipe.read().contains("log lines dropped") }
            try pipe.fill()
            agent.send(SIGTERM)
            try await agent.expectExit(.code(0))
            try await serf.waitFor("me", "left")
          }
        }
      }
    }

    static let exits: [(flags: [String], code: Int32)] = [
      (["--retry-join", "127.0.0.1:1", "--retry-max", "1"], 1),
      (["--retry-join", "127.0.0.1:1", "--retry-max", "1", "--log-format", "json"], 1),
      (["--no-such-flag"], 64),
      (["--retry-interval", "soon"], 78),
    ]

    @Test("An agent that cannot continue exits even if it cannot write its error", arguments: exits)
    func exitsWithUnreadError(_ flags: [String], code: Int32) async throws {
      let pipe = try NamedPipe()
      try pipe.fill()
      try await Program.with { program in
        try await program.withAgent(flags, under: Self.logging(to: pipe)) { try await $0.expectExit(.code(code)) }
      }
    }

    @Test("If the log is read, it is complete when the agent exits with an error", arguments: ["text", "json"])
    func completeLog(format: String) async throws {
      try await Program.withAgent([
        "--retry-join", "127.0.0.1:1", "--retry-max", "1", "--log-format", format,
      ]) { _, agent in
        try await agent.expectExit(.code(1))
        #expect(agent.errors.contains("gave up after 1 failed attempt"))
        #expect(agent.errors.hasSuffix("\n"))
      }
    }
  }
}
