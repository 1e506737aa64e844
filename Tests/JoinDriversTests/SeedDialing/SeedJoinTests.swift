import JoinDrivers
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("Joins through seeds", .realTime)
struct SeedJoinTests {
  private static let exchangeTimeout = Duration.seconds(10)

  private struct State {
    var running = 0
    var mostRunning = 0
    /// The number of exchanges that do not wait for the clock. It stands still for them, however slow the machine is.
    var working = 0
    var exchanges: [UInt16] = []
    var outcomes: [UInt16: DialResult] = [:]

    var joined: [UInt16] { outcomes.filter { if case .joined = $0.value { true } else { false } }.map(\.key) }
  }

  private let clock = ManualClock()
  private let state = AwaitableValue(State())

  /// Joins through seeds that all accept a connection. `exchange` returns the result for a port; nil if the seed is
  /// silent.
  private func run(
    _ seeds: AsyncStream<[Seed]>, exchange: @escaping @Sendable (UInt16) -> DialResult?
  ) async {
    let join = SeedJoin(
      dialer: SeedDialer(clock: clock) { _ in nil }, exchangeLimit: 64, knownResult: { _ in nil },
      exchange: { [clock, state] seed, _, _ in
        let port = seed.port ?? 0
        state.change { state in
          state.exchanges.append(port)
          state.running += 1
          state.working += 1
          state.mostRunning = max(state.mostRunning, state.running)
        }
        defer { state.change { $0.running -= 1 } }
        // Let other exchanges begin meanwhile.
        for _ in 0..<100 { await Task.yield() }
        state.change { $0.working -= 1 }
        if let result = exchange(port) { return ExchangeResult(result) }
        try? await clock.sleep(for: Self.exchangeTimeout)
        return ExchangeResult(.timedOut)
      })
    await join.run(seeds) { [state] outcome in
      state.change { state in
        #expect(state.outcomes.updateValue(outcome.dialResult, forKey: outcome.seed.port ?? 0) == nil)
      }
    }
  }

  private func seeds(_ ports: Range<UInt16>) -> [Seed] { ports.map { Seed(.loopbackV4, port: $0) } }

  /// Joins through seeds at these ports, and advances the clock until each has an outcome.
  private func join(
    _ ports: Range<UInt16>, exchange: @escaping @Sendable (UInt16) -> DialResult?
  ) async throws -> State {
    try await withDeadline(for: "the join", seen: { [state] in "\(state.current)" }) { [clock] in
      let task = Task { await run(.list(seeds(ports)), exchange: exchange) }
      while state.current.outcomes.count < ports.count {
        try await ContinuousClock().sleep(for: .milliseconds(20))
        if state.current.working == 0 { clock.advance(by: .milliseconds(500)) }
      }
      await task.value
      return state.current
    }
  }

  @Test("With two thousand live seeds, there are at most twelve exchanges")
  func fanOut() async throws {
    let state = try await join(1..<2001) { .joined(name: "\($0)") }
    #expect((3...12).contains(state.exchanges.count))
    #expect(Set(state.joined) == Set(state.exchanges))
    #expect(state.outcomes.values.count { $0 == .notNeeded } == 2000 - state.exchanges.count)
  }

  @Test("After a failed exchange, the next seed follows, until all have failed")
  func failures() async throws {
    let state = try await join(1..<61) { _ in .refused }
    #expect(state.exchanges.count == 60)
    #expect(state.mostRunning <= 7, "with 60 seeds, seven members are needed")
    #expect(state.outcomes.values.allSatisfy { $0 == .refused })
  }

  @Test("Seeds that are added after enough members were joined are dialed, too")
  func laterSeeds() async throws {
    let (stream, input) = AsyncStream.makeStream(of: [Seed].self)
    try await withDeadline(for: "the join", seen: { [state] in "\(state.current)" }) {
      let task = Task { await run(stream) { .joined(name: "\($0)") } }
      input.yield(seeds(1..<11))
      try await state.waitUntil { $0.outcomes.count == 10 }
      #expect(state.current.outcomes.values.contains(.notNeeded))
      input.yield(seeds(11..<12))
      input.finish()
      await task.value
    }
    #expect(state.current.outcomes[11] == .joined(name: "11"))
  }

  @Test("Three silent seeds delay a fourth one only for the time of a connect")
  func silentSeeds() async throws {
    let joined = AwaitableValue<Duration?>(nil)
    let state = try await join(1..<5) { [clock] port in
      guard port == 4 else { return nil }
      joined.change { $0 = clock.now.offset }
      return .joined(name: "n4")
    }
    #expect(try #require(joined.current) <= SeedDialer.localTimeout + .seconds(1))
    #expect(state.outcomes == [1: .timedOut, 2: .timedOut, 3: .timedOut, 4: .joined(name: "n4")])
  }

  @Test("When enough members are joined, the join does not wait for silent seeds")
  func enough() async throws {
    let state = try await join(1..<8) { $0 < 4 ? nil : .joined(name: "\($0)") }
    #expect(clock.now.offset < Self.exchangeTimeout)
    #expect(state.outcomes[1] == .notNeeded)
    #expect(state.joined.count == 4)
  }

  @Test("A live seed after many silent ones is joined soon, because each late exchange makes room for two more")
  func manySilentSeeds() async throws {
    let joined = AwaitableValue<Duration?>(nil)
    _ = try await join(1..<41) { [clock] port in
      guard port == 40 else { return nil }
      joined.change { $0 = clock.now.offset }
      return .joined(name: "n40")
    }
    #expect(try #require(joined.current) <= SeedDialer.localTimeout * 4 + .seconds(2))
  }

  @Test("A cancelled join ends its exchanges, and reports no outcome")
  func cancellation() async throws {
    let task = Task { await run(.list(seeds(1..<4))) { _ in nil } }
    try await withDeadline(for: "the end of the join") { [state, clock] in
      try await state.waitUntil { $0.running == 3 }
      task.cancel()
      await task.value
      #expect(clock.sleeperCount == 0)
    }
    #expect(state.current.outcomes.isEmpty)
  }
}
