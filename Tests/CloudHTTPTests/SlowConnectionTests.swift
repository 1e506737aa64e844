import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import CloudHTTP

@Suite("Servers and proxies that accept a connection, and are then slow", .realTime)
struct SlowConnectionTests {
  /// Passes a connection on to a port, a second after the time for connecting is over.
  private static let slowRelay = """
    import select, socket, sys, time
    listener = socket.create_server(("127.0.0.1", 0))
    print("port", listener.getsockname()[1], flush=True)
    client = listener.accept()[0]
    time.sleep(4)
    server = socket.create_connection(("127.0.0.1", int(sys.argv[1])))
    while data := (source := select.select([client, server], [], [])[0][0]).recv(65536):
        (server if source is client else client).sendall(data)
    """

  @Test(
    "A tunnel or a TLS handshake may take longer than connecting", .needs("python3"), .needs("openssl"),
    arguments: [nil, "http", "socks5"])
  func slow(proxyScheme: String?) async throws {
    try await withTLSServer { server in
      try await withTunnelProxy { proxy in
        let arguments = ["-c", Self.slowRelay, "\(proxyScheme == nil ? server.port : proxy.port)"]
        try await withChildProcess("/usr/bin/python3", arguments: arguments) { relay in
          let address = "127.0.0.1:\(try await relay.waitForLine(containing: "port ").dropFirst(5))"
          let host = proxyScheme == nil ? address : "cloud.example:\(server.port)"
          var request = CloudRequest(url: "https://\(host)/", timeout: .seconds(600))
          request.tls.rootsPEM = try server.authority.text("ca.pem")
          request.proxy = proxyScheme.map { ProxyOverride(url: Secret("\($0)://\(address)"), source: "") }
          #expect(await CurlTransportTests.failure(of: request) == nil)
        }
      }
    }
  }

  @Test(
    "If the time of the request is over, the error names the step that has not ended",
    arguments: [
      (nil, "PEER did not finish the TLS handshake"), ("https", "the proxy PEER did not finish the TLS handshake"),
      ("http", "the proxy PEER did not connect to cloud.example:443"),
      ("socks5", "the proxy PEER did not connect to cloud.example:443"),
    ] as [(String?, String)])
  func silent(proxyScheme: String?, problem: String) async throws {
    let listener = try LoopbackListener()
    let address = "127.0.0.1:\(listener.port)"
    var request = CloudRequest(url: "https://\(proxyScheme == nil ? address : "cloud.example")/", timeout: .seconds(4))
    request.proxy = proxyScheme.map { ProxyOverride(url: Secret("\($0)://\(address)"), source: "") }
    let error = await CurlTransportTests.failure(of: request)
    #expect(error?.message == "\(problem.replacing("PEER", with: address)) within 4s")
  }
}
