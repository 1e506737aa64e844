import CloudHTTP
import JoinDiscovery
import LocalSystem

/// The zones to search, and the API to ask.
struct ScalewayLocation: Sendable {
  /// The variable with the URL of one zone. go-discover accepts only the regions `par1` and `ams1`, so its users need
  /// this variable for any other zone.
  private static let zoneVariable: String = "SCW_COMPUTE_API"

  private(set) var region: ScalewayRegion
  private(set) var endpoint: ServiceEndpoint
  /// The zones in messages, for example `region fr-par`.
  private(set) var description: String
  private(set) var warnings: [String] = []

  init(_ options: ResolvedOptions, environment: Environment) throws(DiscoveryError) {
    region = try options.require(Scaleway.region)
    endpoint = try options.require(Scaleway.url)
    description = "region \(region.text)"
    guard ["par1", "ams1"].contains(region.text), let url = environment[Self.zoneVariable] else { return }
    guard let match = url.wholeMatch(of: /(.+)\/instance\/v1\/zones\/([a-z0-9-]+)\/?/),
      let base = ServiceEndpoint(String(match.1)), let zone = ScalewayRegion(String(match.2))
    else {
      warnings.append(
        "\(Self.zoneVariable) is not used, because it is not an https URL that ends in /instance/v1/zones/ZONE; "
          + "unset it, and set region= to the zone")
      return
    }
    region = zone
    description = "zone \(zone.text) from \(Self.zoneVariable)"
    if !options.isPresent(Scaleway.url) { endpoint = base }
  }
}

/// The value of `region=`.
struct ScalewayRegion: Sendable, Equatable {
  /// The value in lower case.
  let text: String
  /// The zones to search, for example `fr-par-1`.
  let zones: [String]

  /// Parses a region, a zone, `all`, or one of the zone names of the first Scaleway API, `par1` and `ams1`.
  init?(_ text: String) {
    let text: String = text.lowercased()
    self.text = text
    switch text {
    case "all": zones = ["fr-par", "nl-ams", "pl-waw", "it-mil"].flatMap(Self.zones)
    case "par1": zones = ["fr-par-1"]
    case "ams1": zones = ["nl-ams-1"]
    default:
      guard let match = text.wholeMatch(of: /[a-z]{2}-[a-z]{3,7}(-[0-9]{1,2})?/) else { return nil }
      zones = match.1 == nil ? Self.zones(of: text) : [text]
    }
  }

  /// Returns the region of a zone, for example `fr-par` for `fr-par-1`.
  static func region(of zone: String) -> String {
    zone.split(separator: "-").prefix(2).joined(separator: "-")
  }

  /// Returns the zones that a region can have. The lookup skips those that do not exist.
  private static func zones(of region: String) -> [String] { (1...3).map { "\(region)-\($0)" } }
}
