import AsyncHTTPClient
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOHTTPCompression
import NIOSSL

/// The settings that identify an `HTTPClient`. Requests with equal settings share a client and its connections.
struct ClientSettings: Hashable, Sendable {
  /// How requests reach the host.
  enum Route: Hashable, Sendable {
    case direct
    /// The proxy opens a tunnel to the host, with the CONNECT method or SOCKS.
    case tunnel(ProxyServer)
    /// The proxy reads the request and sends it to the host.
    case forward(ProxyServer)
  }

  struct HostOverride: Hashable, Sendable {
    let name: String
    let target: String
  }

  /// How long an idle connection stays open.
  private static let idleTimeout = TimeAmount.seconds(30)
  /// The maximum number of connections to one host.
  private static let connectionLimit = 64

  let route: Route
  /// The TLS settings; nil if neither the host nor the proxy uses TLS.
  let tls: TLSOptions?
  /// Whether to read all root certificates. If false, BoringSSL reads only the one that it needs, if the system has an
  /// index of them. If the server is then not trusted, `AsyncHTTPTransport` tries again with true.
  var readsAllRoots = false
  let connectTimeout: Duration
  /// The maximum size of a decompressed body, in bytes. `ResponseDelegate` enforces the exact limit of each request.
  let decompressionLimit: Int
  /// The name that the certificate must have, and the host or address to connect to; nil if both are the host of the
  /// URL. AsyncHTTPClient gets a URL with the name, and `dnsOverride` leads it to the target.
  var override: HostOverride?

  /// Determines the settings for a request.
  init(_ request: CloudRequest, url: URLParts, rules: ProxyRules) throws(HTTPTransportError) {
    let usesTLS = url.scheme == "https"
    let proxy =
      request.bypassesProxy || request.socketPath != nil ? nil : try Self.proxy(for: request, url: url, rules: rules)
    if let proxy, proxy.kind == .https, usesTLS {
      throw HTTPTransportError(
        .misconfigured,
        "\(proxy.source) names the proxy https://\(proxy.address), but https requests through an https proxy are not "
          + "supported; write http:// if the proxy allows it")
    }
    if let proxy {
      route = usesTLS || proxy.kind == .socks5 ? .tunnel(proxy) : .forward(proxy)
    } else {
      route = .direct
    }
    if usesTLS {
      tls = request.tls
    } else {
      tls = proxy?.kind == .https ? TLSOptions() : nil
    }
    let name: String = usesTLS ? request.tls.serverName ?? url.host : url.host
    override = name == url.hostToResolve ? nil : HostOverride(name: name, target: url.hostToResolve)
    connectTimeout = request.connectTimeout
    // Rounding up to the usual limits lets more requests share a client.
    let usualLimits = [CloudClient.textLimit, CloudClient.pageLimit]
    decompressionLimit = usualLimits.first { request.responseLimit <= $0 } ?? request.responseLimit
  }

  private static func proxy(
    for request: CloudRequest, url: URLParts, rules: ProxyRules
  ) throws(HTTPTransportError) -> ProxyServer? {
    guard let proxy = request.proxy else { return try rules.proxy(for: url) }
    return try ProxyServer(proxy.url.reveal(), from: proxy.source)
  }

  /// The proxy on the route; nil for a direct connection.
  var proxy: ProxyServer? {
    switch route {
    case .direct: nil
    case .tunnel(let proxy), .forward(let proxy): proxy
    }
  }
}

