import GossipCore
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import PeerGossip
@testable import ProgramTestKit

/// A gossip node that runs in the process of the tests.
struct GossipTestNode: Sendable {
  let name: String
  let seed: Seed
  let driver: GossipMembership
  let logs = LogCapture()

  init(
    _ name: String, at address: IPAddress = ownAddress, port: UInt16? = nil, tags: [String: String] = [:],
    key: [UInt8]? = nil, keyRingFile: KeyRingFile? = nil, timing: GossipTiming = .local
  ) throws {
    self.name = name
    let port = try port ?? FreePort.find()
    seed = Seed(address, port: port, name: name)
    var configuration = GossipMembershipConfiguration(
      name: name, bindAddress: address, port: port, tags: tags, randomSeed: UInt64(port))
    configuration.timing = timing
    configuration.key = try key.map { try GossipKey(bytes: $0).base64 }
    configuration.keyRingFile = keyRingFile
    driver = GossipMembership(configuration, logger: logs.logger)
  }

  /// Runs the node for as long as `body` runs. Then it stops without a leave.
  func run<Result: Sendable>(
    within limit: Duration = .seconds(600), _ body: @escaping @Sendable () async throws -> Result
  ) async throws -> Result {
    try await withDeadline(limit, for: "the test of \(name)", seen: { [logs] in logs.text }) {
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { try await driver.run() }
        defer { group.cancelAll() }
        return try await body()
      }
    }
  }

  /// Joins through a Serf agent, and waits until the agent lists this node as alive with its tags.
  func join(_ serf: SerfAgent) async throws {
    #expect(try await answer(toJoining: serf.seed) == .joined(name: serf.name))
    try await serf.waitFor(name, "alive", tags: driver.localMember?.tags)
  }

  /// Joins through a seed until neither side runs out of time. With the profile `local`, they have only a second.
  private func answer(toJoining seed: Seed) async throws -> SeedOutcome.Result? {
    try await withDeadline(for: "an answer of \(seed.endpoint)", seen: { logs.text }) {
      while true {
        switch await join(seed).values.first {
        case .timedOut: break
        // This is the remedy for a stream that stays silent, is closed or is reset.
        case .failed(let reason) where reason.contains("the MTU"): break
        case let result: return result
        }
        try Task.checkCancellation()
      }
    }
  }

  /// Joins through seeds, and returns the result of each one by its port.
  func join(_ seeds: Seed...) async -> [UInt16: SeedOutcome.Result] {
    var results: [UInt16: SeedOutcome.Result] = [:]
    for await outcome in driver.join(seeds) { results[outcome.seed.port ?? 0] = outcome.result }
    return results
  }

  /// Returns a member as this node sees it.
  func member(_ name: String) -> Member? { driver.members().first { $0.name == name } }

  /// Waits until this node sees a member with this status.
  func waitFor(_ name: String, _ status: Member.Status) async throws {
    try await eventually(
      "\(self.name) sees \(name) as \(status)", within: Program.convergence,
      seen: { "\(driver.members())\n\(logs.text)" }
    ) {
      member(name)?.status == status
    }
  }
}
