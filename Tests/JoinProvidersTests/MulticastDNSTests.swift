import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

@Suite struct MulticastDNSTests {
  private static let entry = "provider=mdns service=_dkron._tcp"
  private static let pointer = "_dkron._tcp.local PTR a._dkron._tcp.local"
  private static let service = "a._dkron._tcp.local SRV 0 0 8946 a.local"

  /// Looks up an entry, and returns all pages.
  private static func run(_ responses: [[String]], options: String = "") async throws -> [SeedPage] {
    let dns = ScriptedDNSClient(multicastResponses: responses)
    return try await ProviderLookup(dns: dns).run("\(entry) \(options)", ScriptedTransport())
  }

  @Test("Only instances of the service in the entry are found")
  func otherServices() async throws {
    let other = "b._http._tcp.local"
    let pages = try await Self.run([
      ["_http._tcp.local PTR \(other)", "\(other) SRV 0 0 80 a.local", "a.local A 10.0.0.1"],
      [Self.pointer, Self.service],
    ])
    #expect(pages.addresses == ["10.0.0.1:8946"])
    #expect(pages.first?.seeds.first?.name == "a")
  }

  @Test(
    "A service may have any labels, and dots at the ends of the service and the domain do not matter",
    arguments: [
      ("service=consul", "consul.local"), ("service=_consul", "_consul.local"),
      ("service=_serf_lab.site.example._tcp", "_serf_lab.site.example._tcp.local"),
      ("service=_a._sub._http._tcp.", "_a._sub._http._tcp.local"), ("service=_a._sctp", "_a._sctp.local"),
      ("service=.jobs. domain=.lab.local.", "jobs.lab.local"), ("service=jobs domain=1", "jobs.1"),
    ])
  func serviceNames(options: String, name: String) async throws {
    let response = ["\(name) PTR a.\(name)", "a.\(name) SRV 0 0 8946 a.local", "a.local A 10.0.0.1"]
    let lookup = ProviderLookup(dns: ScriptedDNSClient(multicastResponses: [response]))
    let pages = try await lookup.run("provider=mdns \(options)", ScriptedTransport())
    #expect(pages.addresses == ["10.0.0.1:8946"] && pages.flatMap(\.warnings) == [])
    #expect(pages.first?.seeds.first?.name == "a")
  }

  @Test(
    "If nothing is found, a service that does not end in a protocol is the cause",
    arguments: [("dkron", 1), ("_dkron._tcp.local", 1), ("_dkron._TCP", 0)])
  func unusualService(service: String, causeCount: Int) async throws {
    let lookup = ProviderLookup(dns: ScriptedDNSClient(multicastResponses: []))
    let pages = try await lookup.run("provider=mdns service=\(service)", ScriptedTransport())
    #expect(pages.compactMap(\.emptyCause).count == causeCount)
  }

  @Test(
    "A service with an empty or overlong label is refused",
    arguments: [".", "a..b", "_" + repeatElement("a", count: 63).joined()])
  func invalidService(service: String) {
    #expect(throws: DiscoveryError.self) { try ProviderLookup().resolve("provider=mdns service=\(service)") }
  }

