import GossipCore
import JoinTestKit
import NIOCore
import NIOPosix
import Testing

@testable import PeerGossip

@Suite("Stream table", .realTime)
struct StreamTableTests {
  private let id = StreamID(.outgoing, number: 1)

  private func at(_ offset: Duration) -> GossipInstant { GossipInstant(offset: offset) }

  /// Runs `body` with a connection whose other side does not read.
  private func withConnection(_ body: (any Channel) async throws -> Void) async throws {
    let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .childChannelOption(.autoRead, value: false)
      .bind(host: "127.0.0.1", port: 0).get()
    let port = try #require(listener.localAddress?.port)
    let channel = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .connect(host: "127.0.0.1", port: port).get()
    do { try await body(channel) } catch {
      try? await listener.close()
      throw error
    }
    try await listener.close()
  }

  private func waitForClose(of channel: any Channel) async throws {
    try await withDeadline(for: "the close") {
      while channel.isActive { try await ContinuousClock().sleep(for: .milliseconds(5)) }
    }
  }

  @Test("A stream is closed at the deadline, even if not all bytes are written")
  func deadline() async throws {
    try await withConnection { channel in
      var table = StreamTable()
      table.add(id, channel: channel)
      // More than the buffers of the system hold.
      table.write([UInt8](repeating: 0, count: 32 << 20), on: id)
      table.close(id, by: at(.seconds(10)))
      #expect(!table.isOpen(id))
      #expect(table.nextDeadline == at(.seconds(10)))
      table.expire(at: at(.seconds(9)))
      #expect(channel.isActive)
      table.expire(at: at(.seconds(10)))
      try await waitForClose(of: channel)
      #expect(table.nextDeadline == nil)
    }
  }

  @Test("Closing all streams does not wait for unwritten bytes")
  func closeAll() async throws {
    try await withConnection { channel in
      var table = StreamTable()
      table.add(id, channel: channel)
      table.write([UInt8](repeating: 0, count: 32 << 20), on: id)
      table.close(id, by: at(.seconds(10)))
      await table.closeAll()
      #expect(!channel.isActive)
    }
  }

  @Test("A connection that opens after its stream was closed is closed at once")
  func lateConnection() async throws {
    try await withConnection { channel in
      var table = StreamTable()
      table.add(id)
      table.close(id, by: at(.seconds(10)))
      #expect(!table.isOpen(id) && table.nextDeadline == nil)
      let isAttached = table.attach(channel, to: id)
      #expect(!isAttached)
      try await waitForClose(of: channel)
    }
  }
}
