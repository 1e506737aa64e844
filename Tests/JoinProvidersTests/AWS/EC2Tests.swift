import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinProviders

@Suite("EC2 instances")
struct EC2Tests {
  private static let key = "access_key_id=AKIDEXAMPLE secret_access_key=canary-secret"
  private static let entry = "provider=aws tag_key=dkron tag_value=server \(key)"

  // MARK: - Requests

  @Test("A request filters by tags, filter.NAME options and state, and escapes wildcards in tag values")
  func filters() async throws {
    let transport = ScriptedTransport(FakeAWS.page([]))
    let entry =
      #"provider=aws region=eu-west-1 access_key_id=AK secret_access_key=s tag_key=dkron "#
      + #"tag_value="a*b?c \\d" tag.Name=a,b filter.vpc-id=vpc-*"#
    _ = try await ProviderLookup().run(entry, transport)
    #expect(
      transport.requests.first?.bodyText == "Action=DescribeInstances&Version=2016-11-15&"
        + "Filter.1.Name=tag%3Adkron&Filter.1.Value.1=a%5C%2Ab%5C%3Fc+%5C%5Cd&"
        + "Filter.2.Name=tag%3AName&Filter.2.Value.1=a&Filter.2.Value.2=b&"
        + "Filter.3.Name=vpc-id&Filter.3.Value.1=vpc-%2A&"
        + "Filter.4.Name=instance-state-name&Filter.4.Value.1=running&MaxResults=1000")
  }

  @Test("If the server does not allow a page size with filters, all pages are requested without it")
  func pageSize() async throws {
    let transport = ScriptedTransport { request in
      if request.bodyText.contains("MaxResults") { return FakeAWS.error(400, "InvalidParameterCombination") }
      return FakeAWS.page(["10.0.0.1"], next: request.bodyText.contains("NextToken") ? "" : "two")
    }
    let pages = try await ProviderLookup().run("\(Self.entry) region=eu-west-1", transport)
    #expect(pages.addresses == ["10.0.0.1", "10.0.0.1"])
    #expect(transport.requests.count == 3)
  }

  @Test("After an incomplete response, the request is repeated")
  func incompleteResponse() async throws {
    let start = HTTPResponse.text(200, "<DescribeInstancesResponse><reservationSet><item>")
    let transport = ScriptedTransport(start, FakeAWS.page(["10.0.0.1"]))
    let pages = try await ProviderLookup().run("\(Self.entry) region=eu-west-1", transport)
    #expect(pages.addresses == ["10.0.0.1"])
  }

  // MARK: - Responses

  /// Returns the filter of an entry with these options.
  private func filter(_ options: String) throws -> MachineFilter {
    let query = try ProviderLookup().resolve("provider=aws filter.vpc-id=vpc-1 \(options)")
    return try MachineFilter(query.options, addressType: AWS.addressType)
  }

  /// Reads a response that arrives in chunks.
  private func read(_ chunks: [[UInt8]], _ filter: MachineFilter) throws -> (page: SeedPage, nextToken: String) {
    let reader = DescribeInstancesReader(filter: filter)
    let parser = try XMLEventParser(outline: reader.outline, consumer: reader)
    for chunk in chunks { try parser.feed(chunk) }
    try parser.finish()
    return try reader.finish()
  }

  @Test("A page contains the matching instances, the reasons for skipping others, and the token of the next page")
  func page() throws {
    let (page, nextToken) = try read([Array(Fixture.text("aws/instances.xml").utf8)], filter("tag.dkron=server"))
    #expect([page].addresses == ["10.1.0.10", "10.1.0.11"])
    #expect(page.seeds.map(\.name) == ["i-100", "i-101"])
    #expect(page.rowCount == 5)
    #expect(page.skipped == ["not running": 1, "without the tags": 1, "without a private IPv4 address": 1])
    #expect(nextToken == "eyJwYWdlIjoy/+=")
  }

  @Test(
    "addr_type and subnet select an address of any network interface, or the host name",
    arguments: [
      ("", ["10.1.0.10", "10.1.0.11"]), ("addr_type=public_v4", ["198.51.100.10"]),
      ("addr_type=public_v6", ["2001:db8:a::10"]), ("addr_type=private_v6", []),
      ("subnet=10.9.0.0/16", ["10.9.9.9"]), ("subnet=2001:db8:b::/48,198.51.100.0/24", ["198.51.100.10"]),
      ("addr_type=private_v4 subnet=10.1.0.12", ["10.1.0.12"]), ("subnet=10.1.0.11", ["10.1.0.11"]),
      ("addr_type=hostname", ["ip-10-1-0-10.ec2.internal"]),
    ])
  func addresses(options: String, expected: [String]) async throws {
    let response = try Fixture.text("aws/instances.xml")
    let transport = ScriptedTransport(.text(200, response), FakeAWS.page([]))
    let pages = try await ProviderLookup().run("\(Self.entry) region=eu-west-1 \(options)", transport)
    #expect(pages.addresses + pages.flatMap(\.hosts).map { "\($0)" } == expected)
  }

  @Test(
    "The instance's own address is used, and a second network interface is noticed",
    arguments: [(["10.0.0.5"], false), (["10.0.1.5", "10.0.0.5"], true)])
  func secondInterface(addresses: [String], hasOthers: Bool) async throws {
    let interfaces = addresses.map { "<item><privateIpAddress>\($0)</privateIpAddress></item>" }
    let response = """
      <DescribeInstancesResponse><reservationSet><item><instancesSet><item><instanceState><name>running</name>
      </instanceState><networkInterfaceSet>\(interfaces.joined())</networkInterfaceSet>
      <privateIpAddress>10.0.0.5</privateIpAddress></item></instancesSet></item></reservationSet>
      </DescribeInstancesResponse>
      """
    #expect([try read([Array(response.utf8)], filter("")).page].addresses == ["10.0.0.5"])
    let transport = ScriptedTransport(.text(200, response))
    let report = try await ProviderLookup().report("provider=aws region=eu-west-1 filter.a=b \(Self.key)", transport)
    #expect(report.alternatives.advice(for: .noAnswer).hasSuffix("another, such as 10.0.1.5") == hasOthers)
  }

  /// Returns the XML of a network interface with IPv6 addresses. An asterisk marks the primary address.
  private static func interface(device: Int, card: Int, _ addresses: String...) -> String {
    let items = addresses.map { address in
      "<item><ipv6Address>\(address.replacing("*", with: ""))</ipv6Address>"
        + "<isPrimaryIpv6>\(address.hasSuffix("*"))</isPrimaryIpv6></item>"
    }
    return
      "<item><ipv6AddressesSet>\(items.joined())</ipv6AddressesSet><attachment><deviceIndex>\(device)</deviceIndex>"
      + "<networkCardIndex>\(card)</networkCardIndex></attachment></item>"
  }

  @Test(
    "The first network interface with a public IPv6 address is used, and its primary address is preferred",
    arguments: [
      // Interfaces are ordered by card, then by device.
      ([interface(device: 1, card: 0, "2001:db8::1*"), interface(device: 0, card: 0, "2001:db8::2")], "2001:db8::2"),
      ([interface(device: 0, card: 1, "2001:db8::1*"), interface(device: 1, card: 0, "2001:db8::2")], "2001:db8::2"),
      ([interface(device: 0, card: 0, "2001:db8::1", "2001:db8::2*")], "2001:db8::2"),
      ([interface(device: 0, card: 0), interface(device: 1, card: 0, "2001:db8::7")], "2001:db8::7"),
      ([interface(device: 0, card: 0, "fd00::1*", "2001:db8::1")], "2001:db8::1"),
      ([], "2001:db8::9"),  // The address of the instance itself.
    ])
  func ipv6(interfaces: [String], expected: String) throws {
    let response = """
      <DescribeInstancesResponse><reservationSet><item><instancesSet><item><instanceState><name>running</name>
      </instanceState><ipv6Address>2001:db8::9</ipv6Address><networkInterfaceSet>\(interfaces.joined())
      </networkInterfaceSet></item></instancesSet></item></reservationSet></DescribeInstancesResponse>
      """
    #expect([try read([Array(response.utf8)], filter("addr_type=public_v6")).page].addresses == [expected])
  }

  @Test(
    "A response can have any XML namespace and arrive in chunks of any size",
    arguments: ["private_v4", "public_v6"])
  func variants(addressType: String) throws {
    let filter = try filter("tag.dkron=server addr_type=\(addressType)")
    let text = try Fixture.text("aws/instances.xml")
    let expected = try read([Array(text.utf8)], filter).page
    let withoutNamespace = text.replacing(/\ xmlns="[^"]*"/, with: "")
    #expect(try read([Array(withoutNamespace.utf8)], filter).page == expected)
    let prefixed = withoutNamespace.replacing(/<(\/?)(\w)/) { "<\($0.output.1)e:\($0.output.2)" }
      .replacing("<e:DescribeInstancesResponse", with: "<e:DescribeInstancesResponse xmlns:e=\"urn:x\"")
    #expect(try read([Array(prefixed.utf8)], filter).page == expected)
    let bytes = Array(text.utf8)
    for index in LongTests.sample(bytes.indices, step: 13) {
      #expect(try read([Array(bytes[..<index]), Array(bytes[index...])], filter).page == expected)
    }
  }

  @Test(
    "An instance must have all required tags, each with one of the accepted values",
    arguments: [
      // Three instances are running and have an address: two with the tag dkron=server, and one with dkron=Server.
      ("tag.dkron=server", 2), ("tag.dkron=Server,server", 3), ("tag.dkron=serve", 0), ("tag.Dkron=server", 0), ("", 3),
      (#"tag.dkron=server tag.Name="first & foremost""#, 1), ("tag.dkron=server tag.Name=x", 0),
    ])
  func tags(options: String, instanceCount: Int) throws {
    let page = try read([Array(Fixture.text("aws/instances.xml").utf8)], filter(options)).page
    #expect(page.seeds.count == instanceCount)
  }

  @Test("A response that is not from EC2 is an error")
  func otherDocument() {
    let page = Array("<html><body>Log in</body></html>".utf8)
    let error = #expect(throws: DiscoveryError.self) { try read([page], filter("")) }
    #expect(error?.code == .badResponse)
  }
}
