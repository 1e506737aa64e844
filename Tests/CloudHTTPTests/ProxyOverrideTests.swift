import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("Requests with their own proxy", .realTime)
struct ProxyOverrideTests {
  private func proxyOverride(_ url: String) -> ProxyOverride {
    ProxyOverride(url: Secret(url), source: "proxy-url in config.yml")
  }

  @Test("The proxy of a request replaces that of the environment variables, even for requests to this machine")
  func replacesVariables() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(200, "from its own proxy") }) { ownProxy in
      try await withFakeHTTPServer(answering: { _ in .text(200, "from HTTP_PROXY") }) { otherProxy in
        let environment: Environment = ["HTTP_PROXY": "http://127.0.0.1:\(otherProxy.port)", "NO_PROXY": "*"]
        try await CurlTransport.with(environment: environment) { transport in
          let proxy = proxyOverride("http://user:p%40ss@127.0.0.1:\(ownProxy.port)")
          for url in ["http://cloud.example/a", "http://127.0.0.1:1/b"] {
            var request = CloudRequest(url: url)
            request.proxy = proxy
            let body = try await transport.send(request).body.collect(limit: 100)
            #expect(body == Array("from its own proxy".utf8))
          }
          #expect(ownProxy.requests.map(\.target) == ["http://cloud.example/a", "http://127.0.0.1:1/b"])
          // `user:p@ss` in Base64
          #expect(ownProxy.requests.first?.header("proxy-authorization") == "Basic dXNlcjpwQHNz")
          #expect(otherProxy.requests.isEmpty)
        }
      }
    }
  }

  @Test("An error about an invalid proxy names the setting, but does not show its value")
  func invalid() async throws {
    var request = CloudRequest(url: "https://cloud.example/")
    request.proxy = proxyOverride("ftp://user:canary@proxy.example")
    let error = await CurlTransportTests.failure(of: request)
    #expect(error?.code == .misconfigured)
    #expect(error?.message.hasPrefix("proxy-url in config.yml is invalid") == true)
    #expect(error?.message.contains("canary") == false)
  }
}
