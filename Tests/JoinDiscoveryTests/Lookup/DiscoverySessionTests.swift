import JoinPrimitives
import JoinTestKit
import LocalSystem
import Synchronization
import Testing

@testable import JoinDiscovery

@Suite("Entry lookups")
struct DiscoverySessionTests {
  /// The pages that a lookup reports.
  private final class Pages: Sendable {
    private let pages = Mutex<[SeedPage]>([])
    var seeds: [Seed] { pages.withLock { $0.flatMap(\.seeds) } }
    var endpoints: [String] { seeds.map(\.endpoint.description) }
    var count: Int { pages.withLock { $0.count } }
    var partial: [Bool] { pages.withLock { $0.map(\.isPartial) } }
    func add(_ page: SeedPage) { pages.withLock { $0.append(page) } }
  }

  private let clock = ManualClock()
  private let logs = LogCapture()
  private let pages = Pages()
  private let query = "provider=dummy tag_key=a tag_value=b"

  private func session(
    _ script: DummyScript = DummyScript(), resolver: ScriptedResolver = ScriptedResolver(),
    expandTemplate: @escaping @Sendable (String) throws -> String = { _ in
      throw DiscoverySession.templatesNotSupported
    }
  ) -> DiscoverySession {
    let cache = SessionCache()
    // `DummyProvider` reads its script from the cache.
    _ = cache.value("dummy") { script }
    let files = InMemoryFiles(["/etc/resolv.conf": "nameserver 10.0.0.53"])
    let context = DiscoveryContext.test(
      clock: clock, resolver: resolver, files: files, cache: cache, logger: logs.logger)
    return DiscoverySession(registry: .test, context: context, expandTemplate: expandTemplate)
  }

  private func lookUp(_ text: String, in session: DiscoverySession, timeout: Duration? = nil) async throws
    -> EntryReport
  {
    await session.lookUp(try JoinEntry.parse(text), timeout: timeout) { [pages] in pages.add($0) }
  }

