import JoinMembership
import JoinPrimitives
import JoinTestKit
import NIOCore
import NIOPosix
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("Seeds with another protocol", .realTime)
struct OtherProtocolTests {
  static let answers: [(String, [UInt8])] = [
    ("HTTP", Array("HTTP/1.1 400 Bad Request\r\n".utf8)),
    ("HTTP", Array("<!DOCTYPE HTML>".utf8)),
    ("SSH", Array("SSH-2.0-OpenSSH_9.2\r\n".utf8)),
    // A fatal alert: protocol version.
    ("TLS", [21, 3, 1, 0, 2, 2, 70]),
    // A SETTINGS frame with one setting.
    ("gRPC", [0, 0, 6, 4, 0, 0, 0, 0, 0, 0, 5, 0, 0, 64, 0]),
  ]

  @Test("The error names the protocol of the seed, with or without a key", arguments: answers, [false, true])
  func names(_ answer: (name: String, bytes: [UInt8]), isEncrypted: Bool) throws {
    let ring = isEncrypted ? KeyRing(primary: try GossipKey(bytes: [UInt8](repeating: 1, count: 16))) : nil
    var decoder = StreamDecoder(StreamEnvelope(label: .none, ring: ring), from: .acceptor)
    #expect {
      try decoder.append(answer.bytes)
    } throws: { error in
      guard case StreamDecoder.Failure.otherProtocol(let other) = error else { return false }
      return other.rawValue == answer.name
    }
  }

  @Test(
    "A gossip message is not mistaken for another protocol",
    arguments: [
      StreamMessage.ping(Ping(sequence: 0, node: "")), .ack(Ack(sequence: 0)), .error("no"), .user([]),
    ])
  func gossip(message: StreamMessage) {
    #expect(OtherProtocol(firstBytes: message.encoded()) == nil)
    #expect(OtherProtocol(firstBytes: message.encoded(isCompressed: true)) == nil)
  }

  @Test("A web server that answers only after a whole line is recognized, too")
  func patientServer() async throws {
    let hasRequest = AwaitableValue(false)
    let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(PatientWebServer(hasRequest))
        }
      }
      .bind(host: "127.0.0.1", port: 0).get()
    let port = UInt16(try #require(server.localAddress?.port))
    let clock = ManualClock()
    let node = try TestNode(clock: clock)
    try await node.run { _ in
      let outcomes = node.driver.join([Seed(.loopbackV4, port: port)])
      try await hasRequest.waitUntil { $0 }
      clock.advance(by: GossipTiming.local.streamTimeout)
      let outcome = await outcomes.first { _ in true }
      #expect(outcome?.result == .failed(reason: "it answers HTTP; use the seed's gossip port, usually 8946"))
    }
    try await server.close()
  }
}

/// Answers only after a whole line, as Go's `net/http` does.
private final class PatientWebServer: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private let hasRequest: AwaitableValue<Bool>

  init(_ hasRequest: AwaitableValue<Bool>) {
    self.hasRequest = hasRequest
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    hasRequest.change { $0 = true }
    guard unwrapInboundIn(data).readableBytesView.suffix(2).elementsEqual("\r\n".utf8) else { return }
    let answer = ByteBuffer(string: "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n")
    context.writeAndFlush(wrapOutboundOut(answer), promise: nil)
  }
}
