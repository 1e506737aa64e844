import AgentConfiguration
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinProviders
import JoinTestKit
import Logging
import RetryJoin
import Testing

@testable import DkronAgent

/// Its many attempts share one deadline, which they can miss while other tests occupy all threads.
@Suite("The log of failed joins", .realTime)
struct JoinMessagesTests {
  /// Runs the service with a failure, and returns the lines that the agent writes, without their time.
  private func lines(of failure: JoinFailureCase) async throws -> [String] {
    let (clock, debugLog, lines) = (ManualClock(), LogCapture(), AwaitableValue<[String]>([]))
    let logger = Logger(label: "test") { _ in
      MultiplexLogHandler([
        debugLog.logger.handler,
        AgentLogHandler(style: .text, threshold: LogThreshold(LogLevel.info)) { line in
          lines.change { $0.append(String(line.drop { $0 != " " }.dropFirst().dropLast())) }
        },
      ])
    }
    let thisNode = Member(name: "web-1", address: try #require(IPAddress("10.0.0.1")), port: failure.port)
    let local = LocalNode(
      joinPort: failure.port, usualPort: failure.port == 8946 ? nil : 8946,
      addresses: LocalAddresses(bound: thisNode.endpoint))
    let driver = ScriptedMembership(localMember: thisNode)
    driver.setDefaultAnswer(failure.seeds)
    let cloud = failure.cloud
    let context = DiscoveryContext.test(
      clock: ShortWaitClock(), resolver: ScriptedResolver(["peers.example": failure.dns]),
      transport: ScriptedTransport { (_) throws(HTTPTransportError) in try cloud.get() }, logger: debugLog.logger)
    let session = DiscoverySession(registry: BuiltinProviders.registry, context: context)
    let service = RetryJoinRunner(
      [EntrySource(try JoinEntry.parse(failure.entry), session: session)], driver: driver,
      configuration: RetryJoinConfiguration(), seed: 1, clock: clock, logger: logger, localNode: { local })
    try await withDeadline(for: failure.title, seen: { debugLog.text }) {
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { try await service.run() }
        group.addTask {
          // The loop gathers seeds for 10 ms before it dials them.
          while let length = try? await clock.nextSleep() {
            if length <= .milliseconds(10) { clock.advance(by: length) }
          }
        }
        for attempt in 1...failure.attempts {
          try await debugLog.waitForEntry(containing: "details=attempt=\(attempt) ")
          clock.advance(by: try #require(service.status.nextAttempt) + .milliseconds(1))
        }
        group.cancelAll()
        try await group.waitForAll()
      }
    }
    return lines.current
  }

  @Test("The lines are as recorded, and name the time until the next attempt and no secret")
  func messages() async throws {
    var parts: [String] = []
    for failure in JoinFailureCase.all {
      let lines = try await lines(of: failure)
      parts.append((["# \(failure.title)"] + lines).joined(separator: "\n"))
      let text = lines.joined(separator: "\n")
      for forbidden in ["nil", "null", "Optional", "()", ": |", ":  ", "| |", "secret-token"] {
        #expect(!text.contains(forbidden), "\(failure.title): \(text)")
      }
      #expect(lines.allSatisfy { $0.count <= 375 }, "\(failure.title): \(text)")
      let attempts = lines.filter { $0.contains(" attempt=") }
      #expect(attempts.allSatisfy { $0.contains(" next_attempt=") }, "\(failure.title): \(text)")
      #expect(attempts.count { !$0.contains(" repeats=") } == 1, "\(failure.title): \(text)")
    }
    let all = parts.joined(separator: "\n\n")
    let file = "Tests/DkronAgentTests/Fixtures/join-messages.md"
    let isCurrent = try DocumentPart(file, mark: "messages", fence: "text").matches(all)
    #expect(isCurrent, "\(file) is stale: \(DocumentPart.remedy). The messages are\n\(all)")
  }
}

/// A clock on which sleeps of up to five seconds, such as the waits between retries, end at once. Longer ones, such as
/// deadlines, do not end.
private final class ShortWaitClock: Clock {
  typealias Instant = ManualClock.Instant

  private static let longestWait = Duration.seconds(5)

  var now: Instant { Instant() }
  var minimumResolution: Duration { .zero }

  func sleep(until deadline: Instant, tolerance: Duration?) async throws {
    if deadline.offset > Self.longestWait { await suspendUntilCancelled() }
    try Task.checkCancellation()
  }
}
