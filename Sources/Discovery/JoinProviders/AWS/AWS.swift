import JoinDiscovery
import JoinPrimitives

/// Finds running EC2 instances or ECS tasks of Amazon Web Services by their tags.
enum AWS: DiscoveryProvider {
  enum Service: String, Sendable, CaseIterable {
    case ec2, ecs
  }

  static let declaration = ProviderDeclaration(
    name: "aws", title: "Amazon Web Services", summary: "Finds running EC2 instances or ECS tasks by their tags.",
    options: [tagKey.spec, tagValue.spec] + MachineFilter.options + [
      addressType.spec, autoScalingGroup.spec, filters.spec, service.spec, cluster.spec, family.spec, region.spec,
      regions.spec, accessKeyID.spec, secretAccessKey.spec, sessionToken.spec, profile.spec, role.spec,
      externalID.spec, dualStack.spec, endpoint.spec,
    ] + tls.specs,
    rules: [
      .requiredUnless("tag_key", anyOf: ["tag.", "asg", "filter."]), .together(["tag_key", "tag_value"]),
      .distinct(valueOf: "tag_key", fromKeysWithPrefix: "tag."), .incompatible("regions", with: ["region"]),
      .together(["access_key_id", "secret_access_key"]), .option("session_token", needs: "access_key_id"),
      .option("external_id", needs: "role_arn"), .onlyWith("ecs_cluster", "service", value: "ecs"),
      .onlyWith("ecs_family", "service", value: "ecs"), .onlyWith("asg", "service", value: "ec2"),
      .onlyWith("filter.", "service", value: "ec2"),
      .refused("filter.instance-state-name", because: "only running instances are joined"), TLSSettings.rule,
    ],
    example: "provider=aws tag_key=dkron tag_value=server region=eu-west-1"
  ).whenEmpty(emptyResult)

  static let tagKey = ProviderOption.text("tag_key", "The key of a tag that the instances or tasks must have.")
  static let tagValue = ProviderOption.text("tag_value", "The exact value of that tag. It may be empty: \"\".")
    .allowingEmpty
  static let addressType = ProviderOption<AddressType>.addressType
  static let autoScalingGroup = ProviderOption.text(
    "asg", "The name of the instances' Auto Scaling group; self means the group of this instance.")
  static let filters = ProviderOption<[String]>.list(
    "filter.", "Filters of DescribeInstances, for example filter.vpc-id=vpc-1,vpc-2. Use * and ? as wildcards.")
  static let service = ProviderOption<Service>.choice(
    "service", "Whether to find EC2 instances or ECS tasks.", default: .ec2)
  static let cluster = ProviderOption.text(
    "ecs_cluster", "The name or ARN of the cluster. Default: all clusters of the region.")
  static let family = ProviderOption.text("ecs_family", "The family of the task definitions. Default: any.")
  static let region = ProviderOption(
    "region", "The region to search. Default: the region of the profile, ECS task or EC2 instance.",
    expecting: "a region such as eu-west-1", parse: AWSRegion.init
  ).environment("AWS_REGION", "AWS_DEFAULT_REGION").narrowing
  static let regions = ProviderOption.list(
    "regions", "Several regions to search at the same time.",
    expecting: "a list of regions such as eu-west-1,eu-central-1"
  ) { AWSRegion($0) }
  // The options of the access key have no `.environment(…)`, because an ID from the entry must not be combined with a
  // secret from the environment. `AWSCredentialSources` reads the variables. `limit: 39` catches a secret access key
  // (40 characters) that was entered as the ID.
  static let accessKeyID = ProviderOption.credentialID(
    "access_key_id", "The access key ID. Default: AWS_ACCESS_KEY_ID, a web identity, the profile, or a role.",
    limit: 39, prefixes: ["AKIA", "ASIA"])
  static let secretAccessKey = ProviderOption.secret("secret_access_key", "The secret access key.")
  static let sessionToken = ProviderOption.secret("session_token", "The session token of a temporary access key.")
  // `AWSProfile` reads the environment variables of the profile, because only a profile in the entry takes precedence
  // over an access key in the environment.
  static let profile = ProviderOption.text(
    "profile",
    "The profile in the AWS config and credentials files. Default: AWS_PROFILE, AWS_DEFAULT_PROFILE, or default.")
  static let role = ProviderOption(
    "role_arn", "The role to assume before the search, for example to search another account.",
    expecting: "the ARN of a role, such as arn:aws:iam::123456789012:role/dkron", parse: AWSRole.init(arn:))
  static let externalID = ProviderOption.secret("external_id", "The external ID that the role requires.")
  static let dualStack = ProviderOption.flag(
    "use_dualstack", "Whether to use endpoints with IPv6 and IPv4 addresses. A machine without IPv4 needs them."
  ).environment("AWS_USE_DUALSTACK_ENDPOINT")
  // `AWSEndpoint` reads the environment variables, because AWS_IGNORE_CONFIGURED_ENDPOINT_URLS disables them, but not
  // this option.
  static let endpoint = ProviderOption(
    "endpoint",
    "The URL of EC2 or ECS. Default: AWS_ENDPOINT_URL_EC2 or AWS_ENDPOINT_URL_ECS, AWS_ENDPOINT_URL, "
      + "the URL in the profile, or the URL of the region.", placeholder: "URL",
    expecting: "an http or https URL without a user name or query", parse: AWSEndpoint.init(custom:))
  static let tls: TLSSettings = .init(additionalRoots: "AWS_CA_BUNDLE")

  /// ECS lists a task only while its containers run. EC2 lists an instance, with the tag of its Auto Scaling group,
  /// even while a lifecycle hook or a health check is still waiting for that instance.
  private static func emptyResult(_ options: ResolvedOptions) -> EmptyResult {
    if options[service] == .ecs {
      return .instances(
        "check the spelling and case of the tag, the cluster and the region; tasks get the tags of their service only "
          + "with propagateTags"
      ).listingAllThatRun().ifSkipped(
        ECSSearch.withoutInterface,
        "use the network mode awsvpc; or, for the modes bridge and host, give the tasks a fixed host port, tag their "
          + "instances, and write service=ec2 without ecs_cluster and ecs_family")
    }
    let advice: String =
      options[autoScalingGroup]?.looksLikePattern == true
      ? "asg is no pattern, so * and ? match only themselves: write filter.tag:\(AutoScalingGroup.tagKey)=PATTERN instead"
      : "check the spelling and case of \(options.tags.isEmpty ? "asg and filter.NAME" : "the tag"), and the region"
    return .machines(advice, insteadOfPatterns: "for a pattern, write filter.tag:NAME=PATTERN instead")
  }

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    var filter = try MachineFilter(options, addressType: addressType, tagKey: tagKey, tagValue: tagValue)
    let service = try options.require(service)
    let aws = try await AWSContext(options, in: context)
    if var group = options[autoScalingGroup] {
      if group == "self" { group = try await AutoScalingGroup.current(options, in: aws) }
      filter.tags.append((AutoScalingGroup.tagKey, [group]))
    }
    try await RegionSearch(regions: aws.regions) { [filter] region, report throws(DiscoveryError) in
      let session = try AWSSession(service, options, in: aws.inRegion(region))
      switch service {
      case .ec2: try await EC2Search(options, filter: filter, session: session).run(report: report)
      case .ecs: try await ECSSearch(options, filter: filter, session: session).run(report: report)
      }
    }.run(report: report)
  }
}
