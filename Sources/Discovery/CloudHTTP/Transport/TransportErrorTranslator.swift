import AsyncHTTPClient
import Glibc
import JoinDiscovery
import JoinPrimitives
import LocalSystem
import NIOCore
import NIOHTTP1
import NIOHTTPCompression
import NIOPosix
import NIOSSL

/// Translates the errors of one request into messages for the operator. They name the host or the proxy, but contain
/// neither the query nor headers, which may be secret.
struct TransportErrorTranslator: Sendable {
  /// Why a connection could not be established. In a message, the text follows the name of the host.
  private typealias ConnectFailure = (text: String, cause: HTTPTransportError.Cause)

  /// The host and port of the URL, or the Unix socket.
  let host: String
  let usesSocket: Bool
  let proxy: ProxyServer?
  /// The proxy if responses come from it, and not through a tunnel.
  let forwarder: ProxyServer?
  let connectTimeout: Duration
  let timeout: Duration
  let responseLimit: Int
  let progress: RequestProgress

  init(_ request: CloudRequest, url: URLParts, settings: ClientSettings, progress: RequestProgress = RequestProgress())
  {
    host = request.destination(url)
    usesSocket = request.socketPath != nil
    proxy = settings.proxy
    forwarder = if case .forward(let proxy) = settings.route { proxy } else { nil }
    connectTimeout = request.connectTimeout
    timeout = request.timeout
    responseLimit = request.responseLimit
    self.progress = progress
  }

  /// Translates an error. `didReceiveHead` is true if the response headers had arrived before it.
  func translate(_ error: any Error, didReceiveHead: Bool) -> HTTPTransportError {
    switch error {
    case let error as HTTPTransportError where error.code == .bodyTooLarge: tooLarge
    case let error as HTTPTransportError: error
    case is CancellationError: cancelled
    case let error as HTTPClientError: translate(error, didReceiveHead: didReceiveHead)
    case let error as NameResolutionError: translate(error)
    case let error as NIOConnectionError: translate(error)
    case let error as IOError: translate(errno: error.errnoCode, didReceiveHead: didReceiveHead)
    case ChannelError.connectTimeout: connectTimeoutError
    case is ChannelError: closed(didReceiveHead: didReceiveHead)
    case NIOHTTPDecompression.DecompressionError.limit: tooLarge
    case is NIOHTTPDecompression.DecompressionError, is NIOHTTPDecompression.ExtraDecompressionError:
      HTTPTransportError(.malformed, "cannot decompress the response of \(host)")
    case HTTPParserError.invalidEOFState: closed(didReceiveHead: didReceiveHead)
    case is HTTPParserError:
      forwarder?.invalidAnswerError ?? HTTPTransportError(.malformed, "the response of \(host) is not valid HTTP")
    case NIOSSLError.uncleanShutdown: closed(didReceiveHead: didReceiveHead)
    // The description of an unknown error may contain secrets.
    default: HTTPTransportError(.closed, "the connection to \(host) failed with \(type(of: error))")
    }
  }

  private func translate(_ error: HTTPClientError, didReceiveHead: Bool) -> HTTPTransportError {
    switch error {
    case .cancelled: return cancelled
    case .deadlineExceeded, .readTimeout, .writeTimeout: return timedOut(didReceiveHead: didReceiveHead)
    case .connectTimeout, .getConnectionFromPoolTimeout: return connectTimeoutError
    case .remoteConnectionClosed, .uncleanShutdown, .requestStreamCancelled:
      return closed(didReceiveHead: didReceiveHead)
    case .alreadyShutdown: return HTTPTransportError(.closed, "the program is stopping and sends no more requests")
    case .invalidURL, .emptyHost, .emptyScheme:
      return HTTPTransportError(.badURL, "the URL of the request to \(host) is invalid")
    default:
      // The short description contains no header values, which may be secret.
      return HTTPTransportError(.malformed, "the request to \(host) failed: \(error.shortDescription.lowercased())")
    }
  }

  private func translate(_ error: NameResolutionError) -> HTTPTransportError {
    if error.reason == .cancelled { return cancelled }
    if proxy != nil { return HTTPTransportError(.proxy, "cannot find the proxy: \(error)", cause: .name(error)) }
    let code: HTTPTransportError.Code = [.timedOut, .busy].contains(error.reason) ? .timedOut : .unresolvable
    return HTTPTransportError(code, "\(error)", cause: .name(error))
  }

