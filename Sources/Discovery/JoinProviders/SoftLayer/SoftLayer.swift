import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds virtual servers of IBM Cloud's classic infrastructure, formerly SoftLayer, by data center and tag.
///
/// API: https://sldn.softlayer.com/reference/services/SoftLayer_Account/getVirtualGuests/
enum SoftLayer: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "softlayer", title: "IBM SoftLayer", summary: "Finds running virtual servers by data center and tag.",
    options: [datacenter.spec, tagValue.spec, username.spec, apiKey.spec, addressType.spec, endpoint.spec]
      + MachineFilter.options + tls.specs,
    rules: [.requiredUnless("tag_value", anyOf: ["tag."]), TLSSettings.rule],
    example: "provider=softlayer datacenter=dal10 tag_value=dkron username=ops api_key=@file:/run/secrets/softlayer",
    rowNoun: "virtual server"
  ).whenEmpty {
    .machines(withPlainTags: $0, "check the spelling of the tag, the data center, and which servers the user may see")
      .ifSkipped(otherDataCenter, outside: datacenter.spec)
  }

  static let datacenter = ProviderOption.text(
    "datacenter", "The name of the data center, for example dal10. Default: all.")
  static let tagValue = ProviderOption.text("tag_value", "The tag of the servers, or the VALUE for tag_key.")
  static let username = ProviderOption("username", "The user of the API, or the word apikey for an IBM Cloud API key.")
  { text in
    // An API key has at least 44 characters. A value of that length is probably a key that was given by mistake.
    let isUserName = text.count < 44 || text.contains("@")
    return isUserName ? text : nil
  }.expecting("a user name with fewer than 44 characters, or an email address")
    .markedAsCredentialID.required.environment("SL_USERNAME", "SOFTLAYER_USERNAME")
  static let apiKey = ProviderOption.secret("api_key", "The user's classic infrastructure API key.")
    .required.environment("SL_API_KEY", "SOFTLAYER_API_KEY")
  static let addressType = ProviderOption<AddressType>.addressType
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(default: "https://api.softlayer.com/rest/v3.1/")
    .environment("SL_ENDPOINT_URL", "SOFTLAYER_ENDPOINT_URL")
  static let tls: TLSSettings = .init()

  private static let otherDataCenter: String = "in another data center"
  /// The service has no maximum, but it needs more time for a larger page.
  private static let pageSize = 500

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    if !options.isPresent(endpoint) {
      options.alternatives.add(
        "endpoint=https://api.service.softlayer.com/rest/v3.1", gives: "the API in the private network", for: .failure)
    }
    // SoftLayer's own tools can also use XML-RPC, which each of its hosts offers beside REST.
    let given = try options.require(endpoint)
    let rest = ServiceEndpoint(given.base.replacing("/xmlrpc/", with: "/rest/")) ?? given
    try await rest.trying(apiPath: "rest/v3.1") { endpoint throws(DiscoveryError) in
      try await search(options, at: endpoint, in: context, report: report)
    }
  }

  private static func search(
    _ options: ResolvedOptions, at endpoint: ServiceEndpoint, in context: DiscoveryContext,
    report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let datacenter: String? = options[datacenter]
    let tag = options[tagValue]
    let filter = try MachineFilter(options, addressType: addressType)
    let objectMask = SoftLayerServer.objectMask(withIPv6: filter.addressType?.family != .v4)
    let objectFilter = objectFilter(datacenter: datacenter, tag: tag)
    func pageURL(offset: Int) -> String {
      endpoint.url(
        "SoftLayer_Account/getVirtualGuests.json",
        query: [("objectMask", objectMask), ("objectFilter", objectFilter), ("resultLimit", "\(offset),\(pageSize)")])
    }

    // Letter case does not matter, because the service may change it.
    let lowercaseTag = tag?.lowercased()
    let lowercaseDatacenter = datacenter?.lowercased()
    var counter = RowCounter(pageSize: pageSize)
    try await CloudClient(context, provider: declaration.name).pages(
      of: Page.self, from: pageURL(offset: 0),
      authorizedBy: .basic(id: try options.require(username), key: try options.require(apiKey)),
      classify: classify
    ) { page throws(DiscoveryError) in
      let servers = page.content.servers
      let origin =
        "\(datacenter.map { "data center \($0)" } ?? "all data centers"), key from \(options.origin(of: apiKey))"
      let seedPage = SeedPage(servers, origin: origin) { server in
        guard lowercaseTag.map(server.tags.contains) ?? true, filter.accepts(anyCaseOfTags: server.tags) else {
          return .skipped(SkipReason.withoutTag)
        }
        if let lowercaseDatacenter, server.datacenter != lowercaseDatacenter { return .skipped(otherDataCenter) }
        guard server.isRunning else { return .skipped(SkipReason.notRunning) }
        return filter.result(
          name: server.hostname, privateAddresses: server.privateAddresses, publicAddresses: server.publicAddresses)
      }
      try await report(seedPage)
      let total = page.header("SoftLayer-Total-Items").flatMap { Int($0) }
      return counter.hasMore(afterAdding: servers.countIncludingInvalid, of: total)
        ? pageURL(offset: counter.count) : nil
    }
  }

  /// Returns a JSON filter for the data center and the tag. It also sorts by ID, because unsorted pages may overlap.
  private static func objectFilter(datacenter: String?, tag: String?) -> String {
    // The operator `_=` ignores letter case.
    func name(_ value: String) -> JSONValue { ["name": ["operation": .string("_= \(value)")]] }
    let order: JSONValue = ["operation": "orderBy", "options": [["name": "sort", "value": ["ASC"]]]]
    let properties = JSONValue.omittingNil([
      "datacenter": datacenter.map(name), "id": order,
      "tagReferences": tag.map { JSONValue.object([("tag", name($0))]) },
    ])
    return JSONValue.object([("virtualGuests", properties)]).compactText
  }
}

