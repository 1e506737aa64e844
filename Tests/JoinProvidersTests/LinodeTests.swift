import JoinDiscovery
import JoinTestKit
import Testing

@Suite struct LinodeTests {
  private static let linodes = """
    {"data":[
    {"id":1,"label":"a","status":"running","region":"us-east","tags":["dkron"],"ipv4":["203.0.113.1","192.168.130.1"],
    "ipv6":"2001:db8::1/128"},
    {"id":2,"label":"b","status":"running","region":"us-east","tags":["dkron"],"ipv4":["203.0.113.2"],"ipv6":null},
    {"id":3,"label":"c","status":"offline","region":"us-east","tags":["dkron"],"ipv4":["192.168.130.3"],"ipv6":null},
    {"id":4,"label":"d","status":"running","region":"us-west","tags":["dkron"],"ipv4":["192.168.130.4"],"ipv6":null},
    {"id":5,"label":"e","status":"running","region":"us-east","tags":["db"],"ipv4":["192.168.130.5"],"ipv6":null}
    ],"page":1,"pages":1,"results":5}
    """
  // The second address belongs to a configuration with which the Linode was not started, and the third row is a range.
  private static let vpcAddresses = """
    {"data":[{"address":"10.0.0.1","address_range":null,"linode_id":1,"active":true},
    {"address":"10.0.0.9","address_range":null,"linode_id":2,"active":false},
    {"address":null,"address_range":"10.0.1.0/24","linode_id":2,"active":true},
    {"address":"10.0.0.2","address_range":null,"linode_id":2,"active":true}],"page":1,"pages":1,"results":4}
    """

  @Test(
    "One address of the requested type is found for each matching Linode, and only VPCs need a second list",
    arguments: [
      ("", ["192.168.130.1"], 1), ("address_type=public_v4", ["203.0.113.1", "203.0.113.2"], 1),
      ("address_type=public_v6", ["2001:db8::1"], 1), ("vpc=true", ["10.0.0.1", "10.0.0.2"], 2),
      ("address_type=vpc_v4", ["10.0.0.1", "10.0.0.2"], 2), ("vpc=true subnet=192.168.0.0/16", ["192.168.130.1"], 2),
      ("address_type=vpc_v4 subnet=192.168.0.0/16", [], 2),
    ])
  func addresses(options: String, expected: [String], requestCount: Int) async throws {
    let transport = ScriptedTransport { .text(200, $0.url.contains("/vpcs/") ? Self.vpcAddresses : Self.linodes) }
    let pages = try await ProviderLookup().run(
      "provider=linode region=us-east tag_name=dkron api_token=canary-token \(options)", transport)
    #expect(pages.addresses == expected)
    #expect(transport.requests.count == requestCount)
    let reasons = ["without the tag", "in another region", "not running"]
    #expect(reasons.allSatisfy { pages.skipped[$0] == 1 })
  }
}
