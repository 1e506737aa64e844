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
  /// The host and port of the URL.
  let host: String
  let proxy: ProxyServer?
  let connectTimeout: Duration
  let timeout: Duration
  let responseLimit: Int

  init(_ request: CloudRequest, url: URLParts, settings: ClientSettings) {
    host = url.hostAndPort
    proxy = settings.proxy
    connectTimeout = request.connectTimeout
    timeout = request.timeout
    responseLimit = request.responseLimit
  }

  /// Translates an error. `didReceiveHead` is true if the response headers had arrived before it.
  func translate(_ error: any Error, didReceiveHead: Bool) -> HTTPTransportError {
    switch error {
    case let error as HTTPTransportError where error.code == .bodyTooLarge: tooLarge
    case let error as HTTPTransportError: error
    case is CancellationError: cancelled
    case let error as HTTPClientError: translate(error, didReceiveHead: didReceiveHead)
    case let error as NIOConnectionError: translate(error)
    case let error as IOError: translate(errno: error.errnoCode, didReceiveHead: didReceiveHead)
    case ChannelError.connectTimeout: connectTimeoutError
    case is ChannelError: closed(didReceiveHead: didReceiveHead)
    case NIOHTTPDecompression.DecompressionError.limit: tooLarge
    case is NIOHTTPDecompression.DecompressionError, is NIOHTTPDecompression.ExtraDecompressionError:
      HTTPTransportError(.malformed, "cannot decompress the response of \(host)")
    case HTTPParserError.invalidEOFState: closed(didReceiveHead: didReceiveHead)
    case is HTTPParserError: HTTPTransportError(.malformed, "the response of \(host) is not valid HTTP")
    case NIOSSLError.uncleanShutdown: closed(didReceiveHead: didReceiveHead)
    case is NIOSSLError, is NIOSSLExtraError, is BoringSSLError: TLSErrors.translate(error, host: host)
    default:
      // A failed SOCKS handshake throws error types of NIOSOCKS, which this module does not import.
      if let proxy, proxy.kind == .socks5 {
        HTTPTransportError(.proxy, "the SOCKS proxy \(proxy.address) did not connect to \(host)")
      } else {
        HTTPTransportError(.closed, "the connection to \(host) failed")
      }
    }
  }

  private func translate(_ error: HTTPClientError, didReceiveHead: Bool) -> HTTPTransportError {
    switch error {
    case .cancelled: return cancelled
    case .deadlineExceeded, .readTimeout, .writeTimeout:
      let problem = didReceiveHead ? "did not finish its response" : "did not answer"
      return HTTPTransportError(.timedOut, "\(host) \(problem) within \(GoDuration.format(timeout))")
    case .connectTimeout, .getConnectionFromPoolTimeout: return connectTimeoutError
    case .tlsHandshakeTimeout:
      return HTTPTransportError(.timedOut, "\(host) did not finish the TLS handshake within \(connectLimit)")
    case .httpProxyHandshakeTimeout, .socksHandshakeTimeout:
      return HTTPTransportError(.proxy, "\(proxyName) did not connect to \(host) within \(connectLimit)")
    case .proxyAuthenticationRequired: return proxyAuthenticationError
    case .invalidProxyResponse:
      return HTTPTransportError(.proxy, "\(proxyName) refused to connect to \(host)")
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

  private func translate(_ error: NIOConnectionError) -> HTTPTransportError {
    guard let first = error.connectionErrors.first else {
      let name = proxy?.host ?? error.host
      return HTTPTransportError(proxy == nil ? .unresolvable : .proxy, "the name \(name) has no address")
    }
    let isTimeout = error.connectionErrors.contains { connectionError in
      if case .connectTimeout? = connectionError.error as? ChannelError { true } else { false }
    }
    return isTimeout
      ? connectTimeoutError : translate(errno: (first.error as? IOError)?.errnoCode ?? 0, didReceiveHead: false)
  }

  private func translate(errno code: CInt, didReceiveHead: Bool) -> HTTPTransportError {
    guard !didReceiveHead, let reason = Self.reason(forConnectErrno: code) else {
      return closed(didReceiveHead: didReceiveHead)
    }
    guard let proxy else { return HTTPTransportError(.refused, "\(host) \(reason)") }
    return HTTPTransportError(.proxy, "the proxy \(proxy.address) \(reason)")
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

  /// The proxy, for messages.
  private var proxyName: String { proxy.map { "the proxy \($0.address)" } ?? "a proxy" }

  private var connectLimit: String { GoDuration.format(min(connectTimeout, timeout)) }

  /// The error if the proxy requires credentials, or refuses those in its URL.
  var proxyAuthenticationError: HTTPTransportError {
    let problem = proxy?.user == nil ? "requires a user name and password in" : "refuses the user name and password in"
    return HTTPTransportError(.proxy, "\(proxyName) \(problem) \(proxy?.source ?? "the proxy variable")")
  }

  /// The error if no connection was established in time.
  var connectTimeoutError: HTTPTransportError {
    guard let proxy else { return HTTPTransportError(.timedOut, "no connection to \(host) within \(connectLimit)") }
    return HTTPTransportError(.proxy, "no connection to the proxy \(proxy.address) within \(connectLimit)")
  }

  private var cancelled: HTTPTransportError {
    HTTPTransportError(.cancelled, "the request to \(host) was cancelled")
  }

  private var tooLarge: HTTPTransportError {
    HTTPTransportError(.bodyTooLarge, "the response of \(host) is larger than \(responseLimit) bytes")
  }

  private func closed(didReceiveHead: Bool) -> HTTPTransportError {
    let time = didReceiveHead ? "in the middle of its response" : "before it answered"
    return HTTPTransportError(.closed, "\(host) closed the connection \(time)")
  }
}

/// Translates the errors of TLS handshakes.
enum TLSErrors {
  private static let untrusted = "has a certificate that is not trusted: its issuer is unknown, or it has expired"
  /// The reasons for errors, by a part of the description that BoringSSL or NIOSSL gives them. Each reason follows the
  /// name of the host in a message.
  private static let reasons: [(description: String, reason: String)] = [
    ("CERTIFICATE_VERIFY_FAILED", untrusted),
    ("failedToValidateHostname", "has a certificate for another host name"),
    ("in certificate from peer", "has a certificate for another host name"),
    ("unableToValidateCertificate", "has a certificate that cannot be verified"),
    ("noCertificateToValidate", "has no certificate"),
    ("CERTIFICATE_REQUIRED", "requires a client certificate"),
    ("BAD_CERTIFICATE", "does not accept the client certificate"),
    ("UNKNOWN_CA", "does not trust the issuer of the client certificate"),
    ("PROTOCOL_VERSION", "has no TLS version in common with this machine"),
    ("HANDSHAKE_FAILURE", "has no cipher in common with this machine, or requires a client certificate"),
  ]

  /// Returns whether the certificate of the server is not trusted.
  static func isUntrusted(_ error: HTTPTransportError) -> Bool {
    error.code == .tls && error.message.hasSuffix(untrusted)
  }

  static func translate(_ error: any Error, host: String) -> HTTPTransportError {
    let text = "\(error)"
    if text.contains("WRONG_VERSION_NUMBER") || text.contains("HTTP_REQUEST") {
      return HTTPTransportError(.plaintext, "\(host) does not use TLS on this port")
    }
    if let known = reasons.first(where: { text.contains($0.description) }) {
      return HTTPTransportError(.tls, "\(host) \(known.reason)")
    }
    // BoringSSL writes the name of an error after this prefix.
    let name = text.ranges(of: "OPENSSL_internal:").last.map { range in
      text[range.upperBound...].prefix { $0.isLetter || $0.isNumber || $0 == "_" }
    }
    let reason = name.map { ": \(UntrustedText.excerpt($0.replacing("_", with: " ").lowercased()))" } ?? ""
    return HTTPTransportError(.tls, "the TLS handshake with \(host) failed\(reason)")
  }
}
