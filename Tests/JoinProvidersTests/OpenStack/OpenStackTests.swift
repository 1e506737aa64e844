import JoinDiscovery
import JoinTestKit
import Testing

@Suite struct OpenStackTests {
  @Test("A lookup requests a token, and then the servers of the region")
  func requests() async throws {
    let transport = FakeOpenStack.transport()
    let pages = try await ProviderLookup().run(FakeOpenStack.entry, transport)
    #expect(pages.addresses == ["10.0.0.1"])
    #expect(pages.first?.origin == "region R1, credentials from the entry")
    #expect(pages.flatMap(\.warnings).isEmpty)
    #expect(
      transport.requests.map { "\($0.method) \($0.url)" } == [
        "POST https://keystone.example:5000/v3/auth/tokens",
        "GET https://public.r1.nova.example/v2.1/servers/detail?status=ACTIVE&limit=500",
      ])
    #expect(transport.requests.last?.header("X-Auth-Token") == "canary-token-0123456789")
  }

  @Test(
    "One address of each server is used, and servers without a suitable address are skipped",
    arguments: [
      ("", ["192.168.1.30", "10.1.0.7"]), ("addr_type=public_v4", ["203.0.113.30", "198.51.100.7"]),
      ("address_type=public_v6", ["2001:db8::7"]), ("addr_type=private_v6", ["fd00::30", "2001:db8::7"]),
      ("network=Ext-Net", ["198.51.100.7"]), ("subnet=10.0.0.0/8,203.0.113.0/24", ["203.0.113.30", "10.1.0.7"]),
    ])
  func addresses(options: String, expected: [String]) async throws {
    let transport = FakeOpenStack.transport(servers: .text(200, try Fixture.text("os/servers.json")))
    let pages = try await ProviderLookup().run("\(FakeOpenStack.entry) \(options)", transport)
    #expect(pages.addresses == expected)
    #expect(pages.first?.rowCount == 6)
    #expect(pages.first?.skipped["without the tag"] == 2)
    #expect(pages.first?.skipped["not running"] == 1)
    #expect(pages.first?.skipped.values.reduce(0, +) == 6 - expected.count)
  }

  @Test("Servers can have any of several values in their metadata")
  func metadata() async throws {
    let transport = FakeOpenStack.transport(servers: .text(200, try Fixture.text("os/servers.json")))
    let pages = try await ProviderLookup().run("provider=os tag.dkron=server,agent \(FakeOpenStack.login)", transport)
    #expect(pages.addresses == ["192.168.1.30", "10.1.0.7", "10.1.0.8"])
  }

  @Test(
    "The next page is requested from the same endpoint, even if its link is relative or leads to another host",
    arguments: ["http://internal:8774/v2.1/servers/detail", "/v2.1/servers/detail"])
  func pages(nextURL: String) async throws {
    let transport = ScriptedTransport(
      FakeOpenStack.token(), FakeOpenStack.servers(["10.0.0.1"], nextMarker: "u%2F1", nextURL: nextURL),
      FakeOpenStack.servers(["10.0.0.2"], nextMarker: "u-2", nextURL: nextURL), FakeOpenStack.servers(["10.0.0.3"]))
    let pages = try await ProviderLookup().run(FakeOpenStack.entry, transport)
    #expect(pages.addresses == ["10.0.0.1", "10.0.0.2", "10.0.0.3"])
    let url = "https://public.r1.nova.example/v2.1/servers/detail?status=ACTIVE&limit=500"
    #expect(transport.requests.dropFirst().map(\.url) == [url, "\(url)&marker=u%2F1", "\(url)&marker=u-2"])
  }

  @Test("A response whose next-page link contains no marker is an error")
  func missingMarker() async throws {
    let page = #"{"servers":[],"servers_links":[{"rel":"next","href":"https://a/servers/detail?limit=1"}]}"#
    let transport = FakeOpenStack.transport(servers: .text(200, page))
    let error = try #require(await ProviderLookup().failure(FakeOpenStack.entry, transport))
    #expect(error.code == .badResponse)
    #expect(error.message.contains("contains no marker"))
  }

  @Test(
    "Region, interface and compute_endpoint select the endpoint",
    arguments: [
      ("", "https://public.r1.nova.example/v2.1"), ("region=R2", "https://public.r2.nova.example/v2.1"),
      ("region=R2 interface=internal", "https://internal.r2.nova.example/v2.1"),
      ("endpoint_type=internalURL", "https://internal.r1.nova.example/v2.1"),
      ("compute_endpoint=https://other.example/v2.1/PID/", "https://other.example/v2.1/PID"),
    ])
  func endpoint(options: String, url: String) async throws {
    let transport = FakeOpenStack.transport()
    _ = try await ProviderLookup().run("\(FakeOpenStack.entry) \(options)", transport)
    #expect(transport.requests.last?.url == "\(url)/servers/detail?status=ACTIVE&limit=500")
  }

  @Test(
    "A region is found by its name or ID, and RegionOne is the default if it exists",
    arguments: [("north", "region=north"), ("north", "region=R2"), ("RegionOne", "")])
  func region(newName: String, option: String) async throws {
    // The region R2 gets another name, but keeps its ID.
    let body = FakeOpenStack.tokenBody.replacing(#""region":"R2""#, with: #""region":"\#(newName)""#)
    let transport = FakeOpenStack.transport(token: FakeOpenStack.token(body: body))
    _ = try await ProviderLookup().run("\(FakeOpenStack.entry) \(option)", transport)
    #expect(transport.requests.last?.url.hasPrefix("https://public.r2.nova.example/") == true)
  }

  @Test(
    "An unknown region or interface is a configuration error that names the valid values",
    arguments: [
      ("region=R3", "region 'R3'", "to one of: R1, R2"),
      ("interface=admin", "no admin endpoint", "set interface= to public or internal"),
      ("interface=both", "interface must be public, internal or admin", "correct interface"),
    ])
  func unknownEndpoint(options: String, message: String, remedy: String) async throws {
    let error = try #require(
      await ProviderLookup().failure("\(FakeOpenStack.entry) \(options)", FakeOpenStack.transport()))
    #expect(error.code == .configuration)
    #expect(error.message.contains(message), "\(error.message)")
    #expect(error.remedy.contains(remedy), "\(error.remedy)")
  }

  // MARK: - Errors

  /// An error response, and the error that a lookup must report.
  struct ResponseError: Sendable, CustomTestStringConvertible {
    let status: Int
    let code: DiscoveryError.Code
    /// Part of the error's message.
    let message: String
    /// Part of the error's remedy.
    let remedy: String

    init(_ status: Int, _ code: DiscoveryError.Code, _ message: String, _ remedy: String) {
      self.status = status
      self.code = code
      self.message = message
      self.remedy = remedy
    }

    var testDescription: String { "\(status)" }

    var response: HTTPResponse {
      .text(status, #"{"error":{"code":\#(status),"message":"service message","title":"T"}}"#)
    }

    func check(_ error: DiscoveryError?) throws {
      let error = try #require(error)
      #expect(error.code == code)
      #expect(error.message.contains(message), "\(error.message)")
      #expect(error.remedy.contains(remedy), "\(error.remedy)")
      // The message for 429 does not quote the response.
      if status != 429 { #expect(error.message.contains("service message"), "\(error.message)") }
    }
  }

  @Test(
    "An error response from Keystone is reported with its cause and a remedy",
    arguments: [
      ResponseError(401, .denied, "credentials from the entry for the project 'PID'", "has a role in it"),
      ResponseError(403, .denied, "answered 403", "permissions"),
      ResponseError(400, .configuration, "rejected the request for a token as invalid", "options for their domains"),
      ResponseError(404, .badResponse, "does not exist", "check auth_url"),
      ResponseError(429, .throttled, "too many requests", "if this persists"),
      ResponseError(500, .serverFault, "service message", "if this persists"),
      ResponseError(503, .serverFault, "service message", "if this persists"),
    ])
  func keystoneError(_ example: ResponseError) async throws {
    let transport = FakeOpenStack.transport(token: example.response)
    try example.check(await ProviderLookup().failure(FakeOpenStack.entry, transport))
  }

  @Test(
    "An error response from Nova is reported with its cause and a remedy",
    arguments: [
      ResponseError(401, .denied, "does not accept the token", "whose catalog names this endpoint"),
      ResponseError(403, .denied, "to list servers", "reader or member"),
      ResponseError(404, .badResponse, "does not exist", ""),
      ResponseError(413, .throttled, "service message", "if this persists"),
      ResponseError(498, .throttled, "service message", "if this persists"),
      ResponseError(400, .badResponse, "service message", "check the options"),
      ResponseError(502, .serverFault, "service message", "if this persists"),
    ])
  func novaError(_ example: ResponseError) async throws {
    let transport = FakeOpenStack.transport(servers: example.response)
    try example.check(await ProviderLookup().failure(FakeOpenStack.entry, transport))
  }
}
