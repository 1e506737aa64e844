import CloudHTTP
import CloudSigning
import JoinDiscovery

/// The steps that lead from a profile to its credentials: the base credentials, then the roles to assume in order.
///
/// Settings: https://docs.aws.amazon.com/sdkref/latest/guide/feature-assume-role-credentials.html
struct AWSProfileChain: Sendable, Equatable {
  /// The source of the first credentials.
  enum Base: Sendable, Equatable {
    case accessKey(AccessKey)
    case credentialSource(CredentialSource)
    case webIdentity(WebIdentity)
    case process(CredentialProcess)
  }

  /// A value of `credential_source`.
  enum CredentialSource: String, Sendable {
    case environment = "Environment"
    case container = "EcsContainer"
    case instance = "Ec2InstanceMetadata"
  }

  /// The first profile, for messages: `profile ops`.
  let profile: String
  /// The last profile, which has the settings of the base.
  let baseProfile: String
  let base: Base
  /// The roles in the order in which they are assumed.
  let roles: [AWSRole]

  private init(profile: String, baseProfile: String, base: Base, roles: [AWSRole]) {
    self.profile = profile
    self.baseProfile = baseProfile
    self.base = base
    self.roles = roles
  }

  /// Follows the `source_profile` settings to the base; nil if the profile has no settings for credentials.
  init?(_ profile: AWSProfile) throws(DiscoveryError) {
    var names = [profile.name]
    var roles: [AWSRole] = []
    var current = profile
    while let source = try current.source {
      if current["credential_source"] != nil {
        throw Self.error("\(current) has both source_profile and credential_source", current)
      }
      // A profile with an access key may name itself as its source.
      if source.name == current.name, try current.accessKey != nil { break }
      if let role = try AWSRole(current) { roles.insert(role, at: 0) }
      let isLoop = names.contains(source.name)
      names.append(source.name)
      if isLoop {
        throw Self.error("the source_profile settings form a loop: \(names.joined(separator: ", "))", current)
      }
      current = source
    }

    let role = try AWSRole(current)
    guard let base = try Self.base(of: current, role: role) else {
      guard let previousName = names.dropLast().last else { return nil }
      throw Self.error("\(current), the source_profile of profile \(previousName), has no credentials", current)
    }
    switch base {
    case .webIdentity: break  // Its credentials already belong to the role.
    case .accessKey, .credentialSource, .process: if let role { roles.insert(role, at: 0) }
    }
    self.init(profile: "\(profile)", baseProfile: "\(current)", base: base, roles: roles)
  }

  /// Returns the base that the profile itself sets; nil if it has no settings for credentials.
  private static func base(of profile: AWSProfile, role: AWSRole?) throws(DiscoveryError) -> Base? {
    if let key = try profile.accessKey { return .accessKey(key) }
    if let name = profile["credential_source"] {
      guard role != nil else { throw error("\(profile) has credential_source without role_arn", profile) }
      guard let source = CredentialSource(rawValue: name) else {
        throw error(
          "credential_source in \(profile) is not Environment, EcsContainer or Ec2InstanceMetadata", profile)
      }
      return .credentialSource(source)
    }
    if let file = profile["web_identity_token_file"] {
      guard let role else { throw error("\(profile) has web_identity_token_file without role_arn", profile) }
      return .webIdentity(
        WebIdentity(role: role, tokenFile: file, setting: "web_identity_token_file in \(profile)"))
    }
    let loginSettings = ["sso_session", "sso_start_url", "sso_account_id", "login_session"]
    if let setting = loginSettings.first(where: { profile[$0] != nil }) {
      throw AWS.error(
        .configuration, "\(profile) requires a login in a browser (\(setting)), which is not supported",
        remedy: "use a role or an access key, or set the variables that 'aws configure export-credentials --profile "
          + "\(profile.name) --format env' prints")
    }
    if let process = try CredentialProcess(profile) { return .process(process) }
    if role != nil { throw error("\(profile) has role_arn without source_profile or credential_source", profile) }
    return nil
  }

  private static func error(_ message: String, _ profile: AWSProfile) -> DiscoveryError {
    AWS.error(.configuration, message, remedy: "correct \(profile), or use a profile with an access key")
  }

  // MARK: - Credentials

  /// Returns the credentials of the last role, or of the base if there are no roles.
  func credentials(in aws: AWSContext) async throws(DiscoveryError) -> AccessKeyCredentials {
    guard let role = roles.last else { return try await baseCredentials(in: aws) }
    let previousChain = AWSProfileChain(
      profile: profile, baseProfile: baseProfile, base: base, roles: roles.dropLast())
    let source = "\(profile), roles \(roles.map(\.arn).joined(separator: ", ")), region \(aws.region)"
    return try await aws.cachedCredentials(from: source) { () throws(DiscoveryError) in
      try await role.assume(origin: "\(profile), role \(role.arn)", in: aws) { () throws(DiscoveryError) in
        try await previousChain.credentials(in: aws)
      }
    }
  }

  private func baseCredentials(in aws: AWSContext) async throws(DiscoveryError) -> AccessKeyCredentials {
    switch base {
    case .accessKey(let key): return AccessKeyCredentials(key: key, origin: baseProfile)
    case .webIdentity(let identity): return try await identity.credentials(origin: baseProfile, in: aws)
    case .process(let process): return try await process.credentials(origin: baseProfile, in: aws)
    case .credentialSource(let credentialSource):
      let source =
        switch credentialSource {
        case .environment: AWSCredentialSources.environment(in: aws)
        case .container: AWSCredentialSources.container(in: aws)
        case .instance: AWSCredentialSources.instance(in: aws)
        }
      switch try await source.load(aws.context) {
      case .found(let credentials, _): return credentials
      case .absent(let reason):
        throw AWS.error(
          .noCredentials, "\(baseProfile) has the credential_source \(credentialSource.rawValue), but \(reason)",
          remedy: "correct credential_source in \(baseProfile), or the environment of this process")
      }
    }
  }
}
