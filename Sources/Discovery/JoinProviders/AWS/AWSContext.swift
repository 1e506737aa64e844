import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import LocalSystem

/// The settings and caches that all AWS requests in a lookup share.
struct AWSContext: Sendable {
  /// The context for requests about credentials.
  let context: DiscoveryContext
  let profile: AWSProfile
  /// The metadata service of the EC2 instance; nil if AWS_EC2_METADATA_DISABLED is true.
  let metadata: EC2Metadata?
  /// The regions to search.
  let regions: [AWSRegion]
  /// The region of the requests.
  private(set) var region: AWSRegion
  /// Whether to use endpoints that have IPv4 and IPv6 addresses.
  let usesDualStack: Bool
  /// The TLS settings for EC2 and ECS.
  let tls: TLSOptions
  let clockSkew: ClockSkew
  /// Temporary credentials by the name of their source. All lookups with the same `context.cache` share them.
  let credentialCache: ExpiringValues<String, AccessKeyCredentials>

  init(_ options: ResolvedOptions, in context: DiscoveryContext) async throws(DiscoveryError) {
    profile = try AWSProfile(option: options[AWS.profile], in: context)
    tls = try Self.tls(profile, in: context)
    var context: DiscoveryContext = context
    context.tls = tls
    context = context.forOtherHosts
    self.context = context
    metadata = try EC2Metadata(profile, in: context)
    if let regions = options[AWS.regions] {
      self.regions = regions
    } else {
      regions = [try await Self.region(options[AWS.region], profile, metadata, in: context)]
    }
    region = regions[0]
    usesDualStack =
      options.origin(of: AWS.dualStack) == .defaultValue
      ? profile["use_dualstack_endpoint"]?.lowercased() == "true" : try options.require(AWS.dualStack)
    clockSkew = .of(AWS.declaration.name, service: "AWS", in: context)
    credentialCache = context.cache.value("aws.credentials") { ExpiringValues(provider: AWS.declaration.name) }
  }

  /// Whether to use endpoints whose cryptography complies with the US standard FIPS 140.
  var usesFIPS: Bool {
    (context.environment["AWS_USE_FIPS_ENDPOINT"] ?? profile["use_fips_endpoint"])?.lowercased() == "true"
  }

  /// Returns a copy for requests to another region.
  func inRegion(_ region: AWSRegion) -> AWSContext {
    var copy = self
    copy.region = region
    return copy
  }

  /// Returns the credentials of a source, from the cache if possible. They are renewed five minutes before they expire,
  /// because the metadata services of AWS have new ones by then.
  func cachedCredentials(
    from source: String, load: @escaping AWSCredentialsProvider
  ) async throws(DiscoveryError) -> AccessKeyCredentials {
    let now = clockSkew.serviceDate(from: context.wallClock)
    return try await credentialCache[source].value(now: now, margin: .seconds(300)) { () throws(DiscoveryError) in
      let credentials = try await load()
      return (credentials, credentials.expires)
    }
  }

  /// Returns the TLS settings of the context. If they have no root certificates, adds the profile's `ca_bundle`.
  private static func tls(_ profile: AWSProfile, in context: DiscoveryContext) throws(DiscoveryError) -> TLSOptions {
    var tls: TLSOptions = context.tls ?? TLSOptions()
    guard tls.rootsPEM == nil, tls.additionalRootsPEM == nil, let path = profile["ca_bundle"] else { return tls }
    let file = try NamedFile(path, setting: "ca_bundle in \(profile)", provider: AWS.declaration.name, in: context)
    tls.additionalRootsPEM = try file.text(limit: CertificateFolder.sizeLimit)
    return tls
  }

  // MARK: - Region

  /// Returns the region from the first of these that has one: the option (or its variables), the profile, the
  /// ECS task or EC2 instance.
  private static func region(
    _ option: AWSRegion?, _ profile: AWSProfile, _ metadata: EC2Metadata?, in context: DiscoveryContext
  ) async throws(DiscoveryError) -> AWSRegion {
    if let option { return option }
    if let name = profile["region"] {
      if let region = AWSRegion(name) { return region }
      throw AWS.error(
        .configuration, "the region '\(UntrustedText.excerpt(name, limit: 80))' in \(profile) is invalid",
        remedy: "correct it, or add region=… to the entry")
    }
    do {
      return try await AWS.constant("region", in: context) { () throws(DiscoveryError) in
        try await currentRegion(metadata, in: context)
      }
    } catch {
      // Without a metadata service, this is probably no EC2 instance.
      let other = error.code == .unreachable || error.remedy.isEmpty ? "" : ", or \(error.remedy)"
      throw AWS.error(error.code, "no region is set, and \(error.cause)", remedy: "add region=… to the entry\(other)")
        .noting(["none in region=, AWS_REGION, AWS_DEFAULT_REGION or \(profile)"] + error.notes)
    }
  }

  /// Returns the region in which this process runs.
  private static func currentRegion(
    _ metadata: EC2Metadata?, in context: DiscoveryContext
  ) async throws(DiscoveryError) -> AWSRegion {
    let region: AWSRegion?
    if let task = try await ECSTaskMetadata.read(in: context) {
      region = task.region
    } else if let metadata {
      region = try await metadata.region()
    } else {
      throw AWS.error(.configuration, "AWS_EC2_METADATA_DISABLED is true", remedy: "unset AWS_EC2_METADATA_DISABLED")
    }
    guard let region else {
      throw AWS.error(.badResponse, "the metadata service returned no valid region", remedy: "")
    }
    return region
  }
}
