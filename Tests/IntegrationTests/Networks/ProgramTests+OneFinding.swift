import JoinMembership
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("doctor has one finding for each mistake of a running agent", .needsNetworkNamespaces)
  struct OneFinding {
    struct Mistake: Sendable, CustomTestStringConvertible {
      let testDescription: String
      /// The flags of the agent. `SEED` stands for the address of a working seed, and `SELF` for the agent's own.
      let flags: [String]
      /// Words of the cause, one for each mistake.
      let causes: [String]

      init(_ description: String, _ flags: String, says causes: String...) {
        testDescription = description
        self.flags = flags.split(separator: " ").map(String.init)
        self.causes = causes
      }
    }

    static let mistakes = [
      Mistake("a key", "--retry-join SEED,SELF --encrypt \(Program.gossipKey)", says: "does not encrypt"),
      Mistake("a closed port", "--retry-join SEED:1", says: "refused"),
      Mistake("the HTTP port", "--retry-join SEED:8080", says: "usually 8946"),
      Mistake("a missing file", "--retry-join exec=./missing", says: "./missing"),
      Mistake("a copied name", "--retry-join SEED,SELF --node-name seed", says: "node-name"),
      Mistake(
        "a closed port, and a missing file", "--retry-join SEED:1 --retry-join exec=./missing", says: "./missing",
        "refused"),
    ]

    @Test(
      "A blocked path does not hide another mistake",
      arguments: [
        ("SEED OTHER", ["several_clusters", "udp_blocked"]),
        ("--advertise-addr 127.0.0.1 SEED", ["address", "udp_blocked"]),
      ])
    func twoMistakes(arguments: String, kinds: [String]) async throws {
      try await NetworkNamespaces.with("seed", "other", "me") { network in
        try await GossipAgent.run(on: network["seed"], ["--profile", "wan"]) { seed in
          try await GossipAgent.run(on: network["other"], ["--profile", "wan"]) { other in
            try await network.drop("meta l4proto udp", at: seed.host)
            let words = arguments.replacing("SEED", with: "\(seed.host.address)").replacing(
              "OTHER", with: "\(other.host.address)")
            let result = try await Program.with {
              try await DoctorResult.of(words.split(separator: " ").map(String.init), in: $0, on: network["me"])
            }
            #expect(result.diagnosis.problems.map(\.kind.rawValue).sorted() == kinds)
          }
        }
      }
    }

    @Test("Entries that the agent has not loaded yet are one problem, whose remedy is the reload")
    func missingReload() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          try program.write("profile: wan\n", to: "own.yml")
          try await GossipAgent.run(of: program, on: network["me"], ["--config", "own.yml"]) { agent in
            try program.write("profile: wan\nretry-join: [127.0.0.1]\n", to: "own.yml")
            let result = try await agent.ask("doctor")
            let finding =
              "problem: the agent does not use the new value of retry-join yet\n"
              + "  remedy: run 'dkron reload --data-dir \(program.folder)/data'"
            #expect(result.output.contains("\n\n\(finding)\n1 problem found"), "\(result)")
            #expect(result.status == .code(1))
          }
        }
      }
    }

    @Test(arguments: mistakes)
    func merged(_ mistake: Mistake) async throws {
      try await NetworkNamespaces.with("seed", "me") { network in
        try await GossipAgent.run(on: network["seed"], ["--profile", "wan"]) { seed in
          let flags = mistake.flags.map {
            $0.replacing("SEED", with: "\(seed.host.address)").replacing("SELF", with: "\(network["me"].address)")
          }
          try await GossipAgent.run(on: network["me"], ["--profile", "wan"] + flags) { agent in
            try await agent.process.waitForLine(containing: "join failed", within: Program.convergence)
            let result = try await DoctorResult.of(["--data-dir", "data"], in: agent.program, on: agent.host)
            let faults = result.diagnosis.findings.filter { $0.severity != .note }.map(\.message)
            #expect(faults.count == mistake.causes.count, "\(faults)")
            for cause in mistake.causes { #expect(faults.count { $0.contains(cause) } == 1, "\(faults)") }
            // The same holds if the user names an entry of the agent.
            let named = try await DoctorResult.of(["--data-dir", "data", flags[1]], in: agent.program, on: agent.host)
            #expect(named.diagnosis.findings.count { $0.severity != .note } == faults.count, "\(named.diagnosis)")
            // The agent has reported the mistake too.
            let unmerged = result.problems.map(\.message) + result.warnings
            #expect(unmerged.contains { $0.hasPrefix("the running agent reports: ") })
          }
        }
      }
    }
  }
}
