import CloudHTTP
import JoinDiscovery
import JoinTestKit
import Testing

@Suite("Requests through a SOCKS proxy", .realTime)
struct SOCKSTests {
  private static func environment(_ proxy: TunnelProxy, _ otherVariables: [String: String] = [:]) -> Environment {
    let address = "socks5://127.0.0.1:\(proxy.port)"
    return Environment(otherVariables.merging(["HTTP_PROXY": address, "HTTPS_PROXY": address]) { first, _ in first })
  }

  @Test("The proxy resolves the host name and connects to the host")
  func http() async throws {
    try await withFakeHTTPServer(answering: { .text(200, "the path is \($0.target)") }) { server in
      try await withTunnelProxy { proxy in
        try await AsyncHTTPTransport.with(environment: Self.environment(proxy)) { transport in
          let url = "http://cloud.example:\(server.port)/list?a=b"
          let response = try await transport.send(CloudRequest(url: url))
          let body = try await response.body.collect(limit: 1000)
          #expect(String(decoding: body, as: UTF8.self) == "the path is /list?a=b")
        }
        #expect(proxy.targets == ["cloud.example:\(server.port)"])
        #expect(server.requests.first?.header("host") == "cloud.example:\(server.port)")
      }
    }
  }

  @Test("An https request uses TLS between the client and the server", .needs("openssl"))
  func https() async throws {
    try await withTLSServer { server in
      try await withTunnelProxy { proxy in
        let environment = Self.environment(proxy, ["SSL_CERT_FILE": server.authority.path("ca.pem")])
        try await AsyncHTTPTransport.with(environment: environment) { transport in
          let response = try await transport.send(CloudRequest(url: "https://cloud.example:\(server.port)/"))
          #expect(response.status == 200)
        }
        #expect(proxy.targets == ["cloud.example:\(server.port)"])
      }
    }
  }

  /// The arguments are reply codes of SOCKS 5 (RFC 1928, section 6), for example 5 for a refused connection.
  @Test("A proxy that refuses to connect is named in the error", arguments: [UInt8(1), 2, 4, 5])
  func refused(_ reply: UInt8) async throws {
    try await withTunnelProxy(reply: reply) { proxy in
      let error = await AsyncHTTPTransportTests.failure(
        of: CloudRequest(url: "http://cloud.example/"), environment: Self.environment(proxy))
      let message = "the SOCKS proxy 127.0.0.1:\(proxy.port) did not connect to cloud.example:80"
      #expect(error == HTTPTransportError(.proxy, message))
    }
  }

  @Test("An unreachable proxy is named in the error")
  func unreachable() async throws {
    let port = try FreePort.find()
    let error = await AsyncHTTPTransportTests.failure(
      of: CloudRequest(url: "http://cloud.example/"), environment: ["HTTP_PROXY": "socks5://127.0.0.1:\(port)"])
    #expect(error == HTTPTransportError(.proxy, "the proxy 127.0.0.1:\(port) refuses connections"))
  }
}
