internal import JoinPrimitives
internal import NIOCore
internal import NIOPosix

/// Runs `body` with the port of a name server at `ownAddress`. It uses only UDP, and answers each query with the
/// packets that `respond` returns.
package func withFakeNameServer<Result>(
  answering respond: @escaping @Sendable ([UInt8]) -> [[UInt8]], _ body: (UInt16) async throws -> Result
) async throws -> Result {
  let channel = try await DatagramBootstrap(group: .singletonMultiThreadedEventLoopGroup)
    .channelInitializer { channel in
      channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(Responder(respond)) }
    }
    .bind(host: "\(ownAddress)", port: 0).get()
  let result: Swift.Result<Result, any Error>
  do {
    result = .success(try await body(UInt16(channel.localAddress?.port ?? 0)))
  } catch {
    result = .failure(error)
  }
  try await channel.close()
  return try result.get()
}

private final class Responder: ChannelInboundHandler {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>
  typealias OutboundOut = AddressedEnvelope<ByteBuffer>
  private let respond: @Sendable ([UInt8]) -> [[UInt8]]

  init(_ respond: @escaping @Sendable ([UInt8]) -> [[UInt8]]) {
    self.respond = respond
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let query = unwrapInboundIn(data)
    for packet in respond(Array(query.data.readableBytesView)) {
      let envelope = AddressedEnvelope(remoteAddress: query.remoteAddress, data: ByteBuffer(bytes: packet))
      context.write(wrapOutboundOut(envelope), promise: nil)
    }
    context.flush()
  }
}
