import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinProviders

@Suite struct SoftLayerTests {
  private static let entry = "provider=softlayer datacenter=dal10 tag_value=dkron username=ops api_key=canary-key"

  private func serversTransport() throws -> ScriptedTransport {
    ScriptedTransport(.text(200, try Fixture.text("softlayer/guests.json")))
  }

  /// Returns the decoded value of a query parameter.
  private func parameter(_ name: String, of request: CloudRequest?) -> String? {
    let parameters = URLParts(request?.url ?? "")?.query?.split(separator: "&") ?? []
    return parameters.first { $0.hasPrefix("\(name)=") }.flatMap {
      PercentEncoding.decode($0.dropFirst(name.count + 1))
    }
  }

  @Test(
    "Of each matching server, only the address of the requested type is used",
    arguments: [
      ("private_v4", ["10.0.80.4", "10.0.80.5"]), ("public_v4", ["198.51.100.9"]), ("public_v6", ["2001:db8::9"]),
    ])
  func addresses(type: String, expected: [String]) async throws {
    #expect(try await ProviderLookup().run("\(Self.entry) addr_type=\(type)", serversTransport()).addresses == expected)
  }

  @Test("Servers that are skipped are counted by reason")
  func skipped() async throws {
    let page = try #require(try await ProviderLookup().run(Self.entry, serversTransport()).first)
    #expect(page.rowCount == 6)
    #expect(
      page.skipped == [
        "in another data center": 1, "without the tag": 1, "not running": 1, "without a private IPv4 address": 1,
      ])
    #expect(page.origin == "data center dal10, key from the entry")
  }

  // MARK: - Requests

  @Test("The query filters by data center and tag, and sorts by ID")
  func request() async throws {
    let transport = try serversTransport()
    _ = try await ProviderLookup().run(Self.entry, transport)
    let request = try #require(transport.requests.first)
    #expect(
      parameter("objectFilter", of: request)
        == #"{"virtualGuests":{"datacenter":{"name":{"operation":"_= dal10"}},"id":{"operation":"orderBy","options":"#
        + #"[{"name":"sort","value":["ASC"]}]},"tagReferences":{"tag":{"name":{"operation":"_= dkron"}}}}}"#)
    #expect(parameter("objectMask", of: request)?.hasPrefix("mask[id,hostname,primaryBackendIpAddress,") == true)
    // The base64 form of ops:canary-key.
    #expect(request.header("Authorization") == "Basic b3BzOmNhbmFyeS1rZXk=")
  }

  @Test(
    "IPv6 addresses are requested only if the entry may use them",
    arguments: [("", false), ("addr_type=public_v4", false), ("addr_type=public_v6", true), ("subnet=::/0", true)])
  func mask(options: String, hasIPv6: Bool) async throws {
    let transport = try serversTransport()
    _ = try await ProviderLookup().run("\(Self.entry) \(options)", transport)
    #expect(parameter("objectMask", of: transport.requests.first)?.contains("Version6") == hasIPv6)
  }

  @Test("The first character of a tag cannot become an operator", arguments: ["~dkron", "*", "!=x", "^d"])
  func operators(tag: String) async throws {
    let transport = ScriptedTransport(.text(200, "[]"))
    _ = try await ProviderLookup().run("provider=softlayer tag_value='\(tag)' username=ops api_key=canary", transport)
    let filter = try #require(parameter("objectFilter", of: transport.requests.first))
    #expect(filter.contains(#"{"operation":"_= \#(tag)"}"#) && !filter.contains("datacenter"))
  }

  @Test(
    "Another page is requested after a full page, or if the total in a header is not reached yet", arguments: [500, 1])
  func pages(firstPageSize: Int) async throws {
    let headers = firstPageSize == 500 ? [] : [(name: "SoftLayer-Total-Items", value: "2")]
    let page = { (size: Int) -> HTTPResponse in
      let servers = Array(repeating: #"{"hostname":"v"}"#, count: size)
      return .text(200, headers: headers, "[\(servers.joined(separator: ","))]")
    }
    let transport = ScriptedTransport(page(firstPageSize), page(1))
    _ = try await ProviderLookup().run(Self.entry, transport)
    #expect(transport.requests.map { parameter("resultLimit", of: $0) } == ["0,500", "\(firstPageSize),500"])
  }

  // MARK: - Responses

  @Test("A response can be a single server instead of a list")
  func singleServer() async throws {
    let server = """
      {"id":101,"hostname":"v1","primaryBackendIpAddress":"10.0.80.4","powerState":{"keyName":"RUNNING"},
      "datacenter":{"name":"dal10"},"tagReferences":[{"tag":{"name":"dkron"}}]}
      """
    let transport = ScriptedTransport(.text(200, server))
    #expect(try await ProviderLookup().run(Self.entry, transport).addresses == ["10.0.80.4"])
  }

  @Test(
    "A response with status 200 can be an error",
    arguments: [
      (#"{"error":"Internal Error","code":"SoftLayer_Exception_Public"}"#, DiscoveryError.Code.serverFault),
      (#"{"error":"Slow","code":"SoftLayer_Exception_WebService_RateLimitExceeded"}"#, .throttled),
      (#"{"error":"Invalid API token.","code":"SoftLayer_Exception_InvalidLegacyToken"}"#, .denied),
      ("", .badResponse), ("null", .badResponse), ("{}", .badResponse), (#"{"servers":[]}"#, .badResponse),
    ])
  func errorWithStatus200(body: String, code: DiscoveryError.Code) async throws {
    let transport = ScriptedTransport { _ in .text(200, body) }
    let error = try #require(await ProviderLookup().failure(Self.entry, transport))
    #expect(error.code == code)
    // Only temporary errors are retried. Three attempts are the maximum.
    #expect(transport.requests.count == ([.throttled, .serverFault].contains(code) ? 3 : 1))
  }

  @Test("A user without a valid IBMid is no outage, although the status is 500")
  func invalidIBMid() throws {
    let example = ErrorExample(
      500, #"{"error":"Failed to exchange token","code":"SoftLayer_Exception"}"#, .denied, "IBMid")
    try example.check(SoftLayer.classify(example.response), says: "Failed to exchange token")
  }

  @Test("An error message does not show the key", arguments: [401, 200])
  func secret(status: Int) async throws {
    let body = #"{"error":"no user ops with canary-key","code":"SoftLayer_Exception_InvalidLegacyToken"}"#
    let error = try #require(await ProviderLookup().failure(Self.entry, ScriptedTransport(.text(status, body))))
    #expect(error.message.contains("no user ops with <secret>"))
  }

  @Test(
    "An error response has the expected classification and remedy",
    arguments: [
      ErrorExample(401, "SoftLayer_Exception_InvalidLegacyToken", .denied, "username and api_key"),
      ErrorExample(500, "SoftLayer_Exception_InvalidLegacyToken", .denied, "username and api_key"),
      ErrorExample(403, "SoftLayer_Exception_Public", .denied, "permissions"),
      ErrorExample(
        500, "SoftLayer_Exception_WebService_RateLimitExceeded", .throttled, "if this persists", isTransient: true),
      ErrorExample(500, "SoftLayer_Exception_Public", .serverFault, "if this persists", isTransient: true),
      ErrorExample(404, "SoftLayer_Exception_Public", .badResponse, "check the options"),
    ])
  func errors(_ example: ErrorExample) throws {
    let response = example.response(#"{"error":"message of the service","code":"\#(example.serviceCode)"}"#)
    try example.check(SoftLayer.classify(response), says: "message of the service")
  }
}
