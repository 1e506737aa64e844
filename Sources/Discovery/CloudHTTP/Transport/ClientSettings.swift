import AsyncHTTPClient
import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOHTTPCompression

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

  /// How long an idle connection stays open.
  static let idleTimeout = TimeAmount.seconds(30)
  /// The maximum number of connections to one host.
  private static let connectionLimit = 64

  let route: Route
  /// The host or proxy that uses TLS; nil if neither does. So a connection only serves the name that it has verified.
  let tls: TLSPeer?
  let connectTimeout: Duration
  /// The maximum size of a decompressed body, in bytes. `ResponseDelegate` enforces the exact limit of each request.
  let decompressionLimit: Int
  /// The address to connect to; nil for the host of the URL. A client never drops the pool of an address that it used.
  var address: String?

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
      tls = TLSPeer(
        name: request.tls.serverName?.withoutFinalDot ?? url.host, label: request.destination(url), options: request.tls
      )
    } else if let proxy, proxy.kind == .https {
      tls = TLSPeer(
        name: proxy.host.withoutFinalDot, label: "the proxy \(proxy.address)", options: TLSOptions(), isProxy: true)
    } else {
      tls = nil
    }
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
      redirectConfiguration: .disallow,
      timeout: HTTPClient.Configuration.Timeout(connect: TimeAmount(connectTimeout)),
      connectionPool: pool,
      decompression: .enabled(limit: .size(decompressionLimit)))
    configuration.httpVersion = .http1Only
    switch route {
    case .direct, .forward: break
    case .tunnel(let proxy) where proxy.kind == .socks5:
      configuration.proxy = .socksServer(host: proxy.host, port: Int(proxy.port))
    case .tunnel(let proxy):
      configuration.proxy = .server(
        host: proxy.host, port: Int(proxy.port),
        authorization: proxy.basicCredentials.map { .basic(credentials: $0.reveal()) })
    }
    let connector: TLSConnector? = try tls.map { (peer) throws(HTTPTransportError) in
      try TLSConnector(to: peer, timeout: connectTimeout, trusting: certificates)
    }
    configuration.http1_1ConnectionDebugInitializer = { [route] channel in
      channel.eventLoop.makeCompletedFuture {
        do {
          if case .forward = route { try AbsoluteFormHandler.install(in: channel.pipeline.syncOperations) }
          try connector?.start(in: channel.pipeline.syncOperations)
        } catch {
          channel.close(promise: nil)
          throw error
        }
      }
    }
    return configuration
  }
}

extension CloudRequest {
  /// Returns the host and port of the URL, or the Unix socket, for messages.
  func destination(_ url: URLParts) -> String { socketPath.map { "the socket \($0)" } ?? url.hostAndPort }
}
