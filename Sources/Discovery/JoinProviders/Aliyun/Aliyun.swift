import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds running ECS instances of Alibaba Cloud by region and tag.
///
/// API: https://www.alibabacloud.com/help/en/ecs/developer-reference/api-ecs-2014-05-26-describeinstances
enum Aliyun: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "aliyun", title: "Alibaba Cloud", summary: "Finds running ECS instances by region and tag.",
    options: [
      region.spec, tagKey.spec, tagValue.spec, accessKeyID.spec, accessKeySecret.spec, securityToken.spec, role.spec,
      addressType.spec, endpoint.spec,
    ] + MachineFilter.options + tls.specs,
    rules: [
      .requiredUnless("tag_key", anyOf: ["tag."]), .together(["tag_key", "tag_value"]),
      .distinct(valueOf: "tag_key", fromKeysWithPrefix: "tag."), .together(["access_key_id", "access_key_secret"]),
      .option("security_token", needs: "access_key_id"), TLSSettings.rule,
    ],
    example: "provider=aliyun region=cn-hangzhou tag_key=dkron tag_value=server access_key_id=LTAI0123456789 "
      + "access_key_secret=@env:ALIYUN_SECRET",
    rowNoun: "instance"
  ).whenEmpty { _ in .machines("check the spelling and case of the tag, and the region") }

  static let region = ProviderOption.region("The region, for example cn-hangzhou.", example: "cn-hangzhou")
    .required.environment("ALIBABA_CLOUD_REGION_ID").narrowing
  static let tagKey = ProviderOption.text("tag_key", "The key of a tag that the instances must have.")
  static let tagValue = ProviderOption.text("tag_value", "The value of that tag.")
  // The options of the access key have no `.environment(…)`, because an ID from the entry must not be combined with a
  // secret from the environment. `AliyunCredentials` reads the variables. `limit: 29` catches an access key secret (30
  // characters) that was entered as the ID.
  static let accessKeyID = ProviderOption.credentialID(
    "access_key_id", "The access key ID. Default: ALIBABA_CLOUD_ACCESS_KEY_ID, or the role of the instance.", limit: 29,
    prefixes: ["STS.", "LTAI"])
  static let accessKeySecret = ProviderOption.secret("access_key_secret", "The access key secret.")
  static let securityToken = ProviderOption.secret("security_token", "The security token of a temporary access key.")
  // Despite its name, ALIBABA_CLOUD_ECS_METADATA contains the name of the role.
  static let role = ProviderOption.text(
    "ram_role", "The name of this instance's RAM role. Default: the name that the metadata service returns."
  ).environment("ALIBABA_CLOUD_ECS_METADATA")
  static let addressType = ProviderOption<AddressType>.addressType
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(
    "endpoint", "The base URL of the ECS API. Default: the public one of the region, or else its private one."
  ).environment("ECS_ENDPOINT")
  static let tls: TLSSettings = .init()

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    var context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let filter = try MachineFilter(options, addressType: addressType, tagKey: tagKey, tagValue: tagValue)
    context.rowFilter = filter
    var client = try await AliyunClient(options, in: context)
    var instanceCount = 0

    try await PaginationGuard.forEachPage(provider: declaration.name) { token throws(DiscoveryError) in
      let page = try await client.instances(withTags: filter.tags, after: token)
      var seedPage = SeedPage(page.instances, origin: client.origin) { instance in
        guard filter.accepts(tags: instance.tagValues) else { return .skipped(SkipReason.withoutTag) }
        guard instance.status == "Running" else { return .skipped(SkipReason.notRunning) }
        return filter.result(
          name: instance.name, hostName: instance.hostName, privateAddresses: instance.privateAddresses,
          publicAddresses: instance.publicAddresses)
      }
      if let warning = client.clockSkew.takeWarning() { seedPage.warnings.append(warning) }
      instanceCount += seedPage.rowCount
      try await report(seedPage)
      return page.nextToken
    }
    if instanceCount == 1000 {
      let warning: String = "the service lists at most 1000 instances with a tag; use a tag that fewer instances have"
      try await report(.partial(because: warning, warns: true))
    }
  }
}
