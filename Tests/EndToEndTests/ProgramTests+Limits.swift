import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Limits for joining")
  struct Limits {
    @Test(
      "After the number of failed attempts in --retry-max, the agent logs the result of each entry and exits with 1",
      arguments: [1, 3])
    func maximum(_ limit: Int) async throws {
      let closed = try FreePort.find()
      try await Program.withAgent([
        "--retry-join", "\(ownAddress):\(closed)", "--retry-interval", "1s", "--retry-max", "\(limit)",
      ]) { _, agent in
        try await agent.expectExit(.code(1))
        let log = agent.errors
        #expect((1...20).count { log.contains("join failed attempt=\($0) ") } == limit)
        let attempts = limit == 1 ? "1 failed attempt" : "\(limit) failed attempts"
        #expect(log.contains("gave up after \(attempts)"))
        #expect(log.contains("\(ownAddress):\(closed): connection refused"))
        #expect(log.contains("next_attempt=none"))
      }
    }

    @Test("With --retry-max 0, the number of attempts has no limit")
    func noMaximum() async throws {
      let closed = try FreePort.find()
      try await Program.withAgent([
        "--retry-join", "\(ownAddress):\(closed)", "--retry-interval", "1s", "--retry-max", "0",
      ]) { program, agent in
        try await agent.waitForLine(containing: "join failed attempt=4 ")
        #expect(agent.status == nil)
        let status = try await program.ask("join-status")
        #expect(status.status == .code(1), "still trying")
        #expect(status.output.contains(" \(ownAddress):\(closed): connection refused"))
        try await agent.stop()
      }
    }

    @Test("After the time in --retry-deadline, the agent exits with 1")
    func deadline() async throws {
      let closed = try FreePort.find()
      try await Program.withAgent([
        "--retry-join", "\(ownAddress):\(closed)", "--retry-deadline", "2s",
      ]) { _, agent in
        try await agent.expectExit(.code(1))
        #expect(agent.errors.contains("gave up after"))
      }
    }

    @Test(
      "With --retry-exhausted, the agent keeps running after the last attempt, and join-status shows its phase",
      arguments: [
        ("continue", "attempts go on at ten times the interval", "exhausted"),
        ("standalone", "to try again, run 'dkron reload", "standalone"),
      ])
    func exhausted(policy: String, message: String, phase: String) async throws {
      let closed = try FreePort.find()
      try await Program.withAgent([
        "--retry-join", "\(ownAddress):\(closed)", "--retry-max", "1", "--retry-exhausted", policy,
      ]) { program, agent in
        try await agent.waitForLine(containing: message)
        let status = try await program.ask("join-status")
        #expect(status.status == .code(2), "gave up")
        #expect(status.output.hasPrefix("me: \(phase), gave up after attempt 1, "))
        try await agent.stop()
      }
    }
  }
}
