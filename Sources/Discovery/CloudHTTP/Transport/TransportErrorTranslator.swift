import AsyncHTTPClient
import Glibc
import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOHTTP1
import NIOHTTPCompression
import NIOPosix
import NIOSSL

/// Translates the errors of one request into messages for the operator. They name the host or the proxy, but contain
/// neither the query nor headers, which may be secret.
struct TransportErrorTranslator: Sendable {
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
    default: HTTPTransportError(.closed, "the connection to \(host) failed")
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
    if usesSocket, code == ENOENT || code == EACCES {
      return HTTPTransportError(
        .refused, "\(host) \(code == ENOENT ? "does not exist" : "is not open to this user")", cause: .socket)
    }
    guard !didReceiveHead, let reason = Self.reason(forConnectErrno: code) else {
      return closed(didReceiveHead: didReceiveHead)
    }
    if let proxy { return proxy.error(reason, cause: .notConnected) }
    return HTTPTransportError(.refused, "\(host) \(reason)", cause: code == ENETUNREACH ? .noRoute : .notConnected)
  }

  /// Returns why a connection could not be established, for a message that begins with the name of the host; nil if the
  /// error concerns an established connection.
  private static func reason(forConnectErrno code: CInt) -> String? {
    switch code {
    case ECONNREFUSED: "refuses connections"
    case EHOSTUNREACH, ENETUNREACH, EHOSTDOWN, ENETDOWN: "cannot be reached from here: there is no route"
    case EACCES, EPERM: "cannot be reached from here: a firewall rule of this machine forbids it"
    case EADDRNOTAVAIL: "cannot be reached from here: this machine has no free address or port"
    case EMFILE, ENFILE: "cannot be reached from here: this machine has too many open files"
    case ETIMEDOUT: "did not answer the connection attempt"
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
    let time = didReceiveHead ? "in the middle of its response" : "before it answered"
    return HTTPTransportError(.closed, "\(host) closed the connection \(time)")
  }
}
