import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

extension ProgramTests {
  @Suite(
    "An agent that grows old", .alone, .needsReleaseProgram, .needsSerf, .needs("curl", "openssl", "python3"),
    .needsNetworkNamespaces)
  struct Ageing {
    /// The allocator keeps a varying amount of free memory.
    private static let memoryTolerance = 2 << 20
    /// Swift's pools keep a few more threads on a busy machine.
    private static let threadTolerance = 4

    @Test("A second round of everything that repeats costs no more memory, descriptors or threads than the first")
    func secondRound() async throws {
      let round = ProcessInfo.processInfo.environment["DKRON_AGEING"] == "year" ? AgeingAgent.Round.halfYear : .short
      try await AgeingAgent.run { agent in
        try await agent.live(round)
        let first = try await agent.idleUsage()
        print("after round 1: \(first); \(try await agent.counts())")
        try await agent.live(round)
        var second = try await agent.idleUsage()
        // Idle threads and connections end after some seconds.
        for _ in 1...20 where !Self.isNoMore(second, than: first) { second = try await agent.idleUsage() }
        print("after round 2: \(second); \(try await agent.counts())")
        #expect(Self.isNoMore(second, than: first), "first \(first), then \(second)")
      }
    }

    @Test("A second round of a sidecar's joins costs no more than the first")
    func sidecar() async throws {
      let seed = try SerfAgent("seed")
      try await seed.run { _ in
        try await Program.with { program in
          try await DriverUnderTest.sidecar.withAgent(of: program, [], variables: ["MALLOC_ARENA_MAX": "1"]) { agent in
            try await agent.waitForLine(containing: "program found")
            @Sendable func usage() throws -> AgeingAgent.Usage {
              let usage = try ResourceUsage(of: agent.id)
              return AgeingAgent.Usage(
                memory: usage.anonymousMemory, descriptors: usage.openFiles, threads: usage.threads)
            }
            func round() async throws {
              for _ in 1...200 { #expect(try await program.ask("join", "\(seed.seed.endpoint)").status == .code(0)) }
            }
            try await round()
            let first = try usage()
            try await round()
            try await eventually("no more than \(first)") { try Self.isNoMore(usage(), than: first) }
          }
        }
      }
    }

    private static func isNoMore(_ second: AgeingAgent.Usage, than first: AgeingAgent.Usage) -> Bool {
      second.memory <= first.memory + memoryTolerance && second.descriptors <= first.descriptors
        && second.threads <= first.threads + threadTolerance
    }
  }
}
