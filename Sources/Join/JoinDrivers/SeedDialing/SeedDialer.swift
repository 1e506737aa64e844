package import JoinMembership
package import JoinPrimitives
internal import LocalSystem
internal import NIOCore

/// Opens TCP connections to seeds to find out which of them answer.
package struct SeedDialer: Sendable {
  package enum ConnectResult: Sendable {
    case accepted(SeedConnection?)
    case failed(DialResult)
  }

  /// The time that one connect may take in a local network.
  package static let localTimeout = Duration.milliseconds(1500)
  /// The time that one connect may take between distant networks.
  package static let wideTimeout = Duration.seconds(5)

  let connectTimeout: Duration
  let limit: Int
  let clock: any Clock<Duration>
  /// Opens the connection to a seed.
  package var open: @Sendable (Seed) async throws -> ConnectResult

  /// Creates a dialer whose joins and probes have at most `limit` connects open each.
  package init(
    connectTimeout: Duration = localTimeout, limit: Int = defaultLimit, clock: any Clock<Duration> = ContinuousClock()
  ) {
    self.connectTimeout = connectTimeout
    self.limit = limit
    self.clock = clock
    open = { seed in
      let channel: any Channel = try await TCPConnector.connect(
        to: .address(seed.address), port: seed.port ?? 0, timeout: connectTimeout
      ) { try $0.syncOptions?.setOption(.autoRead, value: false) }
      return .accepted(SeedConnection(channel))
    }
  }

  /// The share of the process's descriptors that dials may use.
  package static var defaultLimit: Int { Share.dials.limit }

  func connect(to seed: Seed) async -> ConnectResult {
    do {
      return try await open(seed)
    } catch {
      return .failed(SocketFailure(error).result)
    }
  }

  /// Returns whether a seed accepts a connection.
  @Sendable package func isUp(_ seed: Seed) async -> Bool {
    if case .accepted = await connect(to: seed) { true } else { false }
  }

  /// Connects to all seeds, and reports each result as soon as it is known. A seed that accepts counts as joined.
  package func probe(_ seeds: [Seed]) -> AsyncStream<SeedOutcome> {
    .reported { report in
      await seeds.concurrently(limit: limit) { seed -> DialResult in
        if case .failed(let result) = await connect(to: seed) { result } else { .joined(name: nil) }
      } receive: {
        report(SeedOutcome($0, $1))
      }
    }
  }
}
