import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A page of the list of instances, which are grouped by zone.
struct GCEPage: Decodable, Sendable {
  struct Warning: Decodable, Sendable {
    let code: String?
    let message: String?

    /// Whether instances may be missing. GCE also sends a warning for an empty zone, which is harmless.
    var isProblem: Bool { code != "NO_RESULTS_ON_PAGE" }

    /// The code and message in parentheses, with a space before them; empty if there are none.
    var details: String {
      let excerpt = UntrustedText.excerpt(code: code, message: message)
      return excerpt.isEmpty ? "" : " (\(excerpt))"
    }
  }

  struct Zone: Decodable, Sendable {
    let instances: LossyArray<GCEInstance>?
    let warning: Warning?
  }

  /// The zones by their path, such as `zones/us-east1-b`.
  private let items: [String: Zone]?
  let nextPageToken: String?
  private let warning: Warning?
  /// The paths of the zones that did not answer.
  private let unreachables: [String]?

  /// The names of all zones on the page.
  var zoneNames: [String] { (items ?? [:]).keys.map(Self.zoneName) }

  /// Returns the selected instances in the zones whose names `includesZone` accepts.
  func seedPage(
    for selection: GCESelection, in project: String, origin: String, includesZone: (String) -> Bool
  ) -> SeedPage {
    var page = SeedPage(origin: origin)
    // The domain of the project `example.com:jobs` is `jobs.example.com.internal`.
    let domain = project.split(separator: ":").reversed().joined(separator: ".") + ".internal"
    let unreachableZones = (unreachables ?? []).map(Self.zoneName)
    for (path, zone) in (items ?? [:]).sorted(by: { $0.key < $1.key }) {
      let name = Self.zoneName(path)
      let isIncluded = includesZone(name)
      let zoneDomain = "\(name).c.\(domain)"
      let zonePage = SeedPage(zone.instances ?? LossyArray([]), origin: origin) { instance in
        instance.result(for: selection, domain: zoneDomain, isInZone: isIncluded)
      }
      page.seeds += zonePage.seeds
      page.hosts += zonePage.hosts
      page.rowCount += zonePage.rowCount
      if zonePage.isPartial { page.isPartial = true }
      page.skipped.merge(zonePage.skipped, uniquingKeysWith: +)
      // Another warning names the zones that did not answer.
      if isIncluded, !unreachableZones.contains(name), let warning = zone.warning, warning.isProblem {
        page.warnings.append("zone \(UntrustedText.excerpt(name, limit: 60)) may be incomplete\(warning.details)")
      }
    }

    if !unreachableZones.isEmpty {
      // `warning` is left out here, because it would only repeat that zones did not answer.
      let names = unreachableZones.filter(includesZone).map { UntrustedText.excerpt($0, limit: 60) }
      if !names.isEmpty {
        page.warnings.append("instances may be missing, because zones did not answer: \(names.joined(separator: ", "))")
      }
    } else if let warning, warning.isProblem {
      page.warnings.append("the list of instances is incomplete\(warning.details)")
    }
    if !page.warnings.isEmpty { page.isPartial = true }
    page.emptyCause = page.warnings.first
    return page
  }

  private static func zoneName(_ path: String) -> String {
    String(path.split(separator: "/").last ?? "")
  }
}

struct GCEInstance: JSONObject {
  /// The reason to skip an instance that `zone_pattern` excludes.
  static let inOtherZone: String = "in another zone"

  private let name: String?
  private let status: String?
  private let tags: [String]
  private let labels: [String: String]?
  private let privateAddresses: [IPAddress]
  private let publicAddresses: [IPAddress]

  init(_ fields: JSONFields) throws {
    name = try fields.string("name")
    status = try fields.string("status")
    tags = try fields.object("tags")?.strings("items") ?? []
    labels = try fields.dictionary("labels")
    let interfaces = try fields.objects("networkInterfaces")
    let privateIPv4 = try interfaces.map { try $0.string("networkIP") }
    let privateIPv6 = try interfaces.map { try $0.string("ipv6Address") }
    privateAddresses = IPAddress.all(in: privateIPv4 + privateIPv6)
    let publicIPv4 = try interfaces.flatMap { try $0.objects("accessConfigs") }.map { try $0.string("natIP") }
    let publicIPv6 = try interfaces.flatMap { try $0.objects("ipv6AccessConfigs") }.map {
      try $0.string("externalIpv6")
    }
    publicAddresses = IPAddress.all(in: publicIPv4 + publicIPv6)
  }

  /// Returns the seed of the instance, or the reason to skip it. `domain` is that of its zone in the internal DNS.
  /// `isInZone` is whether `zone_pattern` accepts that zone.
  func result(for selection: GCESelection, domain: String, isInZone: Bool) -> RowResult {
    if let tag = selection.tag, !tags.contains(tag) { return .skipped(SkipReason.withoutTag) }
    guard selection.filter.accepts(tags: labels) else { return .skipped(SkipReason.withoutLabel) }
    guard isInZone else { return .skipped(Self.inOtherZone) }
    if status == "PROVISIONING" || status == "STAGING" { return .skipped("still starting") }
    guard status == "RUNNING" else { return .skipped(SkipReason.notRunning) }
    if selection.filter.usesDefaultAddress, privateAddresses.isEmpty {
      return selection.filter.result(skipping: publicAddresses)
    }
    let hostName = selection.filter.addressType == .hostname ? name.map { "\($0).\(domain)" } : nil
    return selection.filter.result(
      name: name, hostName: hostName, privateAddresses: privateAddresses, publicAddresses: publicAddresses)
  }
}
