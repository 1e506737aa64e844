import CCurl
import JoinDiscovery
import LocalSystem

// Why a proxy has not passed on a request. The messages are the same for all kinds of proxies.
extension ProxyServer {
  /// The statuses of a proxy that has tried to reach the host. Tinyproxy sends 500.
  private static let unreachableStatuses: Set<Int> = [500, 502, 503, 504]

  /// Returns an error whose message begins with the proxy.
  func error(_ problem: String, cause: HTTPTransportError.Cause? = nil) -> HTTPTransportError {
    HTTPTransportError(.proxy, "the proxy \(address) \(problem)", cause: cause)
  }

  /// The error if the proxy requires credentials, or refuses those in its URL.
  private var authenticationError: HTTPTransportError {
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

  private func refusal(of host: String, reason: String) -> HTTPTransportError {
    error("refused to connect to \(host) (\(reason))", cause: .refusedByProxy)
  }

  private func failureToReach(_ host: String, reason: String) -> HTTPTransportError {
    error("cannot reach \(host) (\(reason))", cause: .unreachableByProxy)
  }

  /// Returns the error for a status of the proxy itself. Its own `explanation` may quote the login.
  private func error(status: Int, explanation: String? = nil, for host: String) -> HTTPTransportError {
    // Tinyproxy answers a wrong password with 401.
    if status == 407 || status == 401 { return authenticationError }
    let details: String = explanation.map { ", \(SecretMask(login).apply(to: UntrustedText.excerpt($0)))" } ?? ""
    let reason: String = "status \(status)\(details)"
    // RFC 9209 gives this refusal the status 502.
    let isProhibited: Bool = explanation?.contains("destination_ip_prohibited") == true
    return Self.unreachableStatuses.contains(status) && !isProhibited
      ? failureToReach(host, reason: reason) : refusal(of: host, reason: reason)
  }

  /// Returns why the proxy has opened no tunnel to a host.
  func error(for fault: TransferFault, reaching host: String) -> HTTPTransportError {
    if fault.tunnelStatus >= 300 { return error(status: fault.tunnelStatus, for: host) }
    if fault.hasReceivedHeaders { return invalidAnswerError }
    return switch fault.socksCode {
    case CURLPX_NO_AUTH where user != nil, CURLPX_GSSAPI_PERMSG: error("accepts no login with a password")
    case CURLPX_NO_AUTH, CURLPX_USER_REJECTED: authenticationError
    case CURLPX_LONG_USER, CURLPX_LONG_PASSWD:
      HTTPTransportError(.misconfigured, "the user name or the password in \(source) is longer than SOCKS allows")
    case CURLPX_BAD_VERSION, CURLPX_BAD_ADDRESS_TYPE, CURLPX_UNKNOWN_MODE: invalidAnswerError
    case CURLPX_REPLY_GENERAL_SERVER_FAILURE: failureToReach(host, reason: "general failure")
    case CURLPX_REPLY_NOT_ALLOWED: refusal(of: host, reason: "not allowed by its rules")
    case CURLPX_REPLY_NETWORK_UNREACHABLE: failureToReach(host, reason: "network unreachable")
    case CURLPX_REPLY_HOST_UNREACHABLE: failureToReach(host, reason: "host unreachable")
    case CURLPX_REPLY_CONNECTION_REFUSED: failureToReach(host, reason: "the host refuses connections")
    case CURLPX_REPLY_TTL_EXPIRED: failureToReach(host, reason: "timed out")
    case CURLPX_REPLY_COMMAND_NOT_SUPPORTED, CURLPX_REPLY_ADDRESS_TYPE_NOT_SUPPORTED, CURLPX_REPLY_UNASSIGNED:
      refusal(of: host, reason: "not supported")
    default: closedError
    }
  }

  /// Throws if the response to a forwarded request is an error of the proxy itself.
  func check(_ response: HTTPResponse, of host: String) throws(HTTPTransportError) {
    let proxyStatus = response.headers.first { $0.name.lowercased() == "proxy-status" && $0.value.contains("error=") }
    let explanation: String? = response.header("X-Squid-Error") ?? proxyStatus?.value
    guard explanation != nil || response.status == 407 else { return }
    throw error(status: response.status, explanation: explanation, for: host)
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
