import NIOCore
import NIOEmbedded
import Testing

@testable import DkronAgent

@Suite("The connections of a status server")
struct ConnectionTableTests {
  @Test("Responses without an end get half of the connections, and one that ends makes room")
  func streams() {
    let table = ConnectionTable(limit: 8)
    var streams = (1...8).compactMap { _ in ConnectionTable.Stream(in: table) }
    #expect(streams.count == 4)
    streams.removeLast()
    #expect(ConnectionTable.Stream(in: table) != nil)
    withExtendedLifetime(streams) {}
  }

  @Test("A client that closes only its own side gets one more second for its response")
  func halfClose() throws {
    let table = ConnectionTable(limit: 8)
    let channel = EmbeddedChannel(handler: IdleConnectionHandler(table: table))
    channel.embeddedEventLoop.advanceTime(by: .seconds(5))
    #expect(table.hasClient(channel))
    channel.pipeline.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
    channel.embeddedEventLoop.advanceTime(by: .milliseconds(999))
    #expect(table.hasClient(channel))
    channel.embeddedEventLoop.advanceTime(by: .milliseconds(1))
    #expect(!table.hasClient(channel))
    _ = try channel.finish()
  }

  @Test("A closed connection has no client")
  func closed() throws {
    let table = ConnectionTable(limit: 8)
    let channel = EmbeddedChannel(handler: IdleConnectionHandler(table: table))
    _ = try channel.finish()
    #expect(!table.hasClient(channel))
  }
}
