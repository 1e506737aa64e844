package import JoinDiscovery
import JoinPrimitives
package import LocalSystem

#if !Clouds
  #error("the program dkron needs the trait Clouds; turn it on, or use PeerDiscovery")
#endif

/// Sends HTTP requests with the system's libcurl.
///
/// `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY` select the proxy. `SSL_CERT_FILE` and `SSL_CERT_DIR` select the root
/// certificates. Redirects are returned as responses.
///
/// If a server closes a kept connection instead of answering, libcurl repeats the request on another connection.
package final class CurlTransport: HTTPTransport {
  private static let turns = Turns(.requests, of: "requests")

  private let rules: ProxyRules
  private let certificates: TrustedCertificates
  private let addresses: ServerAddresses
  private let loop = TransferLoop()

  /// Creates a transport. It has a thread only while it has connections.
  package init(environment: Environment, files: any FileSystem, resolver: any NameResolver = SystemResolver()) {
    addresses = ServerAddresses(resolver: resolver)
    rules = ProxyRules(environment)
    certificates = TrustedCertificates(environment, files: files)
  }

  deinit { loop.stop() }

  /// Closes all connections, and waits for no server. Current and later requests fail.
  package func shutdown() async {
    await withCheckedContinuation { continuation in loop.stop { continuation.resume() } }
  }

  /// Throws if a request or its proxy setting is invalid. Sends nothing.
  package static func check(_ request: CloudRequest, in environment: Environment) throws(HTTPTransportError) {
    _ = try Route(request, rules: ProxyRules(environment))
  }

  /// Sends a request; see `HTTPTransport`.
  package func send(_ request: CloudRequest) async throws(HTTPTransportError) -> HTTPResponse {
    var route = try Route(request, rules: rules)
    let server = ServerAddresses.Server(
      host: route.proxy?.host ?? route.url.hostToResolve, port: route.proxy?.port ?? route.url.port)
    guard request.socketPath == nil, IPAddress(server.host) == nil else { return try await send(on: route) }
    var failure: HTTPTransportError?
    while true {
      let choice: (address: IPAddress, isReused: Bool)
      do {
        choice = try await addresses.address(of: server, for: request)
      } catch {
        throw route.addressError(error)
      }
      if let failure, choice.address == route.address { throw failure }
      route.address = choice.address
      do {
        return try await send(on: route)
      } catch {
        // Also after a cancellation, since that is how a request to an address that hangs ends.
        addresses.forget(server)
        // The server may have another address by now. Without a connection nothing was sent, so a second try is safe.
        guard choice.isReused, failure == nil, error.isBeforeConnection else { throw error }
        failure = error
      }
    }
  }

  /// Sends a request. If a chain is refused, reads all certificates of the machine, and tries again if they are new.
  /// The issuer may be outside the system's index, or the operator has added or renewed it.
  private func send(on route: Route) async throws(HTTPTransportError) -> HTTPResponse {
    let first: Route = try await addingRoots(to: route)
    var refusal: HTTPTransportError
    do {
      return try await exchange(on: first)
    } catch {
      guard route.peers.contains(where: { $0.mayNeedOtherRoots(after: error) }) else { throw error }
      refusal = error
    }
    let fault: HTTPTransportError? = await BlockingExecutor.run { certificates.readAll() }
    let second: Route = try await addingRoots(to: route)
    if !second.peers.elementsEqual(first.peers, by: { $0.roots === $1.roots }) {
      do { return try await exchange(on: second) } catch { refusal = error }
    }
    // A file that cannot be read matters only if no other one has the issuer.
    let lacksIssuer: Bool = route.peers.contains { $0.usesMachineRoots && refusal.cause == $0.unknownIssuer }
    throw lacksIssuer ? fault ?? refusal : refusal
  }

  private func addingRoots(to route: Route) async throws(HTTPTransportError) -> Route {
    var route: Route = route
    for (index, peer) in route.peers.enumerated() where !peer.options.isInsecure {
      route.peers[index].roots = try await BlockingExecutor.run { () throws(HTTPTransportError) in
        try certificates.store(for: peer)
      }
    }
    return route
  }

  /// Sends a request, and waits for the head of the response.
  private func exchange(on route: Route) async throws(HTTPTransportError) -> HTTPResponse {
    guard let turn = await Self.turns.take(), !Task.isCancelled else { throw route.cancellationError }
    let (events, input) = AsyncStream.makeStream(of: Exchange.Event.self)
    let exchange = Exchange(on: route, events: input, turn: turn, wake: loop.wake)
    PendingRequests.current?.add { [weak exchange] in exchange?.awaited }
    try loop.start(exchange)
    var response: HTTPResponse = try await ResponseReader(events: events, exchange: exchange, transport: self)
      .response()
    if let proxy = route.forwarder {
      try proxy.check(response, of: route.host)
      response.proxy = (proxy.address, proxy.basicCredentials)
      if response.status >= 300 { response.body = proxy.maskingLogin(in: response.body) }
    }
    if response.isEndedByClose {
      await PartialResults.current?.note(
        "\(route.host) sends no Content-Length, so a response that was cut off looks complete; let it send one")
    }
    return response
  }
}

extension HTTPResponse {
  /// Whether this is a success whose body ends only with the connection (RFC 9112, section 6.3).
  package var isEndedByClose: Bool {
    (200..<300).contains(status) && status != 204 && header("Content-Length") == nil
      && header("Transfer-Encoding") == nil
  }
}
