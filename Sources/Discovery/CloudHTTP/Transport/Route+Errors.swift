import CCurl
import Glibc
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem
import NIOCore
import NIOPosix

/// What is known about a transfer that libcurl has ended without a complete response.
struct TransferFault {
  let code: CURLcode
  let step: Transfer.Step
  /// The error of the system; 0 if there is none.
  var errno: Int32 = 0
  var hasReceivedHeaders: Bool = false
  /// The status with which a proxy has answered CONNECT; 0 if there is none.
  var tunnelStatus: Int = 0
  var socksCode: CURLproxycode = CURLPX_OK
}

// The messages name the host or the proxy, but contain neither the query nor headers, which may be secret.
extension Route {
  /// Why a connection could not be established. In a message, the text follows the name of the host.
  private typealias ConnectFailure = (text: String, cause: HTTPTransportError.Cause)

  var cancellationError: HTTPTransportError { HTTPTransportError(.cancelled, "the request to \(host) was cancelled") }

  var sizeError: HTTPTransportError {
    HTTPTransportError(.bodyTooLarge, "the response of \(host) is larger than \(request.responseLimit) bytes")
  }

  var decompressionError: HTTPTransportError {
    HTTPTransportError(.malformed, "cannot decompress the response of \(host)")
  }

  func shortageError(_ shortage: Shortage) -> HTTPTransportError {
    HTTPTransportError(.refused, "cannot send the request to \(host): \(shortage.cause)", cause: .shortage(shortage))
  }

  /// Returns libcurl's text for a code. Its detailed messages are not used, since they can quote a proxy's login.
  func libraryError(_ code: CURLcode) -> HTTPTransportError {
    HTTPTransportError(.malformed, "the request to \(host) failed: \(String(cString: curl_easy_strerror(code)))")
  }

  /// Returns what a request is waiting for, as a noun.
  func name(of step: Transfer.Step) -> String {
    switch step {
    case .connection: "a connection to \(proxy.map { "the proxy \($0.address)" } ?? host)"
    case .handshake(let peer): "the TLS handshake with \(peer)"
    case .tunnel: "the proxy \(proxy?.address ?? "") to connect to \(host)"
    case .head: "the response of \(host)"
    case .body: "the rest of the response of \(host)"
    }
  }

  /// Returns the error if the time of a request is over. It names the step that has not ended.
  func timeoutError(in step: Transfer.Step, after time: Duration) -> HTTPTransportError {
    let limit: String = GoDuration.format(time)
    switch (step, proxy) {
    case (.connection, _):
      let message: String =
        "no connection to \(proxy.map { "the proxy \($0.address)" } ?? host) "
        + "within \(GoDuration.format(min(time, request.connectTimeout)))"
      return HTTPTransportError(proxy == nil ? .timedOut : .proxy, message, cause: .notConnected)
    case (.handshake(let peer), _):
      return HTTPTransportError(.timedOut, "\(peer) did not finish the TLS handshake within \(limit)", cause: .stalled)
    case (.tunnel, let proxy?): return proxy.error("did not connect to \(host) within \(limit)", cause: .proxyProtocol)
    default:
      let problem: String = step == .body ? "did not finish its response" : "did not answer"
      return HTTPTransportError(
        .timedOut, "\(host) \(problem) within \(limit)", cause: request.socketPath == nil ? .stalled : nil)
    }
  }

  /// Translates an error of `ServerAddresses`.
  func addressError(_ error: any Error) -> HTTPTransportError {
    switch error {
    case let error as NameResolutionError where error.reason != .cancelled:
      if proxy != nil { return HTTPTransportError(.proxy, "cannot find the proxy: \(error)", cause: .name(error)) }
      let code: HTTPTransportError.Code = [.timedOut, .busy].contains(error.reason) ? .timedOut : .unresolvable
      return HTTPTransportError(code, "\(error)", cause: .name(error))
    case is NameResolutionError, is CancellationError: return cancellationError
    case let error as NIOConnectionError:
      return error.connectionErrors.first.map { addressError($0.error) } ?? connectionError(errno: 0)
    case let error as IOError:
      if Shortage(errno: error.errnoCode) == .descriptors { Shortage.descriptors.note() }
      return connectionError(errno: error.errnoCode)
    default: return timeoutError(in: .connection, after: request.timeout)
    }
  }

