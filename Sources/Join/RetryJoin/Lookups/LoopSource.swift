import JoinCryptography
public import JoinDiscovery
package import JoinPrimitives

/// An entry as the retry loop knows it.
package struct LoopEntry: Sendable, Hashable {
  /// What an entry names.
  package enum Kind: Sendable, Hashable {
    /// An IP address or a DNS name.
    case host(HostPort)
    /// A query of the provider `dns`.
    case dnsQuery
    /// Any other query, or an address template.
    case other

    /// The host, if the entry is one.
    var host: HostPort? { if case .host(let host) = self { host } else { nil } }

    /// The IP address, if the entry is one.
    var address: HostPort? { if case .address = host?.host { host } else { nil } }
  }

  /// A digest that is the same for entries that ask for the same machines, even with other secrets.
  package let identity: String
  /// What the entry names.
  package let kind: Kind
  /// The entry without secrets, for people. Different entries may have the same label.
  package let label: String

  /// Describes an entry. `environment` contains the variables to which it refers.
  package init(_ entry: JoinEntry, registry: ProviderRegistry, environment: Environment) {
    identity = Hex.encode(Digest.sha256(Array(entry.identifyingText(using: registry, environment: environment).utf8)))
    label = entry.redacted(using: registry)
    kind =
      switch entry.kind {
      case .host(let host): .host(host)
      case .query("dns", _): .dnsQuery
      case .query, .template: .other
      }
  }

  /// Creates an entry from its parts.
  package init(identity: String, kind: Kind, label: String) {
    self.identity = identity
    self.kind = kind
    self.label = label
  }
}

/// An entry that can be looked up repeatedly.
package protocol LoopSource: Sendable {
  /// The identity, kind and label of the entry.
  var entry: LoopEntry { get }

  /// Looks up the entry, and reports each page of seeds as it comes.
  ///
  /// The function has a time limit of its own, and ends soon after its task is cancelled. The result contains the error
  /// of a failed lookup. Without `demand`, all pages are read.
  func lookUp(demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void) async
    -> EntryReport
}

/// An entry of the configuration, looked up through a discovery session.
@_documentation(visibility: internal)
public struct EntrySource: LoopSource {
  private let configured: JoinEntry
  private let session: DiscoverySession
  /// The identity, kind and label of the entry.
  package let entry: LoopEntry

  /// Creates a source.
  public init(_ entry: JoinEntry, session: DiscoverySession) {
    configured = entry
    self.session = session
    self.entry = LoopEntry(entry, registry: session.registry, environment: session.environment)
  }

  /// Looks up the entry within the time that the entry allows.
  public func lookUp(report: @escaping @Sendable (SeedPage) async throws -> Void) async -> EntryReport {
    await lookUp(demand: nil, report: report)
  }

  package func lookUp(demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void) async
    -> EntryReport
  {
    await session.lookUp(configured, demand: demand, report: report)
  }
}
