import JoinDiscovery
import NIOCore

/// A connection through a proxy to a host.
struct Tunnel: Hashable, Sendable {
  let proxy: ProxyServer
  /// The name or IP address, without brackets.
  let host: String
  let port: UInt16

  /// The host and port.
  var target: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}

/// The messages with which a client asks a proxy for a tunnel.
protocol TunnelHandshake {
  /// The first message of the client.
  var greeting: [UInt8] { get }

  /// Reads the next byte of the proxy. Throws if the proxy opens no tunnel.
  mutating func receive(_ byte: UInt8) throws(HTTPTransportError) -> TunnelStep
}

/// What a client does after a byte of the proxy.
enum TunnelStep: Equatable {
  case wait
  case send([UInt8])
  case open
}

/// Opens a tunnel. Until then, nothing that the proxy sends counts as data of the host.
///
/// AsyncHTTPClient's own tunnels can use neither TLS to the proxy, nor a password for SOCKS.
final class TunnelHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private enum State {
    case connecting(onOpen: () throws -> Void)
    case open, closed
  }

  private let tunnel: Tunnel
  private var handshake: any TunnelHandshake
  private var state: State

  init(_ tunnel: Tunnel, onOpen: @escaping () throws -> Void) {
    self.tunnel = tunnel
    handshake = tunnel.proxy.kind == .socks5 ? SOCKSHandshake(tunnel) : ConnectHandshake(tunnel)
    state = .connecting(onOpen: onOpen)
  }

  func handlerAdded(context: ChannelHandlerContext) {
    context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: handshake.greeting)), promise: nil)
  }

  func handlerRemoved(context: ChannelHandlerContext) { state = .closed }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if case .open = state { return context.fireChannelRead(data) }
    do {
      for byte in unwrapInboundIn(data).readableBytesView {
        // In TLS and HTTP, the client speaks first. So bytes after the handshake are not from the host.
        guard case .connecting(let onOpen) = state else { return }
        switch try handshake.receive(byte) {
        case .wait: break
        case .send(let message): context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: message)), promise: nil)
        case .open:
          state = .open
          try onOpen()
        }
      }
    } catch {
      fail(error, context)
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    if case .connecting = state { fail(tunnel.proxy.closedError, context) }
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard case .connecting = state else { return context.fireErrorCaught(error) }
    // After a reset, `channelInactive` names the proxy.
    if error is IOError { context.close(promise: nil) } else { fail(error, context) }
  }

  private func fail(_ error: any Error, _ context: ChannelHandlerContext) {
    state = .closed
    context.fireErrorCaught(error)
    context.close(promise: nil)
  }
}
