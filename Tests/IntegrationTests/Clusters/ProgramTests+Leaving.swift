import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Leaving the cluster", .needsSerf)
  struct Leaving {
    /// Runs an agent until it has joined a Serf agent, then ends it with `end`. Returns what the agent logged after it
    /// began to stop.
    private func logOfStop(
      _ flags: String..., joined serf: SerfAgent, _ end: @Sendable (ChildProcess) async throws -> Void
    ) async throws -> String {
      try await Program.with { program in
        let joining = ["--retry-interval", "1s", "--rejoin-interval", "1s", "--retry-join", "\(serf.seed.endpoint)"]
        return try await DriverUnderTest.gossip.withAgent(of: program, joining + flags) { agent in
          try await serf.waitFor("me", "alive")
          try await agent.waitForLine(containing: "attempt=1 elapsed=")
          try await end(agent)
          return agent.errors.components(separatedBy: "agent stopping\n").last ?? ""
        }
      }
    }

    @Test("An agent that stops leaves the cluster and does not join again")
    func leaves() async throws {
      let serf = try SerfAgent("serf")
      try await serf.run { _ in
        let log = try await logOfStop("--profile", "local", joined: serf) { try await $0.stop() }
        #expect(!log.contains("joined") && !log.contains("attempt"), "\(log)")
        try await serf.waitFor("me", "left")
      }
    }

    @Test("dkron leave ends after the agent, and another agent can then use the data-dir at once")
    func command() async throws {
      let serf = try SerfAgent("serf")
      try await serf.run { _ in
        let flags = ["--profile", "local", "--retry-join", "\(serf.seed.endpoint)"]
        try await Program.with { program in
          for _ in 1...2 {
            try await DriverUnderTest.gossip.withAgent(of: program, flags) { agent in
              try await serf.waitFor("me", "alive")
              let result = try await program.ask("leave")
              #expect(result.status == .code(0) && result.output == "The agent has left the cluster and stopped.\n")
              try await agent.expectExit(.code(0))
            }
            try await serf.waitFor("me", "left")
          }
          #expect(try await program.ask("leave").errors.contains("no agent answers"))
        }
      }
    }

    @Test("If no member answers, the agent stops after --leave-timeout and does not look for other seeds")
    func timeout() async throws {
      let serf = try SerfAgent("serf")
      try await serf.run { process in
        let log = try await logOfStop("--leave-timeout", "1s", joined: serf) { agent in
          process.send(SIGSTOP)
          try await agent.stop()
        }
        #expect(log.contains("leave timed out timeout=1s"))
        #expect(!log.contains("attempt"), "\(log)")
      }
    }

    @Test("If the leave times out, dkron leave says so, and a second one does not end the agent early")
    func commands() async throws {
      let serf = try SerfAgent("serf")
      try await serf.run { process in
        try await Program.with { program in
          let flags = ["--leave-timeout", "1s", "--retry-join", "\(serf.seed.endpoint)"]
          try await DriverUnderTest.gossip.withAgent(of: program, flags) { agent in
            try await serf.waitFor("me", "alive")
            process.send(SIGSTOP)
            async let first = program.ask("leave")
            try await agent.waitForLine(containing: "agent stopping")
            // On a slow machine, the agent may already have ended.
            _ = try await program.ask("leave")
            let result = try await first
            #expect(result.status == .code(69) && result.errors.contains("the leave timed out"), "\(result)")
            try await agent.expectExit(.code(0))
          }
        }
      }
    }

    @Test("A second signal ends an agent that is still leaving")
    func secondSignal() async throws {
      let serf = try SerfAgent("serf")
      try await serf.run { process in
        _ = try await logOfStop("--leave-timeout", "10m", joined: serf) { agent in
          process.send(SIGSTOP)
          agent.send(SIGTERM)
          try await agent.waitForLine(containing: "member leaving")
          agent.send(SIGINT)
          try await agent.expectExit(.signal(SIGINT))
        }
      }
    }
  }
}
