internal import Glibc
package import JoinMembership
package import JoinPrimitives
internal import NIOCore

/// Opens TCP connections to seeds to find out which of them answer.
package struct SeedDialer: Sendable {
  /// The time that one connect may take in a local network.
  package static let localTimeout = Duration.milliseconds(1500)
  /// The time that one connect may take between distant networks.
  package static let wideTimeout = Duration.seconds(5)

  let connectTimeout: Duration
  let limit: Int
  let clock: any Clock<Duration>
  private let open: @Sendable (Seed) async throws -> SeedOutcome.Result?

  /// Creates a dialer whose joins and probes have at most `limit` connects open each.
  package init(
    connectTimeout: Duration = localTimeout, limit: Int = defaultLimit, clock: any Clock<Duration> = ContinuousClock()
  ) {
    self.init(connectTimeout: connectTimeout, limit: limit, clock: clock) { seed in
      let channel = try await withTimeLimit(connectTimeout, clock: clock) {
        try await TCPConnector.connect(to: .address(seed.address), port: seed.port ?? 0)
      } discard: {
        $0.close(promise: nil)
      }
      channel?.close(promise: nil)
      return channel == nil ? .timedOut : nil
    }
  }

  /// Creates a dialer that connects with `open`, which returns the failure, or nil if the seed accepts the connection.
  package init(
    connectTimeout: Duration = localTimeout, limit: Int = 1024, clock: any Clock<Duration> = ContinuousClock(),
    open: @escaping @Sendable (Seed) async throws -> SeedOutcome.Result?
  ) {
    self.connectTimeout = connectTimeout
    self.limit = limit
    self.clock = clock
    self.open = open
  }

  /// A quarter of the process's file limit, and 4,096 at most.
  package static var defaultLimit: Int {
    var files = rlimit()
    guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &files) == 0 else { return 100 }
    return max(1, Int(min(files.rlim_cur / 4, 4096)))
  }

  /// Returns nil if the seed accepts a connection, which is closed at once.
  func connect(to seed: Seed) async -> SeedOutcome.Result? {
    do {
      return try await open(seed)
    } catch {
      return SocketFailure.result(of: error)
    }
  }

  /// Connects to all seeds, and reports each result as soon as it is known. A seed that accepts counts as joined.
  package func probe(_ seeds: [Seed]) -> AsyncStream<SeedOutcome> {
    .reported { report in
      await withTaskGroup(of: SeedOutcome.self) { group in
        for (index, seed) in seeds.enumerated() {
          if index >= limit, let outcome = await group.next() { report(outcome) }
          group.addTask { SeedOutcome(seed: seed, result: await connect(to: seed) ?? .joined(name: nil)) }
        }
        for await outcome in group { report(outcome) }
      }
    }
  }
}
