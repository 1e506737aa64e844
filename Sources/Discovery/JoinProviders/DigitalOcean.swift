import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds droplets, the virtual machines of DigitalOcean, by region and tag.
///
/// API: https://docs.digitalocean.com/reference/api/reference/droplets/#droplets_list
enum DigitalOcean: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "digitalocean", title: "DigitalOcean", summary: "Finds active droplets by region and tag.",
    options: [region.spec, tagName.spec, apiToken.spec, addressType.spec, endpoint.spec] + MachineFilter.options
      + tls.specs,
    rules: [.requiredUnless("tag_name", anyOf: ["tag."]), TLSSettings.rule],
    example: "provider=digitalocean region=ams3 tag_name=dkron api_token=@env:DIGITALOCEAN_TOKEN",
    rowNoun: "droplet"
  ).whenEmpty {
    .machines(withPlainTags: $0, "check the spelling of the tag, and the team of the token")
      .ifSkipped(SkipReason.otherRegion, outside: region.spec)
  }

  static let region = ProviderOption.text("region", "The slug of the region, for example ams3. Default: all.")
  static let tagName = ProviderOption.text("tag_name", "The tag of the droplets.")
  static let apiToken = ProviderOption.secret("api_token", "A token with the scopes droplet:read and tag:read.")
    .required.environment("DIGITALOCEAN_TOKEN", "DIGITALOCEAN_ACCESS_TOKEN")
  static let addressType = ProviderOption<AddressType>.addressType
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(default: "https://api.digitalocean.com/")
    .apiPath("v2").environment("DIGITALOCEAN_API_URL")
  static let tls: TLSSettings = .init()

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let region: String? = options[region]?.lowercased()
    let tag = options[tagName]
    let lowercaseTag = tag?.lowercased()
    let filter = try MachineFilter(options, addressType: addressType)
    let endpoint = try options.require(endpoint)
    // The API can filter by one tag, but not by region.
    func pageURL(_ number: Int) -> String {
      endpoint.url("v2/droplets", query: [("tag_name", tag), ("page", "\(number)"), ("per_page", "200")])
    }

    try await CloudClient(context, provider: declaration.name).pages(
      of: Page.self, from: pageURL(1), authorizedBy: .bearer(try options.require(apiToken)), classify: classify
    ) { page throws(DiscoveryError) in
      let origin = "\(region.map { "region \($0)" } ?? "all regions"), token from \(options.origin(of: apiToken))"
      let seedPage = SeedPage(page.content.droplets, origin: origin) { droplet in
        guard lowercaseTag.map(droplet.tags.contains) ?? true, filter.accepts(anyCaseOfTags: droplet.tags) else {
          return .skipped(SkipReason.withoutTag)
        }
        if let region, droplet.region != region { return .skipped(SkipReason.otherRegion) }
        guard droplet.status == "active" else { return .skipped(SkipReason.notRunning) }
        return filter.result(
          name: droplet.name, privateAddresses: droplet.privateAddresses, publicAddresses: droplet.publicAddresses)
      }
      try await report(seedPage)
      // The link itself leads to api.digitalocean.com, even if `endpoint` is a proxy.
      return page.content.hasNext ? pageURL(page.number + 1) : nil
    }
  }

  /// Classifies an error response.
  static func classify(_ response: ErrorResponse) -> ErrorClassification {
    var classification = ErrorClassification(
      statusOf: response,
      credentialsRemedy: "check that api_token is valid and has the scopes droplet:read and tag:read")
    switch response.status {
    case 422:
      classification.code = .configuration
      classification.remedy = "check tag_name: a tag consists of letters, digits, colons, dashes and underscores"
    // The limit per minute sends `Retry-After`. At the hourly limit, requests are refused until `ratelimit-reset`,
    // when the oldest one stops counting (DigitalOcean's API reference, "Rate Limit").
    case 429: classification.retryAfter = response.retryAfter ?? response.delay(untilUnixTimeIn: "ratelimit-reset")
    default: break
    }
    return classification
  }
}

// MARK: - Responses

extension DigitalOcean {
  private struct Page: JSONObject {
    let droplets: LossyArray<Droplet>
    let hasNext: Bool

    init(_ fields: JSONFields) throws {
      droplets = try fields.required("droplets")
      hasNext = try fields.object("links")?.object("pages")?.string("next") != nil
    }
  }

  private struct Droplet: JSONObject {
    let name: String?
    let status: String?
    let region: String?
    /// The tags in lower case, because their case does not matter.
    let tags: [String]
    private(set) var privateAddresses: [IPAddress] = []
    private(set) var publicAddresses: [IPAddress] = []

    init(_ fields: JSONFields) throws {
      name = try fields.string("name")
      status = try fields.string("status")
      region = try fields.object("region")?.string("slug")
      tags = try fields.strings("tags").map { $0.lowercased() }
      guard let networks = try fields.object("networks") else { return }
      for network in try networks.objects("v4") + networks.objects("v6") {
        let addresses = IPAddress.all(in: [try network.string("ip_address")])
        switch try network.string("type") {
        case "private": privateAddresses += addresses
        case "public": publicAddresses += addresses
        default: break
        }
      }
    }
  }
}
