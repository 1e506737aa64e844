import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

/// Tests the search for Instances, the virtual machines of Scaleway.
@Suite struct ScalewayTests {
  private static let organization = "0a1b2c3d-0000-4000-8000-1f2e3d4c5b6a"
  private static let entry = "provider=scaleway organization=my-org tag_name=dkron token=canary-token"

  /// Returns a transport that answers with Instances and private addresses from fixtures, unless `response` returns a
  /// response of its own.
  private func scaleway(
    _ response: @escaping @Sendable (CloudRequest) -> HTTPResponse? = { _ in nil }
  ) throws -> ScriptedTransport {
    let servers = try Fixture.text("scaleway/servers.json")
    let addresses = try Fixture.text("scaleway/addresses.json")
    return ScriptedTransport { request in
      response(request) ?? .text(200, request.url.contains("/ipam/") ? addresses : servers)
    }
  }

  @Test(
    "For each matching Instance, at most one address is found, or its name in the internal DNS",
    arguments: [
      ("", ["172.16.4.2", "10.1.2.3"], 2), ("addr_type=public_v4", ["203.0.113.4", "203.0.113.5"], 1),
      ("addr_type=public_v6", ["2001:db8::4", "2001:db8::5"], 1), ("subnet=172.16.8.0/22", ["172.16.8.2"], 2),
      ("addr_type=hostname", ["n-1.pn-1.internal", "n-5.pn-2.internal"], 1),
    ])
  func addresses(options: String, expected: [String], requestCount: Int) async throws {
    let transport = try scaleway()
    let pages = try await ProviderLookup().run("\(Self.entry) region=fr-par-1 \(options)", transport)
    #expect(pages.addresses + pages.flatMap(\.hosts).map(\.description) == expected)
    #expect(transport.requests.count == requestCount)
  }

  @Test("Instances that are skipped are counted by reason")
  func skipped() async throws {
    let page = try #require(try await ProviderLookup().run("\(Self.entry) region=fr-par-1", try scaleway()).first)
    #expect(page.rowCount == 5)
    #expect(page.skipped == ["without the tag": 1, "not running": 1, "without a private IPv4 address": 1])
    #expect(page.origin == "region fr-par-1, token from the entry")
  }

  // MARK: - Private addresses

