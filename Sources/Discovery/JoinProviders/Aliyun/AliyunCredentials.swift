import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// The access key that signs requests, and the sources from which it can be renewed.
struct AliyunCredentials: Sendable {
  private typealias Source = CredentialChain<AccessKey>.Source
  private typealias CachedCredentials = ExpiringValue<AccessKeyCredentials?>

  private(set) var key: AccessKey
  /// The source of the access key, for messages.
  private(set) var origin: String

  private let chain: CredentialChain<AccessKey>
  private let cachedRoleCredentials: CachedCredentials
  private let context: DiscoveryContext

  init(_ options: ResolvedOptions, in context: DiscoveryContext) async throws(DiscoveryError) {
    let role = options[Aliyun.role]
    self.context = context
    cachedRoleCredentials = Aliyun.cached("role.\(role ?? "")", in: context)
    chain = CredentialChain(
      provider: Aliyun.declaration.name,
      sources: [Self.entry(options), Self.environment, Self.instanceRole(role, cache: cachedRoleCredentials)],
      remedy: "add access_key_id= and access_key_secret= to the entry, or give the instance a RAM role that allows "
        + "ecs:DescribeInstances")
    (key, origin) = try await chain.resolve(in: context)
  }

  /// Loads the access key again after the service refused it. Returns false if it is still the same.
  mutating func renew() async throws(DiscoveryError) -> Bool {
    let refusedKey = key
    cachedRoleCredentials.invalidate()
    (key, origin) = try await chain.resolve(in: context)
    return key != refusedKey
  }

  // MARK: - Sources

  private static func entry(_ options: ResolvedOptions) -> Source {
    Source(name: "the entry") { _ throws(DiscoveryError) in
      let key = try AccessKey(
        id: options[Aliyun.accessKeyID], secret: options[Aliyun.accessKeySecret],
        sessionToken: options[Aliyun.securityToken], names: ("access_key_id", "access_key_secret"),
        provider: Aliyun.declaration.name)
      guard let key else { return .absent(reason: "it has no access_key_id") }
      return .found(key, origin: "\(options.origin(of: Aliyun.accessKeySecret))")
    }
  }

  private static let environment = Source(name: "the environment") { context throws(DiscoveryError) in
    let names = (id: "ALIBABA_CLOUD_ACCESS_KEY_ID", secret: "ALIBABA_CLOUD_ACCESS_KEY_SECRET")
    let environment = context.environment
    let key = try AccessKey(
      id: environment.credential(names.id), secret: environment.credential(names.secret).map { Secret($0) },
      sessionToken: environment.credential("ALIBABA_CLOUD_SECURITY_TOKEN").map { Secret($0) }, names: names,
      provider: Aliyun.declaration.name)
    if let key { return .found(key, origin: "the environment") }
    // With this variable, a Kubernetes pod has its own role. It must not silently use the role of its node.
    if environment["ALIBABA_CLOUD_OIDC_TOKEN_FILE"] != nil {
      throw Aliyun.error(
        .configuration, "RAM roles for service accounts (ALIBABA_CLOUD_OIDC_TOKEN_FILE) are not supported",
        remedy: "set \(names.id) and \(names.secret), or unset ALIBABA_CLOUD_OIDC_TOKEN_FILE to use the role of the "
          + "instance")
    }
    return .absent(reason: "\(names.id) is not set")
  }

  private static func instanceRole(_ role: String?, cache: CachedCredentials) -> Source {
    Source(name: "the instance's role", absenceCodes: [.unreachable]) { context throws(DiscoveryError) in
      if context.environment.isTrue("ALIBABA_CLOUD_ECS_METADATA_DISABLED") {
        return .absent(reason: "ALIBABA_CLOUD_ECS_METADATA_DISABLED is true")
      }
      let metadata = metadataClient(in: context)
      let now = context.wallClock.now
      let rolesPath = "latest/meta-data/ram/security-credentials/"
      // The access key is renewed ten minutes before it expires, so that it stays valid during the lookup.
      let credentials = try await cache.value(now: now, margin: .seconds(600)) { () throws(DiscoveryError) in
        guard let credentials = try await metadata.roleCredentials(role, at: rolesPath) else {
          // Try again in the next lookup, because the instance may have a role by then.
          return (nil, expires: now)
        }
        return (credentials, expires: credentials.expires)
      }
      guard let credentials else { return .absent(reason: "the instance has no role") }
      return .found(credentials.key, origin: credentials.origin)
    }
  }

  private static func metadataClient(in context: DiscoveryContext) -> InstanceMetadataClient {
    // Version 1 of the service works without a token.
    let v1DisabledVariable = "ALIBABA_CLOUD_IMDSV1_DISABLED"
    let remedy = "run this program on an ECS instance; in a container, use the host network"
    let service = InstanceMetadataClient.Service(
      name: "the metadata service of ECS", url: "http://100.100.100.200/", tokenHeader: "X-aliyun-ecs-metadata-token",
      tokenRequiredBy: context.environment.isTrue(v1DisabledVariable) ? v1DisabledVariable : nil,
      unreachableRemedy: remedy, tokenTimeoutRemedy: remedy)
    return InstanceMetadataClient(service, provider: Aliyun.declaration.name, in: context)
  }
}
