import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A function that returns valid credentials, like the credentials providers of the AWS SDKs. Later calls may return
/// other credentials, because temporary ones are renewed.
typealias AWSCredentialsProvider = @Sendable () async throws(DiscoveryError) -> AccessKeyCredentials

/// The sources of AWS credentials.
enum AWSCredentialSources {
  typealias Source = CredentialChain<AccessKeyCredentials>.Source

  /// Creates the credentials provider for an entry. The order of the sources is that of the AWS SDKs, except that a
  /// profile in the entry comes before the environment.
  static func credentialsProvider(_ options: ResolvedOptions, in aws: AWSContext) -> AWSCredentialsProvider {
    let profile = profile(in: aws)
    let environmentSources = [environment(in: aws), webIdentity(in: aws)]
    let configuredSources = aws.profile.isFromEntry ? [profile] + environmentSources : environmentSources + [profile]
    let chain = CredentialChain(
      provider: AWS.declaration.name,
      sources: [entry(options)] + configuredSources + [container(in: aws), instance(in: aws)],
      remedy: "give the instance, task or pod an IAM role, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
    let credentials: AWSCredentialsProvider = { () throws(DiscoveryError) in
      try await chain.resolve(in: aws.context).credential
    }
    let externalID = options[AWS.externalID]
    guard var role = options[AWS.role] else { return credentials }
    role.externalID = externalID
    return { [role] () throws(DiscoveryError) in
      let current = try await credentials()
      let source = "access key \(current.key.id), role \(role.arn), region \(aws.region)"
      return try await aws.cachedCredentials(from: source) { () throws(DiscoveryError) in
        try await role.assume(
          origin: "\(current.origin), role \(role.arn)", in: aws, signingCredentials: credentials)
      }
    }
  }

  private static func entry(_ options: ResolvedOptions) -> Source {
    let (id, secret, token) = (options[AWS.accessKeyID], options[AWS.secretAccessKey], options[AWS.sessionToken])
    let origin = "\(options.origin(of: AWS.secretAccessKey))"
    return source("the entry", absenceReason: "it has no access_key_id") { () throws(DiscoveryError) in
      try accessKey(
        id: id, secret: secret, token: token, names: ("access_key_id", "secret_access_key", "session_token")
      )
      .map { AccessKeyCredentials(key: $0, origin: origin) }
    }
  }

  /// Creates the source for an access key in the environment.
  static func environment(in aws: AWSContext) -> Source {
    let environment = aws.context.environment
    return source("the environment", absenceReason: "AWS_ACCESS_KEY_ID is not set") { () throws(DiscoveryError) in
      // Like the AWS SDKs, accept the old names AWS_ACCESS_KEY and AWS_SECRET_KEY.
      try accessKey(
        id: environment.credential("AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY"),
        secret: environment.credential("AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY").map { Secret($0) },
        token: environment.credential("AWS_SESSION_TOKEN").map { Secret($0) },
        names: ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")
      ).map { AccessKeyCredentials(key: $0, origin: "the environment") }
    }
  }

  private static func webIdentity(in aws: AWSContext) -> Source {
    source("the web identity", absenceReason: "AWS_WEB_IDENTITY_TOKEN_FILE is not set") { () throws(DiscoveryError) in
      try await WebIdentity(aws.context.environment)?.credentials(origin: "the web identity", in: aws)
    }
  }

  private static func profile(in aws: AWSContext) -> Source {
    let reason = aws.profile.absenceReason ?? "it has no access key and no role"
    return source("\(aws.profile)", absenceReason: reason) { () throws(DiscoveryError) in
      try await AWSProfileChain(aws.profile)?.credentials(in: aws)
    }
  }

  /// Creates the source for the role of an ECS task or EKS pod.
  static func container(in aws: AWSContext) -> Source {
    source("the container", absenceReason: "no AWS_CONTAINER_CREDENTIALS_ variable is set") {
      () throws(DiscoveryError) in
      try await ContainerCredentialsClient(aws.context.environment)?.credentials(in: aws)
    }
  }

  /// Creates the source for the role of the EC2 instance.
  static func instance(in aws: AWSContext) -> Source {
    Source(name: "the instance's role", absenceCodes: [.unreachable, .noCredentials]) { (_) throws(DiscoveryError) in
      guard let metadata = aws.metadata else { return .absent(reason: "AWS_EC2_METADATA_DISABLED is true") }
      let credentials = try await aws.cachedCredentials(from: "instance") { () throws(DiscoveryError) in
        try await metadata.credentials()
      }
      return .found(credentials, origin: credentials.origin)
    }
  }

  /// Creates a source. `absenceReason` explains why it has no credentials if `load` returns nil.
  private static func source(
    _ name: String, absenceReason: String,
    load: @escaping @Sendable () async throws(DiscoveryError) -> AccessKeyCredentials?
  ) -> Source {
    Source(name: name) { (_) throws(DiscoveryError) in
      guard let credentials = try await load() else { return .absent(reason: absenceReason) }
      return .found(credentials, origin: credentials.origin)
    }
  }

  /// Creates an access key from settings; nil if they contain neither an ID nor a secret. Throws if the ID is invalid:
  /// it may be the secret access key, which must not be sent.
  static func accessKey(
    id: String?, secret: Secret?, token: Secret?, names: (id: String, secret: String, token: String)
  ) throws(DiscoveryError) -> AccessKey? {
    try AWS.checkHeaderValue(id.map { Secret($0) }, from: names.id)
    if let id, AWS.accessKeyID.parse(id) == nil {
      throw AWS.error(
        .configuration, "\(names.id) is not \(AWS.accessKeyID.spec.expectation)",
        remedy: "correct it, and check that it is not the secret access key")
    }
    let key = try AccessKey(
      id: id, secret: secret, sessionToken: token, names: (names.id, names.secret), provider: AWS.declaration.name)
    try AWS.checkHeaderValue(key?.sessionToken, from: names.token)
    return key
  }
}
