import JoinCryptography
package import JoinDiscovery
package import JoinMembership
package import JoinPrimitives
import LocalSystem

/// The retry loop's description of an entry: its identity, its kind, and a label to display.
package struct LoopEntry: Sendable, Hashable {
  /// The kind of an entry.
  package enum Kind: Sendable, Hashable {
    /// An IP address or a DNS name.
    case host(HostPort)
    /// A query that uses the provider `dns`.
    case dnsQuery
    /// Any other query, or an address template.
    case other

    /// The host and port, if the entry is an IP address or a DNS name.
    var host: HostPort? { if case .host(let host) = self { host } else { nil } }

    /// The address and port, if the entry is an IP address.
    var address: HostPort? { if case .address = host?.host { host } else { nil } }
  }

  /// A digest that is equal for entries that look for the same machines, even if their secrets differ.
  package let identity: String
  /// Whether the entry is a host, a DNS query, or something else.
  package let kind: Kind
  /// The text of the entry without secrets, for display. Different entries may have the same label.
  package let label: String

  /// Creates the description of a configured entry. `environment` contains the variables that the entry refers to.
  init(_ entry: JoinEntry, registry: ProviderRegistry, environment: Environment) {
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

  /// Looks up the entry, and reports each page of seeds as it arrives.
  ///
  /// The method applies its own time limit, and returns soon after its task is canceled. If the lookup fails, the
  /// returned report contains the error. If `demand` is nil, all pages are read.
  func lookUp(demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void) async
    -> EntryReport
}

/// An entry of the configuration, looked up through a discovery session.
package struct EntrySource: LoopSource {
  private let configured: JoinEntry
  private let session: DiscoverySession
  private let capabilities: DriverCapabilities
  /// The identity, kind and label of the entry.
  package let entry: LoopEntry

  /// Creates a source that reports its seeds only after a driver with these capabilities has prepared for them.
  package init(_ entry: JoinEntry, session: DiscoverySession, capabilities: DriverCapabilities = DriverCapabilities()) {
    configured = entry
    self.session = session
    self.capabilities = capabilities
    self.entry = LoopEntry(entry, registry: session.registry, environment: session.environment)
  }

  /// Looks up the entry within the entry's time limit, and reports each page of seeds as it arrives.
  package func lookUp(demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void) async
    -> EntryReport
  {
    await session.lookUp(configured, demand: demand) { page in
      await capabilities.prepare?(page.seeds, entry.label)
      try await report(page)
    }
  }
}