// MARK: - Errors

extension SoftLayer {
  private static let credentialsRemedy =
    "check username and api_key; for an IBM Cloud API key, username must be the word 'apikey'"
  private static let errors = ErrorTable(
    service: "the service", credentials: "username and api_key", action: "list virtual servers",
    rows: [
      .throttled(["SoftLayer_Exception_WebService_RateLimitExceeded"]),
      .invalidCredentials(["SoftLayer_Exception_InvalidLegacyToken"], remedy: credentialsRemedy),
      // https://sldn.softlayer.com/article/FailedToExchangeToken/
      .invalidCredentials(
        ["Failed to exchange token"],
        remedy: "link the user to a valid IBMid in the user's profile, or use the key of another user"),
    ])

  private struct ErrorBody: Decodable {
    let error: String
    let code: String?

    var message: String { UntrustedText.excerpt(code: code, message: error) }
    var classification: ErrorClassification? {
      // Some errors have only the general code `SoftLayer_Exception`, so their text identifies them.
      errors.classification(of: [code ?? "", error], serviceMessage: message)
    }
  }

  /// Classifies an error response; returns nil if it is not from the service.
  static func classify(_ response: ErrorResponse) -> ErrorClassification? {
    guard let body = response.json(ErrorBody.self) else { return nil }
    if let classification = body.classification { return classification }
    var classification = ErrorClassification(statusOf: response, serviceMessage: body.message)
    if response.status == 401 { classification.remedy = credentialsRemedy }
    return classification
  }
}

// MARK: - Responses

extension SoftLayer {
  private struct Page: Decodable, Sendable {
    let servers: LossyArray<SoftLayerServer>

    init(from decoder: any Decoder) throws {
      let body = try decoder.singleValueContainer()
      // The service sends some errors with the HTTP status 200.
      if let error = try? body.decode(ErrorBody.self) {
        let classification =
          error.classification
          ?? ErrorClassification(
            code: .serverFault, message: "the service returned an error: \(error.message)",
            remedy: "check the options of the entry, and the status page of the service")
        throw SoftLayer.error(classification.code, classification.message, remedy: classification.remedy)
      }
      // For a single result, the service may return the server instead of a list.
      if let server = try? body.decode(SoftLayerServer.self), server.id != nil {
        servers = LossyArray([server])
      } else {
        servers = try body.decode(LossyArray<SoftLayerServer>.self)
      }
    }
  }
}
