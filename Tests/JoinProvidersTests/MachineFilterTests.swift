import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinProviders

@Suite("Options for tags and addresses")
struct MachineFilterTests {
  private func filter(_ options: String) throws -> MachineFilter {
    let query = try ProviderLookup().resolve("provider=example token=canary \(options)")
    return try MachineFilter(query.options, addressType: ExampleCloud.addressType)
  }

  @Test(
    "A machine needs every tag, with any of the values",
    arguments: [
      (["role": "server", "env": "test"], true), (["role": "agent", "env": "test", "more": ""], true),
      (["role": "server"], false), (["role": "other", "env": "test"], false),
      (["role": "Server", "env": "test"], false), ([:], false),
    ])
  func tags(tags: [String: String], isAccepted: Bool) throws {
    let filter = try filter("tag.role=server,agent tag.env=test")
    #expect(filter.accepts(tags: tags) == isAccepted)
    // In clouds whose tags have no values, a colon or an equals sign separates both parts.
    #expect(filter.accepts(tags: tags.map { "\($0.key):\($0.value)" }) == isAccepted)
    #expect(filter.accepts(tags: tags.map { "\($0.key)=\($0.value)" }) == isAccepted)
    #expect(try self.filter("").accepts(tags: tags))
  }

  @Test(
    "The addresses that a default passes over are recorded, and no public one for a seed that refuses",
    arguments: [
      ("", ["10.0.0.5", "10.0.0.5", "fe80::1"], [], [], []), ("", [], [], [], []),
      ("", ["10.0.0.5", "10.0.1.5", "10.0.2.5"], [], ["subnet=NETWORK"], ["subnet=NETWORK"]),
      (
        "", ["10.0.0.5", "fd00::1", "203.0.113.1"], [], ["addr_type=private_v6", "addr_type=public_v4"],
        ["addr_type=private_v6"]
      ),
      ("", ["2001:db8::1"], ["addr_type=public_v6"], ["addr_type=public_v6"], []),
      ("addr_type=private_v4", ["10.0.0.5", "203.0.113.1"], [], [], []),
      ("addr_type=public_v4", ["10.0.0.5"], [], [], []),
      ("subnet=10.0.0.0/8", ["10.0.0.5", "10.0.1.5", "fd00::1"], [], [], []),
    ] as [(String, [String], [String], [String], [String])])
  func defaults(options: String, addresses: [String], ifAlone: [String], ifNoAnswer: [String], ifRefused: [String])
    throws
  {
    let options = try ProviderLookup().resolve("provider=example token=canary \(options)").options
    let filter = try MachineFilter(options, addressType: ExampleCloud.addressType)
    for _ in 1...3 { _ = filter.result(name: nil, addresses: IPAddress.all(in: addresses)) }
    let settings = [Alternative.Trouble.noOtherNode, .noAnswer, .refusal, .failure].map {
      options.alternatives.all.advice(for: $0).matches(of: /\w+=\w+/).map { String($0.output) }
    }
    #expect(settings == [ifAlone, ifNoAnswer, ifRefused, []])
  }

  @Test(
    "One address of the requested type is chosen, and the first one in a subnet if only a subnet is given",
    arguments: [
      ("", "10.0.0.1"), ("addr_type=private_v4", "10.0.0.1"), ("addr_type=public_v4", "203.0.113.1"),
      ("addr_type=private_v6", "fd00::1"), ("addr_type=public_v6", "2001:db8::1"),
      ("subnet=192.168.0.0/16", "192.168.0.1"), ("subnet=203.0.113.0/24,10.0.0.0/8", "10.0.0.1"),
      ("subnet=2001:db8::/32", "2001:db8::1"), ("addr_type=private_v4 subnet=192.168.0.0/16", "192.168.0.1"),
      ("addr_type=private_v4 subnet=203.0.113.0/24", "without a private IPv4 address in the subnet"),
      ("addr_type=public_v4 subnet=10.0.0.0/8", "without a public IPv4 address in the subnet"),
      ("addr_type=private_v6 subnet=2001:db8::/32", "without a private IPv6 address in the subnet"),
      ("addr_type=public_v6 subnet=fd00::/8", "without a public IPv6 address in the subnet"),
      ("subnet=172.16.0.0/12", "without an address in the subnet"),
      ("subnet=0.0.0.0/0", "10.0.0.1"), ("subnet=::/0", "fd00::1"),
    ])
  func addresses(options: String, expected: String) throws {
    let addresses = IPAddress.all(in: [
      "127.0.0.1", "fe80::1", "10.0.0.1", "fd00::1", "invalid", nil, "192.168.0.1", "2001:db8::1", "203.0.113.1",
    ])
    let result = try filter(options).result(name: "web", addresses: addresses)
    #expect(result == IPAddress(expected).map { .seed(Seed($0, name: "web")) } ?? .skipped(expected))
  }

  @Test("An address counts as private if the API says so, whatever its range")
  func labeledAddresses() throws {
    let result = try filter("").result(
      name: nil, privateAddresses: IPAddress.all(in: ["198.51.100.1"]),
      publicAddresses: IPAddress.all(in: ["10.0.0.1"]))
    #expect(result == .seed(Seed(try #require(IPAddress("198.51.100.1")))))
  }

  @Test(
    "With addr_type=hostname, the lookup resolves the host name or else the name of the machine",
    arguments: [
      ("web", "web.internal", "web.internal"), ("web", nil, "web"), ("My server", nil, nil), (nil, nil, nil),
      // These names lead to the machine that resolves them.
      ("web", "localhost", nil), ("Localhost.localdomain", nil, nil), ("web.localhost", nil, nil),
      ("localhost-1", nil, "localhost-1"),
    ] as [(String?, String?, String?)])
  func hostNames(name: String?, hostName: String?, expected: String?) throws {
    let result = try filter("addr_type=hostname").result(name: name, hostName: hostName, addresses: [])
    #expect(try result == expected.map { .host(try HostPort(parsing: $0)) } ?? .skipped("without a host name"))
  }

  @Test("An empty addr_type means the default")
  func emptyAddressType() throws {
    #expect(try filter("addr_type=''").addressType == .privateV4)
  }
}
