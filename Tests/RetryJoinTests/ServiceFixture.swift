import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

/// The environment of a `RetryJoinRunner` in a test: a manual clock, and a record of the log.
struct ServiceFixture {
  let clock = ManualClock()
  let log = LogCapture()

  /// Returns a membership layer in which this node is 10.0.0.1:8946.
  func membership() -> ScriptedMembership {
    ScriptedMembership(localMember: Member(name: "a", address: Seed.host(1).address, port: 8946))
  }

  func service(
    _ sources: [any LoopSource], _ driver: ScriptedMembership,
    _ configuration: RetryJoinConfiguration = RetryJoinConfiguration(), peersFile: PeersFile? = nil
  ) -> RetryJoinRunner<ManualClock> {
    RetryJoinRunner(
      sources, driver: driver, configuration: configuration, seed: 1, clock: clock, logger: log.logger,
      peersFile: peersFile
    ) { LocalNode(await driver.localMember) }
  }

  /// Runs the service during `test`. Then cancels it, and checks that it has stopped and that no task still sleeps.
  func run(_ service: RetryJoinRunner<ManualClock>, _ test: @escaping @Sendable () async throws -> Void) async throws {
    let (clock, log) = (clock, log)
    try await withDeadline(for: "the service", seen: { log.text }) {
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { try await service.run() }
        group.addTask { await Self.skipShortSleeps(of: clock) }
        try await test()
        group.cancelAll()
        try await group.waitForAll()
      }
    }
    #expect(service.status.phase == .stopped)
    #expect(clock.sleeperCount == 0)
  }

  /// Ends the sleeps of up to 10 ms in which the loop gathers seeds.
  static func skipShortSleeps(of clock: ManualClock) async {
    while let length = try? await clock.nextSleep() {
      if length <= .milliseconds(10) { clock.advance(by: length) }
    }
  }
}
