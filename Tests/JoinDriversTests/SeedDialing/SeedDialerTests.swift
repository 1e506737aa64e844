import JoinDrivers
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("Probes of seeds", .realTime)
struct SeedDialerTests {
  private func collect(_ dialer: SeedDialer, _ seeds: [Seed]) async -> [Seed: SeedOutcome.Result] {
    var results: [Seed: SeedOutcome.Result] = [:]
    for await outcome in dialer.probe(seeds) { results[outcome.seed] = outcome.result }
    return results
  }

  @Test("Each seed is reported as joined, refused or timed out")
  func kinds() async throws {
    let live = try LoopbackListener()
    let silent = try LoopbackListener(isFull: true)
    let refused = Seed(.loopbackV4, port: try FreePort.find())
    let results = await collect(
      SeedDialer(connectTimeout: .milliseconds(300)), [silent.seed, refused, live.seed])
    #expect(results == [live.seed: .joined(name: nil), silent.seed: .timedOut, refused: .refused])
  }

  @Test("A connection is closed as soon as it is accepted")
  func closesConnection() async throws {
    let live = try LoopbackListener()
    _ = await collect(SeedDialer(), [live.seed])
    #expect(live.clientClosesConnection())
  }

  @Test("The number of open connects has a limit, and all end when the reader stops")
  func limit() async throws {
    let clock = ManualClock()
    let seeds = (1...40).map { Seed(.loopbackV4, port: $0) }
    let dialer = SeedDialer(limit: 16, clock: clock) { _ in
      try await clock.sleep(for: .seconds(1))
      return .timedOut
    }
    let reader = Task { await collect(dialer, seeds) }
    try await withDeadline(.seconds(10), for: "the connects") {
      try await clock.waitForSleepers(count: 16)
      for _ in 0..<200 { await Task.yield() }
      #expect(clock.sleeperCount == 16)
      reader.cancel()
      _ = await reader.value
      while clock.sleeperCount > 0 { await Task.yield() }
    }
  }

  @Test("If an address cannot be dialed, the result has a reason in words")
  func reasons() async throws {
    let address = try #require(IPAddress("fe80::1%nowhere0"))
    let results = await collect(SeedDialer(), [Seed(address, port: 9)])
    guard case .failed(let reason)? = results.values.first else {
      Issue.record("unexpected results: \(results)")
      return
    }
    #expect(reason.contains(" "))
    #expect(!reason.contains("("))
  }

  @Test("Without seeds, there are no results")
  func empty() async {
    #expect(await collect(SeedDialer(), []).isEmpty)
  }

  @Test("The default limit is between 1 and 4096")
  func defaultLimit() {
    #expect((1...4096).contains(SeedDialer.defaultLimit))
  }
}
