import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A client for Nova, OpenStack's compute service.
///
/// API: https://docs.openstack.org/api-ref/compute/#list-servers-detailed
struct Nova: Sendable {
  /// The maximum number of servers in a response. A cloud may have a lower limit.
  private static let pageSize = 500
  private static let invalidURL: DiscoveryError = OpenStack.error(
    .badResponse, "the catalog contains an invalid URL for the compute service", remedy: "")

  private let settings: OpenStackSettings
  private let keystone: Keystone
  private let client: CloudClient
  private let alternatives: Alternatives

  init(_ settings: OpenStackSettings, alternatives: Alternatives, in context: DiscoveryContext)
    async throws(DiscoveryError)
  {
    self.settings = settings
    self.alternatives = alternatives
    keystone = try await Keystone(settings, in: context)
    client = CloudClient(context, provider: OpenStack.declaration.name)
  }

  /// Returns a page of servers, and the endpoint that sent it. `marker` comes from the previous page; nil requests
  /// the first one.
  func servers(after marker: String?) async throws(DiscoveryError) -> (page: Page, endpoint: ComputeEndpoint) {
    try await keystone.cachedToken.renewingIfRefused { () throws(DiscoveryError) in
      let token = try await keystone.token()
      let endpoint = try endpoint(in: token.computeEndpoints)
      let query = [("status", "ACTIVE"), ("limit", "\(Self.pageSize)"), ("marker", marker)]
      guard let base = ServiceEndpoint(endpoint.url, allowsHTTP: true) else { throw Self.invalidURL }
      let page: Page = try await base.trying(apiPath: "v2.1") { base throws(DiscoveryError) in
        try await client.json(
          Page.self,
          from: CloudRequest(url: base.url("servers/detail", query: query), headers: [("Accept", "application/json")]),
          authorizedBy: .token(token.secret, in: "X-Auth-Token")
        ) { ErrorClassification(nova: $0, settings) }
      }
      return (page, endpoint)
    }
  }

  /// Returns the endpoint in the settings, or else the one in the catalog that fits the settings.
  private func endpoint(in catalog: [ComputeEndpoint]) throws(DiscoveryError) -> ComputeEndpoint {
    if let url = settings.computeEndpoint {
      return ComputeEndpoint(interface: settings.interface, regionID: settings.region, url: url)
    }
    guard !catalog.isEmpty else {
      throw OpenStack.error(
        .configuration, "Keystone's catalog contains no compute service",
        remedy: "add compute_endpoint=" + (settings.project == nil ? ", or name the project with project_id=" : ""))
    }
    let endpoints = catalog.filter { $0.interface == settings.interface }
    guard var endpoint = endpoints.first else {
      let others = ["public", "internal", "admin"].filter(catalog.map(\.interface).contains)
      throw OpenStack.error(
        .configuration, "the compute service has no \(settings.interface) endpoint",
        remedy: others.isEmpty ? "add compute_endpoint=" : "set interface= to \(others.joined(separator: " or "))")
    }
    // Without a region in the settings, use RegionOne, which is the default name of a cloud's first region. If the
    // catalog does not contain it, use the first endpoint.
    let region = settings.region ?? "RegionOne"
    if let match = endpoints.first(where: { $0.regionID == region || $0.regionName == region }) {
      endpoint = match
    } else if settings.region != nil {
      throw unknownRegion(region, known: endpoints.compactMap(\.region))
    }
    recordAlternatives(choosing: endpoint, in: catalog)
    guard let url = URLParts(endpoint.url), url.query == nil else { throw Self.invalidURL }
    let identity = URLParts(settings.authURL)
    if url.isReadableOnNetwork, identity?.scheme != "http" || identity?.host != url.host {
      let base = UntrustedText.excerpt(url.base)
      throw OpenStack.error(
        .configuration, "cannot send the token to \(base): the catalog's compute service has no TLS",
        remedy: "add compute_endpoint=\(base) to send it without encryption")
    }
    endpoint.url = url.base
    return endpoint
  }

