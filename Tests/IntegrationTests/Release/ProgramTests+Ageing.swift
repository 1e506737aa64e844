import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite(
    "An agent that grows old", .alone, .needsReleaseProgram, .needsSerf, .needs("curl", "openssl", "python3"),
    .needsNetworkNamespaces)
  struct Ageing {
    /// The allocator keeps a varying amount of free memory.
    private static let memoryTolerance = 2 << 20
    /// Swift's pools keep a few more threads on a busy machine.
    private static let threadTolerance = 4

    @Test(
      "A second round of everything that repeats costs no more memory, descriptors or threads than the first",
      .serialized, arguments: [false, true])
    func secondRound(isSidecar: Bool) async throws {
      var round = ProcessInfo.processInfo.environment["DKRON_AGEING"] == "long" ? AgeingAgent.Round.long : .short
      // Both have the same HTTP server, whose reads take most of the time.
      if isSidecar { round.statusReads /= 10 }
      let name = isSidecar ? "sidecar" : "member"
      try await AgeingAgent.run(isSidecar: isSidecar) { [round] agent in
        try await agent.live(round)
        let first = try await agent.idleUsage()
        print("\(name) after round 1: \(first); \(try await agent.counts())")
        try await agent.live(round)
        var second = try await agent.idleUsage()
        // Idle threads and connections end after some seconds.
        for _ in 1...20 where !Self.isNoMore(second, than: first) { second = try await agent.idleUsage() }
        print("\(name) after round 2: \(second); \(try await agent.counts())")
        #expect(Self.isNoMore(second, than: first), "first \(first), then \(second)")
      }
    }

    private static func isNoMore(_ second: AgeingAgent.Usage, than first: AgeingAgent.Usage) -> Bool {
      second.memory <= first.memory + memoryTolerance && second.descriptors <= first.descriptors
        && second.threads <= first.threads + threadTolerance
    }
  }
}