  @Test("Records that are missing in a response are asked for")
  func missingRecords() async throws {
    let dns = ScriptedDNSClient(multicastResponses: [[Self.pointer], [Self.service], ["a.local A 10.0.0.1"]])
    let pages = try await ProviderLookup(dns: dns).run(Self.entry, ScriptedTransport())
    #expect(pages.addresses == ["10.0.0.1:8946"])
    #expect(
      dns.questions.map { "\($0.question.name) \($0.question.type)" } == [
        "_dkron._tcp.local ptr", "a._dkron._tcp.local srv", "a.local a", "a.local aaaa",
      ])
  }

  @Test(
    "All addresses of an instance are found, and link-local and loopback addresses only if there are no others",
    arguments: [
      ("", [["A 10.0.0.2", "A 10.0.0.1", "AAAA fd00::1", "AAAA fe80::1%eth0"]], ["10.0.0.1", "10.0.0.2", "fd00::1"]),
      ("v6=false", [["A 10.0.0.1", "AAAA fd00::1"]], ["10.0.0.1"]),
      ("subnet=10.1.0.0/16", [["A 10.0.0.1", "A 10.1.0.1", "AAAA fd00::1"]], ["10.1.0.1"]),
      ("v4=false", [["A 10.0.0.1", "AAAA fd00::1"]], ["fd00::1"]),
      ("", [["AAAA fe80::1%eth0", "AAAA ::1", "A 127.0.1.1"], ["A 10.0.0.1"]], ["10.0.0.1"]),
      ("", [["AAAA fd00::1"], ["A 10.0.0.1"]], ["fd00::1", "10.0.0.1"]),
      ("v4=false", [["AAAA fe80::1%eth0"], ["A 10.0.0.1"]], ["fe80::1%eth0"]),
    ])
  func addresses(options: String, responses: [[String]], expected: [String]) async throws {
    let addresses = responses.map { $0.map { "a.local \($0)" } }
    let pages = try await Self.run([[Self.pointer, Self.service]] + addresses, options: options)
    #expect(pages.flatMap(\.seeds).map { "\($0.address)" } == expected)
    #expect(pages.map(\.rowCount).reduce(0, +) == 1)
  }

  @Test("A machine that answers with a different address in each of its networks is one instance with all of them")
  func severalNetworks() async throws {
    let addresses = ["10.0.0.1", "192.168.1.1", "10.0.0.1"]
    let pages = try await Self.run(addresses.map { [Self.pointer, Self.service, "a.local A \($0)"] })
    #expect(pages.addresses == ["10.0.0.1:8946", "192.168.1.1:8946"])
    #expect(pages.map(\.rowCount).reduce(0, +) == 1)
  }

  @Test("Instances with the same name in different networks are all found")
  func sameInstanceName() async throws {
    let pages = try await Self.run([
      [Self.pointer, Self.service, "a.local A 10.0.0.1"],
      [Self.pointer, "a._dkron._tcp.local SRV 0 0 8946 b.local", "b.local A 10.1.0.2"],
    ])
    #expect(pages.addresses == ["10.0.0.1:8946", "10.1.0.2:8946"])
  }

  @Test("Machines with the same host name are all found")
  func sameHostName() async throws {
    let responses = [("a", "10.0.0.1"), ("b", "10.0.0.2")].map { name, address in
      [
        "_dkron._tcp.local PTR \(name)._dkron._tcp.local", "\(name)._dkron._tcp.local SRV 0 0 8946 vm.local",
        "vm.local A \(address)",
      ]
    }
    #expect(try await Self.run(responses).addresses == ["10.0.0.1:8946", "10.0.0.2:8946"])
  }

  @Test("The name of an instance can contain dots and spaces")
  func instanceName() throws {
    let service = DNSName(labels: ["_dkron", "_tcp", "local"])
    let instance = DNSName(labels: ["Room 1.2"] + service.labels)
    let host = DNSName(labels: ["a", "local"])
    let address = try #require(IPAddress("10.0.0.1"))
    var results = MulticastResults(of: service, families: [.v4]) { _ in true }
    results.add([
      DNSRecord(service, .pointer(instance)), DNSRecord(host, .address(address)),
      DNSRecord(instance, .service(target: host, port: 8946, priority: 0, weight: 0)),
    ])
    #expect(results.takeNewSeeds().seeds == [Seed(address, port: 8946, name: "room 1.2")])
  }

  @Test(
    "An instance without a host or address is skipped",
    arguments: [[], ["a._dkron._tcp.local SRV 0 0 0 ."], [service], [service, "b.local A 10.0.0.1"]])
  func incomplete(records: [String]) async throws {
    let pages = try await Self.run([[Self.pointer] + records])
    #expect(pages.addresses == [] && pages.map(\.rowCount) == [1])
    #expect(pages.skipped == ["without a usable address": 1])
  }

  @Test("An error thrown by the caller's `report` closure ends the query")
  func callerError() async throws {
    let response = [Self.pointer, Self.service, "a.local A 10.0.0.1"]
    let lookup = ProviderLookup(dns: ScriptedDNSClient(multicastResponses: [response]))
    let query = try lookup.resolve(Self.entry)
    let expected = DiscoveryError(.cancelled, in: "mdns", "enough", remedy: "")
    let context = lookup.context(ScriptedTransport())
    var pageCount = 0
    await #expect(throws: expected) {
      try await MulticastDNS.discover(query.options, in: context) { _ throws(DiscoveryError) in
        pageCount += 1
        throw expected
      }
    }
    #expect(pageCount == 1)
  }

  @Test("A query that no interface can send, and an entry without an address family, are errors")
  func errors() async throws {
    let lookup = ProviderLookup(dns: ScriptedDNSClient(failure: .failed("network is unreachable")))
    let error = try #require(await lookup.failure(Self.entry))
    #expect(error.code == .unreachable && error.message == "_dkron._tcp.local: network is unreachable")
    #expect(await lookup.failure("\(Self.entry) v4=false v6=false")?.code == .configuration)
  }
}
