import NIOCore
import NIOHTTP1

/// Writes the absolute URL into the first line of requests, which a forward proxy requires (RFC 9112, section 3.2.2).
///
/// AsyncHTTPClient itself can only tunnel through a proxy. For requests that a proxy should forward,
/// `AsyncHTTPTransport` therefore connects to the proxy as if it were the server.
final class AbsoluteFormHandler: ChannelOutboundHandler {
  typealias OutboundIn = HTTPClientRequestPart
  typealias OutboundOut = HTTPClientRequestPart

  /// Adds the handler to a new connection.
  static func install(in pipeline: ChannelPipeline.SynchronousOperations) throws {
    try pipeline.addHandler(AbsoluteFormHandler(), position: .after(pipeline.handler(type: HTTPRequestEncoder.self)))
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    guard case .head(var head) = unwrapOutboundIn(data), let host = head.headers.first(name: "Host") else {
      context.write(data, promise: promise)
      return
    }
    head.uri = "http://\(host)\(head.uri)"
    context.write(wrapOutboundOut(.head(head)), promise: promise)
  }
}
