import Foundation
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Faults that only a test of the agent shows")
  struct OwnTests {
    @Test("An advertise-addr that was copied from the seed is a problem of the copy", .needsNetworkNamespaces)
    func copiedAddress() async throws {
      try await NetworkNamespaces.with("first", "copy") { network in
        let address = "\(network["first"].address)"
        let flags = ["--profile", "wan", "--advertise-addr", address, "--retry-join", address]
        try await GossipAgent.run(on: network["first"], flags) { first in
          try await GossipAgent.run(on: network["copy"], flags) { copy in
            try await copy.process.waitForLine(containing: "problem began kind=address", within: Program.convergence)
            let (status, doctor) = (try await copy.ask("join-status"), try await copy.ask("doctor", "--json"))
            for output in [status.output, doctor.output] {
              #expect(output.contains("where another node answers ('first')"))
              #expect(!output.contains("first node of a cluster"))
            }
            #expect(doctor.status == .code(1))
            #expect(try await first.ask("doctor").status == .code(0))
          }
        }
      }
    }

    @Test("The sidecar of the leader names a worker whose RPC port is closed", .needsSerf)
    func closedPort() async throws {
      try await FakeDkronServer.run { rpc in
        rpc.state.change { $0.body = FakeDkronServer.body(of: [Voter(name: "s", address: "", isLeader: true)]) }
        func node(_ name: String, _ host: Int, rpcPort: Int, _ options: String...) throws -> SerfAgent {
          let tags = ["-tag=role=dkron", "-tag=rpc_addr=127.0.0.1:\(rpcPort)"]
          return try SerfAgent(name, at: .own(host), profile: "wan", options: tags + options)
        }
        let server = try node("s", 2, rpcPort: rpc.port, "-tag=server=true", "-tag=expect=1")
        let join = "-retry-join=\(server.seed.endpoint)"
        let workers = [try node("open", 3, rpcPort: rpc.port, join), try node("closed", 4, rpcPort: 1, join)]
        let flags = ["--membership", "sidecar", "--profile", "wan", "--sidecar-addr", "\(server.seed.endpoint)"]
        try await SerfAgent.run([server] + workers) { _ in
          try await Program.withAgent(flags) { program, agent in
            try await agent.waitForLine(containing: "problem began kind=rpc_blocked", within: Program.convergence)
            let status = try await program.ask("join-status").output
            #expect(status.contains("\n  - closed@127.0.0.1:1: cannot connect to the RPC port 1"))
            #expect(!status.contains("open@"))
          }
        }
      }
    }

    @Test("The tests of a thousand seeds do not leave the agent much larger", .needsNetworkNamespaces)
    func manySeeds() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await GossipAgent.run(on: network["me"]) { agent in
          let seeds = (0..<1000).map { "127.1.\($0 / 250).\($0 % 250 + 1):1" }
          let list = try agent.program.write(seeds.joined(separator: "\n"), to: "list")
          let before = try ResourceUsage(of: agent.process.id).anonymousMemory
          let arguments = ["--data-dir", "data", "provider=file file=\(list)"]
          #expect(try await DoctorResult.of(arguments, in: agent.program, on: agent.host).seeds.count == 1000)
          #expect(try ResourceUsage(of: agent.process.id).anonymousMemory - before < 15 << 20)
        }
      }
    }
  }
}
