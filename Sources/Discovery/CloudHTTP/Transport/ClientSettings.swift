import AsyncHTTPClient
import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOHTTP1
import NIOHTTPCompression

/// The settings that identify an `HTTPClient`. Requests with equal settings share a client and its connections.
struct ClientSettings: Hashable, Sendable {
  /// How requests reach the host.
  enum Route: Hashable, Sendable {
    case direct
    /// The proxy opens a tunnel: with SOCKS, or for TLS with the CONNECT method.
    case tunnel(Tunnel)
    /// The proxy reads the request and sends it to the host.
    case forward(ProxyServer)
  }

  /// How long an idle connection stays open.
  static let idleTimeout = TimeAmount.seconds(30)
  /// The maximum number of connections to one host.
  private static let connectionLimit = 64

  let route: Route
  /// The host if it uses TLS. So a connection only serves the name that it has verified.
  let tls: TLSPeer?
  let connectTimeout: Duration
  /// The maximum size of a decompressed body, in bytes. `ResponseDelegate` enforces the exact limit of each request.
  let decompressionLimit: Int
  /// The address of the host or proxy, if that has a name. A client never drops the pool of an address that it used.
  var address: IPAddress?
  /// Whether connections stay open for further requests. Otherwise, each request gets a new one.
  var keepsConnections: Bool = true

  /// Determines the settings for a request.
  init(_ request: CloudRequest, url: URLParts, rules: ProxyRules) throws(HTTPTransportError) {
    let usesTLS = url.scheme == "https"
    let proxy =
      request.bypassesProxy || request.socketPath != nil ? nil : try Self.proxy(for: request, url: url, rules: rules)
    route =
      switch proxy {
      case nil: .direct
      case let proxy? where usesTLS || proxy.kind == .socks5:
        .tunnel(Tunnel(proxy: proxy, host: url.hostToResolve, port: url.port))
      case let proxy?: .forward(proxy)
      }
    let name: String = request.tls.serverName?.withoutFinalDot ?? url.host
    tls = usesTLS ? TLSPeer(name: name, label: request.destination(url), options: request.tls) : nil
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
    case .tunnel(let tunnel): tunnel.proxy
    case .forward(let proxy): proxy
    }
  }

  /// The proxy if it uses TLS. The options of an entry do not apply to it.
  private var proxyTLS: TLSPeer? {
    guard let proxy, proxy.kind == .https else { return nil }
    return TLSPeer(
      name: proxy.host.withoutFinalDot, label: "the proxy \(proxy.address)", options: TLSOptions(), isProxy: true)
  }
}

extension ClientSettings {
  /// Creates the configuration of the client. For TLS, this parses certificates and keys.
  func configuration(
    trusting certificates: TrustedCertificates, sending requests: HeldRequests
  ) throws(HTTPTransportError) -> HTTPClient.Configuration {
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
    func connector(to peer: TLSPeer) throws(HTTPTransportError) -> TLSConnector {
      try TLSConnector(to: peer, trusting: certificates)
    }
    let (toHost, toProxy) = (try tls.map(connector), try proxyTLS.map(connector))
    configuration.http1_1ConnectionDebugInitializer = { channel in
      channel.eventLoop.makeCompletedFuture {
        do {
          try prepare(channel.pipeline.syncOperations, for: requests, toProxy: toProxy, toHost: toHost)
        } catch {
          channel.close(promise: nil)
          throw error
        }
      }
    }
    return configuration
  }

  /// Begins the steps that a new connection needs: TLS with the proxy, the tunnel, and TLS with the host.
  ///
  /// They have no time limit of their own. The deadline of its request closes the connection, or else `idleTimeout`.
  private func prepare(
    _ pipeline: ChannelPipeline.SynchronousOperations, for requests: HeldRequests, toProxy: TLSConnector?,
    toHost: TLSConnector?
  ) throws {
    let encoder = try pipeline.handler(type: HTTPRequestEncoder.self)
    // The decoder must see the method of the request, and not that of its placeholder.
    let decoder = try pipeline.handler(type: ByteToMessageHandler<HTTPResponseDecoder>.self)
    let gate = RequestGate(for: requests)
    try pipeline.addHandler(gate, position: .after(decoder))
    func secure(with tls: TLSConnector?, then next: RequestProgress.Stage) throws {
      guard let tls else { return gate.enter(next) }
      gate.enter(.handshake(peer: tls.peer.label))
      try tls.start(in: pipeline, before: encoder) { gate.enter(next) }
    }
    switch route {
    case .direct: try secure(with: toHost, then: .newConnection)
    case .forward: try secure(with: toProxy, then: .newConnection)
    case .tunnel(let tunnel):
      try secure(with: toProxy, then: .tunnel(tunnel))
      let handler = TunnelHandler(tunnel) { try secure(with: toHost, then: .newConnection) }
      try pipeline.addHandler(handler, position: .before(encoder))
    }
  }
}

extension CloudRequest {
  /// Returns the host and port of the URL, or the Unix socket, for messages.
  func destination(_ url: URLParts) -> String { socketPath.map { "the socket \($0)" } ?? url.hostAndPort }
}
