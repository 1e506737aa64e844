import JoinDiscovery
import JoinPrimitives
import NIOCore

/// Opens a tunnel with the CONNECT method, and starts TLS with the host in it (RFC 9110, section 9.3.6).
///
/// AsyncHTTPClient's own tunnel cannot use TLS to the proxy. It takes the connection for ready, so its request waits
/// here. No byte passes in either direction before the TLS to the host is in place.
final class TunnelHandler: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = NIOAny
  typealias OutboundOut = ByteBuffer

  private enum State {
    case connecting, open
    case failed(any Error)
  }

  /// The maximum size of the proxy's status line and headers, in bytes.
  private static let headLimit: Int = 64 << 10

  private let proxy: ProxyServer
  private let target: String
  private let connector: TLSConnector
  private var state: State = .connecting
  /// The answer of the proxy so far, without carriage returns.
  private var head: [UInt8] = []
  private var writes: [(data: NIOAny, promise: EventLoopPromise<Void>?)] = []
  private var timer: Scheduled<Void>?

  init(through proxy: ProxyServer, to target: String, then connector: TLSConnector) {
    self.proxy = proxy
    self.target = target
    self.connector = connector
  }

  func handlerAdded(context: ChannelHandlerContext) {
    let login: String = proxy.basicCredentials.map { "Proxy-Authorization: Basic \($0.reveal())\r\n" } ?? ""
    let request = ByteBuffer(string: "CONNECT \(target) HTTP/1.1\r\nHost: \(target)\r\n\(login)\r\n")
    // The handshake with the proxy comes first, and has its own limit.
    context.writeAndFlush(wrapOutboundOut(request)).assumeIsolated().whenSuccess { [self] in
      guard case .connecting = state else { return }
      timer = context.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(connector.timeout)) { [self] in
        fail(failure("did not connect to \(target) within \(GoDuration.format(connector.timeout))"), context)
      }
    }
  }

  func handlerRemoved(context: ChannelHandlerContext) { end(with: ChannelError.ioOnClosedChannel) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if case .open = state { return context.fireChannelRead(data) }
    guard case .connecting = state else { return }
    let newline = UInt8(ascii: "\n")
    for byte in unwrapInboundIn(data).readableBytesView where byte != UInt8(ascii: "\r") {
      // In TLS, the client speaks first. So further bytes are not from the host, and are dropped.
      if byte == newline, head.last == newline { return handleAnswer(context) }
      guard head.count < Self.headLimit else { return fail(failure("sends an answer that is not valid HTTP"), context) }
      head.append(byte)
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    if case .connecting = state {
      fail(HTTPTransportError(.closed, "the proxy \(proxy.address) closed the connection before it answered"), context)
    }
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard case .connecting = state else { return context.fireErrorCaught(error) }
    // After a reset, `channelInactive` names the proxy.
    if error is IOError { context.close(promise: nil) } else { fail(error, context) }
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    switch state {
    case .connecting: writes.append((data, promise))
    case .open: context.write(data, promise: promise)
    case .failed(let error): promise?.fail(error)
    }
  }

  private func handleAnswer(_ context: ChannelHandlerContext) {
    let words: [Substring] = String(decoding: exchange(&head, with: []).prefix(32), as: UTF8.self).split(
      whereSeparator: \.isWhitespace)
    guard words.count > 1, words[0].hasPrefix("HTTP/1."), let status = Int(words[1]) else {
      return fail(failure("sends an answer that is not valid HTTP"), context)
    }
    guard (200..<300).contains(status) else {
      return fail(status == 407 ? proxy.authenticationError : failure("refused to connect to \(target)"), context)
    }
    do { try connector.start(in: context.pipeline.syncOperations, before: self) } catch { return fail(error, context) }
    guard case .connecting = state else { return }
    state = .open
    timer.take()?.cancel()
    for (data, promise) in exchange(&writes, with: []) { context.write(data, promise: promise) }
    context.flush()
  }

  private func failure(_ problem: String) -> HTTPTransportError {
    HTTPTransportError(.proxy, "the proxy \(proxy.address) \(problem)")
  }

  private func fail(_ error: any Error, _ context: ChannelHandlerContext) {
    state = .failed(error)
    context.fireErrorCaught(error)
    end(with: error)
    context.close(promise: nil)
  }

  private func end(with error: any Error) {
    state = .failed(error)
    timer.take()?.cancel()
    for write in exchange(&writes, with: []) { write.promise?.fail(error) }
  }
}
