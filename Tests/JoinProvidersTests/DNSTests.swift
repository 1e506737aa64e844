import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

/// Tests the providers `dns` and `srv`.
@Suite struct DNSTests {
  private static let srv = "provider=srv service=dkron domain=example"
  private static let services = "_dkron._tcp.example SRV"

  /// Looks up an entry. Returns the addresses, the host names and the number of skipped rows by reason.
  private func run(
    _ entry: String, _ dns: ScriptedDNSClient
  ) async throws -> (addresses: [String], hosts: [String], skipped: [String: Int]) {
    let pages = try await ProviderLookup(dns: dns).run(entry, ScriptedTransport())
    return (pages.addresses, pages.flatMap(\.hosts).map(\.description), pages.skipped)
  }

  @Test("Without a resolver, the lookup resolves the host name like any other")
  func hostName() async throws {
    let dns = ScriptedDNSClient()
    #expect(try await run("provider=dns name=tasks.Dkron.", dns).hosts == ["tasks.dkron."])
    #expect(try await run("provider=dns name=tasks.Dkron", dns).hosts == ["tasks.dkron"])
    #expect(dns.questions.isEmpty)
  }

  @Test("With a resolver, all IPv4 and IPv6 addresses of a host name are found, also behind an alias")
  func resolver() async throws {
    let alias = "db.example CNAME a.example"
    let dns = ScriptedDNSClient([
      "db.example A": [alias, "a.example A 10.0.0.1", "a.example A 10.0.0.2", "ns.example A 10.0.0.9"],
      "db.example AAAA": [alias, "a.example AAAA fd00::1"],
    ])
    let found = try await run("provider=dns name=db.example resolver=10.0.0.53:5353", dns)
    #expect(found.addresses == ["10.0.0.1", "10.0.0.2", "fd00::1"])
    #expect(Set(dns.questions.map { $0.server?.description }) == ["10.0.0.53:5353"])
  }

  @Test(
    "If the query for one family fails, the other's addresses are a part of the list",
    arguments: [(NameResolutionError.Reason.timedOut, 1), (.failed("SERVFAIL"), 1), (.notFound, 0)])
  func oneFamily(failure: NameResolutionError.Reason, gaps: Int) async throws {
    let dns = ScriptedDNSClient(["db.example AAAA": ["db.example AAAA fd00::1"]], failure: failure)
    try await confirmation(expectedCount: gaps) { gap in
      let found = try await PartialResults.$current.withValue(PartialResults(warn: { _ in gap() })) {
        try await run("provider=dns name=db.example resolver=10.0.0.53", dns)
      }
      #expect(found.addresses == ["fd00::1"])
    }
  }

  @Test("The addresses of a service come from the same response, or else from a lookup of its host")
  func services() async throws {
    let dns = ScriptedDNSClient([
      Self.services: [
        "_dkron._tcp.example SRV 2 0 8946 c.example", "_dkron._tcp.example SRV 1 0 0 b.example",
        "_dkron._tcp.example SRV 0 0 9000 a.example", "a.example A 10.0.0.1", "a.example AAAA fd00::1",
      ],
      "b.example A": ["b.example A 10.0.0.2"],
    ])
    let found = try await run(Self.srv, dns)
    #expect(found.addresses == ["10.0.0.1:9000", "[fd00::1]:9000"])
    #expect(found.hosts == ["b.example.", "c.example.:8946"])

    let foundByResolver = try await run("\(Self.srv) resolver=10.0.0.53", dns)
    #expect(foundByResolver.addresses == ["10.0.0.1:9000", "[fd00::1]:9000", "10.0.0.2"])
    #expect(foundByResolver.hosts == [])
    #expect(foundByResolver.skipped == ["without an address": 1])
  }

