import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("ok-to-stop", .needsSerf)
  struct OkToStop {
    @Test("A voter that stops answering counts as dead at once, although gossip lists it as alive")
    func server() async throws {
      try await FakeDkronServer.run { first in
        try await FakeDkronServer.run { last in
          let voters = ["one", "two", "three"].map { Voter(name: $0, address: "10.0.0.1:6868", isLeader: $0 == "one") }
          for rpc in [first, last] { rpc.state.change { $0.body = FakeDkronServer.body(of: voters) } }
          let servers = try [("one", first, IPAddress.own(2)), ("two", first, .own(3)), ("three", last, .own(4))].map {
            let tags = ["role=dkron", "server=true", "region=eu", "expect=3", "rpc_addr=127.0.0.1:\($1.port)"]
            return try SerfAgent($0, at: $2, profile: "wan", options: tags.map { "-tag=\($0)" })
          }
          let seeds = servers.map { "\($0.seed.endpoint)" }
          try await SerfAgent.run(servers) { _ in
            try await withSidecar(at: seeds[0], flags: ["--retry-join", seeds.joined(separator: ",")]) { program in
              let healthy = try await program.ask("ok-to-stop", "--wait", "3m")
              #expect(healthy.status == .code(0) && healthy.output.hasSuffix("\(Self.safe)\n"), "\(healthy)")

              last.state.change { $0.status = 14 }
              let weakened = try await program.ask("ok-to-stop")
              #expect(weakened.status == .code(1) && weakened.output.contains("waiting for three"), "\(weakened)")
              try await program.start(["ok-to-stop", "--data-dir", "data", "--wait", "3m"]) { command in
                try await eventually("the reason") { command.output.contains("waiting for three") }
                last.state.change { $0.status = 0 }
                try await command.expectExit(.code(0))
              }

              for rpc in [first, last] { rpc.state.change { $0.status = 16 } }
              let unknown = try await program.ask("ok-to-stop")
              #expect(unknown.status == .code(69) && unknown.errors.contains("votes not checked"), "\(unknown)")
            }
          }
        }
      }
    }

    private static let safe = "ok to stop: 2 of 3 voters would remain"

    @Test(
      "A worker may always stop, and another program has no votes to read",
      arguments: [("role=dkron", 0), ("role=web", 69)] as [(String, Int32)])
    func withoutVote(role: String, code: Int32) async throws {
      let serf = try SerfAgent("one", options: ["-tag=\(role)", "-tag=rpc_addr=127.0.0.1:1"])
      try await serf.run { _ in
        try await withSidecar(at: "\(serf.seed.endpoint)") { program in
          // Waiting cannot help beside another program, so the command must end before the test's own limit.
          let result = try await program.ask("ok-to-stop", "--wait", "24h")
          #expect(result.status == .code(code), "\(result)")
        }
      }
    }

    private func withSidecar(at address: String, flags: [String] = [], _ body: (Program) async throws -> Void)
      async throws
    {
      let flags = ["--membership", "sidecar", "--profile", "wan", "--sidecar-addr", address] + flags
      try await Program.withAgent(flags) { program, agent in
        try await program.waitForCommands(to: agent)
        try await body(program)
      }
    }
  }
}
