// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

import JoinPrimitives
public import Logging

@_documentation(visibility: internal)
extension DiscoveryContext {
  @available(*, deprecated, message: "use Discovery from PeerDiscovery, which creates the context")
  public init(
    http: any HTTPTransport, resolver: any NameResolver, files: any FileSystem,
    commands: any CommandRunner = LocalCommandRunner(), environment: Environment,
    wallClock: any WallClock = SystemWallClock(), clock: any Clock<Duration> = ContinuousClock(),
    cache: SessionCache = SessionCache(), logger: Logger
  ) {
    self.init(
      http: http, resolver: resolver, dns: (resolver as? any DNSClientSource)?.dnsClient ?? MissingDNSClient(),
      files: files, commands: commands, environment: environment, wallClock: wallClock, clock: clock, cache: cache,
      logger: logger)
  }
}

/// The client of a context with a resolver of the user's own. It does not ask name servers behind that resolver's back.
private struct MissingDNSClient: DNSClient {
  private static let reason: NameResolutionError.Reason = .failed("only a context with SystemResolver can ask for it")

  func records(
    for question: DNSQuestion, from server: HostPort?, timeout: Duration
  ) async throws(NameResolutionError) -> [DNSRecord] {
    throw NameResolutionError(name: "\(question.name)", reason: Self.reason)
  }

  func multicast(
    _ questions: [DNSQuestion], for duration: Duration, receive: ([[DNSRecord]]) async -> [DNSQuestion]?
  ) async throws(NameResolutionError) {
    throw NameResolutionError(name: questions.first.map { "\($0.name)" } ?? "", reason: Self.reason)
  }
}

extension DiscoverySession {
  @available(*, deprecated, message: "use Discovery from PeerDiscovery")
  public static var hostDeadline: Duration { hostTimeout }

  @available(*, deprecated, message: "use Discovery from PeerDiscovery, which supports templates")
  public static var noTemplates: DiscoveryError { templatesNotSupported }

  @available(*, deprecated, message: "use Discovery from PeerDiscovery")
  @_disfavoredOverload
  public func lookUp(
    _ entry: JoinEntry, deadline: Duration? = nil, report: @escaping @Sendable (SeedPage) async throws -> Void
  ) async -> EntryReport {
    await lookUp(entry, timeout: deadline, report: report)
  }
}

extension EntryReport {
  @available(*, deprecated, message: "use LookupResult from PeerDiscovery")
  @_disfavoredOverload
  public init(
    entry: String, found: Int, rows: Int? = nil, noun: String = "machine", skipped: [String: Int] = [:],
    origin: String? = nil, warnings: [String] = [], error: DiscoveryError? = nil, elapsed: Duration = .zero
  ) {
    self.init(
      entry: entry, found: found, rowCount: rows, rowNoun: noun, skipped: skipped, origin: origin, warnings: warnings,
      error: error, elapsed: elapsed)
  }

  @available(*, deprecated, message: "use LookupResult from PeerDiscovery")
  public var rows: Int? { rowCount }

  @available(*, deprecated, message: "use LookupResult from PeerDiscovery")
  public var noun: String { rowNoun }
}

extension JoinEntry {
  @available(*, deprecated, message: "pass the entry as a string to Discovery from PeerDiscovery")
  public init(pairs: [EntryPair], using registry: ProviderRegistry = ProviderRegistry([])) throws(EntryError) {
    try self.init(mapping: pairs.map { ($0.key, .text($0.value)) }, using: registry)
  }
}

extension EntryList {
  @available(*, deprecated, message: "pass the whole value to Discovery from PeerDiscovery")
  public static func parse(flag value: String) -> [String] { (try? parse(value)) ?? [value] }

  @available(*, deprecated, message: "pass the whole value to Discovery from PeerDiscovery")
  public static func parse(variable value: String) throws(EntryError) -> [String] { try parse(value) }
}

extension ResolvedQuery {
  @available(*, deprecated, message: "use timeLimit of the DiscoveryContext")
  public var deadline: Duration { options[ProviderDeclaration.timeout] ?? provider.declaration.defaultTimeout }

  @available(*, deprecated, message: "use origin(of:) of the options")
  public var inlineSecrets: [String] { options.keysOfInlineSecrets }
}
