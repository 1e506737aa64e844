import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A host name in advertise-addr", .needsNetworkNamespaces)
  struct AdvertisedName {
    /// Runs a seed, and an agent with a second address whose name has `address` in the file `hosts`.
    private func run(
      at address: String, _ flags: [String], _ body: (_ seed: GossipAgent, _ agent: GossipAgent) async throws -> Void
    ) async throws {
      try await NetworkNamespaces.with("me", "seed") { network in
        try await network["me"].run("ip", "address", "add", "10.77.0.98/24", "dev", "eth0")
        try await GossipAgent.run(on: network["seed"], ["--profile", "local"]) { seed in
          try await Program.with { program in
            try program.write("\(address) me.example\n", to: "hosts")
            let wrapper = Program.isolated("--mount", script: "mount --bind hosts /etc/hosts")
            let common = ["--profile", "local", "--advertise-addr", "me.example", "--retry-join", "10.77.0.2"]
            try await GossipAgent.run(of: program, on: network["me"], common + flags, under: wrapper) {
              try await body(seed, $0)
            }
          }
        }
      }
    }

    @Test(
      "After its record has changed, members list the agent at the new address, where it listens",
      arguments: [("10.77.0.99", ""), ("10.77.0.98", ""), ("10.77.0.98", "me.example")])
    func follows(from old: String, bind: String) async throws {
      try await run(at: old, ["--bind-addr", bind]) { seed, agent in
        try await seed.process.waitForLine(containing: "member joined name=me address=\(old):8946")
        try agent.program.write("10.77.0.1 me.example\n", to: "hosts")
        try await eventually("the new address", within: Program.convergence, seen: { agent.process.errors }) {
          try await seed.ask("members").output.split(separator: "\n").contains {
            $0.contains(" 10.77.0.1:8946 ") && $0.contains(" alive")
          }
        }
        try await seed.host.run("bash", "-c", "exec 3<>/dev/tcp/10.77.0.1/8946")
        #expect(agent.process.errors.ranges(of: "address changed").count == 1)
      }
    }

    @Test("If the machine loses the bound address, the advertised one stays, also while its name has none")
    func lostAddress() async throws {
      try await run(at: "10.77.0.99", ["--bind-addr", ""]) { _, agent in
        try agent.program.write("", to: "hosts")
        try await agent.host.run("ip", "address", "flush", "dev", "eth0", "scope", "global")
        try await agent.host.run("ip", "address", "add", "10.77.0.97/24", "dev", "eth0")
        let line = try await agent.process.waitForLine(containing: "to=10.77.0.97:8946")
        #expect(line.contains("advertised=10.77.0.99:8946"))
      }
    }

    @Test("While its record is wrong, the remedy of the problem names DNS")
    func remedy() async throws {
      try await run(at: "10.77.0.99", []) { _, agent in
        let line = try await agent.process.waitForLine(containing: "problem began", within: Program.convergence)
        #expect(line.contains("advertise-addr or the address of me.example in DNS"))
      }
    }
  }
}
