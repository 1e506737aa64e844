import AsyncHTTPClient
public import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOHTTP1
import Synchronization

#if !Clouds
  #error("the program dkron and the product JoinDiscovery need the trait Clouds; turn it on, or use PeerDiscovery")
#endif

/// Sends HTTP requests with AsyncHTTPClient.
///
/// `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY` select the proxy. `SSL_CERT_FILE` and `SSL_CERT_DIR` select the root
/// certificates. Redirects are returned as responses.
@_documentation(visibility: internal)
public final class AsyncHTTPTransport: HTTPTransport {
  /// The maximum number of hosts in `addresses`.
  private static let addressLimit = 256
  private static let turns = Turns(.requests, of: "requests")

  private let rules: ProxyRules
  private let certificates: TrustedCertificates
  private let resolver: (any NameResolver)?
  private let clients = HTTPClientCache()
  private let kept = KeptConnections()
  /// Addresses by host name, which `resolver` found after a connection attempt had timed out.
  private let addresses = Mutex<[String: String]>([:])

  /// Creates a transport. Call `shutdown()` when it is no longer needed.
  ///
  /// AsyncHTTPClient waits for both the IPv4 and the IPv6 addresses of a host. If a name server does not answer for one
  /// of the two families, this takes longer than the connect deadline. Then `resolver` looks up each family separately.
  package init(environment: Environment, files: any FileSystem, resolver: (any NameResolver)? = nil) {
    self.resolver = resolver
    rules = ProxyRules(environment)
    certificates = TrustedCertificates(environment, files: files)
  }

  /// Closes all connections. Current and later requests fail.
  public func shutdown() async {
    await clients.shutdown()
  }

  /// Sends a request; see `HTTPTransport`. If the host is not found or reached in time, tries an address from
  /// `resolver`.
  public func send(_ request: CloudRequest) async throws(HTTPTransportError) -> HTTPResponse {
    guard let url = URLParts(request.url) else {
      throw HTTPTransportError(.badURL, "the URL of a request is not an absolute http or https URL")
    }
    var settings: ClientSettings = try ClientSettings(request, url: url, rules: rules)
    let canUseResolver: Bool = IPAddress(url.host) == nil && settings.route == .direct && request.socketPath == nil
    guard let resolver, canUseResolver else { return try await send(request, url: url, settings: settings) }
    let host: String = url.hostToResolve
    settings.address = addresses.withLock { $0[host] }
    do {
      return try await send(request, url: url, settings: settings)
    } catch {
      // The host may have another address by now.
      addresses.withLock { $0[host] = nil }
      // Without a connection nothing was sent, so another attempt is safe.
      let isTimeout: Bool = error == TransportErrorTranslator(request, url: url, settings: settings).connectTimeoutError
      // Only `resolver` finds a name with a final dot in /etc/hosts.
      guard isTimeout || error.code == .unresolvable && host != url.host else { throw error }
      let address = await Self.address(of: host, from: resolver, timeout: request.connectTimeout)
      addresses.withLock { addresses in
        if addresses.count >= Self.addressLimit { addresses = [:] }
        addresses[host] = address
      }
      guard let address, address != settings.address else { throw error }
      settings.address = address
      return try await send(request, url: url, settings: settings)
    }
  }

  /// Looks up each address family separately, and returns the first address; nil if none is found before the deadline.
  private static func address(
    of host: String, from resolver: any NameResolver, timeout: Duration
  ) async -> String? {
    await withTaskGroup(of: IPAddress?.self) { group in
      for family in [IPAddress.Family.v4, .v6] {
        group.addTask { try? await resolver.addresses(of: host, family: family, timeout: timeout).first }
      }
      defer { group.cancelAll() }
      for await address in group { if let address { return "\(address)" } }
      return nil
    }
  }

