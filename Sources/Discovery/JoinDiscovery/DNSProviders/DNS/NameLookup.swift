import JoinPrimitives
import LocalSystem

/// The DNS queries of the providers `dns` and `srv`.
struct NameLookup: Sendable {
  /// The option for the name server.
  static let resolver = ProviderOption<HostPort>(
    "resolver", "The name server to ask. Default: those of this machine.", placeholder: "ADDRESS",
    expecting: "an IP address with an optional port, such as 10.0.0.2:53"
  ) { text in
    guard let server = try? HostPort(parsing: text), case .address = server.host else { return nil }
    return server
  }

  private let provider: String
  /// The name server to ask; nil for those of this machine.
  private let server: HostPort?
  private let client: any DNSClient

  /// Creates a lookup for an entry of a provider that has the option `resolver`.
  init(_ options: ResolvedOptions, provider: String, in context: DiscoveryContext) {
    self.provider = provider
    server = options[Self.resolver]
    client = context.dns
  }

  /// Reports the addresses of a host.
  func reportAddresses(
    of name: DNSName, to report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    var page = SeedPage(rowCount: 1)
    if server == nil {
      page.hosts = [HostPort(host: .name(name.isAbsolute ? "\(name)." : "\(name)"), port: nil)]
    } else {
      do {
        page.seeds = try await addresses(of: name).map { Seed($0, name: "\(name)") }
      } catch {
        throw DiscoveryError(error, in: provider)
      }
    }
    try await report(page)
  }

  /// Reports the hosts and ports in the SRV records of a name.
  func reportServices(
    of name: DNSName, to report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let records = try await serviceRecords(of: name)
    var generator = SeededGenerator(seed: .random(in: .min ... .max))
    let services = ServiceRecord.inOrderOfUse(records.compactMap { ServiceRecord($0) }, using: &generator)
    var page = SeedPage(rowCount: services.count)
    var unresolved: [ServiceRecord] = []
    for service in services {
      // The target is a complete name.
      guard let host = try? HostPort(parsing: "\(service.target).").host else {
        page.skip("without a host")
        continue
      }
      let addresses = records.addresses(of: service.target)
      if !addresses.isEmpty {
        page.seeds += service.seeds(addresses)
      } else if server == nil {
        page.hosts.append(HostPort(host: host, port: service.port))
      } else {
        unresolved.append(service)
      }
    }
    try await report(page)
    var failure: DiscoveryError?
    for (page, error) in try await unresolved.concurrentMap(resolve).outputs {
      try await report(page)
      failure = failure ?? error
    }
    if let failure { throw failure }
  }

  /// Returns the response to a query for SRV records, which may also contain the addresses of their targets.
  private func serviceRecords(of name: DNSName) async throws(DiscoveryError) -> [DNSRecord] {
    do {
      return try await answer(to: DNSQuestion(name, .srv)).get()
    } catch {
      var failure = DiscoveryError(error, in: provider)
      if failure.isMissingName { failure.cause = "\(name) has no SRV record\(error.askedServers)" }
      throw failure
    }
  }

  /// Returns the addresses of a service's host, or the error if they cannot be looked up.
  private func resolve(_ service: ServiceRecord) async -> (page: SeedPage, error: DiscoveryError?) {
    var page = SeedPage()
    do {
      page.seeds = service.seeds(try await addresses(of: service.target))
    } catch {
      if error.reason != .notFound { return (page, DiscoveryError(error, in: provider)) }
      page.skip("without an address")
    }
    return (page, nil)
  }

  /// Asks for the IPv4 and IPv6 addresses of a name. Throws only if there is no address at all, and otherwise
  /// warns if one of the two queries has failed.
  private func addresses(of name: DNSName) async throws(NameResolutionError) -> [IPAddress] {
    async let v4 = answer(to: DNSQuestion(name, .a))
    async let v6 = answer(to: DNSQuestion(name, .aaaa))
    var addresses: [IPAddress] = []
    var failure = NameResolutionError(
      name: "\(name)", reason: .notFound, configuration: server.map { .init(server: $0) })
    for answer in await [v4, v6] {
      switch answer {
      case .success(let records): addresses += records.addresses(of: name)
      case .failure(let error): if error.reason != .notFound { failure = error }
      }
    }
    if addresses.isEmpty { throw failure }
    if failure.reason != .notFound {
      await PartialResults.current?.warn("IPv4 or IPv6 addresses may be missing: \(failure)".withRemedy(failure.remedy))
    }
    return addresses
  }

  private func answer(to question: DNSQuestion) async -> Result<[DNSRecord], NameResolutionError> {
    do throws(NameResolutionError) {
      let records = try await PendingNames.waiting(for: "\(question.name)", at: server) {
        () async throws(NameResolutionError) in
        try await client.records(for: question, from: server, timeout: DiscoverySession.hostTimeout)
      }
      return .success(records)
    } catch {
      return .failure(error)
    }
  }
}

extension ServiceRecord {
  /// Returns the seeds for the addresses of the host.
  fileprivate func seeds(_ addresses: [IPAddress]) -> [Seed] {
    addresses.map { Seed($0, port: port, name: "\(target)") }
  }
}

extension [DNSRecord] {
  /// Returns the addresses of a name, or of the actual name if it is an alias.
  fileprivate func addresses(of name: DNSName) -> [IPAddress] {
    var name = name
    // An alias comes before the records of the name that it leads to.
    for record in self where record.name == name {
      if case .alias(let actualName) = record.content { name = actualName }
    }
    return compactMap { record in
      guard record.name == name, case .address(let address) = record.content else { return nil }
      return address
    }
  }
}

extension ProviderOption where Value == DNSName {
  /// Creates an option for a domain name.
  static func domainName(_ key: String, _ summary: String, default defaultValue: String? = nil) -> Self {
    Self(key, summary, placeholder: "NAME", default: defaultValue, expecting: "a domain name") { text in
      guard let host = try? HostPort(parsing: text), host.port == nil, case .name(let name) = host.host else {
        return nil
      }
      return DNSName(name)
    }
  }
}
