import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import JoinProviders
import JoinTestKit
import LocalSystem

/// Looks up entries in tests, with a fake environment, file system and clock.
struct ProviderLookup {
  /// The built-in providers and the one from docs/internals/adding-a-provider.md.
  static let registry = ProviderRegistry(BuiltinProviders.registry.providers + [ExampleCloud.self])

  var environment: Environment = [:]
  var files = InMemoryFiles()
  var commands = ScriptedCommandRunner()
  var dns = ScriptedDNSClient()
  var joinPort: UInt16?
  /// Starts on 2026-11-23 at 10:00 UTC.
  let wallClock = ManualWallClock(Date(timeIntervalSince1970: 1_795_428_000))
  let clock = ImmediateClock()
  let cache = SessionCache()
  let log = LogCapture()

  var validator: EntryValidator {
    EntryValidator(registry: Self.registry, environment: environment, files: files)
  }

  func context(_ transport: any HTTPTransport) -> DiscoveryContext {
    var context = DiscoveryContext.test(
      clock: clock, dns: dns, transport: transport, files: files, commands: commands, environment: environment,
      wallClock: wallClock, cache: cache, logger: log.logger)
    context.joinPort = { [joinPort] in joinPort }
    return context
  }

  /// Validates an entry, and returns its provider and options.
  func resolve(_ entry: String) throws(DiscoveryError) -> ResolvedQuery {
    let parsed: JoinEntry
    do {
      parsed = try JoinEntry.parse(entry)
    } catch {
      throw DiscoveryError(.configuration, in: "entry", "\(error)", remedy: "correct the entry")
    }
    return try validator.resolve(parsed)
  }

  /// Looks up an entry. Returns all pages, and the error if the lookup fails.
  func result(
    _ entry: String, _ transport: any HTTPTransport = ScriptedTransport()
  ) async -> (pages: [SeedPage], error: DiscoveryError?) {
    var pages: [SeedPage] = []
    do throws(DiscoveryError) {
      let query = try resolve(entry)
      try await query.provider.discover(query.options, in: context(transport)) { pages.append($0) }
      return (pages, nil)
    } catch {
      return (pages, error)
    }
  }

  /// Looks up an entry and returns all pages.
  func run(_ entry: String, _ transport: any HTTPTransport) async throws(DiscoveryError) -> [SeedPage] {
    let (pages, error) = await result(entry, transport)
    if let error { throw error }
    return pages
  }

  /// Looks up an entry as the agent does, and returns its report.
  func report(_ entry: String, _ transport: any HTTPTransport = ScriptedTransport()) async throws -> EntryReport {
    // With a clock that does not wait, the time limit of the lookup would be over at once.
    let context = DiscoveryContext.test(
      clock: ManualClock(), dns: dns, transport: transport, files: files, commands: commands, environment: environment,
      wallClock: wallClock)
    return await DiscoverySession(registry: Self.registry, context: context).lookUp(try JoinEntry.parse(entry)) { _ in }
  }

  /// Looks up an entry and returns the error; nil if it succeeds.
  func failure(_ entry: String, _ transport: any HTTPTransport = ScriptedTransport()) async -> DiscoveryError? {
    await result(entry, transport).error
  }
}

extension [SeedPage] {
  /// The addresses of all seeds, with their ports if they have any.
  var addresses: [String] { flatMap(\.seeds).map { "\($0.endpoint)" } }

  /// The number of skipped rows on all pages, by reason.
  var skipped: [String: Int] { reduce(into: [:]) { $0.merge($1.skipped, uniquingKeysWith: +) } }
}
