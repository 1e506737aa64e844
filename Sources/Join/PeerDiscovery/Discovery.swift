public import JoinDiscovery
public import JoinPrimitives
package import LocalSystem
public import Logging
import Synchronization

/// Finds the addresses of peers from static addresses, DNS names and cloud queries.
///
/// ```swift
/// let discovery = Discovery(logger: Logger(label: "example"))
/// for seed in try await discovery.seeds(of: "10.0.0.5:8946", "provider=aws tag_key=dkron tag_value=server") {
///   print(seed.endpoint)
/// }
/// ```
///
/// Create one instance and share it. It reuses connections and access tokens, but never results. Several tasks can use
/// it at the same time, and it needs no shutdown.
///
/// See <doc:FindingPeers> for the syntax of entries.
public struct Discovery: Sendable {
  /// Looks up parsed entries.
  package let session: DiscoverySession
  let logger: Logger
  private let builtins: Builtins

  /// Creates an instance with all built-in providers. Without the trait `Clouds`, these are `dns`, `mdns` and `srv`.
  ///
  /// - Parameters:
  ///   - providers: Your own providers. A provider replaces the built-in one with the same name. Two of your own with
  ///     the same name are a programming error, and stop the program.
  ///   - environment: The variables for credentials, proxies and `@env:NAME`; nil for those of this process.
  ///   - logger: Receives failed lookups as warnings, and each request at debug level. No line contains a secret.
  public init(providers: [any DiscoveryProvider.Type] = [], environment: [String: String]? = nil, logger: Logger) {
    let process = Environment.process
    let variables = Environment(environment ?? process.variables, hostName: process.hostName)
    self.init(
      Builtins.registry.adding(providers), environment: variables,
      builtins: Builtins(environment: variables, logger: logger), logger: logger)
  }

  /// Creates an instance with the built-in providers, and with other variables, files and programs than this process.
  package init(environment: Environment, files: any FileSystem, commands: any CommandRunner, logger: Logger) {
    self.init(
      Builtins.registry, environment: environment, files: files, commands: commands,
      builtins: Builtins(environment: environment, logger: logger), logger: logger)
  }

  private init(
    _ registry: ProviderRegistry, environment: Environment, files: any FileSystem = LocalFileSystem(),
    commands: any CommandRunner = LocalCommandRunner(), builtins: Builtins, logger: Logger
  ) {
    self.builtins = builtins
    self.logger = logger
    session = DiscoverySession(
      registry: registry,
      context: DiscoveryContext(
        http: builtins.http, resolver: SystemResolver(),
        dns: DNSStubResolver(files: LocalFileSystem()), files: files,
        commands: commands, environment: environment, logger: logger),
      expandTemplate: LocalTemplates.expand)
  }

  /// Returns an instance that shares the connections, but reads all credentials again.
  func renewed() -> Discovery {
    Discovery(session.registry, environment: session.environment, builtins: builtins, logger: logger)
  }

  /// Closes the connections now, and not when they have been idle for some time.
  package func closeConnections() async { await builtins.closeConnections() }

  /// Returns the seeds of some entries.
  ///
  /// All entries are looked up at the same time. If one fails but another gives a seed, the failure is only logged.
  ///
  /// - Parameters:
  ///   - entries: Addresses, DNS names, cloud queries or address templates.
  ///   - timeout: How long each lookup may take; nil for the entry's own limit, which is usually 60 s.
  /// - Returns: At least one seed, in the order of the entries. Each endpoint occurs once.
  /// - Throws: ``NoSeedsError`` if no entry gave a seed, or `CancellationError` if the task was cancelled.
  public func seeds(of entries: String..., timeout: Duration? = nil) async throws -> [Seed] {
    try await seeds(of: entries, timeout: timeout)
  }

