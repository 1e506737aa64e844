package import JoinDrivers
package import JoinMembership
package import JoinPrimitives

extension SeedDialer {
  /// Creates a dialer that connects with `open`, which returns the failure, or nil if the seed accepts the connection.
  package init(
    limit: Int = 1024, clock: any Clock<Duration>, open: @escaping @Sendable (Seed) async throws -> DialResult?
  ) {
    self.init(connectTimeout: SeedDialer.localTimeout, limit: limit, clock: clock)
    self.open = { try await open($0).map { .failed($0) } ?? .accepted(nil) }
  }
}
