import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A client for two Scaleway APIs: one returns the Instances, and the other, IP address management (IPAM), returns
/// their private addresses.
///
/// IPAM: https://www.scaleway.com/en/developers/api/ipam/
struct ScalewayAPI {
  private static let pageSize = 100

  private let endpoint: ServiceEndpoint
  private let authorization: Authorization
  private let project: String?
  private let addressFamily: IPAddress.Family?
  private let client: CloudClient

  /// Creates a client. `addressFamily` is the family of the private addresses to request; nil for both.
  init(
    _ options: ResolvedOptions, addressFamily: IPAddress.Family?, in context: DiscoveryContext
  ) throws(DiscoveryError) {
    endpoint = try options.require(Scaleway.url)
    authorization = .token(try options.require(Scaleway.token), in: "X-Auth-Token")
    project = options[Scaleway.project]
    self.addressFamily = addressFamily
    client = CloudClient(context, provider: Scaleway.declaration.name)
  }

  /// Requests the Instances of a zone, and calls `read` with each page.
  func servers(
    in zone: String, query: [(String, String?)],
    read: (LossyArray<ScalewayServer>) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    func pageURL(_ number: Int) -> String {
      endpoint.url(
        "instance/v1/zones/\(zone)/servers",
        query: query + [("per_page", "\(Self.pageSize)"), ("page", "\(number)")])
    }
    var counter = RowCounter(pageSize: Self.pageSize)
    try await client.pages(
      of: ScalewayServer.Page.self, from: pageURL(1), authorizedBy: authorization,
      classify: { Self.classify($0, permission: "InstancesReadOnly") }
    ) { page throws(DiscoveryError) in
      let servers = page.content.servers
      try await read(servers)
      let total = page.content.total ?? page.header("X-Total-Count").flatMap { Int($0) }
      return counter.hasMore(afterAdding: servers.countIncludingInvalid, of: total) ? pageURL(page.number + 1) : nil
    }
  }

  // MARK: - Private addresses

  /// Returns the private addresses of network interfaces. The keys are the IDs of the interfaces and of the addresses.
  func addresses(
    of interfaces: [ScalewayServer.Interface], in region: String
  ) async throws(DiscoveryError) -> [String: [IPAddress]] {
    var addresses: [String: [IPAddress]] = [:]
    // An interface is looked up by its own ID, or by those of its addresses. A request cannot contain both kinds of
    // IDs. To keep its URL short, it asks for the addresses of at most 100 interfaces.
    for parameter in ["resource_ids", "ip_ids"] {
      var remaining = interfaces.filter { $0.addressQuery.first?.0 == parameter }[...]
      while !remaining.isEmpty {
        let chunk = Array(remaining.prefix(Self.pageSize))
        remaining = remaining.dropFirst(chunk.count)
        addresses.merge(try await self.addresses(ofChunk: chunk, in: region), uniquingKeysWith: +)
      }
    }
    return addresses
  }

  /// Requests the addresses of at most 100 interfaces.
  private func addresses(
    ofChunk interfaces: [ScalewayServer.Interface], in region: String
  ) async throws(DiscoveryError) -> [String: [IPAddress]] {
    do {
      return try await requestAddresses(of: interfaces, in: region, network: nil)
    } catch {
      // The documentation does not say whether a request must name a private network. If the API refuses a request
      // without one, send a request for each network.
      let networks = Set(interfaces.compactMap(\.network))
      guard error.response?.status == 400, !networks.isEmpty else { throw error }
      var addresses: [String: [IPAddress]] = [:]
      for network in networks.sorted() {
        let members = interfaces.filter { $0.network == network }
        addresses.merge(
          try await requestAddresses(of: members, in: region, network: network), uniquingKeysWith: +)
      }
      return addresses
    }
  }

  private func requestAddresses(
    of interfaces: [ScalewayServer.Interface], in region: String, network: String?
  ) async throws(DiscoveryError) -> [String: [IPAddress]] {
    let query: [(String, String?)] =
      [
        ("resource_type", "instance_private_nic"), ("attached", "true"),
        ("is_ipv6", addressFamily.map { "\($0 == .v6)" }), ("project_id", project), ("private_network_id", network),
      ] + interfaces.flatMap(\.addressQuery)
    func pageURL(_ number: Int) -> String {
      endpoint.url(
        "ipam/v1/regions/\(region)/ips", query: query + [("page_size", "\(Self.pageSize)"), ("page", "\(number)")])
    }
    var addresses: [String: [IPAddress]] = [:]
    var counter = RowCounter(pageSize: Self.pageSize)
    try await client.pages(
      of: AddressPage.self, from: pageURL(1), authorizedBy: authorization,
      classify: { Self.classify($0, permission: "IPAMReadOnly") }
    ) { page throws(DiscoveryError) in
      let rows = page.content.ips
      for row in rows.elements {
        for id in [row.id, row.resource?.id].compactMap(\.self) {
          addresses[id, default: []] += IPAddress.all(in: [row.address])
        }
      }
      return counter.hasMore(afterAdding: rows.countIncludingInvalid, of: page.content.total)
        ? pageURL(page.number + 1) : nil
    }
    return addresses
  }

  private struct AddressPage: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey {
      case ips
      case total = "total_count"
    }

    struct Address: Decodable, Sendable {
      struct Resource: Decodable, Sendable {
        let id: String
      }

      let id: String?
      /// The address with its prefix length: `172.16.4.2/22`.
      let address: String
      /// The network interface.
      let resource: Resource?
    }

    let ips: LossyArray<Address>
    let total: Int?
  }

  // MARK: - Errors

  /// Classifies the error response to a request that needs `permission`; returns nil if its body is not a JSON object.
  static func classify(_ response: ErrorResponse, permission: String) -> ErrorClassification? {
    struct Body: Decodable {
      let message: String?
      let type: String?
    }
    guard let body = response.json(Body.self) else { return nil }
    let message = UntrustedText.excerpt(code: body.type, message: body.message)
    var classification = ErrorClassification(statusOf: response, serviceMessage: message.isEmpty ? nil : message)
    switch (response.status, body.type) {
    case (_, "permissions_denied"):
      classification.code = .denied
      classification.remedy = "give the API key a policy with \(permission) for the project"
    case (401, _), (403, _), (_, "invalid_auth"), (_, "denied_authentication"):
      classification.code = .denied
      classification.remedy =
        "check that token= is the secret key of a valid API key, and that the key's policy contains \(permission)"
    case (400, _):
      classification.code = .configuration
      classification.remedy = "check organization=, project= and tag_name="
    default: break
    }
    return classification
  }
}
