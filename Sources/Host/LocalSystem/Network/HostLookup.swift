package import JoinPrimitives

/// Finds the addresses of host names, even if a name server ignores the queries for one address family.
package struct HostLookup: Sendable {
  /// How long to wait for the joint lookup, which asks for IPv4 and IPv6 addresses at once. If it has neither returned
  /// addresses nor failed with `notFound` by then, each address family is also looked up separately.
  private static let separateLookupDelay = Duration.milliseconds(250)
  /// How long to wait for more addresses after a separate lookup has found some.
  private static let moreAddressesDelay = Duration.milliseconds(500)

  private struct Answer: Sendable {
    /// The address family of a separate lookup; nil for the joint lookup.
    let family: IPAddress.Family?
    let result: Result<[IPAddress], NameResolutionError>
  }

  /// Identifies the entry that the current task looks up, so that a resolver can be fair to all entries.
  @TaskLocal package static var entry: Int?

  private let resolver: any NameResolver
  private let clock: any Clock<Duration>

  package init(resolver: any NameResolver, clock: any Clock<Duration>) {
    self.resolver = resolver
    self.clock = clock
  }

  /// Reports each address of a name once, as soon as it is known.
  ///
  /// `getaddrinfo` returns only when the DNS queries for both address families are answered or have timed out. If a
  /// name server ignores queries for IPv6 addresses, that can take 15 s. So each family is also looked up separately
  /// after a short delay.
  ///
  /// The joint lookup comes first because of search lists in `/etc/resolv.conf`. Separate lookups of `db` could find
  /// the IPv4 address of `db.staging.example` and the IPv6 address of `db.prod.example`, and the agent would join two
  /// clusters.
  package func resolve(_ name: String, timeLimit: Duration, report: ([IPAddress]) async throws -> Void) async throws {
    // A task that returns nil ends the wait for more addresses.
    try await withThrowingTaskGroup(of: Answer?.self) { group in
      defer { group.cancelAll() }
      let lookups: [(family: IPAddress.Family?, delay: Duration)] = [
        (nil, .zero), (.v4, Self.separateLookupDelay), (.v6, Self.separateLookupDelay),
      ]
      for (family, delay) in lookups {
        group.addTask {
          if delay > .zero { try await clock.sleep(for: delay) }
          do throws(NameResolutionError) {
            let addresses = try await PendingNames.waiting(for: name) { () async throws(NameResolutionError) in
              try await resolver.addresses(of: name, family: family, timeout: timeLimit)
            }
            return Answer(family: family, result: .success(addresses))
          } catch {
            return Answer(family: family, result: .failure(error))
          }
        }
      }
      var reported: Set<IPAddress> = []
      var failure: NameResolutionError?
      var pendingCount = lookups.count
      while pendingCount > 0, let answer = try await group.next() ?? nil {
        pendingCount -= 1
        switch answer.result {
        case .success(let addresses):
          let isFirst = reported.isEmpty
          try await report(addresses.filter { reported.insert($0).inserted })
          if answer.family == nil { return }
          if isFirst {
            group.addTask {
              try await clock.sleep(for: Self.moreAddressesDelay)
              return nil
            }
          }
        case .failure(let error):
          // If one lookup finds nothing and another one fails, report the failure: it may hide an address.
          // Of two failures, that of the joint lookup has the more exact cause.
          let isJointFailure = answer.family == nil && error.reason != .notFound
          if failure == nil || failure?.reason == .notFound || isJointFailure { failure = error }
          // If the joint lookup finds nothing, the separate lookups will not find anything either.
          if answer.family == nil, error.reason == .notFound { pendingCount = 0 }
        }
      }
      if reported.isEmpty, let failure { throw failure }
    }
  }
}
