import GossipCore
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging

@testable import PeerGossip

/// A node on loopback with short intervals.
struct TestNode: Sendable {
  let driver: GossipMembership
  let logs = LogCapture()

  init(
    _ name: String = "node", address: IPAddress = .loopbackV4, port: UInt16 = 0, tags: [String: String] = [:],
    key: [UInt8]? = nil,
    keyRingFile: KeyRingFile? = nil, label: ClusterLabel = .none, clock: any Clock<Duration> = ContinuousClock(),
    logger: Logger? = nil
  ) throws {
    var configuration = GossipMembershipConfiguration(
      name: name, bindAddress: address, port: port, tags: tags, randomSeed: 1)
    configuration.timing = .local
    configuration.key = try key.map { try GossipKey(bytes: $0).base64 }
    configuration.keyRingFile = keyRingFile
    configuration.label = label
    driver = GossipMembership(configuration, clock: clock, logger: logger ?? logs.logger)
  }

  /// Runs the node for as long as `body` runs. Passes its port to `body`.
  func run<Result: Sendable>(
    _ body: @escaping @Sendable (UInt16) async throws -> Result
  ) async throws -> Result {
    try await withDeadline(.seconds(60), for: "the test", seen: { [logs] in logs.text }) {
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { try await driver.run() }
        defer { group.cancelAll() }
        var events = driver.events.makeAsyncIterator()
        while let event = await events.next(), event != .available {}
        let port = driver.localMember?.port ?? 0
        return try await body(port)
      }
    }
  }
}
