import JoinDiscovery
import JoinTestKit
import Testing

@Suite struct HetznerCloudTests {
  private static let servers = """
    {"servers":[
    {"name":"a","status":"running","labels":{"role":"server"},"location":{"name":"fsn1"},
    "public_net":{"ipv4":{"ip":"203.0.113.1"},"ipv6":{"ip":"2001:db8:1::/64"}},
    "private_net":[{"network":1,"ip":"10.1.0.1"},{"network":2,"ip":"10.2.0.1"}]},
    {"name":"b","status":"running","labels":{"role":"server"},"datacenter":{"location":{"name":"hel1"}},
    "public_net":{"ipv4":null,"ipv6":null},"private_net":[{"network":1,"ip":"10.1.0.2"}]},
    {"name":"c","status":"off","labels":{},"location":{"name":"fsn1"},
    "public_net":{"ipv4":{"ip":"203.0.113.3"},"ipv6":null},"private_net":[{"network":1,"ip":"10.1.0.3"}]}
    ],"meta":{"pagination":{"next_page":null}}}
    """

  @Test(
    "Servers and their addresses are selected by the options for location, network and address type",
    arguments: [
      ("", ["10.1.0.1", "10.1.0.2"], ["not running": 1]),
      ("location=hel1", ["10.1.0.2"], ["in another location": 2]),
      ("network=2", ["10.2.0.1"], ["not running": 1, "in another network": 1]),
      ("addr_type=public_v4", ["203.0.113.1"], ["not running": 1, "without a public IPv4 address": 1]),
      ("addr_type=public_v6", ["2001:db8:1::1"], ["not running": 1, "without a public IPv6 address": 1]),
      ("tag.role=server", ["10.1.0.1", "10.1.0.2"], ["without the label": 1]),
    ])
  func selection(options: String, expected: [String], skipped: [String: Int]) async throws {
    let pages = try await ProviderLookup().run(
      "provider=hcloud api_token=canary-token \(options)", ScriptedTransport(.text(200, Self.servers)))
    #expect(pages.addresses == expected)
    #expect(pages.skipped == skipped)
  }

  @Test(
    "An option for a private network that has no effect or is not an ID is an error",
    arguments: ["network=internal", "network=1 addr_type=public_v4"])
  func invalidNetwork(options: String) async throws {
    let error = try #require(await ProviderLookup().failure("provider=hcloud api_token=canary-token \(options)"))
    #expect(error.code == .configuration)
    #expect(error.message.contains("network"))
  }

  @Test("A throttled lookup does not wait until the budget of requests is full again")
  func rateLimit() async throws {
    // The header contains a Unix time, one hour after the response.
    let transport = ScriptedTransport { _ in .text(429, headers: [("RateLimit-Reset", "1795431600")]) }
    let error = try #require(await ProviderLookup().failure("provider=hcloud api_token=canary-token", transport))
    #expect(error.code == .throttled)
    #expect(error.retryAfter == nil)
    #expect(transport.requests.count == 3)
  }
}
