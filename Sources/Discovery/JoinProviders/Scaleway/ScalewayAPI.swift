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
    _ options: ResolvedOptions, endpoint: ServiceEndpoint, addressFamily: IPAddress.Family?,
    in context: DiscoveryContext
  ) throws(DiscoveryError) {
    self.endpoint = endpoint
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
  /// Also returns the error if those of a project may not be read.
  func addresses(
    of interfaces: [ScalewayServer.Interface], in region: String
  ) async throws(DiscoveryError) -> (addresses: [String: [IPAddress]], refusal: DiscoveryError?) {
    var refusal: DiscoveryError?
    var addresses = try await self.addresses(of: interfaces, in: region, project: project)
    // Without a project, IPAM does not refuse a key that lacks the permission, but leaves out the addresses.
    let missing = interfaces.filter { $0.project != project && $0.ids.allSatisfy { addresses[$0] == nil } }
    for project in Set(missing.compactMap(\.project)).sorted() {
      let members = missing.filter { $0.project == project }
      do {
        addresses.merge(try await self.addresses(of: members, in: region, project: project), uniquingKeysWith: +)
      } catch {
        guard error.code == .denied else { throw error }
        refusal = refusal ?? error
      }
    }
    return (addresses, refusal)
  }

  /// Requests the addresses of interfaces in one project; nil for all projects.
  private func addresses(
    of interfaces: [ScalewayServer.Interface], in region: String, project: String?
  ) async throws(DiscoveryError) -> [String: [IPAddress]] {
    var addresses: [String: [IPAddress]] = [:]
    // A request cannot contain both kinds of IDs. To keep its URL short, it asks for at most 100 interfaces.
    for parameter in ScalewayServer.Interface.Parameter.allCases {
      var remaining = interfaces.filter { $0.parameter == parameter && !$0.ids.isEmpty }[...]
      while !remaining.isEmpty {
        let chunk = Array(remaining.prefix(Self.pageSize))
        remaining = remaining.dropFirst(chunk.count)
        addresses.merge(try await self.addresses(ofChunk: chunk, in: region, project: project), uniquingKeysWith: +)
      }
    }
    return addresses
  }

  /// Requests the addresses of at most 100 interfaces.
  private func addresses(
    ofChunk interfaces: [ScalewayServer.Interface], in region: String, project: String?
  ) async throws(DiscoveryError) -> [String: [IPAddress]] {
    do {
      return try await requestAddresses(of: interfaces, in: region, project: project, network: nil)
    } catch {
      // The documentation does not say whether a request must name a private network. If the API refuses a request
      // without one, send a request for each network.
      let networks = Set(interfaces.compactMap(\.network))
      guard error.response?.status == 400, !networks.isEmpty else { throw error }
      var addresses: [String: [IPAddress]] = [:]
      for network in networks.sorted() {
        let members = interfaces.filter { $0.network == network }
        addresses.merge(
          try await requestAddresses(of: members, in: region, project: project, network: network), uniquingKeysWith: +)
      }
      return addresses
    }
  }

  private func requestAddresses(
    of interfaces: [ScalewayServer.Interface], in region: String, project: String?, network: String?
  ) async throws(DiscoveryError) -> [String: [IPAddress]] {
    var query: [(String, String?)] = [
      ("resource_type", "instance_private_nic"), ("attached", "true"),
      ("is_ipv6", addressFamily.map { "\($0 == .v6)" }), ("project_id", project), ("private_network_id", network),
    ]
    for interface in interfaces { query += interface.ids.map { (interface.parameter.rawValue, $0) } }
    func pageURL(_ number: Int) -> String {
      endpoint.url(
        "ipam/v1/regions/\(region)/ips", query: query + [("page_size", "\(Self.pageSize)"), ("page", "\(number)")])
    }
    var addresses: [String: [IPAddress]] = [:]
    var counter = RowCounter(pageSize: Self.pageSize)
    try await client.pages(
      of: AddressPage.self, from: pageURL(1), authorizedBy: authorization,
      classify: { Self.classify($0, permission: "IPAMReadOnly", project: project) }
    ) { page throws(DiscoveryError) in
      let rows = page.content.ips
      for row in rows.elements {
        for id in row.ids { addresses[id, default: []] += row.addresses }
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

    struct Address: JSONObject {
      /// The IDs of the address and of its network interface.
      let ids: [String]
      /// The address; empty if it is invalid.
      let addresses: [IPAddress]

      init(_ fields: JSONFields) throws {
        ids = try [fields.string("id"), fields.object("resource")?.string("id")].compactMap { $0 }
        addresses = IPAddress.all(in: [try fields.requiredString("address")])
      }
    }

    let ips: LossyArray<Address>
    let total: Int?
  }

  // MARK: - Errors

  /// Returns whether the response to the first page of a zone means that the zone does not exist. The API's gateway
  /// sends the status 400 with "Unknown zone in path", or 501 with "unknown service" for a zone without Instances.
  static func isUnknownZone(_ response: ErrorResponse) -> Bool {
    let message = response.excerpt?.lowercased() ?? ""
    return switch response.status {
    case 400: message.contains("zone")
    case 501: message.contains("unknown service")
    default: response.status == 404
    }
  }

  /// Classifies the error response to a request that needs `permission`; returns nil if its body is not a JSON object.
  static func classify(_ response: ErrorResponse, permission: String, project: String? = nil) -> ErrorClassification? {
    let body = response.document
    guard case .object = body else { return nil }
    let message = UntrustedText.excerpt(code: body.string("type"), message: body.string("message"))
    var classification = ErrorClassification(statusOf: response, serviceMessage: message.isEmpty ? nil : message)
    switch (response.status, body.string("type")) {
    case (_, "permissions_denied"):
      classification.code = .denied
      let id = project.map { " \(UntrustedText.excerpt($0, limit: 40))" } ?? ""
      classification.remedy = "give the API key a policy with \(permission) for the project\(id)"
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
