import JoinDiscovery
import JoinPrimitives

/// Finds the instances of a service in the local networks with multicast DNS (RFC 6762).
enum MulticastDNS: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "mdns", title: "Multicast DNS", summary: "Finds the instances of a service in the local networks.",
    options: [service.spec, domain.spec, v4.spec, v6.spec], example: "provider=mdns service=_dkron._tcp",
    defaultTimeout: .seconds(5), rowNoun: "service instance")

  static let service = ProviderOption<DNSName>(
    OptionSpec(
      key: "service", summary: "The service, for example _dkron._tcp.",
      expecting: "a service with its protocol, such as _dkron._tcp")
  ) { text in
    // A final dot is allowed, and so are the subtypes of a service: _printer._sub._http._tcp.
    text.wholeMatch(of: /(_[^.]+\._sub\.)?_[^.]+\._(tcp|udp)\.?/.ignoresCase()) == nil ? nil : DNSName(text)
  }.required
  static let domain = ProviderOption<DNSName>.domainName("domain", "The domain of the service.", default: "local")
  static let v4 = ProviderOption.flag("v4", "Whether to use IPv4 addresses.", default: true)
  static let v6 = ProviderOption.flag("v6", "Whether to use IPv6 addresses.", default: true)

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let service = DNSName(labels: try options.require(service).labels + (try options.require(domain)).labels)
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
      throw Self.error(
        error.reason == .cancelled ? .cancelled : .unreachable, "\(error)",
        remedy: "check the network interfaces of this machine")
    }
    if let reportError { throw reportError }
    try await report(results.remainder)
  }
}
