import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinPrimitives

/// Finds Instances, the virtual machines of Scaleway, by region and tag.
///
/// API: https://www.scaleway.com/en/developers/api/instances/
enum Scaleway: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "scaleway", title: "Scaleway", summary: "Finds running Instances by region and tag.",
    options: [region.spec, tagName.spec, organization.spec, token.spec, project.spec, addressType.spec, url.spec]
      + MachineFilter.options + tls.specs,
    rules: [.requiredUnless("tag_name", anyOf: ["tag."]), TLSSettings.rule],
    example: "provider=scaleway organization=4a2c1e3d-0000-4000-8000-1f2e3d4c5b6a tag_name=dkron-server "
      + "token=@env:SCW_SECRET_KEY region=fr-par",
    rowNoun: "Instance"
  ).whenEmpty { .machines(withPlainTags: $0, "check the spelling and case of the tag, the region and the project") }

  static let region = ProviderOption(
    "region", "A zone such as fr-par-1, a region such as fr-par, or the word all for all regions.",
    parse: ScalewayRegion.init
  ).required.environment("SCW_DEFAULT_ZONE", "SCW_DEFAULT_REGION", "SCALEWAY_REGION", "SCW_REGION").narrowing
    .expecting("a zone such as fr-par-1, a region such as fr-par, or all")
  static let tagName = ProviderOption.text("tag_name", "The tag of the Instances.")
  static let organization = ProviderOption.text(
    "organization",
    "The UUID of the organization. Any other value, such as the access key that older manuals ask for, is ignored."
  ).environment("SCW_DEFAULT_ORGANIZATION_ID", "SCW_ORGANIZATION", "SCALEWAY_ORGANIZATION").narrowing
  static let token = ProviderOption.secret("token", "The secret key of an API key.")
    .required.environment("SCW_SECRET_KEY", "SCW_TOKEN", "SCALEWAY_TOKEN")
  static let project = ProviderOption.text("project", "The UUID of a project. Default: all projects.")
    .environment("SCW_DEFAULT_PROJECT_ID").narrowing
  static let addressType = ProviderOption<AddressType>.addressType
  static let url = ProviderOption<ServiceEndpoint>.endpoint("url", default: "https://api.scaleway.com/")
    .apiPath("instance/v1").environment("SCW_API_URL")
  static let tls: TLSSettings = .init()

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let location = try ScalewayLocation(options, environment: context.environment)
    if !location.warnings.isEmpty { try await report(SeedPage(warnings: location.warnings)) }
    let region = location.region
    let origin = "\(location.description), token from \(options.origin(of: token))"
    let filter = try MachineFilter(options, addressType: addressType)
    let api = try ScalewayAPI(
      options, endpoint: location.endpoint, addressFamily: filter.addressType?.family, in: context)
    let query = serverQuery(options)
    var unknownZones: [DiscoveryError] = []
    for zone in region.zones {
      var zoneExists = false
      do {
        try await api.servers(in: zone, query: query) { servers throws(DiscoveryError) in
          zoneExists = true
          try await report(try await seeds(of: servers, in: zone, origin: origin, options, filter, api))
        }
      } catch {
        // Either the region has fewer than three zones, or region= is wrong.
        guard !zoneExists, let response = error.response, ScalewayAPI.isUnknownZone(response) else { throw error }
        unknownZones.append(error)
      }
    }
    if unknownZones.count == region.zones.count, let first = unknownZones.first {
      throw error(
        .configuration, "the service does not know \(location.description): \(first.message)",
        remedy: "set region= to a region such as fr-par or a zone such as fr-par-1, and check url=")
    }
  }

  /// Returns the part of the query that selects Instances.
  private static func serverQuery(_ options: ResolvedOptions) -> [(String, String?)] {
    // The API would read a tag with a comma as two tags, so `seeds` filters by such a tag instead.
    let tag = options[tagName].flatMap { $0.contains(",") ? nil : $0 }
    let organization = options[organization].flatMap { UUID(uuidString: $0) == nil ? nil : $0 }
    return [("state", "running"), ("tags", tag), ("organization", organization), ("project", options[project])]
  }

  private static func seeds(
    of servers: LossyArray<ScalewayServer>, in zone: String, origin: String, _ options: ResolvedOptions,
    _ filter: MachineFilter, _ api: ScalewayAPI
  ) async throws(DiscoveryError) -> SeedPage {
    let tag = options[tagName]
    func hasTags(_ server: ScalewayServer) -> Bool {
      tag.map(server.tags.contains) ?? true && filter.accepts(tags: server.tags)
    }
    let matching = servers.elements.filter { $0.state == "running" && hasTags($0) }
    let (addresses, refusal) = try await api.addresses(
      of: matching.flatMap { $0.interfacesToQuery(for: filter) }, in: ScalewayRegion.region(of: zone))

    var page = SeedPage(servers, origin: origin) { server in
      guard hasTags(server) else { return .skipped(SkipReason.withoutTag) }
      guard server.state == "running" else { return .skipped(SkipReason.notRunning) }
      // DNS may not know the name of the Instance, so an empty host name prevents its use.
      let hostName = filter.addressType == .hostname ? server.interfaces.first?.hostName : nil
      return filter.result(
        name: server.name, hostName: hostName ?? "",
        privateAddresses: server.privateAddresses(from: addresses), publicAddresses: server.publicAddresses)
    }
    if let refusal {
      page.warnOfMissingMachines("the addresses of some Instances cannot be read; \(refusal.remedy)")
      page.isPartial = true
    }
    return page
  }
}
