import Glibc
import JoinTestKit
import Logging
import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import PeerGossip

@Suite("Reopening channel", .realTime)
struct ReopeningChannelTests {
  @Test("A closed channel is opened again after growing pauses, and failures are logged once a minute")
  func reopens() async throws {
    let logs = LogCapture()
    let clock = ManualClock()
    let mayOpen = Mutex(false)
    let opened = AwaitableValue<[any Channel]>([])
    let first = try await listen()
    let socket = ReopeningChannel(first, name: "listener", logger: logs.logger) {
      guard mayOpen.withLock({ $0 }) else { throw IOError(errnoCode: EMFILE, reason: "socket") }
      let channel = try await listen()
      opened.change { $0.append(channel) }
      return channel
    }
    try await withDeadline(for: "the channel", seen: { logs.text }) {
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { await socket.keepOpen(clock: clock) }
        try await first.close()
        var pauses: [Duration] = []
        while clock.now.offset < .seconds(61) { pauses.append(try await clock.advanceToNextDeadline()) }
        try await clock.waitForSleepers(count: 1)
        #expect(pauses.prefix(3) == [.milliseconds(10), .milliseconds(20), .milliseconds(40)])
        #expect(pauses.max() == .seconds(5))
        #expect(logs.texts(.warning) == ["socket closed, reopening count=1 socket=listener"])
        let prefix = "cannot reopen socket cause=no file descriptor is free "
        #expect(logs.texts(.error).count == 2, "\(logs.text)")
        #expect(logs.texts(.error).allSatisfy { $0.hasPrefix(prefix) })
        #expect(logs.texts(.error).last?.contains("count=1 ") == false)
        mayOpen.withLock { $0 = true }
        try await clock.advanceToNextDeadline()
        let second = try await opened.first { $0.first }
        #expect(second.isActive)
        group.cancelAll()
        try await group.waitForAll()
        #expect(!second.isActive)
      }
    }
  }

  private func listen() async throws -> any Channel {
    try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).bind(host: "127.0.0.1", port: 0).get()
  }
}
