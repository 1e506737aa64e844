import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds OpenStack servers by their metadata.
enum OpenStack: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "os", title: "OpenStack", summary: "Finds active servers by their metadata.",
    options: [
      tagKey.spec, tagValue.spec, authURL.spec, region.spec, projectID.spec, projectName.spec, userName.spec,
      userID.spec, password.spec, token.spec, applicationCredentialID.spec, applicationCredentialName.spec,
      applicationCredentialSecret.spec, domainID.spec, domainName.spec, userDomainID.spec, userDomainName.spec,
      projectDomainID.spec, projectDomainName.spec, defaultDomain.spec, cloud.spec, interface.spec,
      computeEndpoint.spec, network.spec, addressType.spec,
    ] + MachineFilter.options + tls.specs,
    rules: [
      .requiredUnless("tag_key", anyOf: ["tag."]), .together(["tag_key", "tag_value"]),
      .distinct(valueOf: "tag_key", fromKeysWithPrefix: "tag."), TLSSettings.rule,
    ],
    example: "provider=os tag_key=dkron tag_value=server auth_url=https://keystone.example:5000/v3 username=dkron "
      + "password=@env:OS_PASSWORD project_name=jobs",
    rowNoun: "server"
  ).whenEmpty { _ in
    .machines(
      "the servers need the tag as metadata (a property), not as a tag of Nova; check its spelling and case, "
        + "the project and the region"
    ).withNetworkRemedy
  }

  static let tagKey = ProviderOption.text("tag_key", "The metadata key that the servers must have.")
  static let tagValue = ProviderOption.text("tag_value", "The exact value of that key. It may be empty: \"\".")
    .allowingEmpty
  static let authURL = url("auth_url", "The URL of Keystone, the identity service.").environment("OS_AUTH_URL")
  static let region = ProviderOption.text(
    "region", "The region to search. Default: RegionOne if the catalog contains it, else the first one."
  ).environment("OS_REGION_NAME").alias("region_name").narrowing
  static let projectID = ProviderOption.text(
    "project_id",
    "The ID of the project to search. Default: the project of the token; for a password, that of this machine if it "
      + "runs in OpenStack, or else that of the user. An application credential always uses its own project."
  ).alias("tenant_id").environment("OS_PROJECT_ID", "OS_TENANT_ID").narrowing
  static let projectName = ProviderOption.text("project_name", "The name of the project, instead of its ID.")
    .alias("tenant_name").environment("OS_PROJECT_NAME", "OS_TENANT_NAME").narrowing
  static let userName = ProviderOption.text("username", "The name of the user.").alias("user_name")
    .environment("OS_USERNAME")
  static let userID = ProviderOption.text("user_id", "The ID of the user, instead of name and domain.")
    .environment("OS_USER_ID", "OS_USERID")
  static let password = ProviderOption.secret("password", "The password of the user.").environment("OS_PASSWORD")
  static let token = ProviderOption.secret("token", "A Keystone token, instead of user and password.")
    .environment("OS_TOKEN", "OS_AUTH_TOKEN")
  static let applicationCredentialID = ProviderOption.credentialID(
    "application_credential_id", "The ID of an application credential.", limit: 64
  ).environment("OS_APPLICATION_CREDENTIAL_ID")
  static let applicationCredentialName = ProviderOption.text(
    "application_credential_name",
    "The name of an application credential, instead of its ID. Requires username or user_id."
  ).environment("OS_APPLICATION_CREDENTIAL_NAME")
  static let applicationCredentialSecret = ProviderOption.secret(
    "application_credential_secret", "The secret of the application credential."
  ).environment("OS_APPLICATION_CREDENTIAL_SECRET")
  static let domainID = ProviderOption.text("domain_id", "The ID of the domain of both the user and the project.")
    .environment("OS_DOMAIN_ID")
  static let domainName = ProviderOption.text("domain_name", "The name of the domain of both the user and the project.")
    .environment("OS_DOMAIN_NAME")
  static let userDomainID = ProviderOption.text("user_domain_id", "The ID of the user's domain.")
    .environment("OS_USER_DOMAIN_ID")
  static let userDomainName = ProviderOption.text("user_domain_name", "The name of the user's domain.")
    .environment("OS_USER_DOMAIN_NAME")
  static let projectDomainID = ProviderOption.text("project_domain_id", "The ID of the project's domain.")
    .environment("OS_PROJECT_DOMAIN_ID")
  static let projectDomainName = ProviderOption.text("project_domain_name", "The name of the project's domain.")
    .environment("OS_PROJECT_DOMAIN_NAME")
  static let defaultDomain = ProviderOption.text(
    "default_domain", "The ID of the domain to use if no other option sets one. Default: \"default\"."
  ).environment("OS_DEFAULT_DOMAIN")
  static let cloud = ProviderOption.text("cloud", "The cloud in clouds.yaml to use for options that are not set.")
    .environment("OS_CLOUD").narrowing
  static let interface = ProviderOption.text(
    "interface", "The kind of endpoint to use: public, internal or admin. Default: public."
  ).alias("endpoint_type").environment("OS_INTERFACE", "OS_ENDPOINT_TYPE")
  static let computeEndpoint = url("compute_endpoint", "The URL of Nova, instead of the one in the catalog.")
    .alias("compute_endpoint_override").environment("OS_COMPUTE_ENDPOINT_OVERRIDE")
  static let network = ProviderOption.text("network", "The name of the network whose addresses are used. Default: all.")
  static let addressType = ProviderOption<AddressType>.addressType
  static let tls: TLSSettings = TLSSettings { tls in
    tls.roots.spec.environment = ["OS_CACERT"]
    tls.certificate.spec.environment = ["OS_CERT"]
    tls.key.spec.environment = ["OS_KEY"]
    tls.insecure.spec.environment = ["OS_INSECURE"]
  }

  private static func url(_ key: String, _ summary: String) -> ProviderOption<String> {
    ProviderOption(key, summary, placeholder: "URL") { text in
      URLParts(text).flatMap { $0.query == nil && !text.contains("@") ? text : nil }
    }.expecting("an http or https URL without a user name or query")
  }

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let filter = try MachineFilter(options, addressType: addressType, tagKey: tagKey, tagValue: tagValue)
    let network = options[network]
    let settings = try OpenStackSettings(options, in: context)
    // These warnings also help if the lookup then fails.
    if !settings.warnings.isEmpty { try await report(SeedPage(warnings: settings.warnings)) }
    let context: DiscoveryContext = try await tls.apply(options, over: settings.tls, to: context, report: report)
    let nova = try await Nova(settings, alternatives: options.alternatives, in: context)

    try await PaginationGuard.forEachPage(provider: declaration.name) { marker throws(DiscoveryError) in
      let (page, endpoint) = try await nova.servers(after: marker)
      let place = endpoint.region.map { "region \($0)" } ?? Secret.shownURL(endpoint.url)
      // The request cannot select servers by metadata: Nova allows that only to administrators.
      let seeds = SeedPage(page.servers, origin: "\(place), credentials from \(settings.origin)") { server in
        guard filter.accepts(tags: server.metadata) else { return .skipped(SkipReason.withoutTag) }
        guard server.status == "ACTIVE" else { return .skipped(SkipReason.notRunning) }
        return server.result(for: filter, network: network)
      }
      try await report(seeds)
      return try page.nextMarker
    }
  }
}