  /// Translates a fault that is not caused by the TLS handshake itself.
  func error(for fault: TransferFault) -> HTTPTransportError {
    if fault.code == CURLE_OPERATION_TIMEDOUT || fault.errno == ETIMEDOUT {
      return timeoutError(in: fault.step, after: setupTimeout)
    }
    // libcurl reads the client's certificate and key once it has a connection.
    if [CURLE_SSL_CERTPROBLEM, CURLE_BAD_FUNCTION_ARGUMENT].contains(fault.code) { return clientCertificateError }
    if let proxy, fault.step == .tunnel || fault.tunnelStatus >= 300 { return proxy.error(for: fault, reaching: host) }
    if fault.step == .connection { return connectionError(errno: fault.errno) }
    switch fault.code {
    case CURLE_UNSUPPORTED_PROTOCOL, CURLE_WEIRD_SERVER_REPLY, CURLE_WRITE_ERROR, CURLE_OUT_OF_MEMORY:
      return forwarder?.invalidAnswerError
        ?? HTTPTransportError(.malformed, "the response of \(host) is not valid HTTP")
    case CURLE_OK, CURLE_GOT_NOTHING, CURLE_PARTIAL_FILE, CURLE_SEND_ERROR, CURLE_RECV_ERROR, CURLE_SSL_CONNECT_ERROR:
      return interruptionError(fault)
    default: return libraryError(fault.code)
    }
  }

  private func interruptionError(_ fault: TransferFault) -> HTTPTransportError {
    // libcurl takes a Unix socket whose queue is full for connected.
    if request.socketPath != nil, fault.errno == ENOTCONN {
      return HTTPTransportError(.timedOut, "\(host) accepts no more connections")
    }
    guard [0, ECONNRESET, ECONNABORTED, EPIPE, ENOTCONN].contains(fault.errno) else {
      return HTTPTransportError(.closed, "the connection to \(host) failed: \(String(cString: strerror(fault.errno)))")
    }
    switch fault.step {
    case .handshake(let peer):
      return HTTPTransportError(.closed, "\(peer) closed the connection during the TLS handshake")
    case .body where fault.code == CURLE_RECV_ERROR && fault.errno == 0:
      return HTTPTransportError(
        .closed, "\(host) sent invalid data, or closed the connection in the middle of its response")
    case .body: return HTTPTransportError(.closed, "\(host) closed the connection in the middle of its response")
    default:
      return forwarder?.closedError ?? HTTPTransportError(.closed, "\(host) closed the connection before it answered")
    }
  }

  private var clientCertificateError: HTTPTransportError {
    let problem: String =
      if (try? Certificate.all(in: request.tls.certificatePEM ?? "")) == nil {
        "cannot read the client certificate, as in cert: the PEM data is invalid"
      } else if (try? PrivateKey(pem: Secret(request.tls.privateKeyPEM ?? ""))) == nil {
        "cannot read the private key of the client certificate: it is not PEM, or it has a passphrase"
      } else {
        "the private key does not belong to the client certificate, or OpenSSL finds one of them too weak"
      }
    return HTTPTransportError(.misconfigured, problem)
  }

  private func connectionError(errno code: CInt) -> HTTPTransportError {
    let failure: ConnectFailure = connectFailure(code)
    // The remedies for routes speak of the server, and suggest a proxy.
    if let proxy { return proxy.error(failure.text, cause: failure.cause == .noRoute ? .notConnected : failure.cause) }
    return HTTPTransportError(.refused, "\(host) \(failure.text)", cause: failure.cause)
  }

  private func connectFailure(_ code: CInt) -> ConnectFailure {
    let usesSocket: Bool = request.socketPath != nil
    return switch code {
    case ENOENT: ("does not exist", .socket)
    case EACCES where usesSocket, EPERM where usesSocket:
      ("is not open to \(ProcessUser.name)", .deniedSocket)
    case ECONNREFUSED: ("refuses connections", usesSocket ? .socket : .notConnected)
    case ENETUNREACH, ENETDOWN: ("cannot be reached from here: there is no route", .noRoute)
    case EHOSTUNREACH, EHOSTDOWN: ("cannot be reached from here: no route to host", .unreachableHost)
    case EACCES, EPERM: ("cannot be reached from here: a firewall rule of this machine forbids it", .localObstacle)
    case EADDRNOTAVAIL: ("cannot be reached from here: this machine has no free address or port", .localObstacle)
    case EMFILE, ENFILE: ("cannot be reached from here: this machine has too many open files", .shortage(.descriptors))
    case ETIMEDOUT: ("did not answer the connection attempt", .unreachableHost)
    case 0: ("cannot be reached from here", usesSocket ? .socket : .notConnected)
    default: ("cannot be reached from here: \(String(cString: strerror(code)))", usesSocket ? .socket : .notConnected)
    }
  }
}
