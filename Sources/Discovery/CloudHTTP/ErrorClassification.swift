public import JoinDiscovery
import LocalSystem

/// The meaning of an error response: its message, its remedy, and whether to repeat the request.
///
/// Return one from the `classify` closure of a ``CloudClient`` method.
/// Start with ``init(statusOf:serviceMessage:credentialsRemedy:)``, and change what your service does differently.
public struct ErrorClassification: Sendable, Equatable {
  /// The kind of error.
  public var code: DiscoveryError.Code
  /// The failure and its cause. Pass text from the server through ``UntrustedText`` first.
  public var message: String
  /// The remedy for the operator.
  public var remedy: String
  /// Whether the same request may succeed within seconds. If so, ``CloudClient`` repeats it.
  public var isTransient: Bool
  /// Whether the service refused the credentials themselves, so that new ones may be accepted.
  ///
  /// If so, ``CloudClient/withAccessToken(from:clientID:clientSecret:parameters:tls:_:)`` gets a new token.
  /// If the request contained a password, a node pauses the entry, so that the account is not locked.
  public var refusesCredentials: Bool
  /// How long to wait before the next attempt; nil to use the `Retry-After` header.
  public var retryAfter: Duration?

  /// Creates a classification that ignores the status, so the caller must decide about retries and new credentials.
  package init(
    code: DiscoveryError.Code, message: String, remedy: String, isTransient: Bool = false,
    refusesCredentials: Bool = false, retryAfter: Duration? = nil
  ) {
    self.code = code
    self.message = message
    self.remedy = remedy
    self.isTransient = isTransient
    self.refusesCredentials = refusesCredentials
    self.retryAfter = retryAfter
  }

  /// The remedy for too many requests.
  package static let throttlingRemedy = retryRemedy("check which other clients use up the rate limit")
  fileprivate static let interruptionRemedy = retryRemedy("check the service, and any proxy, service mesh or firewall")

  /// Returns the remedy for a failure that usually ends by itself.
  package static func retryRemedy(_ action: String) -> String { "if this persists, \(action)" }
}

extension ErrorClassification {
  /// Classifies a response by its status code.
  ///
  /// The statuses 401 and 403 mean ``DiscoveryError/Code/denied``, and 429 means ``DiscoveryError/Code/throttled``.
  /// Requests are repeated after 408, 429 and most statuses from 500 on.
  ///
  /// - Parameters:
  ///   - response: The error response.
  ///   - serviceMessage: The service's own description of the error, if the provider found one in the body.
  ///   - credentialsRemedy: The remedy if the service refuses the credentials, or if they lack a permission.
  public init(
    statusOf response: ErrorResponse, serviceMessage: String? = nil,
    credentialsRemedy: String = "check the credentials and their permissions"
  ) {
    let explanation = (serviceMessage ?? response.excerpt).map { ": \($0)" } ?? " without an explanation"
    let message = "\(response.url) answered \(response.status)\(explanation)"
    let faultRemedy = Self.retryRemedy("see the status page or log of the service")
    switch response.status {
    case 300..<400:
      let target = response.header("Location").flatMap(URLParts.init(_:)).map {
        " to \(UntrustedText.excerpt($0.origin))"
      }
      self.init(
        code: .badResponse,
        message: "\(response.url) answered \(response.status): redirects\(target ?? "") are not followed, because "
          + "the request may contain credentials",
        remedy: "correct the endpoint, or the proxy that sends the redirect")
    // Servers in Go and nginx say this.
    case 400 where response.excerpt?.contains(/HTTP request (to an HTTPS server|was sent to HTTPS port)/) == true:
      self.init(code: .badResponse, message: message, remedy: "write https:// instead of http://")
    case 401:
      self.init(code: .denied, message: message, remedy: credentialsRemedy, refusesCredentials: true)
    case 403: self.init(code: .denied, message: message, remedy: credentialsRemedy)
    case 407:
      self.init(
        code: .denied, message: "\(response.url) answered 407: the proxy requires a user name and password",
        remedy: "add them to the proxy variable, as in http://user:password@host:port")
    case 408: self.init(code: .timedOut, message: message, remedy: Self.interruptionRemedy, isTransient: true)
    case 429:
      self.init(
        code: .throttled, message: "\(response.url) answered 429: too many requests", remedy: Self.throttlingRemedy,
        isTransient: true)
    case 503 where response.retryAfter != nil:
      self.init(code: .throttled, message: message, remedy: faultRemedy, isTransient: true)
    case 500..<600:
      // The statuses 501 (not implemented) and 505 (HTTP version not supported) are permanent.
      self.init(
        code: .serverFault, message: message, remedy: faultRemedy,
        isTransient: response.status != 501 && response.status != 505)
    default:
      self.init(code: .badResponse, message: message, remedy: "check the options of the entry and its endpoint")
    }
  }
}

extension DiscoveryError {
  /// Creates the error for a response that the service itself would not send.
  package init(unexpectedResponse message: String, in provider: String) {
    self.init(.badResponse, in: provider, message, remedy: "check the endpoint and any proxy in between")
  }

  /// Creates the error for an error response.
  package init(_ classification: ErrorClassification, for response: ErrorResponse, in provider: String) {
    let usesRetryAfterHeader = classification.isTransient || classification.code == .throttled
    self.init(
      classification.code, in: provider, classification.message, remedy: classification.remedy,
      retryAfter: classification.retryAfter ?? (usesRetryAfterHeader ? response.retryAfter : nil))
    self.response = response
    refusesCredentials = classification.refusesCredentials
  }