  private func seed(_ text: String, port: UInt16? = nil) throws -> Seed {
    Seed(try #require(IPAddress(text)), port: port)
  }

  // MARK: - Hosts

  @Test(
    "An IP address is reported without a DNS lookup",
    arguments: [
      ("10.0.0.5", "10.0.0.5"), ("10.0.0.5:8946", "10.0.0.5:8946"), ("[2001:DB8::1]:8946", "[2001:db8::1]:8946"),
      ("fe80::1%eth0", "fe80::1%eth0"),
    ])
  func addresses(text: String, endpoint: String) async throws {
    let report = try await lookUp(text, in: session())
    #expect(pages.endpoints == [endpoint])
    #expect(report.summary == "1 found")
    #expect(report.error == nil)
  }

  @Test("All addresses of a host name are reported, with the name and the port")
  func hostNames() async throws {
    let addresses = [try seed("10.0.0.5").address, try seed("2001:db8::1").address]
    let session = session(resolver: ScriptedResolver(addresses: ["db.example": addresses]))
    let report = try await lookUp("DB.example:8946", in: session)
    #expect(pages.endpoints == ["10.0.0.5:8946", "[2001:db8::1]:8946"])
    #expect(pages.seeds.allSatisfy { $0.name == "db.example" })
    #expect(report.summary == "2 found")
  }

  @Test(
    "A host name that cannot be resolved is unreachable, or timed out if the resolver timed out",
    arguments: [
      (NameResolutionError.Reason.notFound, DiscoveryError.Code.unreachable), (.timedOut, .timedOut),
      (.busy, .unreachable), (.failed("the resolver failed"), .unreachable),
    ])
  func hostNameErrors(reason: NameResolutionError.Reason, code: DiscoveryError.Code) async throws {
    let session = session(resolver: ScriptedResolver(["db.example": .failure(reason)]))
    async let lookup = lookUp("db.example", in: session)
    // The first lookup is for both address families. If it fails with any error except "not found", each family is
    // looked up separately, 250 ms after the start.
    if reason != .notFound { try await clock.wake(sleepers: 2, after: .milliseconds(250)) }
    let report = try await lookup
    #expect(report.error?.code == code)
    #expect(report.error?.provider == "dns")
    #expect(report.error?.isMissingName == (reason == .notFound))
  }

  @Test("The lookup of a host name ends after 60 s")
  func hostTimeout() async throws {
    let session = session(resolver: ScriptedResolver(["db.example": .hangs]))
    async let lookup = lookUp("db.example", in: session)
    try await clock.wake(sleepers: 1, after: .seconds(60))
    let report = try await lookup
    #expect(report.error?.code == .timedOut)
    #expect(report.summary.hasPrefix("failed: no answer within 1m"))
    #expect(report.elapsed == .seconds(60))
  }

  // MARK: - Cloud queries

  @Test("Each page of a query is reported separately, and the final report has the totals")
  func queryPages() async throws {
    var first = SeedPage(
      seeds: [try seed("10.0.0.1"), try seed("10.0.0.2")], rowCount: 7, origin: "region r", warnings: ["old API"])
    first.skip("not running", count: 5)
    var second = SeedPage(seeds: [try seed("10.0.0.3")], rowCount: 5, warnings: ["old API", "slow"])
    second.skip("without a private IPv4 address", count: 4)
    let report = try await lookUp(query, in: session(.pages([first, second])))
    #expect(pages.count == 2)
    #expect(report.found == 3 && report.rowCount == 12)
    #expect(report.summary == "3 found (12 machines read; 5 not running, 4 without a private IPv4 address; region r)")
    #expect(report.warnings == ["old API", "slow"])
    #expect(report.entry == query)
    #expect(report.description == "\(query): \(report.summary)")
  }

  @Test("Reports, warnings, errors and logs contain no secrets from the entry")
  func secrets() async throws {
    let script = DummyScript.pages(
      [SeedPage(rowCount: 1, warnings: ["quota of \(canary)"])],
      then: DiscoveryError(.badResponse, in: "dummy", "no such key: \(canary)", remedy: "correct \(canary)"))
    let report = try await lookUp("\(query) access_key_id=k secret_access_key=\(canary)", in: session(script))
    #expect(report.warnings == ["quota of <secret>"])
    #expect(report.error?.message == "no such key: <secret>")
    #expect(report.error?.remedy == "correct <secret>")
    var output = "\(report) \(logs.text)"
    dump(report, to: &output)
    #expect(output.contains("lookup started"))
    #expect(!output.contains(canary))
  }

  @Test("An endpoint that is found several times is reported once")
  func duplicates() async throws {
    let script = DummyScript.pages([
      SeedPage(seeds: [try seed("10.0.0.1"), try seed("10.0.0.1"), try seed("10.0.0.1", port: 80)], rowCount: 3),
      SeedPage(seeds: [try seed("::ffff:10.0.0.1"), try seed("fe80::1%a"), try seed("fe80::1%b")], rowCount: 3),
    ])
    let report = try await lookUp(query, in: session(script))
    #expect(pages.endpoints == ["10.0.0.1", "10.0.0.1:80", "fe80::1%a", "fe80::1%b"])
    #expect(report.summary == "4 found (6 machines read; 2 repeated)")
  }

  @Test("Seeds that were found before an error are kept")
  func partialResults() async throws {
    let error = DiscoveryError(.throttled, in: "dummy", "slow down", remedy: "wait", retryAfter: .seconds(9))
    let script = DummyScript.pages([SeedPage(seeds: [try seed("10.0.0.1")], rowCount: 1)], then: error)
    let report = try await lookUp(query, in: session(script))
    #expect(pages.endpoints == ["10.0.0.1"])
    #expect(report.error?.retryAfter == .seconds(9))
    #expect(report.summary == "1 found, then failed: slow down; wait")
  }

  @Test("An entry with an unknown key is a configuration error")
  func invalidEntry() async throws {
    let report = try await lookUp("provider=dummy tag_key=a tag_vlaue=b", in: session())
    #expect(report.error?.code == .configuration)
    #expect(report.summary == "failed: dummy has no key 'tag_vlaue'; did you mean tag_value?")
  }

  @Test("An error thrown by the closure that receives the pages ends the lookup")
  func callerError() async throws {
    struct FullDisk: Error {}
    let session = session(.pages([SeedPage(rowCount: 1), SeedPage(rowCount: 1)]))
    let report = await session.lookUp(try JoinEntry.parse(query)) { _ in throw FullDisk() }
    #expect(report.error?.message == "the results could not be processed: FullDisk()")
    #expect(report.rowCount == 1)
  }

  @Test("Host names that a provider finds are resolved, and the other results are kept if one has no address")
  func hostsInResults() async throws {
    var page = SeedPage(seeds: [try seed("10.0.0.1")], rowCount: 3)
    page.hosts = [try HostPort(parsing: "nowhere.example"), try HostPort(parsing: "db.example:80")]
    let resolver = ScriptedResolver(addresses: ["db.example": [try seed("10.0.0.2").address]])
    let report = try await lookUp(
      query, in: session(.pages([page, SeedPage(seeds: [try seed("10.0.0.3")], rowCount: 1)]), resolver: resolver))
    #expect(pages.endpoints == ["10.0.0.1", "10.0.0.2:80", "10.0.0.3"])
    #expect(report.rowCount == 4)
    #expect(report.summary.hasPrefix("3 found, then failed: nowhere.example: no address"))
  }

  @Test("The option port replaces the port of every address")
  func port() async throws {
    var page = SeedPage(seeds: [try seed("10.0.0.1"), try seed("10.0.0.2", port: 80)], rowCount: 3)
    page.hosts = [try HostPort(parsing: "db.example:80")]
    let resolver = ScriptedResolver(addresses: ["db.example": [try seed("10.0.0.3").address]])
    _ = try await lookUp("\(query) port=8946", in: session(.pages([page]), resolver: resolver))
    #expect(pages.endpoints == ["10.0.0.1:8946", "10.0.0.2:8946", "10.0.0.3:8946"])
  }

  @Test(
    "The options addr_type and subnet select addresses, also those of host names",
    arguments: [
      ("addr_type=private_v4", ["10.0.0.1", "10.0.0.2"]), ("address_type=public_v6", ["2001:db8::1"]),
      ("subnet=10.0.0.2/32,2001:db8::/32", ["2001:db8::1", "10.0.0.2"]),
    ])
  func suitableAddresses(option: String, expected: [String]) async throws {
    var page = SeedPage(seeds: [try seed("10.0.0.1"), try seed("2001:db8::1")], rowCount: 3)
    page.hosts = [try HostPort(parsing: "db.example")]
    let resolver = ScriptedResolver(addresses: ["db.example": [try seed("10.0.0.2").address]])
    let report = try await lookUp("provider=basic token=t \(option)", in: session(.pages([page]), resolver: resolver))
    #expect(pages.endpoints == expected)
    #expect(report.skipped.map(\.count) == [3 - expected.count])
  }

  // MARK: - Limits

  @Test("A lookup succeeds and reads no further page as soon as it has found max= different addresses")
  func maximum() async throws {
    let script = DummyScript.pages([
      SeedPage(seeds: [try seed("10.0.0.1"), try seed("10.0.0.1")], rowCount: 2),
      SeedPage(seeds: [try seed("10.0.0.2"), try seed("10.0.0.3")], rowCount: 2),
      SeedPage(seeds: [try seed("10.0.0.4")], rowCount: 1),
    ])
    let report = try await lookUp("\(query) max=2", in: session(script))
    #expect(pages.endpoints == ["10.0.0.1", "10.0.0.2"] && pages.partial == [false, true])
    #expect(report.error == nil)
    #expect(report.rowCount == 4)
  }

  @Test("A lookup also reads no further page if the addresses of a host name reach max=")
  func maximumOfHosts() async throws {
    var page = SeedPage(rowCount: 1)
    page.hosts = [try HostPort(parsing: "nowhere.example"), try HostPort(parsing: "db.example")]
    let addresses = [try seed("10.0.0.1").address, try seed("10.0.0.2").address]
    let session = session(.pages([page, page]), resolver: ScriptedResolver(addresses: ["db.example": addresses]))
    let report = try await lookUp("\(query) max=1", in: session)
    #expect(pages.endpoints == ["10.0.0.1"])
    #expect(report.error == nil)
    #expect(report.rowCount == 1)
  }

  @Test("A page may contain many hosts")
  func manyHosts() async throws {
    var page = SeedPage(rowCount: 10_001)
    page.hosts = try (0..<10_001).map { try HostPort(parsing: "10.0.\($0 / 250).\($0 % 250)") }
    #expect(try await lookUp(query, in: session(.pages([page]))).found == 10_001)
  }

  @Test(
    "A query ends at the deadline of its provider or at timeout=, unless the caller sets another deadline",
    // The deadline of the dummy provider is 90 s.
    arguments: [
      ("", nil, 90), (" timeout=5s", nil, 5), (" timeout=5m", nil, 300), ("", 30, 30), (" timeout=5s", 30, 30),
      (" timeout=5m", 30, 30),
    ] as [(String, Int?, Int)])
  func deadlines(option: String, callerTimeout: Int?, elapsed: Int) async throws {
    let session = session(
      DummyScript { (_, report) throws(DiscoveryError) in
        try? await report(SeedPage(rowCount: 1))
        await suspendUntilCancelled()
      })
    async let lookup = lookUp(query + option, in: session, timeout: callerTimeout.map { .seconds($0) })
    clock.advance(by: try await clock.nextSleep())
    let report = try await lookup
    #expect(report.error?.code == .timedOut)
    #expect(report.elapsed == .seconds(elapsed))
  }

  @Test("If host names are not resolved in time, the error names the name servers")
  func slowNameServers() async throws {
    var page = SeedPage(rowCount: 1)
    page.hosts = [try HostPort(parsing: "db.example")]
    let session = session(.pages([page]), resolver: ScriptedResolver(["db.example": .hangs]))
    async let lookup = lookUp(query, in: session)
    // The separate lookups for IPv4 and IPv6 begin before the deadline.
    try await clock.waitForSleepers(count: 3)
    clock.advance(by: .seconds(90))
    let report = try await lookup
    #expect(report.error?.message.hasSuffix("while waiting for db.example at the name server 10.0.0.53") == true)
    #expect(report.error?.remedy.hasSuffix("/etc/resolv.conf") == true)
  }

  @Test("Pages that a provider reports after its deadline are ignored")
  func latePages() async throws {
    let page = SeedPage(seeds: [try seed("10.0.0.9")], rowCount: 1)
    let session = session(
      DummyScript { (_, report) throws(DiscoveryError) in
        await suspendUntilCancelled()
        try? await report(page)
      })
    async let lookup = lookUp(query, in: session)
    clock.advance(by: try await clock.nextSleep())
    let report = try await lookup
    #expect(pages.count == 0)
    #expect(report.found == 0)
    #expect(report.summary.hasPrefix("failed: no answer within 1m30s; "))
  }

  @Test("Cancelling the caller ends the lookup")
  func cancellation() async throws {
    let session = session(DummyScript { (_, _) throws(DiscoveryError) in await suspendUntilCancelled() })
    let entry = try JoinEntry.parse(query)
    let report = await withTaskGroup(of: EntryReport?.self) { group in
      group.addTask { await session.lookUp(entry) { _ in } }
      _ = try? await clock.nextSleep()
      group.cancelAll()
      return await group.next() ?? nil
    }
    #expect(report?.elapsed == .zero)
    #expect(report?.found == 0)
  }

  @Test("A lookup leaves no running tasks behind")
  func noTasksLeft() async throws {
    _ = try await lookUp(query, in: session())
    #expect(clock.sleeperCount == 0)
  }

  @Test("A lookup reports at most 200,000 addresses")
  func seedLimit() async throws {
    let tooManyAddresses = DummyScript { (_, report) throws(DiscoveryError) in
      for block in 0..<250 {
        let seeds = (0..<1000).compactMap { index in
          IPAddress(bytes: [10, UInt8(block), UInt8(index / 250), UInt8(index % 250)]).map { Seed($0) }
        }
        try? await report(SeedPage(seeds: seeds, rowCount: 1000))
      }
    }
    let report = try await lookUp(query, in: session(tooManyAddresses))
    #expect(report.found == 200_000)
    #expect(report.error?.code == .badResponse)
    #expect(report.error?.message == "the response has more than 200000 addresses")
  }

  // MARK: - Templates

  @Test("A template is expanded again for each lookup, and may return several hosts or none")
  func templates() async throws {
    let resolver = ScriptedResolver(addresses: ["db.example": [try seed("10.0.0.9").address]])
    let expansions = Mutex(["10.0.0.1:80, db.example\n10.0.0.2", "", "10.0.0.3"])
    let session = session(resolver: resolver) { text in
      #expect(text == "{{ GetPeers }}")
      return expansions.withLock { $0.removeFirst() }
    }
    #expect(try await lookUp("{{ GetPeers }}", in: session).summary == "3 found")
    #expect(Set(pages.endpoints) == ["10.0.0.1:80", "10.0.0.9", "10.0.0.2"])
    #expect(try await lookUp("{{ GetPeers }}", in: session).found == 0)
    #expect(try await lookUp("{{ GetPeers }}", in: session).summary == "1 found")
  }

  @Test("If one host from a template cannot be resolved, the others are still reported")
  func templatePartialResults() async throws {
    let report = try await lookUp("{{ x }}", in: session { _ in "nowhere.example 10.0.0.1" })
    #expect(pages.endpoints == ["10.0.0.1"])
    #expect(report.summary.hasPrefix("1 found, then failed: nowhere.example: no address"))
  }

  @Test(
    "A template that returns an invalid host, or more than 64 hosts, is a configuration error",
    arguments: ["10.0.0.256", "http://x/", Array(repeating: "10.0.0.1", count: 65).joined(separator: " ")])
  func invalidTemplates(expansion: String) async throws {
    let report = try await lookUp("{{ x }}", in: session { _ in expansion })
    #expect(report.error?.code == .configuration)
    #expect(report.error?.provider == "template")
  }

  @Test("A session without support for templates reports an error")
  func unsupportedTemplates() async throws {
    let report = try await lookUp("{{ x }}", in: session())
    #expect(
      report.summary
        == "failed: this program does not support address templates; give an IP address or a host name")
  }
}