  /// Returns the seeds of an array of entries.
  ///
  /// All entries are looked up at the same time. If one fails but another gives a seed, the failure is only logged.
  ///
  /// - Parameters:
  ///   - entries: Addresses, DNS names, cloud queries or address templates.
  ///   - timeout: How long each lookup may take; nil for the entry's own limit, which is usually 60 s.
  /// - Returns: At least one seed, in the order of the entries. Each endpoint occurs once.
  /// - Throws: ``NoSeedsError`` if no entry gave a seed, or `CancellationError` if the task was cancelled.
  public func seeds(of entries: [String], timeout: Duration? = nil) async throws -> [Seed] {
    let results = await lookUp(entries, timeout: timeout)
    try Task.checkCancellation()
    for result in results {
      for warning in result.warnings { logger.warning("\(warning)", metadata: ["entry": "\(result.entry)"]) }
    }
    var endpoints: Set<HostPort> = []
    let seeds = results.flatMap(\.seeds).filter { endpoints.insert($0.endpoint).inserted }
    if seeds.isEmpty { throw NoSeedsError(results: results) }
    for result in results {
      let metadata: Logger.Metadata = ["entry": "\(result.entry)", "result": "\(result.summary)"]
      if result.error != nil {
        logger.warning("lookup failed", metadata: metadata)
      } else if result.seeds.isEmpty {
        logger.warning("lookup found nothing", metadata: metadata)
      }
    }
    return seeds
  }

  /// Returns the result of each entry, so that you can handle failures yourself.
  ///
  /// All entries are looked up at the same time. Failures and warnings are not logged. If the task is cancelled, the
  /// unfinished entries fail with ``DiscoveryError/Code/cancelled``.
  ///
  /// - Parameters:
  ///   - entries: Addresses, DNS names, cloud queries or address templates.
  ///   - timeout: How long each lookup may take; nil for the entry's own limit, which is usually 60 s.
  /// - Returns: The results in the order of the entries. A string with a list of entries gives several results.
  public func lookUp(_ entries: [String], timeout: Duration? = nil) async -> [LookupResult] {
    await withTaskGroup(of: (index: Int, result: LookupResult).self) { group in
      let all: [CheckedEntry] = entries.flatMap { makeValidator().read($0, checking: .syntax) }
      var entries = all.compactMap(\.entry).numberingLookalikes(using: session.registry)[...]
      for (index, checked) in all.filter({ !$0.isEmpty }).enumerated() {
        if checked.entry != nil, let entry = entries.popFirst() {
          group.addTask { (index, await lookUp(entry, timeout: timeout, warnings: checked.warnings)) }
        } else if let mistake = checked.mistake {
          group.addTask { (index, LookupResult(mistake, number: index + 1)) }
        }
      }
      return await group.reduce(into: []) { $0.append($1) }.sorted { $0.index < $1.index }.map(\.result)
    }
  }

  /// Checks entries without using the network.
  ///
  /// Call it when your service starts, so that a mistake in its configuration stops it at once. It checks the syntax,
  /// the keys and values of cloud queries, and that `@env:` and `@file:` references can be read.
  ///
  /// - Parameter entries: Addresses, DNS names, cloud queries or address templates.
  /// - Throws: ``EntryError`` for the first mistake.
  public func validate(_ entries: [String]) async throws(EntryError) {
    _ = try await validEntries(entries)
  }

  /// Returns the parsed entries, or throws the first mistake. Logs warnings.
  func validEntries(_ texts: [String]) async throws(EntryError) -> [JoinEntry] {
    let validator: EntryValidator = makeValidator()
    return try await BlockingExecutor.run { () throws(EntryError) in
      var entries: [JoinEntry] = []
      for checked in texts.lazy.flatMap({ validator.read($0, checking: .references) }) where !checked.isEmpty {
        if let mistake = checked.mistake { throw mistake }
        guard let entry = checked.entry else { continue }
        entries.append(entry)
        for warning in checked.warnings {
          logger.warning("\(warning.summary)", metadata: ["entry": "\(entry.redacted(using: session.registry))"])
        }
      }
      return entries.numberingLookalikes(using: session.registry)
    }
  }

  private func makeValidator() -> EntryValidator {
    EntryValidator(
      registry: session.registry, environment: session.environment,
      files: TimedFileSystem(), checkTemplate: LocalTemplates.mistake)
  }

  private func lookUp(_ entry: JoinEntry, timeout: Duration?, warnings: [EntryError]) async -> LookupResult {
    let seeds = Mutex<[Seed]>([])
    let report = await session.lookUp(entry, timeout: timeout) { page in seeds.withLock { $0 += page.seeds } }
    return LookupResult(report, seeds: seeds.withLock { $0 }, entryWarnings: warnings)
  }
}

extension Discovery: CustomReflectable {
  /// A mirror with only the names of the providers, so that printing shows no credentials.
  public var customMirror: Mirror { Mirror(self, children: ["providers": session.registry.names]) }
}
