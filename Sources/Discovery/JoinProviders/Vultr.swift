import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds instances, the virtual machines of Vultr, by region and tag.
///
/// API: https://www.vultr.com/api/#operation/list-instances
enum Vultr: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "vultr", title: "Vultr", summary: "Finds running instances by region and tag.",
    options: [region.spec, tagName.spec, apiKey.spec, addressType.spec, endpoint.spec] + MachineFilter.options,
    example: "provider=vultr region=ams tag_name=dkron api_key=@env:VULTR_API_KEY",
    rowNoun: "instance")

  static let region = ProviderOption.text("region", "The ID of the region, for example ams. Default: all.")
  static let tagName = ProviderOption.text("tag_name", "The tag of the instances. Default: any.")
  static let apiKey = ProviderOption.secret("api_key", "An API key whose access control allows this machine.")
    .required.environment("VULTR_API_KEY")
  static let addressType = ProviderOption<AddressType>.addressType
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(default: "https://api.vultr.com/v2/")
    .environment("VULTR_API_ENDPOINT")

  private static let credentialsRemedy =
    "check that api_key is valid, and allow the address of this machine in the access control of the key"

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let region = options[region]
    let tag = options[tagName]
    let filter = try MachineFilter(options, addressType: addressType)
    let endpoint = try options.require(endpoint)
    // The API has a filter for tags, too, but it refers to a deprecated property with a single tag.
    func pageURL(cursor: String?) -> String {
      endpoint.url("instances", query: [("region", region), ("per_page", "500"), ("cursor", cursor)])
    }

    try await CloudClient(context, provider: declaration.name).pages(
      of: Page.self, from: pageURL(cursor: nil), authorizedBy: .bearer(try options.require(apiKey)),
      classify: { ErrorClassification(statusOf: $0, credentialsRemedy: credentialsRemedy) }
    ) { page throws(DiscoveryError) in
      let seedPage = SeedPage(page.content.instances, origin: "key from \(options.origin(of: apiKey))") { instance in
        guard tag.map(instance.tags.contains) ?? true, filter.accepts(tags: instance.tags) else {
          return .skipped("without the tag")
        }
        guard instance.region == region ?? instance.region else { return .skipped("in another region") }
        guard instance.status == "active", instance.powerStatus == "running" else { return .skipped("not running") }
        let addresses = [instance.internalIP, instance.mainIP, instance.mainIPv6]
        return filter.result(
          name: instance.label, hostName: instance.hostname, addresses: IPAddress.all(in: addresses))
      }
      try await report(seedPage)
      let cursor = page.content.meta.links.next
      return cursor.isEmpty ? nil : pageURL(cursor: cursor)
    }
  }

  private struct Page: Decodable, Sendable {
    struct Meta: Decodable, Sendable {
      let links: Links
    }

    struct Links: Decodable, Sendable {
      /// The cursor of the next page; empty on the last page.
      let next: String
    }

    let instances: LossyArray<Instance>
    let meta: Meta
  }

  private struct Instance: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey {
      case label, hostname, region, tags, status
      case powerStatus = "power_status"
      case internalIP = "internal_ip"
      case mainIP = "main_ip"
      case mainIPv6 = "v6_main_ip"
    }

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