  @Test(
    "Private addresses of the required families are requested from IPAM, only for matching Instances",
    arguments: [("", "is_ipv6=false&"), ("addr_type=private_v6", "is_ipv6=true&"), ("subnet=10.0.0.0/8", "")])
  func interfaces(options: String, family: String) async throws {
    let transport = try scaleway()
    _ = try await ProviderLookup().run("\(Self.entry) region=fr-par-1 \(options)", transport)
    #expect(
      transport.requests.last?.url
        == "https://api.scaleway.com/ipam/v1/regions/fr-par/ips?resource_type=instance_private_nic&attached=true&"
        + "\(family)resource_ids=n-1&resource_ids=n-2&resource_ids=n-5&page_size=100&page=1")
  }

  @Test("The private address of an old Instance is known without a request to IPAM")
  func oldInstance() async throws {
    let server = """
      {"name":"a","state":"running","tags":["dkron"],"private_ip":"10.1.2.3",
      "private_nics":[{"id":"n-1","private_network_id":"pn"}]}
      """
    let transport = ScriptedTransport(.text(200, #"{"servers":[\#(server)]}"#))
    #expect(try await ProviderLookup().run("\(Self.entry) region=fr-par-1", transport).addresses == ["10.1.2.3"])
  }

  @Test("If an interface has no ID, its addresses are requested by their own IDs")
  func interfaceWithoutID() async throws {
    let server = """
      {"name":"b","state":"running","tags":["dkron"],"public_ip":null,"private_ip":null,
      "private_nics":[{"private_network_id":"pn","ipam_ip_ids":["ip-b"],"state":"available"}]}
      """
    let transport = ScriptedTransport { request in
      let addresses = #"{"total_count":1,"ips":[{"id":"ip-b","address":"172.16.4.3/22","resource":null}]}"#
      return .text(200, request.url.contains("/ipam/") ? addresses : #"{"servers":[\#(server)]}"#)
    }
    #expect(try await ProviderLookup().run("\(Self.entry) region=fr-par-1", transport).addresses == ["172.16.4.3"])
    #expect(transport.requests.last?.url.contains("&ip_ids=ip-b&") == true)
  }

  @Test("If the API requires the parameter private_network_id, one request is sent for each private network")
  func networks() async throws {
    let transport = try scaleway { request in
      guard request.url.contains("/ipam/"), !request.url.contains("private_network_id=") else { return nil }
      return .text(400, #"{"type":"invalid_arguments","message":"source is required"}"#)
    }
    let pages = try await ProviderLookup().run("\(Self.entry) region=fr-par-1", transport)
    #expect(pages.addresses == ["172.16.4.2", "10.1.2.3"])
    let urls = transport.requests.map(\.url).filter { $0.contains("private_network_id=") }
    try #require(urls.count == 2)
    #expect(urls[0].contains("private_network_id=pn-1&resource_ids=n-1&page"))
    #expect(urls[1].contains("private_network_id=pn-2&"))
  }

  // MARK: - Regions

  @Test(
    "The option region determines the zones to search",
    arguments: [
      ("par1", ["fr-par-1"]), ("ams1", ["nl-ams-1"]), ("pl-waw-2", ["pl-waw-2"]),
      ("fr-par", ["fr-par-1", "fr-par-2", "fr-par-3"]), ("it-mil", ["it-mil-1", "it-mil-2", "it-mil-3"]),
      // An unknown region is assumed to have three zones. A zone is searched as given, even if it is unknown.
      ("de-ber", ["de-ber-1", "de-ber-2", "de-ber-3"]), ("xx-abcdefg-12", ["xx-abcdefg-12"]),
    ])
  func regions(text: String, zones: [String]) throws {
    #expect(ScalewayRegion(text)?.zones == zones)
    #expect(ScalewayRegion("all")?.zones.count == 12)
  }

  @Test(
    "The option region rejects invalid values",
    arguments: ["", "paris", "fr_par", "fr-par-", "fr-par-123"])
  func invalidRegions(text: String) {
    #expect(ScalewayRegion(text) == nil)
  }

  @Test(
    "Unknown zones are skipped, but a region without any known zone is an error",
    arguments: [(400, "Unknown zone in path"), (501, "unknown service")])
  func unknownZones(status: Int, message: String) async throws {
    let unknown = #"{"message":"\#(message)"}"#
    let transport = try scaleway { request in
      request.url.contains("zones/de-ber-1/") || request.url.contains("/ipam/") ? nil : .text(status, unknown)
    }
    #expect(
      try await ProviderLookup().run("\(Self.entry) region=de-ber", transport).addresses == ["172.16.4.2", "10.1.2.3"])

    let error = await ProviderLookup().failure(
      "\(Self.entry) region=de-ber", ScriptedTransport { _ in .text(status, unknown) })
    #expect(error?.code == .configuration)
    #expect(error?.message.hasPrefix("the service does not know region de-ber: ") == true)
    #expect(error?.message.hasSuffix("answered \(status): \(message)") == true)
    #expect(error?.remedy.contains("region=") == true)
  }

  @Test("Another invalid argument is not taken for an unknown zone")
  func invalidArgument() async throws {
    let transport = ScriptedTransport { _ in .text(400, #"{"type":"invalid_arguments","message":"invalid project"}"#) }
    #expect(
      await ProviderLookup().failure("\(Self.entry) region=fr-par", transport)?.remedy.contains("project=") == true)
    #expect(transport.requests.count == 1)
  }

  @Test(
    "SCW_COMPUTE_API replaces the zone of a former region name, or else causes a warning",
    arguments: [
      ("region=par1", "https://a.example/instance/v1/zones/pl-waw-2", "a.example", "pl-waw-2", false),
      ("region=ams1 url=b.example", "https://a.example/instance/v1/zones/nl-ams-2/", "b.example", "nl-ams-2", false),
      ("region=fr-par-3", "https://a.example/instance/v1/zones/pl-waw-2", "api.scaleway.com", "fr-par-3", false),
      ("region=par1", "https://cp-par1.scaleway.com", "api.scaleway.com", "fr-par-1", true),
    ])
  func zoneVariable(options: String, value: String, host: String, zone: String, warns: Bool) async throws {
    let transport = try scaleway()
    let pages = try await ProviderLookup(environment: Environment(["SCW_COMPUTE_API": value]))
      .run("\(Self.entry) \(options)", transport)
    #expect(transport.requests.first?.url.hasPrefix("https://\(host)/instance/v1/zones/\(zone)/servers?") == true)
    #expect(pages.flatMap(\.warnings).isEmpty != warns)
    #expect(pages.last?.origin?.contains("\(zone) from SCW_COMPUTE_API") == value.contains(zone))
  }

  @Test("If only the second page of a zone is missing, the lookup fails")
  func missingSecondPage() async throws {
    let transport = ScriptedTransport { request in
      request.url.hasSuffix("page=1")
        ? .text(200, #"{"servers":[{"name":"other"}],"total_count":2}"#)
        : .text(404, #"{"type":"unknown_resource","message":"no such page"}"#)
    }
    let error = try #require(await ProviderLookup().failure("\(Self.entry) region=fr-par-1", transport))
    #expect(error.message.contains("no such page"))
  }

  // MARK: - Requests

  @Test(
    "The query contains the project, the organization if it is a UUID, and the tag if it has no comma",
    arguments: [
      ("organization=my-org tag_name=dkron", "state=running&tags=dkron&per_page=100&page=1"),
      (
        "organization=\(organization) tag_name=dkron",
        "state=running&tags=dkron&organization=\(organization)&per_page=100&page=1"
      ),
      (
        "organization=my-org project=p-1 tag_name='a b'", "state=running&tags=a%20b&project=p-1&per_page=100&page=1"
      ),
      ("organization=my-org tag_name='a,b'", "state=running&per_page=100&page=1"),
      ("organization=my-org tag.role=server", "state=running&per_page=100&page=1"),
    ])
  func query(options: String, expected: String) async throws {
    let transport = ScriptedTransport(.text(200, #"{"servers":[],"total_count":0}"#))
    _ = try await ProviderLookup().run("provider=scaleway \(options) token=canary-token region=par1", transport)
    #expect(transport.requests.first?.url.hasSuffix("/servers?\(expected)") == true)
  }

  @Test("Pages are requested until the total in the X-Total-Count header is reached")
  func total() async throws {
    let transport = ScriptedTransport { _ in
      .text(200, headers: [("X-Total-Count", "3")], #"{"servers":[{"name":"other"}]}"#)
    }
    _ = try await ProviderLookup().run("\(Self.entry) region=fr-par-1", transport)
    #expect(transport.requests.count == 3)
  }

  // MARK: - Errors

  @Test("If an address is missing, IPAM is asked for the project, so that it reports a missing permission")
  func permission() async throws {
    let servers = ["p-1", "p-2"].map {
      #"{"state":"running","tags":["dkron"],"project":"\#($0)","private_nics":[{"id":"n-\#($0)"}]}"#
    }
    // The key may read the addresses of p-1. Without a project, IPAM only leaves out the others.
    let transport = ScriptedTransport { request in
      guard request.url.contains("/ipam/") else { return .text(200, #"{"servers":[\#(servers[0]),\#(servers[1])]}"#) }
      return request.query["project_id"] == "p-2"
        ? .text(403, #"{"type":"permissions_denied","message":"insufficient permissions","details":[]}"#)
        : .text(200, #"{"total_count":1,"ips":[{"address":"10.0.0.1/22","resource":{"id":"n-p-1"}}]}"#)
    }
    let report = try await ProviderLookup().report("\(Self.entry) region=fr-par-1", transport)
    #expect(report.found == 1 && report.isIncomplete)
    #expect(report.warnings.first?.hasSuffix("IPAMReadOnly for the project p-2") == true)
    #expect(transport.requests.dropFirst().map { $0.query["project_id"] } == [nil, "p-2"])
  }

  @Test(
    "An error response has the expected classification and remedy",
    arguments: [
      ErrorExample(401, "denied_authentication", .denied, "secret key"),
      ErrorExample(400, "invalid_auth", .denied, "secret key"),
      ErrorExample(403, "permissions_denied", .denied, "policy with InstancesReadOnly"),
      ErrorExample(403, "unknown", .denied, "InstancesReadOnly"),
      ErrorExample(400, "invalid_arguments", .configuration, "organization="),
      ErrorExample(
        429, "too_many_requests", headers: [("Retry-After", "7")], .throttled, "if this persists", isTransient: true,
        retryAfter: .seconds(7)),
      ErrorExample(503, "unavailable", .serverFault, "if this persists", isTransient: true),
    ])
  func errors(_ example: ErrorExample) throws {
    let response = example.response(#"{"type":"\#(example.serviceCode)","message":"message of the service"}"#)
    try example.check(
      ScalewayAPI.classify(response, permission: "InstancesReadOnly"),
      says: example.status == 429 ? "too many requests" : "message of the service")
  }
}
