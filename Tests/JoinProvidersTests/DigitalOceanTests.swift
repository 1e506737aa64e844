import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite struct DigitalOceanTests {
  // The tags in the fixture are `dkron` and `DKRON`: letter case does not matter.
  private static let entry = "provider=digitalocean region=ams3 tag_name=Dkron api_token=canary-token"

  private func dropletsTransport() throws -> ScriptedTransport {
    ScriptedTransport(.text(200, try Fixture.text("digitalocean/droplets.json")))
  }

  @Test(
    "For each matching droplet, at most one address of the requested type is found",
    arguments: [
      ("private_v4", ["10.110.0.3", "10.110.0.5"]), ("public_v4", ["203.0.113.7"]), ("public_v6", ["2001:db8::7"]),
    ])
  func addresses(type: String, expected: [String]) async throws {
    let pages = try await ProviderLookup().run("\(Self.entry) addr_type=\(type)", dropletsTransport())
    #expect(pages.addresses == expected)
  }

  @Test("Droplets that are skipped are counted by reason")
  func skipped() async throws {
    let page = try #require(try await ProviderLookup().run(Self.entry, dropletsTransport()).first)
    #expect(page.rowCount == 8)
    #expect(
      page.skipped == [
        "in another region": 1, "without the tag": 1, "not running": 1, "without a private IPv4 address": 2,
        "with invalid data": 1,
      ])
    #expect(page.seeds.first?.name == "d1")
    #expect(page.origin == "region ams3, token from the entry")
  }

  @Test("The token and the endpoint can come from environment variables, and the URL contains the encoded tag")
  func environment() async throws {
    let lookup = ProviderLookup(
      environment: ["DIGITALOCEAN_ACCESS_TOKEN": "canary-token", "DIGITALOCEAN_API_URL": "https://do.example"])
    let transport = try dropletsTransport()
    let pages = try await lookup.run("provider=digitalocean region=ams3 tag_name='a&b=c é'", transport)
    let request = try #require(transport.requests.first)
    #expect(request.header("Authorization") == "Bearer canary-token")
    #expect(request.url == "https://do.example/v2/droplets?tag_name=a%26b%3Dc%20%C3%A9&page=1&per_page=200")
    #expect(pages.first?.origin == "region ams3, token from DIGITALOCEAN_ACCESS_TOKEN")
  }

  @Test("A token with a line break is an error, and no request is sent")
  func lineBreak() async throws {
    let lookup = ProviderLookup(environment: ["DIGITALOCEAN_TOKEN": "canary\rtoken"])
    let transport = ScriptedTransport()
    let error = try #require(await lookup.failure("provider=digitalocean region=ams3 tag_name=dkron", transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains("line break"))
    #expect(transport.requests.isEmpty)
  }

  @Test(
    "An error response has the expected classification and remedy",
    arguments: [
      ErrorExample(401, "unauthorized", .denied, "api_token"),
      ErrorExample(403, "forbidden", .denied, "droplet:read and tag:read"),
      ErrorExample(404, "not_found", .badResponse, "endpoint"),
      ErrorExample(422, "unprocessable_entity", .configuration, "tag_name"),
      ErrorExample(
        429, "too_many_requests", headers: [("Retry-After", "9")], .throttled, "if this persists", isTransient: true,
        retryAfter: .seconds(9)),
      // The header contains a Unix time, ten minutes after the response.
      ErrorExample(
        429, "too_many_requests", headers: [("ratelimit-reset", "1795428600")], .throttled, "if this persists",
        isTransient: true, retryAfter: .seconds(600)),
      // This machine's clock is nine minutes behind that of the service.
      ErrorExample(
        429, "too_many_requests",
        headers: [("ratelimit-reset", "1795428600"), ("Date", "Mon, 23 Nov 2026 10:09:00 GMT")], .throttled,
        "if this persists", isTransient: true, retryAfter: .seconds(60)),
      // The limit per minute sends both headers.
      ErrorExample(
        429, "too_many_requests", headers: [("ratelimit-reset", "1795428600"), ("retry-after", "29")], .throttled,
        "if this persists", isTransient: true, retryAfter: .seconds(29)),
      ErrorExample(
        429, "too_many_requests", headers: [("ratelimit-reset", "soon")], .throttled, "if this persists",
        isTransient: true),
      ErrorExample(500, "server_error", .serverFault, "if this persists", isTransient: true),
    ])
  func errors(_ example: ErrorExample) throws {
    let response = example.response(#"{"id":"\#(example.serviceCode)","message":"message of the service"}"#)
    try example.check(
      DigitalOcean.classify(response), says: example.status == 429 ? "too many requests" : "message of the service")
  }
}
