import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Dkron's leader and votes", .needsSerf, .needs("curl"))
  struct Votes {
    @Test("doctor reports a voter that keeps listing other voters than its leader")
    func merge() async throws {
      try await FakeDkronServer.run { first in
        try await FakeDkronServer.run { second in
          let sides = [(first, ["one", "two"], IPAddress.own(2)), (second, ["two", "three", "four"], .own(3))]
          let servers = try sides.map { rpc, names, address in
            let voters = names.map { Voter(name: $0, address: "10.0.0.1:6868", isLeader: $0 == "one") }
            rpc.state.change { $0.body = FakeDkronServer.body(of: voters) }
            let tags = ["role=dkron", "server=true", "region=eu", "expect=3", "rpc_addr=127.0.0.1:\(rpc.port)"]
            return try SerfAgent(
              names[0], at: address, port: FreePort.find(), profile: "wan", options: tags.map { "-tag=\($0)" })
          }
          let flags = [
            "--membership", "sidecar", "--profile", "wan", "--sidecar-addr", "\(servers[0].seed.endpoint)",
            "--retry-join", "\(servers[1].seed.endpoint)",
          ]
          try await SerfAgent.run(servers) { _ in
            try await Program.withAgent(flags) { program, agent in
              try await eventually("the problem", within: Program.convergence, seen: { agent.errors }) {
                agent.errors.contains("problem began kind=different_voters")
              }
              let doctor = try await program.run(["doctor", "--json", "--data-dir", "without-agent"] + flags)
              #expect(doctor.status == .code(1) && doctor.output.contains("two: it lists other voters"))
            }
          }
        }
      }
    }

    @Test("A server's sidecar reports mixed versions, and that its single server has stopped leading")
    func singleServer() async throws {
      try await FakeDkronServer.run { rpc in
        @Sendable func mark(_ isLeader: Bool) {
          let voter = Voter(name: "one", address: "127.0.0.1:\(rpc.port)", isLeader: isLeader)
          rpc.state.change { $0.body = FakeDkronServer.body(of: [voter]) }
        }
        mark(true)
        let common = ["role=dkron", "region=eu", "rpc_addr=127.0.0.1:\(rpc.port)"]
        let nodes = [
          ("one", IPAddress.own(2), ["server=true", "expect=1", "version=4.1.2"]), ("old", .own(3), ["version=3.2.1"]),
        ]
        let agents = try nodes.map { name, address, tags in
          try SerfAgent(
            name, at: address, port: FreePort.find(), profile: "wan", options: (common + tags).map { "-tag=\($0)" })
        }
        let flags = [
          "--membership", "sidecar", "--profile", "wan", "--sidecar-addr", "\(agents[0].seed.endpoint)",
          "--retry-join", "\(agents[1].seed.endpoint)",
        ]
        try await SerfAgent.run(agents) { _ in
          try await Program.withAgent(flags) { program, agent in
            try await eventually("the versions", within: Program.convergence, seen: { agent.errors }) {
              let text = try await program.ask("join-status").output
              return text.contains("leader one") && text.contains("  - old: Dkron 3.2.1\n  - one: Dkron 4.1.2\n")
            }
            mark(false)
            try await eventually("the finding", within: Program.convergence, seen: { agent.errors }) {
              try await program.ask("join-status").output.contains("one: it is the only voter, but has stopped leading")
            }
            #expect(try await program.ask("doctor").output.contains("has no leader, so no job runs"))
          }
        }
      }
    }

    @Test("The status, the metrics and doctor show what the servers say, or that they say nothing")
    func everywhere() async throws {
      try await FakeDkronServer.withSidecar { rpc, program, agent, flags in
        let metrics = try await runTool(
          "curl", ["-s", "--unix-socket", "\(program.folder)/data/dkron.sock", "http://localhost/metrics"])
        for sample in [#"leaders{group="eu"} 1"#, #"is_leader{group="eu"} 1"#, #"votes{group="eu",state="alive"} 2"#] {
          #expect(metrics.contains("\ndkron_\(sample)\n"))
        }
        // Beside the agent, doctor would wait with this problem until the agent has it.
        let doctor = ["doctor", "--data-dir", "without-agent"] + flags
        let dead = try await program.run(doctor)
        #expect(
          dead.status == .code(1) && dead.output.contains("problem: Dkron in 'eu' has a dead server with a vote (gone)")
        )

        let voters = ["one", "gone", "lost"].map { Voter(name: $0, address: "10.0.0.1:6868", isLeader: false) }
        rpc.state.change { $0.body = FakeDkronServer.body(of: voters) }
        try await eventually("the problem", within: Program.convergence) {
          agent.errors.contains("problem began kind=no_leader")
        }

        rpc.state.change { $0.status = 16 }
        let unknown = try await program.run(doctor)
        #expect(unknown.status == .code(0) && unknown.output.contains("Not checked: the votes"))
      }
    }
  }
}
