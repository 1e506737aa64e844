import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinProviders

@Suite("Google Compute Engine")
struct GCETests {
  private static let entry = "provider=gce project_name=example-project tag_value=dkron-server"

  /// Returns a transport for a project with five instances in two of its three zones. One has only an IPv6 address, and
  /// one has no address.
  private static func projectTransport() throws -> ScriptedTransport {
    let page = try Fixture.text("gce/page.json")
    return FakeGoogle.transport { _ in .text(200, page) }
  }

  // MARK: - Selection

  @Test("One request lists the instances of all zones")
  func request() async throws {
    let transport = FakeGoogle.transport { _ in FakeGoogle.page(["10.0.0.1", "10.0.0.2"]) }
    let pages = try await ProviderLookup().run(Self.entry, transport)
    #expect(pages.addresses == ["10.0.0.1", "10.0.0.2"])
    #expect(pages.first?.origin == "project example-project, credentials from the instance's service account")
    #expect(pages.first?.seeds.first?.name == "vm-10.0.0.1")
    #expect(transport.requests.map(\.isForGoogleMetadata) == [true, true, true, false])
    let request = try #require(transport.requests.last)
    #expect(
      request.url.hasPrefix(
        "https://compute.googleapis.com/compute/v1/projects/example-project/aggregated/instances?maxResults=500&"
          + "returnPartialSuccess=true&filter=tags.items%3A%22dkron-server%22&fields=nextPageToken%2C"))
    #expect(request.header("Authorization") == "Bearer canary-instance-token")
  }

  @Test(
    "The request asks for compact JSON, and for labels only if the entry names one",
    arguments: [("", false), ("tag.role=server", true), ("label_key=role label_value=server", true)])
  func fields(options: String, hasLabels: Bool) async throws {
    let transport = FakeGoogle.transport()
    _ = try await ProviderLookup().run("\(Self.entry) \(options)", transport)
    let query = try #require(transport.requests.last?.query)
    #expect(query["prettyPrint"] == "false")
    #expect(query["fields"]?.contains("labels") == hasLabels)
  }

  @Test("Only running instances with exactly the given tag are found, and the others are counted")
  func selection() async throws {
    let page = try #require(try await ProviderLookup().run(Self.entry, Self.projectTransport()).first)
    #expect(page.seeds.map(\.name) == ["dk-v6", "dk-1"])
    #expect(page.rowCount == 5)
    #expect(page.skipped == ["without a private address": 1, "not running": 1, "without the tag": 1])
    #expect(page.warnings == [])
  }

  @Test(
    "addr_type and subnet select the address",
    arguments: [
      ("", ["fd20:1:2::5", "10.128.0.5"]), ("addr_type=private_v4", ["10.128.0.5"]),
      ("addr_type=private_v6", ["fd20:1:2::5"]), ("addr_type=public_v4", ["203.0.113.7"]),
      ("addr_type=public_v6", ["2600:1900:4000::1"]), ("subnet=10.200.0.0/16", ["10.200.0.5"]),
    ])
  func addresses(options: String, expected: [String]) async throws {
    let pages = try await ProviderLookup().run("\(Self.entry) \(options)", Self.projectTransport())
    #expect(pages.addresses == expected)
  }

  @Test(
    "addr_type=hostname uses the name in the internal DNS of the project",
    arguments: [
      ("example-project", "example-project.internal"), ("example.com:proj-1", "proj-1.example.com.internal"),
    ])
  func hostNames(project: String, domain: String) async throws {
    let transport = FakeGoogle.transport { _ in FakeGoogle.page(["10.0.0.1"]) }
    let entry = "provider=gce project_name=\(project) tag_value=dkron-server addr_type=hostname"
    let pages = try await ProviderLookup().run(entry, transport)
    #expect(pages.flatMap(\.hosts).map(\.description) == ["vm-10.0.0.1.us-east1-b.c.\(domain)"])
  }

  @Test(
    "Instances can be selected by labels, with or without a tag",
    arguments: [
      (
        "tag_value=dkron-server label_key=env label_value=prod", ["10.128.0.5"],
        "(tags.items:\"dkron-server\") AND (labels.env=\"prod\")"
      ),
      ("label_key=env label_value=test", ["fd20:1:2::5"], "labels.env=\"test\""),
      ("label_key=empty label_value=\"\"", ["10.128.0.5"], "labels.empty=\"\""),
      ("tag.env=prod,test", ["fd20:1:2::5", "10.128.0.5"], "(labels.env=\"prod\") OR (labels.env=\"test\")"),
      (
        "tag_value=dkron-server label_key=empty label_value=\"\" tag.env=prod,test", ["10.128.0.5"],
        "(tags.items:\"dkron-server\") AND (labels.empty=\"\") AND ((labels.env=\"prod\") OR (labels.env=\"test\"))"
      ),
    ])
  func labels(options: String, expected: [String], filter: String) async throws {
    let transport = try Self.projectTransport()
    let pages = try await ProviderLookup().run("provider=gce project_name=p \(options)", transport)
    #expect(pages.addresses == expected)
    #expect(transport.requests.last?.query["filter"].flatMap(PercentEncoding.decode) == filter)
  }

  @Test(
    "An invalid entry causes an error before any request",
    arguments: [
      ("", "tag_value is missing"), ("label_key=a", "label_key is given without label_value"),
      ("tag_value=Server", "tag_value"), ("tag_value=-a", "tag_value"), (#"tag_value="a\"b""#, "tag_value"),
      (#"label_key="a\"b" label_value=c"#, "label_key"), (#"label_key=a label_value="b c""#, "label_value"),
      (#"tag.a="b c""#, "tag.a is not a valid label"), (#"tag.a="b\"""#, "tag.a is not a valid label"),
      ("label_key=a label_value=b tag.a=c", "'a' is given twice"),
      ("tag_value=a project_name=p/zones", "project_name"), ("tag_value=a zone_pattern='a b'", "zone_pattern"),
      (#"tag_value=a zone_pattern="a\"b""#, "zone_pattern"), ("tag_value=a zone_pattern=zöne", "zone_pattern"),
      ("tag_value=a endpoint=http://compute.example", "endpoint"), ("tag_value=a addr_type=any", "addr_type"),
    ])
  func invalidEntry(options: String, problem: String) async throws {
    let transport = ScriptedTransport()
    let error = try #require(await ProviderLookup().failure("provider=gce \(options)", transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains(problem), "\(error.message)")
    #expect(transport.requests.isEmpty)
  }

  @Test("Project IDs can begin with a domain, and labels can contain letters of any script")
  func unusualEntry() async throws {
    let transport = FakeGoogle.transport { _ in FakeGoogle.page([]) }
    let pages = try await ProviderLookup().run(
      "provider=gce project_name=example.com:proj-1 label_key=größe label_value=läuft_1", transport)
    #expect(pages.addresses == [])
    #expect(transport.requests.last?.url.contains("/projects/example.com%3Aproj-1/") == true)
  }

  @Test("endpoint replaces the URL of the API")
  func endpoint() async throws {
    let transport = FakeGoogle.transport()
    _ = try await ProviderLookup().run("\(Self.entry) endpoint=http://127.0.0.1:8080", transport)
    #expect(
      transport.requests.last?.url.hasPrefix("http://127.0.0.1:8080/compute/v1/projects/example-project/") == true)
  }

  // MARK: - Zones

  @Test(
    "zone_pattern must match the whole name of a zone",
    arguments: [
      ("us-east1-b", ["us-east1-b"]), ("us-(west|east).*", ["us-east1-b", "us-west1-a"]),
      ("us-east1-b|europe-west1-c", ["us-east1-b", "europe-west1-c"]), ("us-east1", []),
      ("europe-west1-[b-d]", ["europe-west1-c"]), (#"us-\w+-a"#, ["us-west1-a"]), ("(?i)US-EAST.*", ["us-east1-b"]),
      ("^us-east1-b$", ["us-east1-b"]),
    ])
  func zonePattern(text: String, expected: [String]) async throws {
    for zone in ["us-east1-b", "us-west1-a", "europe-west1-c"] {
      #expect(try await Self.isSelected(zone, by: text) == expected.contains(zone), "\(zone)")
    }
  }

  private static func isSelected(_ zone: String, by pattern: String) async throws -> Bool {
    let body = #"{"items":{"zones/\#(zone)":{"instances":[\#(FakeGoogle.instance("10.0.0.1"))]}}}"#
    let transport = FakeGoogle.transport { _ in .text(200, body) }
    return try await ProviderLookup().run("\(entry) zone_pattern='\(pattern)'", transport).addresses == ["10.0.0.1"]
  }

  @Test("Instances in zones that do not match zone_pattern are skipped, without an additional request")
  func zones() async throws {
    let transport = try Self.projectTransport()
    let pages = try await ProviderLookup().run("\(Self.entry) zone_pattern=us-(central|east).*", transport)
    #expect(pages.addresses == ["10.128.0.5"])
    #expect(pages.first?.skipped["in another zone"] == 2)
    #expect(transport.requests.count == 4)
  }

  @Test("If zone_pattern matches no zone, a warning says so")
  func noZone() async throws {
    let pages = try await ProviderLookup().run("\(Self.entry) zone_pattern=us-central", Self.projectTransport())
    #expect(pages.addresses == [])
    #expect(
      pages.first?.warnings
        == ["zone_pattern=us-central matches none of the project's 3 zones; it must match the whole name of a zone"])
  }

  @Test("zone_pattern matches no name that is too long for a zone", arguments: [63, 64])
  func longZoneName(length: Int) async throws {
    #expect(try await Self.isSelected(String(repeating: "a", count: length), by: "a+") == (length == 63))
  }

  @Test("The service evaluates patterns that `Regex(goSyntax:)` does not support")
  func zonesFromService() async throws {
    let page = try Fixture.text("gce/page.json")
    let transport = FakeGoogle.transport { request in
      if request.isForInstances { return .text(200, page) }
      return request.query["pageToken"] == nil
        ? .text(200, #"{"items":[{"name":"us-central1-b"},{"name":null}],"nextPageToken":"two"}"#)
        : .text(200, #"{"items":[{"name":"us-central1-a"}]}"#)
    }
    let pages = try await ProviderLookup().run(#"\#(Self.entry) zone_pattern='us-central1-\pL'"#, transport)
    #expect(pages.addresses == ["10.128.0.5"])
    #expect(transport.requests.count == 6)
    #expect(
      transport.requests[3].url
        == "https://compute.googleapis.com/compute/v1/projects/example-project/zones?filter=name%20eq%20us-central1-"
        + "%5CpL&maxResults=500&fields=nextPageToken%2Citems%2Fname&prettyPrint=false")
  }

  @Test("The service also evaluates a pattern with a repeated group, which could backtrack for minutes")
  func repeatedGroup() async throws {
    let transport = FakeGoogle.transport { _ in .text(200, "{}") }
    _ = try? await ProviderLookup().run("\(Self.entry) zone_pattern='(.|[a-z])+-b'", transport)
    #expect(transport.requests.contains { $0.url.contains("/zones?filter=") })
  }

  @Test("The error for an invalid zone_pattern quotes the pattern", arguments: ["us-(?west|east).*", "(", "a)|(b"])
  func invalidZonePattern(pattern: String) async throws {
    let transport = FakeGoogle.transport { _ in
      FakeGoogle.error(400, "invalid", "Invalid value for field 'filter'")
    }
    let error = try #require(await ProviderLookup().failure("\(Self.entry) zone_pattern='\(pattern)'", transport))
    #expect(error.code == .configuration)
    #expect(error.message.hasPrefix("zone_pattern=\(pattern) is invalid: "))
    #expect(error.message.contains("Invalid value for field 'filter'"))
    #expect(error.remedy.contains("us-(west|east).*"))
  }

  // MARK: - Incomplete lists

  @Test("Zones that do not answer are named in a warning, unless zone_pattern excludes them")
  func unreachableZones() async throws {
    let body = """
      {"items":{"zones/us-east1-b":{"instances":[\(FakeGoogle.instance("10.0.0.1"))]},
      "zones/us-west1-a":{"warning":{"code":"UNREACHABLE","message":"The zone is down."}}},
      "warning":{"code":"UNREACHABLE"},"unreachables":["zones/us-west1-a","projects/p/zones/us-west1-b"]}
      """
    let transport = FakeGoogle.transport { _ in .text(200, body) }
    let pages = try await ProviderLookup().run(Self.entry, transport)
    #expect(pages.addresses == ["10.0.0.1"])
    #expect(
      pages.first?.warnings == ["instances may be missing, because zones did not answer: us-west1-a, us-west1-b"])
    let pagesWithPattern = try await ProviderLookup().run("\(Self.entry) zone_pattern=us-east1-b", transport)
    #expect(pagesWithPattern.first?.warnings == [] && pagesWithPattern.first?.isPartial == false)
  }

  @Test("The service's warning about an incomplete list is reported")
  func incompleteList() async throws {
    let body = #"{"items":{},"warning":{"code":"PARTIAL_SUCCESS","message":"More to come"}}"#
    let pages = try await ProviderLookup().run(Self.entry, FakeGoogle.transport { _ in .text(200, body) })
    #expect(pages.first?.warnings == ["the list of instances is incomplete (PARTIAL_SUCCESS: More to come)"])
    #expect(pages.first?.isPartial == true)
  }

  // MARK: - Refused parameters

  @Test("If the service refuses the filter and the choice of fields, the lookup continues without them")
  func refusedParameters() async throws {
    let firstPage = try Fixture.text("gce/page.json").replacing("\"kind\"", with: "\"nextPageToken\":\"two\",\"kind\"")
    let transport = FakeGoogle.transport { request in
      if request.query["fields"] != nil {
        return FakeGoogle.error(400, "invalidParameter", "Invalid field selection items/*")
      }
      if request.query["filter"] != nil {
        return FakeGoogle.error(400, "invalid", "Invalid value for field 'filter'")
      }
      return request.query["pageToken"] == nil ? .text(200, firstPage) : FakeGoogle.page(["10.0.0.9"])
    }
    let pages = try await ProviderLookup().run(Self.entry, transport)
    #expect(pages.addresses == ["fd20:1:2::5", "10.128.0.5", "10.0.0.9"])
    // Two requests are refused, and two return a page.
    #expect(transport.requests.count(where: \.isForInstances) == 4)
  }

  @Test("If the service refuses the filter for tags, later lookups use only the filter for labels")
  func refusedTagFilter() async throws {
    let page = try Fixture.text("gce/page.json")
    let transport = FakeGoogle.transport { request in
      request.query["filter"]?.contains("tags.items") == true
        ? FakeGoogle.error(400, "invalid", "Invalid value for field 'filter': 'tags.items'.") : .text(200, page)
    }
    let lookup = ProviderLookup()
    for _ in 1...2 {
      let pages = try await lookup.run("\(Self.entry) label_key=env label_value=prod", transport)
      #expect(pages.addresses == ["10.128.0.5"])
    }
    let filters = transport.requests.filter(\.isForInstances).map { $0.query["filter"] }
    // The first lookup also tries the filter for tag and label, and then the filter for the tag alone.
    #expect(filters.count == 4)
    #expect(filters.suffix(2) == ["labels.env%3D%22prod%22", "labels.env%3D%22prod%22"])
  }

  @Test(
    "An instance with only an external address is found only on request",
    arguments: [("", []), ("addr_type=public_v6", ["2001:db8::1"]), ("subnet=2001:db8::/32", ["2001:db8::1"])])
  func onlyExternal(option: String, expected: [String]) async throws {
    let instance = FakeGoogle.instance("x")
      .replacing(#""networkIP":"x""#, with: #""ipv6AccessConfigs":[{"externalIpv6":"2001:db8::1"}]"#)
    let transport = FakeGoogle.transport { _ in .text(200, #"{"items":{"zones/a":{"instances":[\#(instance)]}}}"#) }
    #expect(try await ProviderLookup().run("\(Self.entry) \(option)", transport).addresses == expected)
  }
}
