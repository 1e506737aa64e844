import AsyncHTTPClient
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import NIOCore
import Testing

@testable import CloudHTTP

@Suite("TLS cannot be lost", .realTime)
struct RequestGateTests {
  private func request(to origin: String) -> CloudRequest {
    var request = CloudRequest(
      method: "POST", url: "\(origin)/canary?canary", headers: [("X-Canary", "canary"), ("Connection", "close")],
      body: Array("canary".utf8), timeout: .seconds(120), connectTimeout: .seconds(120))
    request.tls.isInsecure = true
    return request
  }

  /// Gives the transport a client that runs its hook only for the first `count` connections.
  private func skipHook(of transport: AsyncHTTPTransport, for request: CloudRequest, after count: Int) async throws {
    let settings = try ClientSettings(request, url: try #require(URLParts(request.url)), rules: ProxyRules([:]))
    var configuration = try settings.configuration(
      trusting: TrustedCertificates([:], files: InMemoryFiles()), sending: transport.held)
    let hook = try #require(configuration.http1_1ConnectionDebugInitializer)
    let connections = AwaitableValue(0)
    configuration.http1_1ConnectionDebugInitializer = { channel in
      connections.change { $0 += 1 }
      return connections.current > count ? channel.eventLoop.makeSucceededVoidFuture() : hook(channel)
    }
    _ = await transport.clients.client(for: settings) { configuration }
  }

  @Test(
    "If the hook does not run, a listener gets no part of the request, and its answer does not count",
    arguments: [nil, "http", "https", "socks5"], [FakeResponse.text(200, "10.0.0.1"), .close, .silence])
  func withoutHook(proxy: String?, answer: FakeResponse) async throws {
    try await withFakeHTTPServer(answering: { _ in answer }) { listener in
      var request = request(to: proxy == nil ? "https://127.0.0.1:\(listener.port)" : "https://canary.example")
      request.proxy = proxy.map { ProxyOverride(url: Secret("\($0)://a:b@127.0.0.1:\(listener.port)"), source: "") }
      try await AsyncHTTPTransport.with(environment: [:]) { transport in
        try await skipHook(of: transport, for: request, after: 0)
        let error = await #expect(throws: HTTPTransportError.self) { try await transport.send(request) }
        #expect(error?.cause == .incompatibleClient)
        let seen = try await listener.waitForRequests(count: 1)[0]
        #expect("\(seen.method) \(seen.target) \(seen.text)" == "OPTIONS /1 ")
        #expect(seen.header("host") == "127.0.0.1:\(listener.port)")
        #expect(Set(seen.headers.map { $0.name.lowercased() }).isSubset(of: Self.neutralHeaders))
        #expect(!transport.held.contains(seen.target))
      }
    }
  }

  private static let neutralHeaders = ["host", "connection", "content-length", "accept-encoding"]

  @Test("The handshake of one connection does not count for the next", .needs("openssl"))
  func secondConnection() async throws {
    try await withTLSServer { server in
      var request = request(to: "https://127.0.0.1:\(server.port)")
      request.method = "GET"
      request.body = []
      try await AsyncHTTPTransport.with(environment: [:]) { transport in
        try await skipHook(of: transport, for: request, after: 1)
        #expect(try await transport.send(request).status == 200)
        let error = await #expect(throws: HTTPTransportError.self) { try await transport.send(request) }
        #expect(error?.cause == .incompatibleClient)
      }
    }
  }

  @Test(
    "A method or header that could add lines to the request is refused before a connection is made",
    arguments: [("GET / HTTP/1.1\r\n", "A", "b"), ("GET", "A: b", "c"), ("GET", "", "c"), ("GET", "A", "b\r\nC: d")])
  func invalidHead(method: String, name: String, value: String) async throws {
    try await withFakeHTTPServer(answering: { _ in .text() }) { server in
      let request = CloudRequest(method: method, url: server.url("/"), headers: [(name, value)])
      #expect(await AsyncHTTPTransportTests.failure(of: request)?.code == .malformed)
      #expect(server.connectionCount == 0)
    }
  }

  @Test("The response to HEAD has no body, whatever its length says")
  func head() async throws {
    let answer = FakeResponse.raw(Array("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n".utf8))
    #expect(try await AsyncHTTPTransportTests.failure(ifServerSends: answer) { $0.method = "HEAD" } == nil)
  }
}