  /// Records the endpoints of the catalog that the defaults pass over.
  private func recordAlternatives(choosing endpoint: ComputeEndpoint, in catalog: [ComputeEndpoint]) {
    for other in catalog where other.url != endpoint.url {
      guard let origin = URLParts(other.url)?.origin else { continue }
      if other.region == endpoint.region, settings.hasDefaultInterface {
        alternatives.add("interface=\(other.interface)", gives: origin, for: .failure)
      } else if let name = other.region, other.interface == endpoint.interface, settings.region == nil {
        alternatives.add("region=\(name)", gives: origin, for: .failure)
        alternatives.add("region=\(name)", gives: origin, for: .noOtherNode)
      }
    }
  }

  private func unknownRegion(_ region: String, known regions: [String]) -> DiscoveryError {
    let names = Set(regions).sorted().prefix(10).map { UntrustedText.excerpt($0, limit: 40) }.joined(separator: ", ")
    let suggestion = nearestSpelling(of: region, among: regions).map { "did you mean '\(UntrustedText.excerpt($0))'? " }
    return OpenStack.error(
      .configuration, "the catalog has no compute service in region '\(UntrustedText.excerpt(region, limit: 40))'",
      remedy: names.isEmpty
        ? "remove region=, OS_REGION_NAME and the region in clouds.yaml"
        : "\(suggestion ?? "")set region= or OS_REGION_NAME to one of: \(names)")
  }
}

// MARK: - Responses

extension Nova {
  /// A page of the list of servers.
  struct Page: JSONObject {
    let servers: LossyArray<Server>
    private let link: String?

    init(_ fields: JSONFields) throws {
      servers = try fields.required("servers")
      link = try fields.objects("servers_links").first { try $0.string("rel") == "next" }?.string("href")
    }

    /// The marker to request the next page with; nil on the last page.
    ///
    /// Only the marker in the link is used. The link itself may be relative, or lead to an internal host that must not
    /// receive the token.
    var nextMarker: String? {
      get throws(DiscoveryError) {
        guard let link else { return nil }
        let parameters = link.drop { $0 != "?" }.dropFirst().split(separator: "&")
        let marker = parameters.first { $0.hasPrefix("marker=") }?.dropFirst("marker=".count)
        guard let marker = marker.flatMap({ PercentEncoding.decode($0) }), !marker.isEmpty else {
          throw OpenStack.error(
            .badResponse, "the link to the next page of servers contains no marker",
            remedy: "check the endpoint and any proxy in between")
        }
        return marker
      }
    }
  }

  /// A server in a response of Nova.
  struct Server: Decodable, Sendable {
    struct Address: Decodable, Sendable {
      let text: String?
      /// `fixed` for an address in the network, `floating` for a public address that is mapped to a fixed one. Old
      /// clouds omit the type.
      let type: String?

      private enum CodingKeys: String, CodingKey {
        case text = "addr"
        case type = "OS-EXT-IPS:type"
      }
    }

    let name: String?
    let id: String?
    let status: String?
    let metadata: [String: String]?
    /// The addresses by network name.
    let addresses: [String: [Address]?]?

    /// Returns the seed for the server, or why it is skipped. Without a `network`, all networks are searched in the
    /// order of their names.
    func result(for filter: MachineFilter, network: String?) -> RowResult {
      let networks = (addresses ?? [:]).filter { network == nil || $0.key == network }.sorted { $0.key < $1.key }
      if network != nil, networks.isEmpty { return .skipped(SkipReason.otherNetwork) }
      let items = networks.flatMap { $0.value ?? [] }
      let fixed = IPAddress.all(in: items.filter { $0.type != "floating" }.map(\.text))
      let floating = IPAddress.all(in: items.filter { $0.type == "floating" }.map(\.text))
      // In some networks, all fixed addresses are public. Other servers can reach them as well as private ones.
      return filter.result(
        name: name ?? id, privateAddresses: fixed.movingToFront(where: \.isPrivate),
        publicAddresses: floating + fixed.filter(\.isPublic))
    }
  }
}
