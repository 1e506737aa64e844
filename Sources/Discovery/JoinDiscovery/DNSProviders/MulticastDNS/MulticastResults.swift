import JoinPrimitives
import LocalSystem

/// The instances of a service (RFC 6763), collected from the records of any number of multicast DNS responses.
struct MulticastResults {
  /// The host and port of an instance, from its SRV record. Two networks can have different instances with the same
  /// name, so a name may have several endpoints.
  private struct Endpoint: Hashable {
    let instance: DNSName
    let host: DNSName
    let port: UInt16
  }

  /// The reason to skip an instance whose host has announced addresses, but none that the entry allows.
  static let excluded: String = "with only addresses that the entry excludes"
  /// The maximum number of records. Further ones are ignored, because a faulty machine can send any number of them.
  private static let recordLimit = 100_000

  private let service: DNSName
  private let families: [IPAddress.Family]
  private let isSuitable: (IPAddress) -> Bool
  private var recordCount = 0
  /// The names from the PTR records of the service.
  private var names: Set<DNSName> = []
  /// All endpoints, including those of other services, with the addresses from the same responses.
  private var endpoints: [Endpoint: Set<IPAddress>] = [:]
  /// The addresses from all responses, by host name.
  private var hostAddresses: [DNSName: Set<IPAddress>] = [:]
  /// The hosts with an address that was ignored.
  private var hostsWithExcludedAddress: Set<DNSName> = []
  /// The addresses that `takeNewSeeds` has returned.
  private var reportedAddresses: [Endpoint: Set<IPAddress>] = [:]

  /// Creates an empty collection. Addresses of other families, and those for which `isSuitable` returns false, are
  /// ignored.
  init(of service: DNSName, families: [IPAddress.Family], isSuitable: @escaping (IPAddress) -> Bool) {
    self.service = service
    self.families = families
    self.isSuitable = isSuitable
  }

  /// Adds the records of one response.
  mutating func add(_ records: [DNSRecord]) {
    var newEndpoints: Set<Endpoint> = []
    var newAddresses: [DNSName: Set<IPAddress>] = [:]
    for record in records.prefix(Self.recordLimit - recordCount) {
      recordCount += 1
      switch record.content {
      case .pointer(let name) where record.name == service: names.insert(name)
      // An instance without a host or port accepts no connections.
      case .service(let host, let port, _, _) where !host.labels.isEmpty && port > 0:
        newEndpoints.insert(Endpoint(instance: record.name, host: host, port: port))
      case .address(let address) where families.contains(address.family) && isSuitable(address):
        newAddresses[record.name, default: []].insert(address)
      case .address: hostsWithExcludedAddress.insert(record.name)
      case .alias, .pointer, .service: break
      }
    }
    for endpoint in newEndpoints { endpoints[endpoint, default: []].formUnion(newAddresses[endpoint.host] ?? []) }
    hostAddresses.merge(newAddresses) { $0.union($1) }
  }

  /// Returns the seeds whose addresses have not been returned before.
  ///
  /// Local addresses are left to `remainder`, because a later response may contain a better address.
  mutating func takeNewSeeds() -> SeedPage {
    var page = SeedPage()
    for endpoint in instances {
      let reported = reportedAddresses[endpoint] ?? []
      let addresses = addresses(of: endpoint).filter { !$0.isLocal && !reported.contains($0) }
      if addresses.isEmpty { continue }
      if reported.isEmpty { page.rowCount += 1 }
      reportedAddresses[endpoint] = reported.union(addresses)
      page.seeds += seeds(for: endpoint, at: addresses)
    }
    return page
  }

  /// Whether no response has named an instance of the service.
  var isEmpty: Bool { names.isEmpty }

  /// The questions for the records that are still missing.
  var openQuestions: [DNSQuestion] {
    namesWithoutEndpoint.map { DNSQuestion($0, .srv) }
      + openEndpoints.flatMap { endpoint in
        families.map { DNSQuestion(endpoint.host, $0 == .v4 ? .a : .aaaa) }
      }
  }

  /// The instances that `takeNewSeeds` has not returned. Some of them may have local addresses.
  var remainder: SeedPage {
    let results = openEndpoints.map { seeds(for: $0, at: addresses(of: $0)) }
    var page = SeedPage(seeds: results.flatMap(\.self), rowCount: results.count + namesWithoutEndpoint.count)
    let excludedCount = openEndpoints.count { addresses(of: $0).isEmpty && hostsWithExcludedAddress.contains($0.host) }
    if excludedCount > 0 { page.skip(Self.excluded, count: excludedCount) }
    let emptyCount = results.count(where: \.isEmpty) - excludedCount + namesWithoutEndpoint.count
    if emptyCount > 0 { page.skip("without a usable address", count: emptyCount) }
    return page
  }

  private var namesWithoutEndpoint: Set<DNSName> { names.subtracting(endpoints.keys.map(\.instance)) }

  /// The endpoints of the service, in the order of their names.
  private var instances: [Endpoint] {
    endpoints.keys.filter { names.contains($0.instance) }.sorted { "\($0.instance)" < "\($1.instance)" }
  }

  private var openEndpoints: [Endpoint] { instances.filter { reportedAddresses[$0] == nil } }

  /// Returns the addresses of an endpoint. Those from the same response are preferred: the host name may also belong to
  /// another machine, because some responders do not ensure that it is unique.
  private func addresses(of endpoint: Endpoint) -> Set<IPAddress> {
    guard let addresses = endpoints[endpoint], addresses.contains(where: { !$0.isLocal }) else {
      return hostAddresses[endpoint.host] ?? []
    }
    return addresses
  }

  private func seeds(for endpoint: Endpoint, at addresses: Set<IPAddress>) -> [Seed] {
    let name = endpoint.instance.labels.dropLast(service.labels.count).joined(separator: ".")
    return addresses.sorted().map { Seed($0, port: endpoint.port, name: UntrustedText.excerpt(name)) }
  }
}

extension IPAddress {
  /// Whether the address is only valid on one link or machine.
  fileprivate var isLocal: Bool { isLinkLocal || isLoopback }
}