  /// Creates the error for a request without a complete response. `remedy` replaces the usual one.
  /// `hasTLSOptions` is true if the provider has options such as `cacert`.
  package init(_ error: HTTPTransportError, in provider: String, remedy: String? = nil, hasTLSOptions: Bool = false) {
    let (code, usualRemedy): (Code, String) =
      switch error.code {
      case .badURL: (.configuration, "correct the endpoint")
      case .misconfigured: (.configuration, "correct the certificate, key or variable that this message names")
      case .unresolvable: (.unreachable, "check the name and the name servers of this machine")
      case .refused: (.unreachable, "check that the service listens there and no firewall rejects it")
      case .timedOut: (.timedOut, "check routes, firewalls and the proxy variables")
      case .tls: (.unreachable, "check the TLS settings of the server, and any proxy in between")
      case .plaintext: (.unreachable, "write http:// instead of https://, or give the port that uses TLS")
      case .proxy: (.proxy, "check the address of the proxy and that it runs, or add the host to NO_PROXY")
      case .closed: (.unreachable, ErrorClassification.interruptionRemedy)
      case .bodyTooLarge: (.badResponse, "narrow the query, or check the endpoint")
      case .malformed: (.badResponse, "check the endpoint and any proxy in between")
      case .cancelled: (.cancelled, "")
      }
    let exactRemedy = error.cause?.remedy(hasTLSOptions: hasTLSOptions)
    self.init(
      code, in: provider, error.message, remedy: (error.isLocal ? nil : remedy) ?? exactRemedy ?? usualRemedy)
    mayLockAccount = error.cause == .proxyLoginRefused
    isBeforeConnection = error.isBeforeConnection
  }
}

extension HTTPTransportError {
  /// Whether the cause lies with this machine or its name servers, so that a provider cannot know a better remedy.
  fileprivate var isLocal: Bool {
    switch cause {
    case .name(let error): error.reason != .notFound
    case .shortage, .unreadableFile, .localObstacle: true
    default: false
    }
  }
}

extension HTTPTransportError.Cause {
  fileprivate func remedy(hasTLSOptions: Bool) -> String? {
    switch self {
    case .untrustedIssuer:
      hasTLSOptions
        ? "set cacert= to a file with the certificate of the issuer"
        : "add the certificate of the issuer to the file in SSL_CERT_FILE"
    case .expired: "renew the certificate of the server, or set the clock of this machine"
    case .expiredIssuer:
      "replace the certificate of that issuer, on the server or among the trusted ones, or set the clock of this machine"
    case .weakCertificate: "replace that certificate: use ECDSA, or RSA with at least 2048 bits, and SHA-256"
    case .invalidCertificate:
      "issue it again, for this server, by an authority that may do so; openssl x509 -text shows what each one allows"
    case .untrustedProxy: "add the certificate of the proxy's issuer to the file in SSL_CERT_FILE"
    case .otherProxyName: "name the proxy as its certificate does"
    case .damagedIssuer: "copy the certificate of the issuer into that file again"
    case .unreadableFile(let reason): FileError(path: "", reason: reason).remedy(or: "correct the variable")
    case .shortage(let shortage): shortage.remedy
    case .otherHostName:
      "use a name that it is valid for in the URL" + (hasTLSOptions ? ", or set tls_server_name= to it" : "")
    case .clientCertificateMissing: hasTLSOptions ? "add cert= and key=" : "use a port that does not require one"
    case .clientCertificateRefused:
      "use a client certificate that has not expired, from an issuer that the server trusts, with its intermediate certificates"
    case .incompatibleTLS: "enable TLS 1.2 or later, with its usual ciphers, on the server"
    case .legacyServer:
      "update the server or the firewall before it, or write 'Options = UnsafeLegacyServerConnect' into the section "
        + "system_default of openssl.cnf or of the file in OPENSSL_CONF"
    case .incompatibleClient: "install a libcurl that uses this OpenSSL, such as libcurl4 of Debian"
    case .proxyProtocol:
      "check that the proxy can reach the host, and that its URL has the right scheme: http, https or socks5"
    case .proxyLoginMissing, .proxyLoginRefused:
      "write them there, percent-encoded, as in SCHEME://USER:PASSWORD@HOST:PORT"
    case .refusedByProxy: "let the proxy allow this host and port, or add the host to NO_PROXY"
    case .unreachableByProxy:
      "check the name and the port, and that the service runs; if only this machine can reach it, add it to NO_PROXY"
    case .socket: "check the path of the socket, and that the service runs"
    case .deniedSocket: "let \(ProcessUser.name) open the socket, for example through its group"
    case .name(let error): error.remedy
    case .noRoute: "check the routes of this machine, or set HTTPS_PROXY if it needs a proxy"
    case .unreachableHost: "check the address, that the machine runs, and the firewalls on the path to it"
    case .localObstacle: ""
    case .notConnected: nil
    case .stalled: "check the load of the service, any proxy, and the MTU: the network may lose large packets"
    }
  }
}

extension HTTPTransportError.Code {
  /// Whether the same request may succeed within seconds.
  var isTransient: Bool { [.refused, .timedOut, .closed].contains(self) }
}
