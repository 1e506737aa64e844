import JoinMembership
import JoinPrimitives
import JoinTestKit

extension FakeDkronServer {
  /// Runs a sidecar beside a Serf agent with the tags of the server `one`. It leads `two`, and the dead `gone`.
  static func withSidecar(_ body: (FakeDkronServer, Program, ChildProcess, _ flags: [String]) async throws -> Void)
    async throws
  {
    try await run { rpc in
      let voters = ["one", "two", "gone"].map { Voter(name: $0, address: "10.0.0.1:6868", isLeader: $0 == "one") }
      rpc.state.change { $0.body = Self.body(of: voters) }
      let tags = ["role=dkron", "server=true", "region=eu", "expect=3", "rpc_addr=127.0.0.1:\(rpc.port)"]
      let servers = try [("one", IPAddress.own(2)), ("two", .own(3))].map { name, address in
        try SerfAgent(name, at: address, port: FreePort.find(), profile: "wan", options: tags.map { "-tag=\($0)" })
      }
      let flags = [
        "--membership", "sidecar", "--profile", "wan", "--sidecar-addr", "\(servers[0].seed.endpoint)", "--retry-join",
        "\(servers[1].seed.endpoint)", "--enable-prometheus",
      ]
      try await SerfAgent.run(servers) { _ in
        try await Program.withAgent(flags) { program, agent in
          try await eventually("the votes", within: Program.convergence, seen: { agent.errors }) {
            try await program.ask("join-status").output.contains(
              "\nDkron in 'eu': leader one, 3 votes (one, two; dead: gone)\n")
          }
          try await body(rpc, program, agent, flags)
        }
      }
    }
  }
}
