import AgentConfiguration
import JoinTestKit
import Logging
import ServiceLifecycle
import Testing

@testable import DkronAgent

@Suite("The log for dkron monitor")
struct LogFeedTests {
  private static func logger(_ feed: LogFeed) -> Logger {
    Logger(label: "test") { _ in
      AgentLogHandler(style: LogStyle(.json), threshold: LogThreshold(.info), feed: feed) { _ in }
    }
  }

  /// Returns the next messages of a reader, without their time.
  private static func read(_ count: Int, from subscription: LogFeed.Subscription) async -> [String] {
    var messages: [String] = []
    for await line in subscription.lines {
      messages.append(String(line.drop { $0 != " " }.dropFirst().dropLast()))
      if messages.count == count { break }
    }
    return messages
  }

  @Test("A reader receives the latest lines, and then new ones at its own level, as text")
  func levels() async {
    let feed = LogFeed()
    let logger = Self.logger(feed)
    logger.debug("unread")
    for number in 1...120 { logger.info("\(number)") }
    let (info, debug) = (feed.subscribe(from: .info), feed.subscribe(from: .debug))
    logger.debug("detail", metadata: ["a": "1"])
    logger.warning("end")
    let earlier = (21...120).map { "INFO  \($0)" }
    #expect(await Self.read(101, from: info) == earlier + ["WARN  end"])
    #expect(await Self.read(102, from: debug) == earlier + ["DEBUG detail a=1", "WARN  end"])
  }

  @Test("Without a reader that requests them, details are not created")
  func effort() async {
    let feed = LogFeed()
    let logger = Self.logger(feed)
    #expect(logger.logLevel == .info)
    withExtendedLifetime(feed.subscribe(from: .debug)) { #expect(logger.logLevel == .debug) }
    #expect(logger.logLevel == .info)
  }

  @Test("A reader that is too slow misses lines, and is told how many")
  func slowReader() async {
    let feed = LogFeed()
    let logger = Self.logger(feed)
    let lines = feed.subscribe(from: .info)
    for number in 1...4100 { logger.info("\(number)") }
    #expect(await Self.read(4096, from: lines).last == "INFO  4096")
    logger.info("next")
    let warning = "WARN  log lines dropped because the reader was too slow count=4"
    #expect(await Self.read(2, from: lines) == [warning, "INFO  next"])
  }

  /// A reader that does not get past its first line before the shutdown.
  private struct LateReader: Service {
    let subscription: LogFeed.Subscription
    let received = AwaitableValue(0)

    func run() async throws {
      try await subscription.forEach { _ in
        received.change { $0 += 1 }
        try await gracefulShutdown()
      }
    }
  }

  @Test("A graceful shutdown ends a subscription after the lines that were waiting")
  func shutdown() async throws {
    let feed = LogFeed()
    let logger = Self.logger(feed)
    let reader = LateReader(subscription: feed.subscribe(from: .info))
    for number in 1...200 { logger.info("\(number)") }
    let group = ServiceGroup(services: [reader], logger: Self.logger(LogFeed()))
    async let run: Void = group.run()
    try await reader.received.waitUntil { $0 > 0 }
    await group.triggerGracefulShutdown()
    try await run
    #expect(reader.received.current == 200)
  }
}
