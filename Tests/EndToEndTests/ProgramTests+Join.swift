import Glibc
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Manual join")
  struct Join {
    @Test("dkron join reports the result of each entry, and fails if it joined no member")
    func results() async throws {
      let seed = try LoopbackListener()
      let closed = try FreePort.find()
      try await Program.with { program in
        try await program.withAgent { agent in
          try await program.waitForCommands(to: agent)
          let result = try await program.ask("join", "127.0.0.1:\(seed.port)", "\(ownAddress):\(closed)")
          #expect(result.status == .code(0))
          let lines = result.output.split(separator: "\n")
          #expect(lines.count == 2)
          #expect(lines.first?.hasPrefix("127.0.0.1:\(seed.port): joined stub-127.0.0.1:\(seed.port)") == true)
          #expect(lines.last == "\(ownAddress):\(closed): join failed | seeds: 1 refused (\(ownAddress):\(closed))")
          try await agent.waitForLine(containing: "manual join entry=127.0.0.1:\(seed.port) result=\"joined")

          let refused = try await program.ask("join", "--json", "\(ownAddress):\(closed)")
          #expect(refused.status == .code(1))
          #expect(refused.output.contains(#""joined":[]"#))
          try await agent.stop()
        }
      }
    }

    @Test("The agent looks up a cloud query with its own credentials, and dkron join reports problems with it")
    func cloudQuery() async throws {
      let seed = try LoopbackListener()
      let isUp = AwaitableValue(false)
      try await withFakeHTTPServer(answering: { _ in
        isUp.current ? FakeEC2.page("127.0.0.1") : .text(403, "no")
      }) { cloud in
        try await Program.withAgent(
          ["--join-port", "\(seed.port)"], variables: FakeEC2.variables(cloud)
        ) { program, agent in
          try await program.waitForCommands(to: agent)
          let failed = try await program.ask("join", FakeEC2.entry)
          #expect(failed.status == .code(69))
          #expect(failed.output.contains("join failed | failed: "))
          isUp.change { $0 = true }
          let joined = try await program.ask("join", FakeEC2.entry)
          #expect(joined.status == .code(0), "\(joined.output)")
          #expect(joined.output.contains("joined stub-127.0.0.1:\(seed.port)"))
          let secret = try await program.ask(
            "join", "\(FakeEC2.entry) secret_access_key=canary-1 access_key_id=a")
          #expect(secret.status == .code(0))
          #expect(secret.errors.contains("every user of this machine can read secrets"))
          let missing = try await program.ask(
            "join", "\(FakeEC2.entry) secret_access_key=@env:NOWHERE access_key_id=a")
          #expect(missing.status == .code(78))
          #expect(missing.errors.contains("NOWHERE"))
          try await agent.stop()
          #expect(!(agent.errors + secret.output + secret.errors).contains("canary"))
        }
      }
    }

    @Test("After a manual join, an agent that gave up tries its configured entries again")
    func afterGivingUp() async throws {
      let (closed, otherClosed) = (try FreePort.find(), try FreePort.find())
      try await Program.withAgent([
        "--retry-join", "\(ownAddress):\(closed)", "--retry-max", "1", "--retry-exhausted", "standalone",
      ]) { program, agent in
        try await agent.waitForLine(containing: "run 'dkron reload --data-dir \(program.folder)/data'")
        let exhausted = try await program.ask("join-status")
        #expect(exhausted.status == .code(2))
        let result = try await program.ask("join", "\(ownAddress):\(otherClosed)")
        #expect(result.status == .code(1))
        try await eventually("the configured entry is tried again", seen: { agent.errors }) {
          agent.errors.split(separator: "\n").count { $0.contains(" gave up ") } == 2
        }
        try await agent.stop()
      }
    }

    @Test("The limit of 256 entries also holds for one argument with commas")
    func entryLimit() async throws {
      try await Program.withAgent { program, agent in
        try await program.waitForCommands(to: agent)
        let result = try await program.ask("join", (1...257).map { "\(ownAddress):\($0)" }.joined(separator: ","))
        #expect(result.status == .code(78) && result.errors.contains("invalid number of entries"), "\(result)")
      }
    }

    @Test("An agent stops without waiting for a manual join")
    func stopWhileJoining() async throws {
      try await withFakeHTTPServer(answering: { _ in .silence }) { cloud in
        try await Program.withAgent(variables: FakeEC2.variables(cloud)) { program, agent in
          try await program.waitForCommands(to: agent)
          async let result = program.ask("join", FakeEC2.entry)
          _ = try await withDeadline(for: "a request") { try await cloud.waitForRequests(count: 1) }
          let start = ContinuousClock().now
          try await agent.stop()
          // The join can take a minute.
          #expect(start.duration(to: ContinuousClock().now) < .seconds(30))
          let status = try await result.status
          #expect(status != .code(0))
        }
      }
    }
  }
}
