import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A sidecar beside a Serf agent, and the earlier events of a cluster", .needsSerf)
  struct EarlierEvents {
    /// Runs a new Serf agent with a handler, and an old one that has had the event `earlier`.
    private func withAgents(
      _ body: (_ new: SerfAgent, _ old: SerfAgent, _ handler: ChildProcess, _ flags: [String]) async throws -> Void
    ) async throws {
      let options = ["-log-level=debug", "-event-handler=user=echo got $SERF_USER_EVENT"]
      let new = try SerfAgent("new", key: "secret", options: options)
      let old = try SerfAgent("old")
      try await SerfAgent.run([new, old]) { processes in
        _ = try await old.command("event", "-coalesce=false", "earlier")
        let addresses = ["--sidecar-addr", "\(new.seed.endpoint)", "--retry-join", "\(old.seed.endpoint)"]
        try await body(new, old, processes[0], ["--membership", "sidecar"] + addresses)
      }
    }

    @Test("The handler runs only for later events, unless the user accepts the replay", arguments: [false, true])
    func handler(replays: Bool) async throws {
      try await withAgents { new, old, handler, flags in
        let access = ["--serf-rpc-addr", "\(new.rpcAddress)", "--serf-rpc-auth", "secret"]
        try await Program.withAgent(flags + access + (replays ? ["--sidecar-replay-events"] : [])) { _, sidecar in
          try await sidecar.waitForLine(containing: " peers=")
          _ = try await old.command("event", "-coalesce=false", "later")
          // Serf runs its handlers one after the other.
          try await handler.waitForLine(containing: "got later", within: Program.convergence)
          #expect((handler.output + handler.errors).contains("got earlier") == replays)
        }
      }
    }

    @Test("A seed that has ignored the event does not hide it")
    func ignoredBySeed() async throws {
      try await withAgents { new, old, _, _ in
        let seed = try SerfAgent("seed")
        try await seed.run { _ in
          _ = try await seed.command("join", "\(old.seed.endpoint)")
          let flags = [
            "--membership", "sidecar", "--sidecar-addr", "\(new.seed.endpoint)", "--retry-join",
            "\(seed.seed.endpoint)", "--serf-rpc-addr", "\(new.rpcAddress)",
          ]
          _ = try await Program.withAgent(flags) { try await $1.waitForLine(containing: "earlier events") }
        }
      }
    }

    @Test("Without access to its own RPC, the agent is held back, and doctor says why", arguments: [false, true])
    func heldBack(isOtherAgent: Bool) async throws {
      try await withAgents { new, old, _, flags in
        let access = ["--serf-rpc-addr", "\((isOtherAgent ? old : new).rpcAddress)"]
        try await Program.withAgent(flags + access) { program, sidecar in
          let cause = isOtherAgent ? "the API belongs to 'old', not to 'new'" : "requires a key"
          try await sidecar.waitForLine(containing: cause)
          let doctor = try await program.ask("doctor", "--json")
          #expect(doctor.status == .code(1) && doctor.output.contains("sidecar-replay-events"), "\(doctor)")
          #expect(try await old.members().count == 1)
        }
      }
    }
  }
}
