import Dispatch
import JoinPrimitives

@testable import JoinDiscovery
@testable import JoinProviders
@testable import LocalSystem

/// Tests the parsers for what lookups receive.
enum LookupTargets {
  static func testDNS(_ bytes: [UInt8]) {
    guard let message = DNSMessage(bytes) else { return }
    let query: DNSMessage? = DNSMessage(message.encodedQuery())
    // A label that is not UTF-8 becomes longer.
    if message.questions.allSatisfy({ "\($0.name)".allSatisfy(\.isASCII) }) {
      require(query?.questions == message.questions, "an encoded question is decoded differently")
    }
    let all: Int = DNSMessage(bytes, includesZeroTTL: true)?.records.count ?? 0
    require(message.records.count <= all && all * 11 <= bytes.count, "there are more records than the message holds")
    var results = MulticastResults(
      of: DNSName(labels: ["_dkron", "_udp", "local"]), families: [.v4, .v6], isSuitable: { _ in true })
    results.add(message.records)
    _ = results.takeNewSeeds()
    require(results.takeNewSeeds().seeds.isEmpty, "a seed is reported twice")
  }

  static func testHostList(_ bytes: [UInt8]) {
    let validator = EntryValidator(registry: BuiltinProviders.registry, environment: [:], files: LocalFileSystem())
    let forms: [(isYAML: Bool, path: String)] = [
      (false, ""), (true, ""), (false, "path=data.*.address"), (false, "path=2"),
    ]
    let lists: [(list: HostList, options: ResolvedOptions)] = forms.compactMap { isYAML, path in
      let query: ResolvedQuery? = try? validator.resolve(JoinEntry.parse("provider=file file=hosts \(path)"))
      require(query != nil, "the entry is invalid")
      return query.map { (HostList(bytes: bytes, source: "hosts", provider: "file", isYAML: isYAML), $0.options) }
    }
    // libFuzzer calls a synchronous function.
    let end = DispatchSemaphore(value: 0)
    Task.immediate {
      for (list, options) in lists { try? await list.report(options, to: check) }
      end.signal()
    }
    end.wait()
  }

  private static func check(_ page: SeedPage) {
    let results: Int = page.seeds.count + page.hosts.count + page.skipped.values.reduce(0, +)
    require(results == page.rowCount, "a host has no result")
    for host in page.seeds.map(\.endpoint) + page.hosts {
      require((try? HostPort(parsing: "\(host)")) == host, "a printed host is parsed differently")
    }
  }
}
