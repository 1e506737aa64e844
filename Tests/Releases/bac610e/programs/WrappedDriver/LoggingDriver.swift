import Logging
import PeerDiscovery

/// A driver that logs each join of another one.
struct LoggingDriver: MembershipDriver {
  let base: any MembershipDriver
  let logger: Logger

  var capabilities: DriverCapabilities { base.capabilities }
  var events: AsyncStream<MembershipEvent> { base.events }
  var localMember: Member? { get async { await base.localMember } }
  var isAccepted: Bool { get async { await base.isAccepted } }

  func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome> {
    logger.info("join started", metadata: ["expects_seeds": "\(context.expectsSeeds)"])
    return base.join(seeds, in: context)
  }

  func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> { join(seeds, in: JoinContext()) }
  func run() async throws { try await base.run() }
  func members() async throws -> [Member] { try await base.members() }
  func setTags(_ tags: [String: String]) async throws { try await base.setTags(tags) }
  func leave() async throws { try await base.leave() }
  func forceLeave(_ name: String, prune: Bool) async throws { try await base.forceLeave(name, prune: prune) }
}
