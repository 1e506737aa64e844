import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds instances, the virtual machines of Vultr, by region and tag.
///
/// API: https://www.vultr.com/api/#operation/list-instances
enum Vultr: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "vultr", title: "Vultr", summary: "Finds running instances by region and tag.",
    options: [region.spec, tagName.spec, apiKey.spec, addressType.spec, endpoint.spec] + MachineFilter.options
      + tls.specs,
    rules: [TLSSettings.rule],
    example: "provider=vultr region=ams tag_name=dkron api_key=@env:VULTR_API_KEY",
    rowNoun: "instance"
  ).whenEmpty {
    .machines(
      withPlainTags: $0, "check the spelling and case of the tag, and the region; an instance's label is no tag"
    ).ifSkipped(SkipReason.otherRegion, outside: region.spec)
  }

  static let region = ProviderOption.text("region", "The ID of the region, for example ams. Default: all.")
  static let tagName = ProviderOption.text("tag_name", "The tag of the instances. Default: any.")
  static let apiKey = ProviderOption.secret("api_key", "An API key whose access control allows this machine.")
    .required.environment("VULTR_API_KEY")
  static let addressType = ProviderOption<AddressType>.addressType
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(default: "https://api.vultr.com/v2/")
    .environment("VULTR_API_ENDPOINT")
  static let tls: TLSSettings = .init()

  private static let credentialsRemedy =
    "check that api_key is valid, and allow the address of this machine in the access control of the key"

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let search = try Search(options, client: CloudClient(context, provider: declaration.name))
    try await options.require(endpoint).trying(apiPath: "v2") { endpoint throws(DiscoveryError) in
      try await search.run(at: endpoint, report: report)
    }
  }
}

// MARK: - Requests

extension Vultr {
  private struct Search: Sendable {
    private let region: String?
    private let tag: String?
    private let filter: MachineFilter
    private let origin: String
    private let authorization: Authorization
    private let client: CloudClient

    init(_ options: ResolvedOptions, client: CloudClient) throws(DiscoveryError) {
      region = options[Vultr.region]?.lowercased()
      tag = options[tagName]
      filter = try MachineFilter(options, addressType: addressType)
      origin = "key from \(options.origin(of: apiKey))"
      authorization = .bearer(try options.require(apiKey))
      self.client = client
    }

    func run(
      at endpoint: ServiceEndpoint, report: (SeedPage) async throws(DiscoveryError) -> Void
    ) async throws(DiscoveryError) {
      // The API has a filter for tags, too, but it refers to a deprecated property with a single tag.
      func pageURL(cursor: String?) -> String {
        endpoint.url("instances", query: [("region", region), ("per_page", "500"), ("cursor", cursor)])
      }
      var failure: DiscoveryError?
      try await client.pages(of: Page.self, from: pageURL(cursor: nil), authorizedBy: authorization, classify: classify)
      {
        page throws(DiscoveryError) in
        let incomplete: [String] = page.content.instances.elements.filter(needsVPCs).compactMap(\.id)
        let (lists, failures) = try await incomplete.concurrentMap { id throws(DiscoveryError) in
          (id, try await vpcAddresses(of: id, at: endpoint))
        }
        // An instance may have been deleted since it was listed.
        failure = failure ?? failures.first { $0.response?.status != 404 }
        let addresses: [String: [String?]] = Dictionary(lists) { first, _ in first }
        try await report(
          SeedPage(page.content.instances, origin: origin) { result(for: $0, inVPCs: addresses[$0.id ?? ""] ?? []) })
        let cursor = page.content.cursor
        return cursor.isEmpty ? nil : pageURL(cursor: cursor)
      }
      if let failure { throw failure }
    }

    /// Returns whether only an address in a VPC can still make the instance a seed. The list of instances has none if
    /// an instance is in several VPCs.
    private func needsVPCs(_ instance: Instance) -> Bool {
      guard [.privateV4, nil].contains(filter.addressType), skipReason(for: instance) == nil,
        case .skipped = result(for: instance, inVPCs: [])
      else { return false }
      return true
    }

    private func vpcAddresses(of id: String, at endpoint: ServiceEndpoint) async throws(DiscoveryError) -> [String?] {
      // An instance can be in far fewer VPCs than a page has.
      let url: String = endpoint.url("instances/\(PercentEncoding.encode(id))/vpcs", query: [("per_page", "500")])
      let request = CloudRequest(url: url, headers: [("Accept", "application/json")])
      return try await client.json(VPCList.self, from: request, authorizedBy: authorization, classify: classify)
        .addresses
    }

    private func skipReason(for instance: Instance) -> String? {
      guard tag.map(instance.tags.contains) ?? true, filter.accepts(tags: instance.tags) else {
        return SkipReason.withoutTag
      }
      guard instance.region == region ?? instance.region else { return SkipReason.otherRegion }
      return instance.status == "active" && instance.powerStatus == "running" ? nil : SkipReason.notRunning
    }

    private func result(for instance: Instance, inVPCs vpcAddresses: [String?]) -> RowResult {
      if let reason = skipReason(for: instance) { return .skipped(reason) }
      let main: [IPAddress] = IPAddress.all(in: [instance.mainIP, instance.mainIPv6])
      // An instance with only IPv6 reaches its gateway from 100.64.0.0/10, which is no network of the customer.
      let privateMain: [IPAddress] = main.filter { $0.isPrivate && $0.bytes[0] != 100 }
      return filter.result(
        name: instance.label, hostName: instance.hostname,
        privateAddresses: IPAddress.all(in: [instance.internalIP] + vpcAddresses) + privateMain,
        publicAddresses: main.filter(\.isPublic))
    }

    private func classify(_ response: ErrorResponse) -> ErrorClassification {
      ErrorClassification(statusOf: response, credentialsRemedy: credentialsRemedy)
    }
  }
}

// MARK: - Responses

extension Vultr {
  private struct VPCList: JSONObject {
    let addresses: [String?]

    init(_ fields: JSONFields) throws { addresses = try fields.objects("vpcs").map { try $0.string("ip_address") } }
  }

  private struct Page: JSONObject {
    let instances: LossyArray<Instance>
    /// The cursor of the next page; empty on the last page.
    let cursor: String

    init(_ fields: JSONFields) throws {
      instances = try fields.required("instances")
      cursor = try fields.requiredObject("meta").requiredObject("links").requiredString("next")
    }
  }

  private struct Instance: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey {
      case id, label, hostname, region, tags, status
      case powerStatus = "power_status"
      case internalIP = "internal_ip"
      case mainIP = "main_ip"
      case mainIPv6 = "v6_main_ip"
    }

    let id: String?
    let label: String
    let hostname: String?
    let region: String
    let tags: [String]
    let status: String
    let powerStatus: String
    /// The address in a VPC. Addresses that an instance does not have are empty or 0.0.0.0.
    let internalIP: String?
    let mainIP: String?
    let mainIPv6: String?
  }
}
