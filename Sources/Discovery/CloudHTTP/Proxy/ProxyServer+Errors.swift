import JoinDiscovery
import JoinPrimitives
import LocalSystem
import NIOHTTP1

// Why a proxy has not passed on a request. The messages are the same for all kinds of proxies.
extension ProxyServer {
  /// The statuses of a proxy that has tried to reach the host. Tinyproxy sends 500.
  private static let unreachableStatuses: Set<UInt> = [500, 502, 503, 504]

  /// Returns an error whose message begins with the proxy.
  func error(_ problem: String, cause: HTTPTransportError.Cause? = nil) -> HTTPTransportError {
    HTTPTransportError(.proxy, "the proxy \(address) \(problem)", cause: cause)
  }

  /// The error if the proxy requires credentials, or refuses those in its URL.
  var authenticationError: HTTPTransportError {
    user == nil
      ? error("requires a user name and password in \(source)", cause: .proxyLoginMissing)
      : error("refuses the user name and password in \(source)", cause: .proxyLoginRefused)
  }

  /// The error if the proxy hangs up. A SOCKS proxy, such as that of ssh, does so if it cannot reach the host.
  var closedError: HTTPTransportError {
    let message: String = "the proxy \(address) closed the connection before it answered"
    return HTTPTransportError(kind == .socks5 ? .proxy : .closed, message, cause: .proxyProtocol)
  }

  var invalidAnswerError: HTTPTransportError {
    error("sends an answer that is not valid \(kind == .socks5 ? "SOCKS 5" : "HTTP")", cause: .proxyProtocol)
  }

  func refusal(of host: String, reason: String) -> HTTPTransportError {
    error("refused to connect to \(host) (\(reason))", cause: .refusedByProxy)
  }

  func failureToReach(_ host: String, reason: String) -> HTTPTransportError {
    error("cannot reach \(host) (\(reason))", cause: .unreachableByProxy)
  }

  /// Returns the error for a status of the proxy itself. Its own `explanation` may quote the login.
  func error(status: UInt, explanation: String? = nil, for host: String) -> HTTPTransportError {
    // Tinyproxy answers a wrong password with 401.
    if status == 407 || status == 401 { return authenticationError }
    let details: String = explanation.map { ", \(SecretMask(login).apply(to: UntrustedText.excerpt($0)))" } ?? ""
    let reason: String = "status \(status)\(details)"
    // RFC 9209 gives this refusal the status 502.
    let isProhibited: Bool = explanation?.contains("destination_ip_prohibited") == true
    return Self.unreachableStatuses.contains(status) && !isProhibited
      ? failureToReach(host, reason: reason) : refusal(of: host, reason: reason)
  }

  /// Throws if the response to a forwarded request is an error of the proxy itself.
  func check(_ response: HTTPResponseHead, of host: String) throws(HTTPTransportError) {
    let proxyStatus: String? = response.headers["Proxy-Status"].first { $0.contains("error=") }
    let explanation: String? = response.headers.first(name: "X-Squid-Error") ?? proxyStatus
    guard explanation != nil || response.status.code == 407 else { return }
    throw error(status: response.status.code, explanation: explanation, for: host)
  }

  /// Returns the start of an error page without the login. Masking whole messages would hide our own words, since a
  /// user can have a name such as `dkron` or `proxy`.
  func maskingLogin(in page: HTTPBody) -> HTTPBody {
    if login.isEmpty { return page }
    return HTTPBody {
      var unread: HTTPBody? = page
      return {
        guard let bytes = try await unread.take()?.firstBytes() else { return nil }
        return Array(SecretMask(login).apply(to: String(decoding: bytes, as: UTF8.self)).utf8)
      }
    }
  }
}
