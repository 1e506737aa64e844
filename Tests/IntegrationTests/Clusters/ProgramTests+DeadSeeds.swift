import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Many seeds that never answer", .needsSerf)
  struct DeadSeeds {
    /// Returns a comma-separated list of entries with different loopback addresses and the same port.
    private func entries(_ count: Int, port: UInt16) -> String {
      (0..<count).map { "\(HostPort(.loopback(0x01_0000 + $0), port: port))" }.joined(separator: ",")
    }

    /// The number of silent seeds for the test with a file limit, which needs up to 24 seconds for a thousand.
    private static let silentSeeds = LongTests.size(250, long: 1000)

    @Test(
      "With a limit of 256 open files, the agent joins a live seed and keeps some descriptors free",
      arguments: DriverUnderTest.allCases)
    func fileLimit(_ driver: DriverUnderTest) async throws {
      let silent = try LoopbackListener(isFull: true, listensOnAllAddresses: true)
      let live = try SerfAgent("live")
      try await live.run { _ in
        try await Program.with { program in
          let flags = [
            "--retry-join", entries(Self.silentSeeds, port: silent.port), "--retry-join", "\(live.seed.endpoint)",
          ]
          try await driver.withAgent(of: program, flags, under: ["prlimit", "--nofile=256:256"]) { agent in
            let maximum = try await withThrowingTaskGroup(of: Int.self) { group in
              group.addTask { await Self.maximumOpenFiles(of: agent) }
              try await agent.waitForLine(containing: "attempt=1 elapsed=")
              group.cancelAll()
              return try await group.next() ?? 0
            }
            #expect(maximum <= 200)
            try await agent.stop()
            #expect(!agent.errors.contains("no file descriptor is free"))
          }
        }
      }
    }

    /// Counts the open files of a process until the task is cancelled, and returns the highest number.
    private static func maximumOpenFiles(of process: ChildProcess) async -> Int {
      var maximum = 0
      repeat {
        maximum = max(maximum, (try? ResourceUsage(of: process.id).openFiles) ?? 0)
      } while (try? await ContinuousClock().sleep(for: .milliseconds(20))) != nil
      return maximum
    }

    @Test(
      "An agent that dials a thousand seeds stops without waiting for them", .alone, arguments: DriverUnderTest.allCases
    )
    func stopWhileDialing(_ driver: DriverUnderTest) async throws {
      let silent = try LoopbackListener(isFull: true, listensOnAllAddresses: true)
      try await Program.with { program in
        let flags = ["--retry-join", entries(1000, port: silent.port), "--profile", "wan"]
        try await driver.withAgent(of: program, flags) { agent in
          try await eventually("a thousand dials", seen: { agent.errors }) {
            try ResourceUsage(of: agent.id).openFiles > 900
          }
          try await agent.stop()
          // The log would contain the attempt if it had ended.
          #expect(!agent.errors.contains(" attempt=1 "))
        }
      }
    }
  }
}
