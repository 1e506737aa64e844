package import JoinMembership
package import JoinPrimitives
package import Logging
package import Synchronization

/// A membership layer that uses an existing Serf agent. The driver passes seeds to the agent's RPC port, and reads its
/// members. It never stops the agent.
///
/// A seed counts as joined if the agent lists another live member after the join.
package actor SerfMembership: MembershipDriver {
  package nonisolated let events: AsyncStream<MembershipEvent>
  nonisolated let eventInput: AsyncStream<MembershipEvent>.Continuation
  nonisolated let configuration: SerfMembershipConfiguration
  nonisolated let clock: any Clock<Duration>
  nonisolated let logger: Logger
  private nonisolated let dialer: SeedDialer

  var session: SerfSession?
  var localName: String?
  var table = SerfMemberTable()
  /// The last error of the connection.
  package nonisolated let lastFailure: Mutex<MembershipError?> = Mutex(nil)
  var requiredTags: [String: String]?
  var managedTags: Set<String> = []
  private var hasLeft = false

  /// Creates a driver. Only `run` and `join` connect to the agent.
  package init(
    _ configuration: SerfMembershipConfiguration, dialer: SeedDialer = SeedDialer(),
    clock: any Clock<Duration> = ContinuousClock(), logger: Logger
  ) {
    self.configuration = configuration
    self.dialer = dialer
    self.clock = clock
    self.logger = logger
    (events, eventInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(256))
  }

  package nonisolated var capabilities: DriverCapabilities { DriverCapabilities(probe: dialer.isUp) }

  /// The agent's own node.
  package var localMember: Member? { localName.flatMap { table[$0] } }

  /// Reads the members from the agent. Throws `MembershipError` if it does not answer.
  package func members() async throws -> [Member] {
    guard let session else { throw lastFailure.withLock { $0 } ?? notConnected }
    let members = try await session.members()
    // The connection may have ended in the meantime.
    if self.session != nil { updateMembers(members) }
    return members
  }

  /// Reads the protocol versions from the agent.
  package func memberVersions() async -> [String: MemberVersions] {
    (try? await session?.memberVersions()) ?? [:]
  }

  package nonisolated func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> {
    join(seeds, in: JoinContext())
  }

  /// Joins over a separate connection, because a join may keep a connection busy for a long time. It does not wait
  /// for `run`.
  package nonisolated func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome> {
    .reported { report in
      if await self.hasLeft { return await seeds.fail(with: .general("this program is stopping"), report: report) }
      let join = SerfSeedJoin(
        configuration: self.configuration, dialer: self.dialer, clock: self.clock, context: context)
      await join.run(seeds, report: report)
    }
  }

  /// Sets these tags on the agent's node, and removes those that an earlier call has set. Other tags stay. Without a
  /// connection, the tags are set as soon as the agent answers. They are set again after a restart of the agent.
  package func setTags(_ tags: [String: String]) async throws {
    requiredTags = tags
    guard let session else { return }
    try await apply(tags, session)
  }

  /// Makes later joins fail. The agent's node stays in the cluster.
  package func leave() {
    hasLeft = true
  }

  private var notConnected: MembershipError {
    MembershipError(
      .unavailable, "there is no connection to the Serf agent at \(configuration.agent) yet", remedy: "wait a moment"
    )
  }
}
