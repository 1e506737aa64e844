import CloudHTTP
import JoinDiscovery
import JoinTestKit
import LocalSystem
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
        try await CurlTransport.with(environment: Self.environment(proxy)) { transport in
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
        try await CurlTransport.with(environment: environment) { transport in
          let response = try await transport.send(CloudRequest(url: "https://cloud.example:\(server.port)/"))
          #expect(response.status == 200)
        }
        #expect(proxy.targets == ["cloud.example:\(server.port)"])
      }
    }
  }

  /// The arguments are reply codes of SOCKS 5 (RFC 1928, section 6), for example 5 for a refused connection.
  @Test(
    "A refusal of the proxy differs from its failure to reach the host",
    arguments: [
      (1, "cannot reach cloud.example:80 (general failure)"),
      (2, "refused to connect to cloud.example:80 (not allowed by its rules)"),
      (4, "cannot reach cloud.example:80 (host unreachable)"),
      (5, "cannot reach cloud.example:80 (the host refuses connections)"),
    ] as [(UInt8, String)])
  func refused(_ reply: UInt8, problem: String) async throws {
    try await withTunnelProxy(reply: reply) { proxy in
      let error = await CurlTransportTests.failure(
        of: CloudRequest(url: "http://cloud.example/"), environment: Self.environment(proxy))
      let message = "the proxy 127.0.0.1:\(proxy.port) \(problem)"
      #expect(error == HTTPTransportError(.proxy, message))
    }
  }

  @Test("An unreachable proxy is named in the error")
  func unreachable() async throws {
    let port = try FreePort.find()
    let error = await CurlTransportTests.failure(
      of: CloudRequest(url: "http://cloud.example/"), environment: ["HTTP_PROXY": "socks5://127.0.0.1:\(port)"])
    #expect(error == HTTPTransportError(.proxy, "the proxy 127.0.0.1:\(port) refuses connections"))
  }

  @Test(
    "A login works exactly if it works for curl", .needs("curl"),
    arguments: [
      (["ann", "p@ss:ó"], "ann:p%40ss:%C3%B3@", nil), (["ann", ""], "ann@", nil), (nil, "ann:pw@", nil),
      (["ann", "pw"], "ann:other@", "refuses the user name and password in HTTP_PROXY"),
      (["ann", "pw"], "", "requires a user name and password in HTTP_PROXY"),
      (["ann", "pw"], "ann:\(String(repeating: "x", count: 256))@", "the password in HTTP_PROXY is longer than"),
    ] as [([String]?, String, String?)])
  func login(required: [String]?, given: String, problem: String?) async throws {
    try await withFakeHTTPServer(answering: { _ in .text() }) { server in
      try await withTunnelProxy(login: required) { proxy in
        let url = "http://cloud.example:\(server.port)/"
        let proxyURL = "socks5h://\(given)127.0.0.1:\(proxy.port)"
        let request = CloudRequest(url: url, timeout: .seconds(60), connectTimeout: .seconds(60))
        let error = await CurlTransportTests.failure(of: request, environment: ["HTTP_PROXY": proxyURL])
        #expect(problem.map { error?.message.contains($0) == true } ?? (error == nil), "\(error?.message ?? "")")
        let status = try await withChildProcess("/usr/bin/curl", arguments: ["-q", "-s", "--proxy", proxyURL, url]) {
          try await $0.waitForExit()
        }
        #expect((status == .code(0)) == (problem == nil))
        #expect(server.requests.allSatisfy { $0.header("Proxy-Authorization") == nil })
      }
    }
  }

  @Test("Only a password that was sent may lock an account", arguments: [("ann:other@", true), ("", false)])
  func accountLock(login: String, mayLockAccount: Bool) async throws {
    try await withTunnelProxy(login: ["ann", "pw"]) { proxy in
      let failure = await CurlTransportTests.failure(
        of: CloudRequest(url: "http://cloud.example/"),
        environment: ["HTTP_PROXY": "socks5://\(login)127.0.0.1:\(proxy.port)"])
      let error = DiscoveryError(try #require(failure), in: "test")
      #expect(error.mayLockAccount == mayLockAccount)
    }
  }
}
