import LocalSystem

/// Finds members by the DNS records of one name.
enum DNS: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "dns", title: "DNS", summary: "Finds the addresses of a host name, or the hosts in its SRV records.",
    options: [name.spec, type.spec, NameLookup.resolver.spec],
    example: "provider=dns name=tasks.dkron", rowNoun: "name")

  /// The records to look up.
  enum RecordType: String, CaseIterable, Sendable {
    /// A and AAAA records.
    case addresses
    /// SRV records.
    case srv
  }

  static let name = ProviderOption<DNSName>.domainName("name", "The name to look up.").required
  static let type = ProviderOption<RecordType>.choice("type", "The records to look up.", default: .addresses)

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let lookup = NameLookup(options, provider: declaration.name, in: context)
    let name = try options.require(name)
    switch try options.require(type) {
    case .addresses: try await lookup.reportAddresses(of: name, to: report)
    case .srv: try await lookup.reportServices(of: name, to: report)
    }
  }
}
