import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinDiscovery

/// A `retry-join` entry for a provider that does not use HTTP, and the addresses that it must find.
struct LocalSourceCase: Sendable, CustomTestStringConvertible {
  static let all: [LocalSourceCase] = [
    .dns,
    .exec,
    .file,
    .mdns,
    .srv,
  ]

  /// A complete entry with every option of the provider, except those that exclude each other.
  let entry: String
  var dns = ScriptedDNSClient()
  var commands = ScriptedCommandRunner()
  var files: [String: String] = [:]
  /// The addresses and host names that the entry finds, in order.
  let expected: [String]

  var testDescription: String { entry }

  /// Looks up the entry. Returns all addresses and host names, and the keys of the options that the provider has read.
  func lookUp() async throws -> (found: [String], optionsRead: Set<String>) {
    let lookup = ProviderLookup(files: InMemoryFiles(files), commands: commands, dns: dns)
    let query = try lookup.resolve(entry)
    var options = query.options
    let keys = AwaitableValue<Set<String>>([])
    options.onRead = { key in keys.change { _ = $0.insert(key) } }
    var pages: [SeedPage] = []
    try await query.provider.discover(options, in: lookup.context(ScriptedTransport())) { pages.append($0) }
    return (pages.addresses + pages.flatMap(\.hosts).map(\.description), keys.current)
  }
}

/// Tests the providers that do not use HTTP.
@Suite struct LocalSourceConformanceTests {
  @Test("The entry of every case is valid, and finds the expected addresses", arguments: LocalSourceCase.all)
  func lookup(_ testCase: LocalSourceCase) async throws {
    #expect(ProviderLookup().validator.problems(in: try JoinEntry.parse(testCase.entry)).map(\.description) == [])
    #expect(try await testCase.lookUp().found == testCase.expected)
  }
}
