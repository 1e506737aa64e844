import AsyncHTTPClient
package import JoinDiscovery
import JoinPrimitives
package import LocalSystem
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
///
/// If a server closes a kept connection instead of answering, the request is repeated once, on a new connection.
package final class AsyncHTTPTransport: HTTPTransport {
  private static let turns = Turns(.requests, of: "requests")

  private let rules: ProxyRules
  private let certificates: TrustedCertificates
  private let addresses: ServerAddresses
  let clients = HTTPClientCache()
  let held: HeldRequests = .init()
  private let kept = KeptConnections()

  /// Creates a transport. Call `shutdown()` when it is no longer needed.
  package init(environment: Environment, files: any FileSystem, resolver: any NameResolver = SystemResolver()) {
    addresses = ServerAddresses(resolver: resolver)
    rules = ProxyRules(environment)
    certificates = TrustedCertificates(environment, files: files)
  }

  /// Closes all connections. Current and later requests fail.
  package func shutdown() async {
    await clients.shutdown()
  }

  /// Sends a request; see `HTTPTransport`.
  package func send(_ request: CloudRequest) async throws(HTTPTransportError) -> HTTPResponse {
    guard let url = URLParts(request.url) else {
      throw HTTPTransportError(.badURL, "the URL of a request is not an absolute http or https URL")
    }
    var settings = try ClientSettings(request, url: url, rules: rules)
    // A login must not be repeated, so it does not risk a kept connection. As in Go, a GET request is always safe.
    let isLogin = request.hasPassword && request.method != "GET"
    settings.keepsConnections = !isLogin && kept.keeps(request.socketPath ?? url.authority)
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
        guard choice.isReused, failure == nil, error.isBeforeConnection else { throw error }
        failure = error
      }
    }
  }

  private func send(
    _ request: CloudRequest, url: URLParts, settings: ClientSettings
  ) async throws(HTTPTransportError) -> HTTPResponse {
    let errors = TransportErrorTranslator(request, url: url, settings: settings)
    guard let turn = await Self.turns.take() else { throw errors.translate(CancellationError(), didReceiveHead: false) }
    let progress = RequestProgress()
    do {
      return try await exchange(request, url: url, settings: settings, turn: turn, progress: progress)
    } catch {
      // A request is still queued if the connection was closed just as the pool chose it.
      let wasKept = progress.stage == .keptConnection || progress.stage == .queued
      guard error.code == .closed, settings.keepsConnections, wasKept else { throw error }
    }
    // The server may have closed the other kept connections, too.
    var fresh = settings
    fresh.keepsConnections = false
    return try await exchange(request, url: url, settings: fresh, turn: turn, progress: RequestProgress())
  }

  /// Sends a request on one connection, and waits for the head of the response.
  private func exchange(
    _ request: CloudRequest, url: URLParts, settings: ClientSettings, turn: Turns.Turn, progress: RequestProgress
  ) async throws(HTTPTransportError) -> HTTPResponse {
    let errors = TransportErrorTranslator(request, url: url, settings: settings, progress: progress)
    let shared = try await client(for: settings, errors: errors)
    let outgoing = try OutgoingRequest(request, url: url, settings: settings, progress: progress)
    let ticket: String = held.hold(outgoing)
    defer { held.take(ticket) }
    let placeholder: HTTPClient.Request
    do {
      placeholder = try HTTPClient.Request(
        url: Self.origin(for: request, url: url, settings: settings) + ticket, method: .OPTIONS,
        headers: outgoing.head.isKeepAlive ? [:] : ["Connection": "close"])
    } catch {
      throw errors.translate(error, didReceiveHead: false)
    }
    let delegate = ResponseDelegate(bodyLimit: request.responseLimit) { [held] in held.contains(ticket) }
    let task = shared.client.execute(
      request: placeholder, delegate: delegate, deadline: .now() + TimeAmount(request.timeout))
    let reader = ResponseReader(delegate: delegate, request: task, client: shared, turn: turn, errors: errors)
    let head = try await reader.head()
    var response = HTTPResponse(
      status: Int(head.status.code), headers: head.headers.map { (name: $0.name, value: $0.value) },
      body: HTTPBody { reader.nextChunk })
    if case .forward(let proxy) = settings.route {
      try proxy.check(head, of: errors.host)
      response.proxy = (proxy.address, proxy.basicCredentials)
      if response.status >= 300 { response.body = proxy.maskingLogin(in: response.body) }
    }
    if head.isEndedByClose {
      await PartialResults.current?.note(
        "\(errors.host) sends no Content-Length, so a response that was cut off looks complete; let it send one")
    }
    return response
  }

  private func client(
    for settings: ClientSettings, errors: TransportErrorTranslator
  ) async throws(HTTPTransportError) -> SharedHTTPClient {
    let client = try await clients.client(for: settings) { () async throws(HTTPTransportError) in
      try await BlockingExecutor.run { () throws(HTTPTransportError) in
        try settings.configuration(trusting: certificates, sending: held)
      }
    }
    guard let client else { throw errors.translate(HTTPClientError.alreadyShutdown, didReceiveHead: false) }
    return client
  }

  /// Returns where AsyncHTTPClient connects. The scheme is never https, because `TLSConnector` encrypts the connection.
  private static func origin(for request: CloudRequest, url: URLParts, settings: ClientSettings) -> String {
    if let path = request.socketPath { return "http+unix://\(PercentEncoding.encode(path))" }
    let host: String = settings.address?.description ?? settings.proxy?.host ?? url.hostToResolve
    return "http://\(host.contains(":") ? "[\(host)]" : host):\(settings.proxy?.port ?? url.port)"
  }
}

extension HTTPResponseHead {
  /// Whether this is a success whose body ends only with the connection (RFC 9112, section 6.3).
  fileprivate var isEndedByClose: Bool {
    (200..<300).contains(status.code) && status != .noContent && !headers.contains(name: "Content-Length")
      && headers[canonicalForm: "Transfer-Encoding"].last?.lowercased() != "chunked"
  }
}
