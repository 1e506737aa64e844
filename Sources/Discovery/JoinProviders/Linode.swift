import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds Linodes, the virtual machines of Linode (now Akamai Cloud), by region and tag.
///
/// API: https://techdocs.akamai.com/linode-api/reference/get-linode-instances
enum Linode: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "linode", title: "Linode (Akamai Cloud)", summary: "Finds running Linodes by region and tag.",
    options: [region.spec, tagName.spec, apiToken.spec, addressType.spec, vpc.spec, endpoint.spec]
      + MachineFilter.options + tls.specs,
    rules: [TLSSettings.rule],
    example: "provider=linode region=us-east tag_name=dkron api_token=@env:LINODE_TOKEN",
    rowNoun: "Linode"
  ).whenEmpty { options in
    let vpcRemedy = options[vpc] == true ? "attach the members to a VPC" : "vpc=true reads addresses in VPCs too"
    return .machines(
      withPlainTags: options, "check the spelling and case of the tag, and the region; a Linode's label is no tag"
    )
    .ifSkipped(SkipReason.otherRegion, outside: region.spec)
    .ifSkipped(outsideVPCs, "attach the members to a VPC and reboot them, or choose another addr_type")
    .ifSkipped(AddressType.privateV4.skipReason, "\(vpcRemedy); addresses in VLANs are never read")
  }

  static let region = ProviderOption.text("region", "The ID of the region, for example us-east. Default: all.")
  static let tagName = ProviderOption.text("tag_name", "The tag of the Linodes. Default: any.")
  static let apiToken = ProviderOption.secret("api_token", "A token with the scope linodes:read_only.")
    .required.environment("LINODE_TOKEN")
  static let addressType: ProviderOption<AddressType> = {
    let common = ProviderOption<AddressType>.addressType
    return ProviderOption<AddressType>(common.spec) { $0 == vpcAddressType ? .privateV4 : common.parse($0) }
      .choosing(from: common.spec.choices + [vpcAddressType])
  }()
  static let vpc = ProviderOption.flag(
    "vpc", "Whether to prefer addresses in VPCs to other private ones. Then the token also needs ips:read_only.")
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(default: "https://api.linode.com/")
    .apiPath("v4").apiPath("v4beta").environment("LINODE_URL")
  static let tls: TLSSettings = .init(additionalRoots: "LINODE_CA")

  /// The `addr_type` for private IPv4 addresses in VPCs only.
  private static let vpcAddressType: String = "vpc_v4"
  private static let outsideVPCs: String = "without an address in a VPC"
  private static let credentialsRemedy =
    "check that api_token is valid and has the scope linodes:read_only, and ips:read_only for addresses in VPCs"

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let region: String? = options[region]?.lowercased()
    let tag = options[tagName]
    let filter = try MachineFilter(options, addressType: addressType)

    let usesOnlyVPCs: Bool = options[ProviderOption(addressType.spec) { $0 == vpcAddressType }] == true
    var vpcAddresses: [Int: [String]] = [:]
    if try options.require(vpc) || usesOnlyVPCs {
      try await readList(of: VPCAddress.self, at: "vpcs/ips", options, in: context) { rows in
        for row in rows.elements where row.active { vpcAddresses[row.linodeID, default: []].append(row.address) }
      }
    }
    let conditions = ["region": region, "tags": tag].compactMapValues(\.self)
    try await readList(of: Instance.self, at: "linode/instances", where: conditions, options, in: context) {
      linodes throws(DiscoveryError) in
      let page = SeedPage(linodes, origin: "token from \(options.origin(of: apiToken))") { linode in
        guard tag.map(linode.tags.contains) ?? true, filter.accepts(tags: linode.tags) else {
          return .skipped(SkipReason.withoutTag)
        }
        guard linode.region == region ?? linode.region else { return .skipped(SkipReason.otherRegion) }
        guard linode.status == "running" else { return .skipped(SkipReason.notRunning) }
        if usesOnlyVPCs, vpcAddresses[linode.id] == nil { return .skipped(outsideVPCs) }
        let addresses: [IPAddress] = usesOnlyVPCs ? [] : IPAddress.all(in: linode.ipv4 + [linode.ipv6])
        // A VPC can use any range of addresses.
        return filter.result(
          name: linode.label,
          privateAddresses: IPAddress.all(in: vpcAddresses[linode.id]) + addresses.filter(\.isPrivate),
          publicAddresses: addresses.filter(\.isPublic))
      }
      try await report(page)
    }
  }

  /// Reads all pages of a list. The API leaves out rows that do not have the property values in `conditions`.
  private static func readList<Row>(
    of type: Row.Type, at path: String, where conditions: [String: String] = [:], _ options: ResolvedOptions,
    in context: DiscoveryContext, read: (LossyArray<Row>) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let endpoint = try options.require(endpoint)
    let version = PercentEncoding.encode(context.environment["LINODE_API_VERSION"] ?? "v4")
    func pageURL(_ number: Int) -> String {
      endpoint.url("\(version)/\(path)", query: [("page_size", "500"), ("page", "\(number)")])
    }
    let filter = JSONValue.object(conditions.map { ($0.key, .string($0.value)) }).compactText
    try await CloudClient(context, provider: declaration.name).pages(
      of: Page<Row>.self, from: pageURL(1), headers: [("X-Filter", filter)],
      authorizedBy: .bearer(try options.require(apiToken)),
      classify: { ErrorClassification(statusOf: $0, credentialsRemedy: credentialsRemedy) }
    ) { page throws(DiscoveryError) in
      try await read(page.content.data)
      return page.number < page.content.pages ? pageURL(page.number + 1) : nil
    }
  }

  private struct Page<Row: Decodable & Sendable>: Decodable, Sendable {
    let data: LossyArray<Row>
    let pages: Int
  }

  private struct Instance: Decodable, Sendable {
    let id: Int
    let label: String
    let status: String
    let region: String
    let tags: [String]
    let ipv4: [String]
    let ipv6: String?
  }

  private struct VPCAddress: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey {
      case address, active
      case linodeID = "linode_id"
    }

    let address: String
    /// Whether the Linode was started with the network interface of this address.
    let active: Bool
    let linodeID: Int
  }
}
