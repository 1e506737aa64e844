import JoinPrimitives
import LocalSystem

/// Finds the instances of a service in the local networks with multicast DNS (RFC 6762).
enum MulticastDNS: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "mdns", title: "Multicast DNS", summary: "Finds the instances of a service in the local networks.",
    options: [service.spec, domain.spec, v4.spec, v6.spec], example: "provider=mdns service=_dkron._tcp",
    defaultTimeout: .seconds(5), rowNoun: "service instance"
  ).whenEmpty { _ in
    .members("check the name of the service; multicast crosses no router, and most clouds drop it")
      .ifSkipped(MulticastResults.excluded, "correct subnet, addr_type, v4 or v6 in the entry")
  }

  static let service = name("service", "The service, for example _dkron._tcp.").required
  static let domain = name("domain", "The domain of the service.", default: "local")
  static let v4 = ProviderOption.flag("v4", "Whether to use IPv4 addresses.", default: true)
  static let v6 = ProviderOption.flag("v6", "Whether to use IPv6 addresses.", default: true)

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let serviceType: DNSName = try options.require(service)
    let service = DNSName(labels: serviceType.labels + (try options.require(domain)).labels)
    let families = (options[v4] == true ? [IPAddress.Family.v4] : []) + (options[v6] == true ? [.v6] : [])
    if families.isEmpty { throw options.error("v4 and v6 are both false", remedy: "leave one of them out") }

    let (addressType, subnets) = (options[ProviderDeclaration.addressType], options[ProviderDeclaration.subnets])
    var results = MulticastResults(of: service, families: families) { address in
      (addressType?.includes(address) ?? true) && (subnets?.contains { $0.contains(address) } ?? true)
    }
    var reportError: DiscoveryError?
    do throws(NameResolutionError) {
      // Any number of responses can arrive, so the query ends shortly before the lookup would time out.
      try await context.dns.multicast([DNSQuestion(service, .ptr)], for: context.timeLimit * 9 / 10) { responses in
        responses.forEach { results.add($0) }
        do throws(DiscoveryError) {
          let page = results.takeNewSeeds()
          if !page.seeds.isEmpty { try await report(page) }
          return results.openQuestions
        } catch {
          reportError = error
          return nil
        }
      }
    } catch {
      throw Self.error(error.reason == .cancelled ? .cancelled : .unreachable, "\(error)", remedy: error.remedy)
    }
    if let reportError { throw reportError }
    var page: SeedPage = results.remainder
    if results.isEmpty, !["_tcp", "_udp"].contains(serviceType.labels.last) {
      page.emptyCause =
        "no machine announces \(UntrustedText.excerpt("\(service)")); most services end in a protocol, as in "
        + "service=_dkron._tcp"
    }
    try await report(page)
  }

  /// Creates an option for a part of the service's name. Programs announce any labels, not only those of RFC 6763.
  private static func name(
    _ key: String, _ summary: String, default defaultValue: String? = nil
  ) -> ProviderOption<DNSName> {
    ProviderOption(
      key, summary, placeholder: "NAME", default: defaultValue, expecting: "a name with 1 to 63 bytes between its dots"
    ) { DNSName(String($0.trimming { $0 == "." })) }
  }
}