  @Test("If the addresses of one host cannot be looked up, those of the others are still found")
  func partialFailure() async throws {
    let records = ["a", "b"].map { "_dkron._tcp.example SRV 0 0 8946 \($0).example" }
    let dns = ScriptedDNSClient([Self.services: records, "b.example A": ["b.example A 10.0.0.2"]], failure: .timedOut)
    let lookup = ProviderLookup(dns: dns)
    let query = try lookup.resolve("\(Self.srv) resolver=10.0.0.53")
    let context = lookup.context(ScriptedTransport())
    var pages: [SeedPage] = []
    await #expect(throws: DiscoveryError.self) {
      try await query.provider.discover(query.options, in: context) { pages.append($0) }
    }
    #expect(pages.addresses == ["10.0.0.2:8946"])
  }

  @Test("A record whose target is the root means that there is no service")
  func noService() async throws {
    let found = try await run(Self.srv, ScriptedDNSClient([Self.services: ["_dkron._tcp.example SRV 0 0 0 ."]]))
    #expect(found.addresses == [] && found.hosts == [])
    #expect(found.skipped == ["without a host": 1])
  }

  @Test(
    "Underscores and the dot at the end of the domain are optional",
    arguments: [
      ("service=dkron domain=Example", "_dkron._tcp.example"),
      ("service=_dkron proto=_udp domain=example.", "_dkron._udp.example"),
      ("service=serf_lab.site proto=tcp.dc1 domain=example", "_serf_lab.site._tcp.dc1.example"),
    ])
  func serviceName(options: String, name: String) async throws {
    let dns = ScriptedDNSClient()
    _ = await ProviderLookup(dns: dns).failure("provider=srv \(options)")
    #expect(dns.questions.map { "\($0.question.name)" } == [name])
    #expect(dns.questions.map(\.question.name.isAbsolute) == [options.hasSuffix(".")])
  }

  @Test(
    "A failed query is an error with a remedy",
    arguments: [
      (NameResolutionError.Reason.notFound, DiscoveryError.Code.unreachable, "_dkron._tcp.example has no SRV record"),
      (.timedOut, .timedOut, "_dkron._tcp.example: the name servers did not answer in time"),
    ])
  func errors(reason: NameResolutionError.Reason, code: DiscoveryError.Code, message: String) async throws {
    let lookup = ProviderLookup(dns: ScriptedDNSClient(failure: reason))
    let error = try #require(await lookup.failure(Self.srv))
    #expect(error.code == code && error.provider == "srv" && error.message == message)
    #expect(await lookup.failure("provider=dns name=db.example resolver=10.0.0.53")?.code == code)
  }

  @Test("A name that the server of resolver= does not know is missing there")
  func missingAtResolver() async throws {
    let lookup = ProviderLookup(dns: ScriptedDNSClient(failure: .notFound))
    let error = try #require(await lookup.failure("provider=dns resolver=10.0.0.53 name=jobs.service.consul"))
    #expect(error.isMissingName)
    #expect(error.message == "jobs.service.consul: no address record at the name server 10.0.0.53")
    #expect(error.remedy.hasPrefix("check the name"))
  }

  @Test("SRV records are ordered by priority, and their weight decides how often each is the first of its group")
  func order() throws {
    let lines = ["SRV 5 0 1 last", "SRV 1 0 2 a", "SRV 1 20 3 b", "SRV 1 60 4 c", "SRV 1 20 5 d"]
    let records = lines.compactMap { DNSRecord(parsing: "_dkron._tcp.example \($0)") }.compactMap { ServiceRecord($0) }
    var generator = SeededGenerator(seed: 1)
    var firsts: [String: Int] = [:]
    for _ in 1...1000 {
      let ordered = ServiceRecord.inOrderOfUse(records, using: &generator)
      #expect(ordered.count == 5 && ordered.last?.priority == 5)
      firsts["\(try #require(ordered.first).target)", default: 0] += 1
    }
    #expect((550...650).contains(firsts["c"] ?? 0), "\(firsts)")
    #expect((150...250).contains(firsts["b"] ?? 0), "\(firsts)")
    #expect((1...50).contains(firsts["a"] ?? 0), "\(firsts)")
  }
}