extension ClientSettings {
  /// Creates the configuration of the client. For TLS, this reads certificate files.
  func configuration(trusting certificates: TrustedCertificates) throws(HTTPTransportError) -> HTTPClient.Configuration
  {
    var pool = HTTPClient.Configuration.ConnectionPool()
    pool.idleTimeout = Self.idleTimeout
    pool.concurrentHTTP1ConnectionsPerHostSoftLimit = Self.connectionLimit
    // With retries, a refused connection would only be reported after the connect deadline.
    pool.retryConnectionEstablishment = false
    var configuration = HTTPClient.Configuration(
      tlsConfiguration: try tls.map { (tls) throws(HTTPTransportError) in
        try tlsConfiguration(tls, trusting: certificates)
      },
      redirectConfiguration: .disallow,
      timeout: HTTPClient.Configuration.Timeout(connect: TimeAmount(connectTimeout)),
      connectionPool: pool,
      decompression: .enabled(limit: .size(decompressionLimit)))
    configuration.httpVersion = .http1Only
    if let override { configuration.dnsOverride = [override.name: override.target] }
    if tls?.isInsecure == false {
      configuration.http1_1ConnectionDebugInitializer = { [override] in
        HostNameHandler.install(on: $0, name: override?.name)
      }
    }
    switch route {
    case .direct: break
    case .tunnel(let proxy) where proxy.kind == .socks5:
      configuration.proxy = .socksServer(host: proxy.host, port: Int(proxy.port))
    case .tunnel(let proxy):
      configuration.proxy = .server(
        host: proxy.host, port: Int(proxy.port),
        authorization: proxy.basicCredentials.map { .basic(credentials: $0.reveal()) })
    case .forward:
      // `AsyncHTTPTransport` connects to the proxy as if it were the server. The handler changes the first line of each
      // request.
      configuration.http1_1ConnectionDebugInitializer = AbsoluteFormHandler.install
    }
    return configuration
  }

  private func tlsConfiguration(
    _ tls: TLSOptions, trusting trusted: TrustedCertificates
  ) throws(HTTPTransportError) -> TLSConfiguration {
    var configuration = TLSConfiguration.makeClientConfiguration()
    if let pem = tls.rootsPEM {
      configuration.trustRoots = .certificates(
        try Self.trustAnchors(pem, in: trusted, name: "the root certificates, as in cacert"))
    } else if !readsAllRoots, let indexedFolder = trusted.indexedFolder {
      // `file` also accepts a folder. Invalid additional roots are reported only if the server is not trusted.
      configuration.trustRoots = .file(indexedFolder)
      configuration.additionalTrustRoots = [.certificates(trusted.anchors.all(in: tls.additionalRootsPEM ?? ""))]
    } else {
      configuration.trustRoots = try trusted.all().map { .certificates($0) } ?? .default
      if let pem = tls.additionalRootsPEM {
        configuration.additionalTrustRoots = [
          .certificates(try Self.trustAnchors(pem, in: trusted, name: "the additional root certificates"))
        ]
      }
    }
    if let pem = tls.certificatePEM {
      guard let chain = try? NIOSSLCertificate.fromPEMBytes(Self.normalized(pem)) else {
        throw HTTPTransportError(
          .misconfigured, "cannot read the client certificate, as in cert: the PEM data is invalid")
      }
      configuration.certificateChain = chain.map { .certificate($0) }
    }
    if let pem = tls.privateKeyPEM {
      guard let key = try? NIOSSLPrivateKey(bytes: Self.normalized(pem), format: .pem) else {
        throw HTTPTransportError(
          .misconfigured,
          "cannot read the private key of the client certificate: it is not PEM, or it has a passphrase")
      }
      configuration.privateKey = .privateKey(key)
      var identity: TLSConfiguration = configuration
      (identity.trustRoots, identity.additionalTrustRoots) = (.certificates([]), [])
      guard (try? NIOSSLContext(configuration: identity)) != nil else {
        throw HTTPTransportError(.misconfigured, "the private key does not belong to the client certificate")
      }
    }
    if tls.isInsecure { configuration.certificateVerification = .none }
    return configuration
  }

  private static func trustAnchors(_ pem: String, in trusted: TrustedCertificates, name: String)
    throws(HTTPTransportError) -> [NIOSSLCertificate]
  {
    let certificates: [NIOSSLCertificate] = trusted.anchors.all(in: pem)
    if certificates.isEmpty { throw HTTPTransportError(.misconfigured, "cannot read \(name): the PEM data is invalid") }
    return certificates
  }

  /// Returns the blocks of a PEM text without the spaces and line breaks that BoringSSL does not accept.
  private static func normalized(_ pem: String) -> [UInt8] { Array(PEMBlock.all(in: pem).map(\.text).joined().utf8) }
}
