import JoinTestKit
import NIOCore
import NIOPosix
import Testing

@Suite("An accepted connection", .realTime)
struct AcceptedConnectionTests {
  @Test("A connection that nobody serves stays open until the client closes it, and does not end the process")
  func dropped() async throws {
    let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .bind(host: "127.0.0.1", port: 0) { channel in
        channel.eventLoop.makeCompletedFuture { try NIOAsyncChannel<ByteBuffer, ByteBuffer>.accepting(channel).channel }
      }
    try await listener.executeThenClose { channels in
      let address = try #require(listener.channel.localAddress)
      let client = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup).connect(to: address).get()
      let accepted = try await channels.first { _ in true }
      let channel = try #require(accepted)
      #expect(client.isActive)
      try await client.close()
      try await channel.closeFuture.get()
    }
  }
}
