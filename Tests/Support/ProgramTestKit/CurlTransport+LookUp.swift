import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinProviders
import JoinTestKit
import LocalSystem

extension CurlTransport {
  /// Looks up an entry over this transport. Returns the report and all seeds.
  func lookUp(
    _ entry: String, environment: Environment = [:], files: [String: String] = [:],
    cache: SessionCache = SessionCache(), log: LogCapture, onPage: @escaping @Sendable (SeedPage) -> Void = { _ in }
  ) async throws -> (report: EntryReport, seeds: [Seed]) {
    var context = DiscoveryContext(
      http: self, resolver: ScriptedResolver(), dns: ScriptedDNSClient(), files: InMemoryFiles(files),
      commands: ScriptedCommandRunner(), environment: environment, logger: log.logger)
    context.cache = cache
    let seeds = AwaitableValue<[Seed]>([])
    let session = DiscoverySession(registry: BuiltinProviders.registry, context: context)
    let report = await session.lookUp(try JoinEntry.parse(entry)) { page in
      seeds.change { $0 += page.seeds }
      onPage(page)
    }
    return (report, seeds.current)
  }
}
