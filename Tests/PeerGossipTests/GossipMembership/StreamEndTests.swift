import JoinPrimitives
import JoinTestKit
import Logging
import NIOCore
import NIOPosix
import Testing

@testable import GossipCore
@testable import PeerGossip

/// `ended` is the last input about a stream. Until then, the stream counts towards the limits.
@Suite("Inputs of a stream", .realTime)
struct StreamEndTests {
  private let logs = LogCapture()
  private let context: GossipContext

  init() throws {
    context = GossipContext(
      inputs: GossipInputQueue(),
      keys: try ClusterKeys(label: .none, configured: nil, file: nil, logger: logs.logger),
      limiter: StreamLimiter(), rejections: RejectionLog(logger: logs.logger) { .zero })
  }

  /// The inputs of a stream up to `ended`.
  private func inputs() async throws -> [String] {
    try await withDeadline(for: "the end") { [inputs = context.inputs] in
      var names: [String] = []
      while names.last != "ended" {
        await inputs.wait()
        names += inputs.take().map { input in
          switch input {
          case .accepted: "accepted"
          case .opened: "opened"
          case .stream(_, .message): "message"
          case .stream(_, .closed): "closed"
          case .stream(_, .failed): "failed"
          case .stream(_, .malformed): "malformed"
          case .ended: "ended"
          default: "other"
          }
        }
      }
      return names
    }
  }

  @Test(
    "The last input of a stream is `ended`, with or without a message",
    arguments: [
      (StreamMessage.ping(Ping(sequence: 1, node: "node")).encoded(), ["accepted", "message", "ended"]),
      ([], ["accepted", "closed", "ended"]),
      ([0xC1], ["accepted", "malformed", "ended"]),
    ])
  func incoming(bytes: [UInt8], expected: [String]) async throws {
    let sockets = try await bind()
    try await send(bytes, to: sockets)
    let inputs = try await inputs()
    await sockets.close()
    #expect(inputs == expected)
  }

  private func bind() async throws -> GossipSockets {
    try await GossipSockets.bind(.loopbackV4, port: 0, context: context, logger: logs.logger)
  }

  private func send(_ bytes: [UInt8], to sockets: GossipSockets) async throws {
    let channel = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .connect(host: "127.0.0.1", port: Int(sockets.port)).get()
    try? await channel.writeAndFlush(ByteBuffer(bytes: bytes))
    try? await channel.close()
  }

  @Test("A compressed message counts with its full size, and is rejected if that exceeds the limit")
  func compressed() async throws {
    // Megabytes would keep an event loop busy for seconds, and other tests share it.
    let size = 256 << 10
    let message = StreamMessage.user([UInt8](repeating: 0, count: size)).encoded(isCompressed: true)
    #expect(message.count < size / 100)
    let sockets = try await bind()
    try await send(message, to: sockets)
    #expect(try await inputs() == ["accepted", "message", "ended"])
    let room = context.limiter.availableBytes(for: .loopbackV4)
    #expect(StreamLimiter.byteLimit / 2 - room >= size)
    #expect(context.limiter.reserve(room - size / 2, for: StreamID(.outgoing, number: 1), of: .loopbackV4))
    try await send(message, to: sockets)
    #expect(try await inputs() == ["accepted", "malformed", "ended"])
    await sockets.close()
  }

  @Test("After an address has used all its bytes, its next message ends the stream, and is counted and logged")
  func byteLimit() async throws {
    let sockets = try await bind()
    #expect(
      context.limiter.reserve(
        context.limiter.availableBytes(for: .loopbackV4), for: StreamID(.outgoing, number: 1), of: .loopbackV4))
    try await send(StreamMessage.ping(Ping(sequence: 1, node: "node")).encoded(), to: sockets)
    #expect(try await inputs() == ["accepted", "failed", "ended"])
    await sockets.close()
    #expect(context.rejections.counts.streamsRejected == 1)
    #expect(logs.texts(.warning).first?.contains("too many bytes of incomplete messages") == true)
  }

  @Test("A closed stream counts towards the limit until the node has handled its inputs")
  func flood() async throws {
    let sockets = try await bind()
    let share = StreamLimiter.limit / 2
    for _ in 0..<(share + 20) { try await send([0xC1], to: sockets) }
    // The last connections are rejected shortly after they have opened.
    try await withDeadline(for: "the rejections") { [rejections = context.rejections] in
      while rejections.counts.streamsRejected < 20 { try await ContinuousClock().sleep(for: .milliseconds(5)) }
    }
    #expect(context.rejections.counts.streamsRejected == 20)
    await sockets.close()
  }

  @Test("A refused connection also ends with `ended`")
  func refused() async throws {
    let connector = StreamConnector(context: context, clock: ContinuousClock())
    let peer = PeerAddress(.loopbackV4, port: 1)
    await connector.connect(
      StreamID(.outgoing, number: 1), to: peer, reusing: nil, in: context.keys.streamEnvelope,
      within: .seconds(20))
    #expect(try await inputs() == ["failed", "ended"])
  }
}
