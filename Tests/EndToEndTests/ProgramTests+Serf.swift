import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("An agent that joins through a Serf agent", .needsSerf)
  struct Serf {
    @Test("If the Serf agent requires another password, the agent keeps running and names the option to set")
    func wrongPassword() async throws {
      let serf = try SerfAgent("a", key: "right")
      try await serf.run { _ in
        try await Program.withAgent(
          [
            "--membership", "serf", "--serf-rpc-addr", "\(serf.rpcAddress)", "--serf-rpc-auth", "@env:KEY",
            "--retry-join", "192.0.2.1",
          ], variables: ["KEY": "canary-1"]
        ) { program, agent in
          let line = try await agent.waitForLine(containing: "refuses the key that was given")
          #expect(line.contains("--serf-rpc-auth"))
          #expect(line.contains("\(serf.rpcAddress)"))
          let members = try await program.ask("members")
          #expect(members.status == .code(69))
          #expect(members.errors.contains("refuses the key"))
          try await agent.stop()
          #expect(!agent.errors.contains("canary"))
          #expect(!agent.errors.contains("disconnected"))
        }
        #expect(try await serf.members()["a"]?.status == "alive")
      }
    }

    @Test("Without a Serf agent, the agent says to start one, and does not dial seeds that have no port")
    func noSerfAgent() async throws {
      let closed = try FreePort.find()
      try await Program.withAgent([
        "--membership", "serf", "--serf-rpc-addr", "\(ownAddress):\(closed)", "--retry-join", "192.0.2.1",
        "--retry-interval", "1s", "--retry-max", "1",
      ]) { _, agent in
        let line = try await agent.waitForLine(containing: "cannot be reached: connection refused")
        #expect(line.contains("start it, or name its RPC address with --serf-rpc-addr"))
        try await agent.expectExit(.code(1))
      }
    }

    @Test("An agent that stops leaves its Serf agent in the cluster, and says so")
    func stop() async throws {
      let (a, b) = (try SerfAgent("a"), try SerfAgent("b"))
      try await SerfAgent.run([a, b]) { _ in
        try await Program.withAgent([
          "--membership", "serf", "--serf-rpc-addr", "\(a.rpcAddress)", "--retry-join", "\(b.seed.endpoint)",
        ]) { program, agent in
          try await agent.waitForJoin()
          let members = try await program.ask("members")
          #expect(members.output.split(separator: "\n").count == 3, "a header and two members")
          try await agent.stop()
          #expect(agent.errors.contains("its node stays in the cluster"))
          #expect(!agent.errors.contains("left"))
        }
        #expect(try await a.members()["a"]?.status == "alive")
      }
    }

    @Test("When its Serf agent has ended, join-status shows the members that were last known")
    func serfAgentEnds() async throws {
      let (a, b) = (try SerfAgent("a"), try SerfAgent("b"))
      try await SerfAgent.run([a, b]) { processes in
        try await Program.withAgent([
          "--membership", "serf", "--serf-rpc-addr", "\(a.rpcAddress)", "--retry-join", "\(b.seed.endpoint)",
        ]) { program, agent in
          try await agent.waitForJoin()
          try await eventually("b is listed", seen: { agent.errors }) {
            try await program.ask("join-status").output.contains("1 other live member")
          }
          processes[0].send(SIGKILL)
          try await agent.waitForLine(containing: "the connection to the Serf agent at \(a.rpcAddress) ended")
          let status = try await program.ask("join-status")
          #expect(status.status == .code(0))
          #expect(status.output.contains("1 other live member (last known), membership serf"))
          #expect(status.output.contains("Serf agent at \(a.rpcAddress)"))
          try await agent.stop()
        }
      }
    }
  }
}
