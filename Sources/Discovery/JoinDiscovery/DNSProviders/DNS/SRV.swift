import LocalSystem

/// Finds members by the SRV records of a service (RFC 2782).
enum SRV: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "srv", title: "DNS SRV records", summary: "Finds the hosts and ports of a service in a domain.",
    options: [service.spec, domain.spec, transport.spec, NameLookup.resolver.spec],
    example: "provider=srv service=dkron domain=example.com", rowNoun: "record")

  static let service = labels("service", "The name of the service, for example dkron.").required
  static let domain = ProviderOption<DNSName>.domainName("domain", "The domain of the service.").required
  static let transport = labels("proto", "The protocol of the service.", default: "tcp")

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let labels: [String] = try options.require(service) + options.require(transport)
    let domain: DNSName = try options.require(domain)
    let name = DNSName(labels: labels + domain.labels, isAbsolute: domain.isAbsolute)
    try await NameLookup(options, provider: declaration.name, in: context).reportServices(of: name, to: report)
  }

  /// Creates an option for one or more labels. The first begins with an underscore, which the entry may leave out.
  private static func labels(_ key: String, _ summary: String, default defaultValue: String? = nil)
    -> ProviderOption<[String]>
  {
    ProviderOption(
      key, summary, default: defaultValue, expecting: "letters, digits, hyphens, underscores and dots"
    ) { text in
      let labels: [String]? = DNSName(text.hasPrefix("_") ? text : "_\(text)")?.labels
      return labels?.allSatisfy { $0 != "_" && $0.replacing("_", with: "a").isDNSLabel } == true ? labels : nil
    }
  }
}
