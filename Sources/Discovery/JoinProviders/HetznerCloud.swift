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
    "network", "The ID of the private network that the address must belong to. Default: any.", placeholder: "ID",
    expecting: "a numeric ID"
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
        guard server.location == location ?? server.location else { return .skipped(otherLocation) }
        guard server.status == "running" else { return .skipped(SkipReason.notRunning) }
        let privateAddresses = server.privateNetworks.filter { $0.id == options[network] ?? $0.id }.map(\.address)
        let result = filter.result(
          name: server.name, privateAddresses: IPAddress.all(in: privateAddresses),
          publicAddresses: server.publicAddresses)
        if case .skipped = result, privateAddresses.isEmpty, !server.privateNetworks.isEmpty {
          return .skipped(SkipReason.otherNetwork)
        }
        return result
      }
      try await report(seedPage)
      return page.content.next.map(pageURL)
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

  private struct Page: JSONObject {
    let servers: LossyArray<Server>
    let next: Int?

    init(_ fields: JSONFields) throws {
      servers = try fields.required("servers")
      next = try fields.object("meta")?.object("pagination")?.int("next_page")
    }
  }

  private struct Server: JSONObject {
    let name: String
    let status: String
    let labels: [String: String]?
    let location: String?
    let publicAddresses: [IPAddress]
    let privateNetworks: [(id: Int?, address: String)]

    init(_ fields: JSONFields) throws {
      name = try fields.requiredString("name")
      status = try fields.requiredString("status")
      labels = try fields.dictionary("labels")
      // Before July 2026, `datacenter` contained the location.
      location = try (fields.object("location") ?? fields.object("datacenter")?.requiredObject("location"))?
        .requiredString("name")
      privateNetworks = try fields.objects("private_net").map { (try $0.int("network"), try $0.requiredString("ip")) }
      let network = try fields.object("public_net")
      // By default, a server has the first address of its IPv6 network.
      let ipv6 = try network?.object("ipv6")?.requiredString("ip").replacing("::/64", with: "::1")
      publicAddresses = IPAddress.all(in: [try network?.object("ipv4")?.requiredString("ip"), ipv6])
    }
  }
}