  private func translate(_ error: NIOConnectionError) -> HTTPTransportError {
    guard let first = error.connectionErrors.first else {
      return translate(NameResolutionError(name: proxy?.host ?? error.host, reason: .notFound))
    }
    let isTimeout = error.connectionErrors.contains { connectionError in
      if case .connectTimeout? = connectionError.error as? ChannelError { true } else { false }
    }
    return isTimeout
      ? connectTimeoutError : translate(errno: (first.error as? IOError)?.errnoCode ?? 0, didReceiveHead: false)
  }

  private func translate(errno code: CInt, didReceiveHead: Bool) -> HTTPTransportError {
    if Shortage(errno: code) == .descriptors { Shortage.descriptors.note() }
    if usesSocket, let failure = Self.socketFailure(code) {
      return HTTPTransportError(.refused, "\(host) \(failure.text)", cause: failure.cause)
    }
    if !didReceiveHead, let failure = Self.connectFailure(code) {
      // The remedies for routes speak of the server, and suggest a proxy.
      if let proxy {
        return proxy.error(failure.text, cause: failure.cause == .noRoute ? .notConnected : failure.cause)
      }
      return HTTPTransportError(.refused, "\(host) \(failure.text)", cause: failure.cause)
    }
    if [0, ECONNRESET, ECONNABORTED, EPIPE, ENOTCONN].contains(code) { return closed(didReceiveHead: didReceiveHead) }
    return HTTPTransportError(.closed, "the connection to \(host) failed: \(String(cString: strerror(code)))")
  }

  private static func socketFailure(_ code: CInt) -> ConnectFailure? {
    switch code {
    case ENOENT: ("does not exist", .socket)
    case ECONNREFUSED: ("refuses connections", .socket)
    case EACCES: ("is not open to \(ProcessUser.name)", .deniedSocket)
    default: nil
    }
  }

  /// Returns nil if the error concerns an established connection.
  private static func connectFailure(_ code: CInt) -> ConnectFailure? {
    switch code {
    case ECONNREFUSED: ("refuses connections", .notConnected)
    case ENETUNREACH, ENETDOWN: ("cannot be reached from here: there is no route", .noRoute)
    case EHOSTUNREACH, EHOSTDOWN: ("cannot be reached from here: no route to host", .unreachableHost)
    case EACCES, EPERM: ("cannot be reached from here: a firewall rule of this machine forbids it", .localObstacle)
    case EADDRNOTAVAIL: ("cannot be reached from here: this machine has no free address or port", .localObstacle)
    case EMFILE, ENFILE: ("cannot be reached from here: this machine has too many open files", .localObstacle)
    case ETIMEDOUT: ("did not answer the connection attempt", .unreachableHost)
    default: nil
    }
  }

  private var connectLimit: String { GoDuration.format(min(connectTimeout, timeout)) }

  /// The error if no connection was established in time.
  private var connectTimeoutError: HTTPTransportError {
    guard let proxy else {
      return HTTPTransportError(.timedOut, "no connection to \(host) within \(connectLimit)", cause: .notConnected)
    }
    return HTTPTransportError(
      .proxy, "no connection to the proxy \(proxy.address) within \(connectLimit)", cause: .notConnected)
  }

  /// The error if the time of the request is over. It names the step that has not ended.
  private func timedOut(didReceiveHead: Bool) -> HTTPTransportError {
    let limit = GoDuration.format(timeout)
    switch progress.stage {
    case .handshake(let peer):
      return HTTPTransportError(.timedOut, "\(peer) did not finish the TLS handshake within \(limit)", cause: .stalled)
    case .tunnel(let tunnel):
      return tunnel.proxy.error("did not connect to \(tunnel.target) within \(limit)", cause: .proxyProtocol)
    case .queued, .newConnection, .keptConnection:
      let problem = didReceiveHead ? "did not finish its response" : "did not answer"
      return HTTPTransportError(.timedOut, "\(host) \(problem) within \(limit)", cause: usesSocket ? nil : .stalled)
    }
  }

  private var cancelled: HTTPTransportError {
    HTTPTransportError(.cancelled, "the request to \(host) was cancelled")
  }

  private var tooLarge: HTTPTransportError {
    HTTPTransportError(.bodyTooLarge, "the response of \(host) is larger than \(responseLimit) bytes")
  }

  private func closed(didReceiveHead: Bool) -> HTTPTransportError {
    if let forwarder, !didReceiveHead { return forwarder.closedError }
    if case .handshake(let peer) = progress.stage {
      return HTTPTransportError(.closed, "\(peer) closed the connection during the TLS handshake")
    }
    let time = didReceiveHead ? "in the middle of its response" : "before it answered"
    return HTTPTransportError(.closed, "\(host) closed the connection \(time)")
  }
}