  private func send(
    _ request: CloudRequest, url: URLParts, settings: ClientSettings
  ) async throws(HTTPTransportError) -> HTTPResponse {
    let errors = TransportErrorTranslator(request, url: url, settings: settings)
    guard let turn = await Self.turns.take() else { throw errors.translate(CancellationError(), didReceiveHead: false) }
    let shared = try await client(for: settings, errors: errors)
    let delegate = ResponseDelegate(bodyLimit: request.responseLimit)
    var clientRequest: HTTPClient.Request
    do {
      clientRequest = try Self.clientRequest(request, url: url, settings: settings)
    } catch {
      throw errors.translate(error, didReceiveHead: false)
    }
    if !kept.keeps(request.socketPath ?? url.authority) {
      clientRequest.headers.replaceOrAdd(name: "Connection", value: "close")
    }
    let task = shared.client.execute(
      request: clientRequest, delegate: delegate, deadline: .now() + TimeAmount(request.timeout))
    let reader = ResponseReader(delegate: delegate, request: task, client: shared, turn: turn, errors: errors)
    let head = try await reader.head()
    if case .forward(let proxy) = settings.route { try Self.checkResponse(head, of: proxy, errors: errors) }
    return HTTPResponse(
      status: Int(head.status.code), headers: head.headers.map { (name: $0.name, value: $0.value) },
      body: HTTPBody { reader.nextChunk })
  }

  private func client(
    for settings: ClientSettings, errors: TransportErrorTranslator
  ) async throws(HTTPTransportError) -> SharedHTTPClient {
    let client = try await clients.client(for: settings) { () async throws(HTTPTransportError) in
      try await BlockingExecutor.run { () throws(HTTPTransportError) in
        try settings.configuration(trusting: certificates)
      }
    }
    guard let client else { throw errors.translate(HTTPClientError.alreadyShutdown, didReceiveHead: false) }
    return client
  }

  private static func clientRequest(
    _ request: CloudRequest, url: URLParts, settings: ClientSettings
  ) throws -> HTTPClient.Request {
    var headers = HTTPHeaders(request.headers.map { ($0.name, $0.value) })
    headers.replaceOrAdd(name: "Host", value: url.authority)
    headers.replaceOrAdd(name: "User-Agent", value: "dkron/\(Version.current)")
    headers.replaceOrAdd(name: "Accept-Encoding", value: "gzip")
    // The scheme is never https, because `TLSConnector` encrypts the connection.
    let origin: String
    switch settings.route {
    case .forward(let proxy):
      origin = "http://\(proxy.address)"
      if let credentials = proxy.basicCredentials {
        headers.replaceOrAdd(name: "Proxy-Authorization", value: "Basic \(credentials.reveal())")
      }
    case .direct, .tunnel:
      let host: String = settings.address ?? url.hostToResolve
      origin =
        request.socketPath.map { "http+unix://\(PercentEncoding.encode($0))" }
        ?? "http://\(host.contains(":") ? "[\(host)]" : host):\(url.port)"
    }
    return try HTTPClient.Request(
      url: origin + url.target, method: HTTPMethod(rawValue: request.method), headers: headers,
      body: request.body.isEmpty ? nil : .byteBuffer(ByteBuffer(bytes: request.body)))
  }

  /// Throws if the response is an error of the proxy itself.
  private static func checkResponse(
    _ head: HTTPResponseHead, of proxy: ProxyServer, errors: TransportErrorTranslator
  ) throws(HTTPTransportError) {
    if head.status == .proxyAuthenticationRequired { throw errors.proxyAuthenticationError }
    let proxyStatus = head.headers.first(name: "Proxy-Status").flatMap { $0.contains("error=") ? $0 : nil }
    guard let reason = head.headers.first(name: "X-Squid-Error") ?? proxyStatus else { return }
    throw HTTPTransportError(
      .proxy,
      "the proxy \(proxy.address) did not forward the request to \(errors.host): \(UntrustedText.excerpt(reason)), "
        + "status \(head.status.code)")
  }
}
