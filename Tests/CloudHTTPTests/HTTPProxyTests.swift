import CloudHTTP
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Requests through an HTTP proxy", .realTime)
struct HTTPProxyTests {
  /// Sends a request through a proxy that always returns `answer`, and passes the result and the proxy to `check`.
  static func send(
    _ url: String, credentials: String = "",
    answer: FakeResponse = .text(200, "from the proxy"),
    _ check: (Result<String, HTTPTransportError>, FakeHTTPServer) throws -> Void
  ) async throws {
    try await withFakeHTTPServer(answering: { _ in answer }) { proxy in
      let address = "http://\(credentials)127.0.0.1:\(proxy.port)"
      try await CurlTransport.with(environment: ["HTTP_PROXY": address, "HTTPS_PROXY": address]) { transport in
        let result: Result<String, HTTPTransportError>
        do throws(HTTPTransportError) {
          let response = try await transport.send(CloudRequest(url: url, headers: [("X-Mine", "a")]))
          result = .success(String(decoding: (try? await response.body.collect(limit: 1000)) ?? [], as: UTF8.self))
        } catch {
          result = .failure(error)
        }
        try check(result, proxy)
      }
    }
  }

  @Test("An http request contains the absolute URL, and the credentials for the proxy")
  func absoluteForm() async throws {
    try await Self.send("http://cloud.example:8080/list?a=b", credentials: "user:p%40ss@") { result, proxy in
      #expect(try result.get() == "from the proxy")
      let request = try #require(proxy.requests.first)
      #expect(request.method == "GET")
      #expect(request.target == "http://cloud.example:8080/list?a=b")
      #expect(request.header("host") == "cloud.example:8080")
      #expect(request.header("proxy-authorization") == "Basic dXNlcjpwQHNz")
      #expect(request.header("x-mine") == "a")
    }
  }

  @Test("An https request uses CONNECT, and the proxy sees none of its headers")
  func connect() async throws {
    try await Self.send("https://cloud.example/list?a=b", credentials: "user:pass@", answer: .text(403)) {
      result, proxy in
      let request = try #require(proxy.requests.first)
      #expect(request.method == "CONNECT")
      #expect(request.target == "cloud.example:443")
      #expect(request.header("proxy-authorization") == "Basic dXNlcjpwYXNz")
      #expect(request.header("x-mine") == nil)
      let refusal = "the proxy 127.0.0.1:\(proxy.port) refused to connect to cloud.example:443 (status 403)"
      #expect(throws: HTTPTransportError(.proxy, refusal)) { try result.get() }
    }
  }

  @Test(
    "If a proxy requires or refuses credentials, the error names the proxy and the variable",
    arguments: ["http", "https"])
  func credentials(_ scheme: String) async throws {
    let answer = FakeResponse.text(407, headers: [("Proxy-Authenticate", "Basic realm=\"x\"")])
    try await Self.send("\(scheme)://cloud.example/", answer: answer) { result, proxy in
      let message =
        "the proxy 127.0.0.1:\(proxy.port) requires a user name and password in \(scheme.uppercased())_PROXY"
      #expect(throws: HTTPTransportError(.proxy, message)) { try result.get() }
    }
    try await Self.send("\(scheme)://cloud.example/", credentials: "a:hunter22@", answer: answer) { result, proxy in
      let message =
        "the proxy 127.0.0.1:\(proxy.port) refuses the user name and password in \(scheme.uppercased())_PROXY"
      #expect(throws: HTTPTransportError(.proxy, message)) { try result.get() }
    }
  }

