import NIOCore
import NIOHTTP1
import Synchronization

/// How far a request has come, which tells why it has failed.
final class RequestProgress: Sendable {
  enum Stage: Equatable, Sendable {
    /// No connection has taken the request.
    case queued
    /// The request waits for the TLS handshake with a server or proxy.
    case handshake(peer: String)
    /// The request waits for a proxy to open a tunnel.
    case tunnel(Tunnel)
    /// The request is the first one on its connection.
    case newConnection
    /// The connection has served another request before.
    case keptConnection
  }

  private let current: Mutex<Stage> = Mutex(.queued)

  var stage: Stage {
    get { current.withLock { $0 } }
    set { current.withLock { $0 = newValue } }
  }
}

/// The requests that wait for a connection.
///
/// TLS is added to a connection in a hook that AsyncHTTPClient offers for debugging, and that a later version might
/// skip. So AsyncHTTPClient never gets a request, but only a placeholder with a number, the ticket. Only the
/// `RequestGate`, which the same hook adds, exchanges that for the request.
final class HeldRequests: Sendable {
  private let lastTicket: Atomic<Int> = .init(0)
  private let requests: Mutex<[String: OutgoingRequest]> = .init([:])

  /// Keeps a request until it is taken, and returns its ticket in the form of a path.
  func hold(_ request: OutgoingRequest) -> String {
    let ticket: String = "/\(lastTicket.add(1, ordering: .relaxed).newValue)"
    requests.withLock { $0[ticket] = request }
    return ticket
  }

  func contains(_ ticket: String) -> Bool { requests.withLock { $0[ticket] != nil } }

  @discardableResult
  func take(_ ticket: String) -> OutgoingRequest? { requests.withLock { $0.removeValue(forKey: ticket) } }
}

/// Writes the requests of one connection instead of their placeholders, but only once its tunnel and TLS are ready.
final class RequestGate: ChannelOutboundHandler {
  typealias OutboundIn = HTTPClientRequestPart
  typealias OutboundOut = HTTPClientRequestPart

  private let held: HeldRequests
  private var context: ChannelHandlerContext?
  private var stage: RequestProgress.Stage = .queued
  /// A connection has one request at a time.
  private var waiting: OutgoingRequest?

  init(for held: HeldRequests) {
    self.held = held
  }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  /// Records the next step of the connection. `newConnection` lets the request that waits, and all later ones, pass.
  func enter(_ next: RequestProgress.Stage) {
    stage = next
    waiting?.progress.stage = next
    sendIfOpen()
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    // A failed write ends the connection, and the request learns of that.
    defer { promise?.succeed() }
    guard case .head(let placeholder) = unwrapOutboundIn(data) else { return }
    waiting = held.take(placeholder.uri)
    waiting?.progress.stage = stage
    // A request that was cancelled is no longer held.
    if waiting == nil { context.close(promise: nil) }
  }

  func flush(context: ChannelHandlerContext) { sendIfOpen() }

  private func sendIfOpen() {
    guard stage == .newConnection || stage == .keptConnection, let context, let request = waiting.take() else { return }
    stage = .keptConnection
    context.write(wrapOutboundOut(.head(request.head)), promise: nil)
    if request.body.readableBytes > 0 { context.write(wrapOutboundOut(.body(.byteBuffer(request.body))), promise: nil) }
    context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
  }
}
