import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("An agent recognizes itself and other members among its seeds", .needsSerf)
  struct Identity {
    /// A driver, and the last byte of each node's address. Each node has its own port.
    static let clusters: [(DriverUnderTest, [Int])] =
      [(.gossip, [1, 2, 3]), (.gossip, [1, 1, 1]), (.serf, [1, 2, 3])]
      + (LongTests.areEnabled ? [(.serf, [1, 1, 1])] : [])

    @Test("Three agents on one machine become three members", arguments: clusters)
    func threeAgents(_ driver: DriverUnderTest, addresses: [Int]) async throws {
      let seeds = try addresses.map { Seed(.own($0), port: try FreePort.find()) }
      let flags =
        ["--profile", "local", "--retry-interval", "1s"] + seeds.flatMap { ["--retry-join", "\($0.endpoint)"] }
      try await run(seeds[...], driver, flags) { programs in
        for program in programs {
          try await eventually("two others are members", within: Program.convergence) {
            let status = try await program.ask("join-status").output
            return status.contains(": joined, ") && status.contains(", 2 other live")
          }
        }
      }
    }

    /// Runs an agent for each node for as long as `body` runs.
    private func run(
      _ nodes: ArraySlice<Seed>, _ driver: DriverUnderTest, _ flags: [String], programs: [Program] = [],
      _ body: @Sendable ([Program]) async throws -> Void
    ) async throws {
      guard let node = nodes.first else { return try await body(programs) }
      try await Program.with { program in
        let name = "n\(programs.count)"
        try await driver.withAgent(of: program, named: name, at: node.address, port: node.port, flags) { agent in
          try await run(nodes.dropFirst(), driver, flags, programs: programs + [program], body)
          try await agent.stop()
        }
      }
    }

    @Test("An agent does not join a member that has the same name, and logs both addresses")
    func nameConflict() async throws {
      let other = try SerfAgent("me")
      let port = try FreePort.find()
      try await other.run { _ in
        try await Program.withAgent([
          "--membership", "gossip", "--bind-addr", "\(ownAddress):\(port)", "--retry-join", "\(other.seed.endpoint)",
        ]) { _, agent in
          let line = try await agent.waitForLine(containing: "seeds failed ")
          #expect(line.contains("name 'me' is in use by a live member at \(other.seed.endpoint)"))
          #expect(line.contains("give this node (\(ownAddress):\(port)) another node-name"))
          try await agent.stop()
        }
        #expect(try await other.members()["me"]?.status == "alive")
      }
    }

    @Test(
      "An agent whose only seed is itself is alone, and tries again despite --retry-max",
      arguments: DriverUnderTest.allCases)
    func alone(_ driver: DriverUnderTest) async throws {
      let port = try FreePort.find()
      try await Program.with { program in
        // An attempt fails if the agent needs longer than the interval to recognize itself.
        let flags = ["--retry-join", "\(ownAddress):\(port)", "--retry-interval", "15s", "--retry-max", "1"]
        try await driver.withAgent(of: program, port: port, flags) { agent in
          try await agent.waitForLine(containing: "alone attempt=1 ")
          try await agent.waitForLine(containing: "alone attempt=2 repeats=1 ")
          try await agent.stop()
        }
      }
    }
  }
}
