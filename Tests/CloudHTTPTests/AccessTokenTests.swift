import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("Access tokens from client credentials")
struct AccessTokenTests {
  private static let list = HTTPResponse.text(200, "[1]")

  private static func token(_ token: String, lifetime: Int = 3600) -> HTTPResponse {
    .text(200, #"{"access_token":"\#(token)","expires_in":\#(lifetime)}"#)
  }

  @discardableResult
  private func lookUp(in context: DiscoveryContext, secret: String = "canary:0123456789") async throws -> [Int] {
    let client = CloudClient(context, provider: "example")
    return try await client.withAccessToken(
      from: "https://cloud.example/token", clientID: "id", clientSecret: Secret(secret), parameters: ["scope": "a b"]
    ) { token throws(DiscoveryError) in
      try await client.json([Int].self, from: CloudRequest(url: "https://cloud.example/list"), authorizedBy: token)
    }
  }

  private func bearerTokens(_ transport: ScriptedTransport) -> [String?] {
    transport.requests.filter { $0.method == "GET" }.map { $0.header("Authorization") }
  }

  @Test("The request for a token has the form of RFC 6749")
  func request() async throws {
    let transport = ScriptedTransport(Self.token("one"), Self.list)
    #expect(try await lookUp(in: .test(transport: transport), secret: "a:b") == [1])
    let request = try #require(transport.requests.first)
    #expect(String(decoding: request.body, as: UTF8.self) == "grant_type=client_credentials&scope=a+b")
    // `id:a%3Ab` in base64
    #expect(request.header("Authorization") == "Basic aWQ6YSUzQWI=")
  }

  @Test("A token is reused, but not shortly before it expires, and not for another secret")
  func reuse() async throws {
    let transport = ScriptedTransport(
      Self.token("one", lifetime: 59), Self.list, Self.token("two"), Self.list, Self.list, Self.token("three"),
      Self.list)
    let context = DiscoveryContext.test(transport: transport)
    for _ in 1...3 { try await lookUp(in: context) }
    try await lookUp(in: context, secret: "other")
    #expect(bearerTokens(transport) == ["Bearer one", "Bearer two", "Bearer two", "Bearer three"])
  }

  @Test("A refused client secret locks no account")
  func refusedSecret() async throws {
    let context = DiscoveryContext.test(transport: ScriptedTransport { _ in .text(401) })
    let error = try await #require(throws: DiscoveryError.self) { try await lookUp(in: context) }
    #expect(!error.mayLockAccount)
  }

  @Test("A refused token is replaced once")
  func refusedToken() async throws {
    let transport = ScriptedTransport(Self.token("one"), .text(401), Self.token("two"), .text(401))
    let error = await #expect(throws: DiscoveryError.self) { try await lookUp(in: .test(transport: transport)) }
    #expect(error?.code == .denied)
    #expect(bearerTokens(transport) == ["Bearer one", "Bearer two"])
  }

  @Test("A refused client is not tried again, and the error hides its secret", arguments: [400, 401])
  func refusedClient(status: Int) async throws {
    let transport = ScriptedTransport(.text(status, #"{"error":"invalid_client canary:0123456789"}"#))
    let error = try await #require(throws: DiscoveryError.self) { try await lookUp(in: .test(transport: transport)) }
    #expect(error.code == .denied)
    #expect(error.message.contains("invalid_client") && !error.message.contains("canary"))
    #expect(transport.requests.count == 1)
  }
}
