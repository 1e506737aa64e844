import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds running CVM instances, the virtual machines of Tencent Cloud, by region and tag.
///
/// API: https://www.tencentcloud.com/document/api/213/33258
enum TencentCloud: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "tencentcloud", title: "Tencent Cloud", summary: "Finds running CVM instances by region and tag.",
    options: [
      region.spec, tagKey.spec, tagValue.spec, accessKeyID.spec, accessKeySecret.spec, addressType.spec, endpoint.spec,
    ] + MachineFilter.options + tls.specs,
    rules: [
      .requiredUnless("tag_key", anyOf: ["tag."]), .together(["tag_key", "tag_value"]),
      .distinct(valueOf: "tag_key", fromKeysWithPrefix: "tag."), .together(["access_key_id", "access_key_secret"]),
      TLSSettings.rule,
    ],
    example: "provider=tencentcloud region=ap-guangzhou tag_key=dkron tag_value=server",
    rowNoun: "instance"
  ).whenEmpty { _ in .machines("check the spelling and case of the tag, and the region") }

  static let region = ProviderOption.region("The region, for example ap-guangzhou.", example: "ap-guangzhou")
    .required.environment("TENCENTCLOUD_REGION").narrowing
  static let tagKey = ProviderOption.text("tag_key", "The key of a tag that the instances must have.")
  static let tagValue = ProviderOption.text("tag_value", "The value of that tag. It may be empty: \"\".").allowingEmpty
  // The options of the access key have no `.environment(…)`, because an ID from the entry must not be combined with a
  // secret from the environment. `TencentClient` reads the variables.
  static let accessKeyID = ProviderOption.credentialID(
    "access_key_id", "The SecretId of an API key. Default: TENCENTCLOUD_SECRET_ID.", limit: 128)
  static let accessKeySecret = ProviderOption.secret("access_key_secret", "The SecretKey of the API key.")
  static let addressType = ProviderOption<AddressType>.addressType
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(default: "https://cvm.tencentcloudapi.com/")
  static let tls: TLSSettings = .init()

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let filter = try MachineFilter(options, addressType: addressType, tagKey: tagKey, tagValue: tagValue)
    let client = try TencentClient(options, in: context)
    var counter = RowCounter(pageSize: TencentClient.pageSize)

    try await PaginationGuard.forEachPage(provider: declaration.name) { _ throws(DiscoveryError) in
      let page = try await client.instances(withTags: filter.tags, offset: counter.count)
      var seedPage = SeedPage(page.instances ?? LossyArray([]), origin: client.origin) { instance in
        guard filter.accepts(tags: instance.tagValues) else { return .skipped(SkipReason.withoutTag) }
        guard instance.state == "RUNNING" else { return .skipped(SkipReason.notRunning) }
        return filter.result(
          name: instance.name, privateAddresses: instance.privateAddresses, publicAddresses: instance.publicAddresses)
      }
      if let warning = client.clockSkew.takeWarning() { seedPage.warnings.append(warning) }
      try await report(seedPage)
      return counter.hasMore(afterAdding: seedPage.rowCount, of: page.total) ? "\(counter.count)" : nil
    }
  }
}

/// A page of the response to DescribeInstances.
struct TencentPage: JSONObject {
  struct Instance: JSONObject {
    let name: String?
    let state: String?
    /// The values of the tags by key.
    let tagValues: [String: String]
    let privateAddresses: [IPAddress]
    let publicAddresses: [IPAddress]

    init(_ fields: JSONFields) throws {
      name = try fields.string("InstanceName")
      state = try fields.string("InstanceState")
      let tags = try fields.objects("Tags").map { (try $0.requiredString("Key"), try $0.string("Value") ?? "") }
      tagValues = Dictionary(tags) { first, _ in first }
      func addresses(_ keys: String...) throws -> [IPAddress] {
        try keys.flatMap { IPAddress.all(in: try fields.strings($0)) }
      }
      let ipv6 = try addresses("IPv6Addresses")
      privateAddresses = try addresses("PrivateIpAddresses") + ipv6.filter(\.isPrivate)
      publicAddresses = try addresses("PublicIpAddresses", "PublicIPv6Addresses") + ipv6.filter(\.isPublic)
    }
  }

  let instances: LossyArray<Instance>?
  /// The number of instances on all pages.
  let total: Int?

  init(_ fields: JSONFields) throws {
    let response = try fields.requiredObject("Response")
    instances = try response.value("InstanceSet")
    total = try response.int("TotalCount")
  }
}
