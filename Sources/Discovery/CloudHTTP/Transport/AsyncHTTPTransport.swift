import AsyncHTTPClient
public import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOHTTP1
import NameResolution

#if !Clouds
  #error("the program dkron and the product JoinDiscovery need the trait Clouds; turn it on, or use PeerDiscovery")
#endif

/// Sends HTTP requests with AsyncHTTPClient.
///
/// `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY` select the proxy. `SSL_CERT_FILE` and `SSL_CERT_DIR` select the root
/// certificates. Redirects are returned as responses.
@_documentation(visibility: internal)
public final class AsyncHTTPTransport: HTTPTransport {
  private static let turns = Turns(.requests, of: "requests")

  private let rules: ProxyRules
  private let certificates: TrustedCertificates
  private let addresses: ServerAddresses
  private let clients = HTTPClientCache()
  private let kept = KeptConnections()

  /// Creates a transport. Call `shutdown()` when it is no longer needed.
  package init(environment: Environment, files: any FileSystem, resolver: any NameResolver = SystemResolver()) {
    addresses = ServerAddresses(resolver: resolver, turns: Self.turns)
    rules = ProxyRules(environment)
    certificates = TrustedCertificates(environment, files: files)
  }

  /// Closes all connections. Current and later requests fail.
  public func shutdown() async {
    await clients.shutdown()
  }

  /// Sends a request; see `HTTPTransport`.
  public func send(_ request: CloudRequest) async throws(HTTPTransportError) -> HTTPResponse {
    guard let url = URLParts(request.url) else {
      throw HTTPTransportError(.badURL, "the URL of a request is not an absolute http or https URL")
    }
    var settings: ClientSettings = try ClientSettings(request, url: url, rules: rules)
    let server = ServerAddresses.Server(
      host: settings.proxy?.host ?? url.hostToResolve, port: settings.proxy?.port ?? url.port)
    guard request.socketPath == nil, IPAddress(server.host) == nil else {
      return try await send(request, url: url, settings: settings)
    }
    var failure: HTTPTransportError?
    while true {
      let choice: (address: IPAddress, isReused: Bool)
      do {
        choice = try await addresses.address(of: server, for: request)
      } catch {
        throw TransportErrorTranslator(request, url: url, settings: settings).translate(error, didReceiveHead: false)
      }
      if let failure, choice.address == settings.address { throw failure }
      settings.address = choice.address
      do {
        return try await send(request, url: url, settings: settings)
      } catch {
        if error.code != .cancelled { addresses.forget(server) }
        // The server may have another address by now. Without a connection nothing was sent, so a second try is safe.
        guard choice.isReused, failure == nil, error.cause == .notConnected else { throw error }
        failure = error
      }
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
    if head.isEndedByClose {
      await PartialResults.current?.note(
        "\(errors.host) sends no Content-Length, so a response that was cut off looks complete; let it send one")
    }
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
    if case .forward(let proxy) = settings.route, let credentials = proxy.basicCredentials {
      headers.replaceOrAdd(name: "Proxy-Authorization", value: "Basic \(credentials.reveal())")
    }
    let (host, port): (String, UInt16) =
      switch settings.route {
      case .direct: (settings.address?.description ?? url.hostToResolve, url.port)
      case .socks: (url.hostToResolve, url.port)
      case .forward(let proxy), .tunnel(let proxy, _): (settings.address?.description ?? proxy.host, proxy.port)
      }
    // The scheme is never https, because `TLSConnector` encrypts the connection.
    let origin: String =
      request.socketPath.map { "http+unix://\(PercentEncoding.encode($0))" }
      ?? "http://\(host.contains(":") ? "[\(host)]" : host):\(port)"
    return try HTTPClient.Request(
      url: origin + url.target, method: HTTPMethod(rawValue: request.method), headers: headers,
      body: request.body.isEmpty ? nil : .byteBuffer(ByteBuffer(bytes: request.body)))
  }

  /// Throws if the response is an error of the proxy itself.
  private static func checkResponse(
    _ head: HTTPResponseHead, of proxy: ProxyServer, errors: TransportErrorTranslator
  ) throws(HTTPTransportError) {
    if head.status == .proxyAuthenticationRequired { throw proxy.authenticationError }
    let proxyStatus = head.headers.first(name: "Proxy-Status").flatMap { $0.contains("error=") ? $0 : nil }
    guard let reason = head.headers.first(name: "X-Squid-Error") ?? proxyStatus else { return }
    throw HTTPTransportError(
      .proxy,
      "the proxy \(proxy.address) did not forward the request to \(errors.host): \(UntrustedText.excerpt(reason)), "
        + "status \(head.status.code)")
  }
}

extension HTTPResponseHead {
  /// Whether this is a success whose body ends only with the connection (RFC 9112, section 6.3).
  fileprivate var isEndedByClose: Bool {
    (200..<300).contains(status.code) && status != .noContent && !headers.contains(name: "Content-Length")
      && headers[canonicalForm: "Transfer-Encoding"].last?.lowercased() != "chunked"
  }
}
