import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Manual join")
struct ManualJoinTests {
  private static let dialLimit = 1000

  private let clock = ManualClock()
  private let driver = ScriptedMembership(
    localMember: Member(name: "a", address: Seed.host(1).address, port: 8946),
    answers: [
      Seed.host(2, port: 8946).endpoint: .result(.joined(name: "n2")),
      Seed.host(3, port: 8946).endpoint: .result(.refused), Seed.host(4, port: 8946).endpoint: .hangs,
    ])

  private func join(
    _ sources: ScriptedSource..., local: LocalNode = .sample, within limit: Duration = .seconds(60)
  ) async -> [EntryOutcome] {
    let loop = RetryJoinRunner(
      [], driver: driver, configuration: RetryJoinConfiguration(), seed: 1, clock: clock, logger: LogCapture().logger
    ) { local }
    return await loop.join(sources, allowsMerge: false, dialLimit: Self.dialLimit, within: limit)
  }

  @Test("Each entry has an outcome, in the given order")
  func outcomes() async {
    let outcomes = await join(
      ScriptedSource("db.example", .seeds([.host(2), .host(3)])), ScriptedSource("10.0.0.3", .seeds([.host(3)])),
      ScriptedSource("aws", .fails(.throttled)), ScriptedSource("10.0.0.1", .seeds([.host(1)])))
    #expect(
      outcomes.map(\.summary) == [
        "joined n2 (10.0.0.2:8946) in 0s | 2 found | seeds: 1 joined, 1 refused (10.0.0.3:8946)",
        "join failed | seeds: 1 refused (10.0.0.3:8946)",
        "join failed | failed: too many calls; wait",
        "join failed | seeds: 1 is this node",
      ])
    #expect(outcomes.map(\.found) == [2, 1, 0, 1])
    #expect(outcomes.map(\.hasFailedLookup) == [false, false, true, false])
    #expect(outcomes.map(\.peers.count) == [1, 0, 0, 0])
  }

  @Test("At the deadline, all lookups and dials end, and the results so far are returned")
  func deadline() async throws {
    let slow = ScriptedSource("slow", .hangs)
    async let outcomes = join(
      slow, ScriptedSource("10.0.0.4", .seeds([.host(4)])), ScriptedSource("10.0.0.2", .seeds([.host(2)])),
      within: .seconds(5))
    _ = try await driver.waitForDials(count: 2)
    try await clock.waitForSleepers(count: 1)
    clock.advance(by: .seconds(5))
    let words = await outcomes.map(\.summary)
    #expect(words.prefix(2) == ["join failed | the lookup has not ended", "join failed | seeds: 1 still being dialed"])
    #expect(words.last?.hasPrefix("joined n2 (10.0.0.2:8946) in ") == true)
    #expect(slow.runningCount == 0)
    try await driver.waitForOpenJoins(count: 0)
  }

  @Test("If the join port is unknown, seeds without a port are not dialed")
  func noPort() async {
    let outcomes = await join(ScriptedSource("10.0.0.2", .seeds([.host(2)])), local: LocalNode())
    #expect(outcomes.first?.summary.contains("1 waiting for the join port") == true)
    #expect(driver.dials.isEmpty)
  }

  @Test("Once a member is joined, no further seed is dialed")
  func manySeeds() async {
    let seeds = (1000..<6000).map(Seed.node)
    driver.setDefaultAnswer(.result(.joined(name: nil)))
    let outcomes = await join(ScriptedSource("aws", .seeds(seeds)))
    #expect(driver.dials.map(\.count) == [Self.dialLimit])
    #expect(outcomes.first?.seeds.notNeeded == seeds.count - Self.dialLimit)
  }
}
