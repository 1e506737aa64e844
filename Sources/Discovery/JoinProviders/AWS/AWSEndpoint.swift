import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// The name of a region, for example `eu-west-1`.
struct AWSRegion: Sendable, Hashable, CustomStringConvertible {
  // The partitions of AWS are groups of regions with their own accounts and host names. `prefix` is the start of their
  // regions' names. Source: https://github.com/boto/botocore/blob/develop/botocore/data/partitions.json
  private static let standardPartition = (prefix: "", suffix: "amazonaws.com", dualStackSuffix: "api.aws")
  private static let otherPartitions = [
    (prefix: "cn-", suffix: "amazonaws.com.cn", dualStackSuffix: "api.amazonwebservices.com.cn"),
    (prefix: "eusc-", suffix: "amazonaws.eu", dualStackSuffix: "api.amazonwebservices.eu"),
    (prefix: "us-iso-", suffix: "c2s.ic.gov", dualStackSuffix: "api.aws.ic.gov"),
    (prefix: "us-isob-", suffix: "sc2s.sgov.gov", dualStackSuffix: "api.aws.scloud"),
    (prefix: "eu-isoe-", suffix: "cloud.adc-e.uk", dualStackSuffix: "api.cloud-aws.adc-e.uk"),
    (prefix: "us-isof-", suffix: "csp.hci.ic.gov", dualStackSuffix: "api.aws.hci.ic.gov"),
  ]

  let name: String

  var description: String { name }

  /// Creates a region; nil if the name cannot be part of a host name. Unknown names are accepted, because AWS often
  /// adds regions.
  init?(_ name: String) {
    guard name.isDNSLabel else { return nil }
    self.name = name
  }

  /// Whether the name has the form of `eu-west-1`. Otherwise, it is probably misspelled.
  var isWellFormed: Bool { name.wholeMatch(of: /[a-z]+(-[a-z]+)+-[0-9]+/) != nil }

  /// Returns the suffix of all host names in the region. Dual-stack hosts have IPv4 and IPv6 addresses.
  func hostSuffix(isDualStack: Bool) -> String {
    let partition = Self.otherPartitions.first { name.hasPrefix($0.prefix) } ?? Self.standardPartition
    return isDualStack ? partition.dualStackSuffix : partition.suffix
  }
}

/// The URL of a service.
///
/// Settings: https://docs.aws.amazon.com/sdkref/latest/guide/feature-ss-endpoints.html
struct AWSEndpoint: Sendable, Equatable {
  let url: String
  /// Whether the URL comes from a setting, and not from the region.
  let isCustom: Bool

  /// Creates an endpoint from a setting; nil if it is not an http or https URL, or if it has a user name or a query.
  init?(custom text: String) {
    guard let parts = URLParts(text), parts.query == nil, !text.contains("@") else { return nil }
    url = parts.originAndPath
    isCustom = true
  }

  /// Creates the endpoint of a service, for example `ec2`, from the first of these that sets one: the option, the
  /// environment or the profile. If none of them does, creates the default endpoint for the region.
  init(of service: String, option: AWSEndpoint?, in aws: AWSContext) throws(DiscoveryError) {
    let isFIPS = aws.usesFIPS
    let isDualStack = aws.usesDualStack
    var custom = option
    if custom == nil { custom = try Self.configuredEndpoint(of: service, in: aws) }
    if let custom {
      guard !isFIPS, !isDualStack else {
        throw AWS.error(
          .configuration,
          "the endpoint \(Secret.shownURL(custom.url)) cannot be combined with FIPS or dual-stack endpoints",
          remedy: "set AWS_USE_FIPS_ENDPOINT=false and use_dualstack=false, or remove the endpoint")
      }
      self = custom
      return
    }
    // In the GovCloud regions, the standard endpoints of EC2 and STS are FIPS endpoints; the dual-stack ones are not.
    let isStandardEndpointFIPS = aws.region.name.hasPrefix("us-gov-") && !isDualStack && service != "ecs"
    let name: String = service == "sso" ? "portal.sso" : service
    let host = isFIPS && !isStandardEndpointFIPS ? "\(name)-fips" : name
    url = "https://\(host).\(aws.region).\(aws.region.hostSuffix(isDualStack: isDualStack))/"
    isCustom = false
  }

  /// Returns the endpoint that the environment or the profile sets; nil if they set none.
  private static func configuredEndpoint(
    of service: String, in aws: AWSContext
  ) throws(DiscoveryError) -> AWSEndpoint? {
    let environment = aws.context.environment
    if environment.isTrue("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS") { return nil }
    for variable in ["AWS_ENDPOINT_URL_\(service.uppercased())", "AWS_ENDPOINT_URL"] {
      if let url = environment[variable] { return try AWSEndpoint(url, from: variable) }
    }
    if aws.profile["ignore_configured_endpoint_urls"]?.lowercased() == "true" { return nil }
    guard let url = aws.profile.endpointURL(of: service) else { return nil }
    return try AWSEndpoint(url, from: "endpoint_url in \(aws.profile)")
  }

  /// Creates an endpoint. `setting` is the name of the setting that contains the URL, for errors.
  private init(_ url: String, from setting: String) throws(DiscoveryError) {
    guard let endpoint = AWSEndpoint(custom: url) else {
      throw AWS.error(
        .configuration, "\(setting) must be an http or https URL without a user name or query",
        remedy: "write it as https://host:port")
    }
    self = endpoint
  }
}
