import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds devices, the physical servers of Packet (later named Equinix Metal) or of another service with the same API.
///
/// The official documentation is no longer online. Packet's Go client shows the API:
/// https://github.com/packethost/packngo
enum Packet: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "packet", title: "Packet (Equinix Metal)",
    summary:
      "Finds active devices of a project. The public service was shut down on 2026-06-30; set url= to another service.",
    options: [project.spec, authToken.spec, url.spec, addressType.spec, tags.spec, facilities.spec, metros.spec]
      + MachineFilter.options + tls.specs,
    rules: [TLSSettings.rule],
    example: "provider=packet project=4a2c1e3d-0000-4000-8000-1f2e3d4c5b6a auth_token=@env:PACKET_AUTH_TOKEN "
      + "url=https://metal.example.com/v1/",
    rowNoun: "device"
  ).whenEmpty {
    .machines(withPlainTags: $0, "check the spelling and case of the tag, and the project")
      .ifSkipped(otherFacility, outside: facilities.spec).ifSkipped(otherMetro, outside: metros.spec)
  }

  static let project = ProviderOption.text("project", "The UUID of the project.")
    .required.environment("PACKET_PROJECT", "METAL_PROJECT_ID").narrowing
  static let authToken = ProviderOption.secret("auth_token", "An API token that may read the project.")
    .required.environment("PACKET_AUTH_TOKEN", "METAL_AUTH_TOKEN")
  static let url = ProviderOption<ServiceEndpoint>.endpoint("url", default: "https://api.equinix.com/metal/v1/")
    .environment("PACKET_URL")
  static let addressType = ProviderOption<AddressType>.addressType
  static let tags = ProviderOption<[String]>.list(
    "tag", "Finds only devices with at least one of these tags. Default: any device.")
  static let facilities = ProviderOption<[String]>.list("facility", "Facilities, for example ams1. Default: all.")
  static let metros = ProviderOption<[String]>.list("metro", "Metros, for example am. Default: all.")
  static let tls: TLSSettings = .init()

  private static let otherFacility: String = "in another facility"
  private static let otherMetro: String = "in another metro"
  private static let shutdownRemedy =
    "Equinix Metal was shut down on 2026-06-30: set url= to another service, or remove the entry"

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    try await options.require(url).trying(apiPath: "metal/v1") { endpoint throws(DiscoveryError) in
      try await search(options, at: endpoint, in: context, report: report)
    }
  }

  private static func search(
    _ options: ResolvedOptions, at endpoint: ServiceEndpoint, in context: DiscoveryContext,
    report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let project = try options.require(project)
    let filter = try MachineFilter(options, addressType: addressType)
    let tags = options[tags]
    let facilities = options[facilities]
    let metros = options[metros]
    // The API's own links to the next page lack `include`, so the URL of each page is built here.
    func pageURL(_ number: Int) -> String {
      endpoint.url(
        "projects/\(PercentEncoding.encode(project))/devices",
        query: [("include", "facility,metro"), ("per_page", "100"), ("page", "\(number)")])
    }

    let authorization = Authorization.token(try options.require(authToken), in: "X-Auth-Token")
    let isPublicService = ["https://api.equinix.com/", "https://api.packet.net/"].contains(
      where: endpoint.base.hasPrefix)
    let client = CloudClient(context, provider: declaration.name)

    var number = 0
    try await PaginationGuard.forEachPage(provider: declaration.name) { _ throws(DiscoveryError) in
      number += 1
      let request = try CloudRequest(url: pageURL(number), headers: [("Accept", "application/json")])
        .authorized(by: authorization, provider: declaration.name)
      // Only a failure that shows the end of the public service gets the remedy for that.
      let page = try await client.json(Page.self) { () -> CloudRequest in
        request
      } classify: { response in
        var classification = classify(response)
        if isPublicService, [404, 410].contains(response.status) { classification.remedy = shutdownRemedy }
        return classification
      } remedy: { error in
        let isGone = error.isMissingName || error.code == .refused && error.cause != .noRoute
        return isPublicService && isGone ? shutdownRemedy : nil
      }
      let origin = "project \(project), token from \(options.origin(of: authToken))"
      let seedPage = SeedPage(page.devices, origin: origin) { device in
        guard tags?.contains(where: device.tags.contains) ?? true, filter.accepts(tags: device.tags) else {
          return .skipped(SkipReason.withoutTag)
        }
        if let facilities, !facilities.contains(device.facility) { return .skipped(otherFacility) }
        if let metros, !metros.contains(device.metro) { return .skipped(otherMetro) }
        guard device.state == "active" else { return .skipped(SkipReason.notRunning) }
        return filter.result(
          name: device.hostname, privateAddresses: device.privateAddresses, publicAddresses: device.publicAddresses)
      }
      try await report(seedPage)
      return page.hasNext ? "\(number + 1)" : nil
    }
  }

  /// Classifies an error response.
  ///
  /// The header `X-RateLimit-Reset` is ignored, because it may be later than the next allowed request. Packet's Go
  /// client does not wait for it either.
  static func classify(_ response: ErrorResponse) -> ErrorClassification {
    let body = response.document
    let errors = (body["errors"]?.elements ?? []).map { $0.string() } + [body.string("error")]
    let message = errors.compactMap(\.self).joined(separator: "; ")
    var classification = ErrorClassification(
      statusOf: response, serviceMessage: message.isEmpty ? nil : UntrustedText.excerpt(message))
    switch response.status {
    case 401: classification.remedy = "check that auth_token is complete and not revoked"
    case 403: classification.remedy = "use an auth_token that may read the devices of project="
    case 404:
      classification.code = .configuration
      classification.remedy = "check project= and the path of url=, and use an auth_token that may read the project"
    case 410:
      classification.code = .configuration
      classification.remedy = "set url= to another service, or remove the entry"
    case 422:
      classification.code = .configuration
      classification.remedy = "set project= to the UUID of the project"
    default: break
    }
    return classification
  }
}

// MARK: - Responses

extension Packet {
  private struct Page: JSONObject {
    let devices: LossyArray<Device>
    let hasNext: Bool

    init(_ fields: JSONFields) throws {
      devices = try fields.required("devices")
      let meta = try fields.object("meta")
      let current = try meta?.int("current_page") ?? 1
      let last = try meta?.int("last_page") ?? 1
      hasNext = try meta?.object("next")?.string("href") != nil || current < last
    }
  }

  private struct Device: JSONObject {
    let hostname: String?
    let state: String?
    let tags: [String]
    let facility: String
    let metro: String
    let privateAddresses: [IPAddress]
    let publicAddresses: [IPAddress]

    init(_ fields: JSONFields) throws {
      hostname = try fields.string("hostname")
      state = try fields.string("state")
      tags = try fields.strings("tags")
      facility = try fields.object("facility")?.string("code") ?? ""
      metro = try fields.object("metro")?.string("code") ?? ""
      // Management addresses stay with the device, whereas elastic ones can move to another.
      let all = try fields.objects("ip_addresses").movingToFront { try $0.bool("management") == true }
      func addresses(arePublic: Bool) throws -> [IPAddress] {
        IPAddress.all(in: try all.filter { try $0.bool("public") == arePublic }.map { try $0.string("address") })
      }
      privateAddresses = try addresses(arePublic: false)
      publicAddresses = try addresses(arePublic: true)
    }
  }
}
