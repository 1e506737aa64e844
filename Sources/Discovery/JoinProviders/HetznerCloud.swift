import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds servers of Hetzner Cloud by label and location.
///
/// API: https://docs.hetzner.cloud/reference/cloud#tag/servers/list_servers
enum HetznerCloud: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "hcloud", title: "Hetzner Cloud", summary: "Finds running servers of a project by label and location.",
    options: [labelSelector.spec, location.spec, network.spec, apiToken.spec, addressType.spec, endpoint.spec]
      + MachineFilter.options + tls.specs,
    rules: [.onlyWith("network", "addr_type", value: "private_v4"), TLSSettings.rule],
    example: "provider=hcloud tag.role=dkron api_token=@env:HCLOUD_TOKEN", rowNoun: "server"
  ).whenEmpty { _ in
    .machines("check the spelling and case of the labels, and the project of the token")
      .ifSkipped(otherLocation, outside: location.spec).withNetworkRemedy
  }

  private static let otherLocation: String = "in another location"

  static let labelSelector = ProviderOption.text(
    "label_selector", #"The labels of the servers, in quotes: label_selector="env=test,role in (a,b)". Default: any."#)
  static let location = ProviderOption.text("location", "The location, for example fsn1. Default: all.")
  static let network = ProviderOption(
    OptionSpec(
      key: "network", summary: "The ID of the private network that the address must belong to. Default: any.",
      placeholder: "ID", expecting: "a numeric ID")
  ) { Int($0) }
  static let apiToken = ProviderOption.secret("api_token", "An API token of the project. It may be read-only.")
    .required.environment("HCLOUD_TOKEN")
  static let addressType = ProviderOption<AddressType>.addressType
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(default: "https://api.hetzner.cloud/v1/")
    .environment("HCLOUD_ENDPOINT")
  static let tls: TLSSettings = .init()

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    try await options.require(endpoint).trying(apiPath: "v1") { endpoint throws(DiscoveryError) in
      try await search(options, at: endpoint, in: context, report: report)
    }
  }

  private static func search(
    _ options: ResolvedOptions, at endpoint: ServiceEndpoint, in context: DiscoveryContext,
    report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let location: String? = options[location]?.lowercased()
    let filter = try MachineFilter(options, addressType: addressType)
    let selector = try filter.labelSelector(and: options[labelSelector])
    func pageURL(_ number: Int) -> String {
      endpoint.url("servers", query: [("label_selector", selector), ("per_page", "50"), ("page", "\(number)")])
    }

    try await CloudClient(context, provider: declaration.name).pages(
      of: Page.self, from: pageURL(1), authorizedBy: .bearer(try options.require(apiToken)),
      classify: classify
    ) { page throws(DiscoveryError) in
      let seedPage = SeedPage(page.content.servers, origin: "token from \(options.origin(of: apiToken))") { server in
        guard filter.accepts(tags: server.labels) else { return .skipped(SkipReason.withoutLabel) }
        let serverLocation = (server.location ?? server.datacenter?.location)?.name
        guard serverLocation == location ?? serverLocation else { return .skipped(otherLocation) }
        guard server.status == "running" else { return .skipped(SkipReason.notRunning) }
        let privateAddresses = server.privateNetworks?.filter { $0.network == options[network] ?? $0.network }.map(\.ip)
        let result = filter.result(
          name: server.name, privateAddresses: IPAddress.all(in: privateAddresses),
          publicAddresses: IPAddress.all(in: server.publicNetwork?.addresses))
        if case .skipped = result, privateAddresses?.isEmpty == true, server.privateNetworks?.isEmpty == false {
          return .skipped(SkipReason.otherNetwork)
        }
        return result
      }
      try await report(seedPage)
      return page.content.meta?["pagination"]?.nextPage.map(pageURL)
    }
  }

  /// Classifies an error response.
  ///
  /// The header `RateLimit-Reset` is ignored, because it says when the whole budget of requests is available again. By
  /// default, the next request is allowed after a second (Hetzner's API reference, "Rate Limiting").
  static func classify(_ response: ErrorResponse) -> ErrorClassification {
    var classification = ErrorClassification(statusOf: response)
    switch response.status {
    case 401: classification.remedy = "check that api_token is complete and valid"
    // A resource has changed during the request.
    case 409: classification.isTransient = true
    default: break
    }
    return classification
  }

  private struct Page: Decodable, Sendable {
    struct Pagination: Decodable, Sendable {
      private enum CodingKeys: String, CodingKey {
        case nextPage = "next_page"
      }

      let nextPage: Int?
    }

    let servers: LossyArray<Server>
    let meta: [String: Pagination]?
  }

  private struct Server: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey {
      case name, status, labels, location, datacenter
      case publicNetwork = "public_net"
      case privateNetworks = "private_net"
    }

    struct Location: Decodable, Sendable {
      let name: String
    }

    struct DataCenter: Decodable, Sendable {
      let location: Location
    }

    struct PublicNetwork: Decodable, Sendable {
      let ipv4: Address?
      let ipv6: Address?

      /// The IPv4 address, and the first address of the IPv6 network, which is that of the server by default.
      var addresses: [String?] { [ipv4?.ip, ipv6?.ip.replacing("::/64", with: "::1")] }
    }

    struct Address: Decodable, Sendable {
      let ip: String
      let network: Int?
    }

    let name: String
    let status: String
    let labels: [String: String]?
    let location: Location?
    /// The object that contained the location before July 2026.
    let datacenter: DataCenter?
    let publicNetwork: PublicNetwork?
    let privateNetworks: [Address]?
  }
}
