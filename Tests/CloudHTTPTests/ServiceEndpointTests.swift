import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import Testing

@Suite("Endpoints and credentials")
struct ServiceEndpointTests {
  @Test(
    "A path and a query are appended to the base URL",
    arguments: [
      ("https://api.example", "https://api.example/v2/list?a=b%20c"),
      ("https://api.example:8443/base/", "https://api.example:8443/base/v2/list?a=b%20c"),
      ("http://127.0.0.1:80/x", "http://127.0.0.1/x/v2/list?a=b%20c"),
      ("http://localhost:99", "http://localhost:99/v2/list?a=b%20c"), ("http://[::1]", "http://[::1]/v2/list?a=b%20c"),
    ])
  func urls(base: String, expected: String) throws {
    let endpoint = try #require(ServiceEndpoint(base))
    #expect(endpoint.url("v2/list", query: [("a", "b c")]) == expected)
    #expect(endpoint.url("v2/list", query: [("none", nil), ("a", "b c")]) == expected)
    #expect(!endpoint.url("v2/list").contains("?"))
  }

  @Test(
    "An endpoint must use https, except on this machine, and must not have a query, fragment or user",
    arguments: [
      "http://api.example", "http://10.0.0.1", "http://localhost.example", "https://api.example?a=b",
      "https://u:p@api.example",
      "https://api.example#f", "api.example", "ftp://api.example", "",
    ])
  func invalid(base: String) {
    #expect(ServiceEndpoint(base) == nil)
  }

  @Test(
    "With allowsHTTP, any machine can be reached without encryption, and a warning is shown for a token",
    arguments: [
      ("10.0.0.5:8500", "http://10.0.0.5:8500/", true), ("http://consul.example/x", "http://consul.example/x/", true),
      ("localhost:8500", "http://localhost:8500/", false), ("https://consul.example", "https://consul.example/", false),
    ])
  func unencrypted(text: String, base: String, hasWarning: Bool) throws {
    let endpoint = try #require(ServiceEndpoint(text, allowsHTTP: true))
    #expect(endpoint.base == base)
    #expect(endpoint.warnings(forSending: Secret("canary")).count == (hasWarning ? 1 : 0))
    #expect(endpoint.warnings(forSending: nil).isEmpty)
  }

  @Test("The kind of credentials determines the header that carries them")
  func headers() throws {
    let expectedHeaders: [(Authorization, String)] = [
      (.bearer(Secret("sesame")), "Authorization: Bearer sesame"),
      (.token(Secret("sesame"), in: "X-Auth-Token"), "X-Auth-Token: sesame"),
      (.basic(user: "u", password: Secret("p:é")), "Authorization: Basic dTpwOsOp"),
    ]
    for (authorization, expected) in expectedHeaders {
      let request = try CloudRequest(url: "https://a.example/").authorized(by: authorization, provider: "fake")
      let header = try #require(request.headers.first)
      #expect("\(header.name): \(header.value)" == expected)
      let secret = try #require(expected.split(separator: " ").last)
      #expect(!"\(authorization)".contains(secret))
    }
  }

  @Test(
    "An error about a secret with invalid characters does not show the secret",
    arguments: ["canary\r", "can\nary", "canaré"])
  func invalidSecrets(secret: String) {
    let error = #expect(throws: DiscoveryError.self) {
      try CloudRequest(url: "https://a").authorized(by: .bearer(Secret(secret)), provider: "fake")
    }
    #expect(error?.code == .configuration)
    #expect(error?.description.contains(secret) == false)
  }
}
