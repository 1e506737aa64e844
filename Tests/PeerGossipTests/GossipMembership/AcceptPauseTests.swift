import Glibc
import JoinTestKit
import LocalSystem
import Logging
import NIOCore
import NIOPosix
import Testing

@Suite("A listening socket in a program that has no free descriptor", .realTime)
struct AcceptPauseTests {
  @Test("It pauses, warns once, and then accepts again")
  func pause() async throws {
    let log = LogCapture()
    let channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .bind(host: "127.0.0.1", port: 0).get()
    defer { channel.close(promise: nil) }
    let readsAfterError = try await channel.eventLoop.flatSubmit {
      channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.addHandler(AcceptPause(logger: log.logger))
        for _ in 1...2 { channel.pipeline.fireErrorCaught(IOError(errnoCode: EMFILE, reason: "accept")) }
        return try channel.syncOptions?.getOption(.autoRead)
      }
    }.get()
    #expect(readsAfterError == false)
    #expect(log.texts(.warning).map { $0.contains(Shortage.descriptors.cause) } == [true])
    try await eventually("the socket accepts again") { try await channel.getOption(.autoRead).get() }
  }
}