  @Test(
    "Only a password that the proxy has refused may lock an account", arguments: ["http", "https"],
    [("a:b@", 407, true), ("", 407, false), ("a:b@", 403, false), ("a:b@", 502, false)])
  func accountLock(scheme: String, example: (login: String, status: Int, mayLockAccount: Bool)) async throws {
    let answer = FakeResponse.text(example.status, headers: [("X-Squid-Error", "ERR 0")])
    try await Self.send("\(scheme)://cloud.example/", credentials: example.login, answer: answer) { result, _ in
      let error = DiscoveryError(try #require(throws: HTTPTransportError.self) { try result.get() }, in: "test")
      #expect(error.mayLockAccount == example.mayLockAccount)
    }
  }

  @Test(
    "A refusal of the proxy and its failure to reach the host differ in message and remedy",
    arguments: ["http", "https"], [403, 405, 500, 502, 503, 504])
  func status(scheme: String, status: Int) async throws {
    let answer = FakeResponse.text(status, headers: [("X-Squid-Error", "ERR 0")])
    try await Self.send("\(scheme)://cloud.example:8/", answer: answer) { result, _ in
      let error = DiscoveryError(try #require(throws: HTTPTransportError.self) { try result.get() }, in: "test")
      let problem = status < 500 ? "refused to connect to" : "cannot reach"
      #expect(error.message.contains("\(problem) cloud.example:8 (status \(status)"))
      #expect(error.remedy.hasPrefix(status < 500 ? "let the proxy allow" : "check the name and the port"))
    }
  }

  @Test(
    "If the proxy has another protocol, the error blames it and its scheme", arguments: ["http", "https"],
    [FakeResponse.close, .raw([5, 0xFF, 10, 10])])
  func otherProtocol(scheme: String, answer: FakeResponse) async throws {
    try await Self.send("\(scheme)://cloud.example/", answer: answer) { result, _ in
      let error = DiscoveryError(try #require(throws: HTTPTransportError.self) { try result.get() }, in: "test")
      #expect(error.message.hasPrefix("the proxy ") && error.remedy.contains("the right scheme"), "\(error)")
    }
  }

  @Test(
    "Proxies with unusual statuses are understood",
    arguments: [("https", 401, "refuses the user name"), ("http", 502, "refused to connect")])
  func unusualStatus(scheme: String, status: Int, problem: String) async throws {
    let answer = FakeResponse.text(status, headers: [("Proxy-Status", "p; error=destination_ip_prohibited")])
    try await Self.send("\(scheme)://cloud.example/", credentials: "a:b@", answer: answer) { result, _ in
      let error = #expect(throws: HTTPTransportError.self) { try result.get() }
      #expect(error?.message.contains(problem) == true)
    }
  }

  @Test("An unreachable proxy is named in the error")
  func unreachable() async throws {
    let port = try FreePort.find()
    for scheme in ["http", "https"] {
      let environment: Environment = [
        "HTTP_PROXY": "http://127.0.0.1:\(port)", "HTTPS_PROXY": "http://127.0.0.1:\(port)",
      ]
      let error = await CurlTransportTests.failure(
        of: CloudRequest(url: "\(scheme)://cloud.example/"), environment: environment
      )
      #expect(error == HTTPTransportError(.proxy, "the proxy 127.0.0.1:\(port) refuses connections"))
    }
  }

  @Test(
    "If a proxy opens no tunnel, nothing that it sends counts as the answer of the host",
    arguments: [
      (FakeResponse.close, "closed the connection"),
      (.raw(Array("SSH-2.0\r\n\r\n".utf8)), "not valid HTTP"),
      (.raw(Array("HTTP/1.1 200 OK\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".utf8)), "cloud.example:443"),
    ])
  func noTunnel(answer: FakeResponse, message: String) async throws {
    try await Self.send("https://cloud.example/", answer: answer) { result, proxy in
      let error = #expect(throws: HTTPTransportError.self) { try result.get() }
      #expect(error?.message.contains(message) == true, "\(result)")
      #expect(proxy.requests.map(\.method) == ["CONNECT"])
    }
  }

  @Test("Requests to this machine, to metadata services or with `bypassesProxy` never use the proxy")
  func direct() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(200, "from the proxy") }) { proxy in
      let address = "http://127.0.0.1:\(proxy.port)"
      try await withFakeHTTPServer(answering: { _ in .text(200, "from the server") }) { server in
        try await CurlTransport.with(environment: ["HTTP_PROXY": address]) { transport in
          let body = try await transport.send(CloudRequest(url: server.url("/"))).body.collect(limit: 100)
          #expect(body == Array("from the server".utf8))
          // Whether a server answers the other requests does not matter. They must not reach the proxy.
          for url in ["http://169.254.169.254/", "http://[fd00:ec2::254]/", "http://100.100.100.200/"] {
            _ = try? await transport.send(
              CloudRequest(url: url, timeout: .milliseconds(100), connectTimeout: .milliseconds(50))
            )
          }
          _ = try? await transport.send(CloudRequest(url: "http://cloud.invalid/", bypassesProxy: true))
        }
      }
      #expect(proxy.requests.isEmpty)
      #expect(proxy.connectionCount == 0)
    }
  }
}
