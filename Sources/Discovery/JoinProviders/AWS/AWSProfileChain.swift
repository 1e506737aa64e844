import CloudHTTP
import JoinDiscovery
import JoinPrimitives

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
    /// `otherwise` runs if the login is missing or has expired: tools for logins write both into a profile. An access
    /// key is no such replacement, because it may belong to another account.
    case login(SavedLogin, otherwise: CredentialProcess?)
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
}

extension AWSProfileChain {
  /// Follows the `source_profile` settings to the base, as botocore does; nil if the profile has no settings for
  /// credentials.
  init?(_ profile: AWSProfile) throws(DiscoveryError) {
    var names = [profile.name]
    var roles: [AWSRole] = []
    var current = profile
    var base: Base?
    while true {
      // A source profile with an access key provides that key, whatever else it says. It may be the first one again.
      if names.count > 1, try current.accessKey != nil { break }
      guard current["web_identity_token_file"] == nil, let role = try AWSRole(current) else { break }
      roles.insert(role, at: 0)
      base = try Self.credentialSource(of: current)
      guard base == nil, let source = try current.source else { break }
      let isLoop: Bool =
        names.contains(source.name) && (source.name != current.name || source["aws_access_key_id"] == nil)
      names.append(source.name)
      if isLoop {
        throw Self.error(
          "the source_profile settings form a loop: \(names.joined(separator: ", ").escapingControls)", current)
      }
      current = source
    }
    if base == nil { base = try Self.ownCredentials(of: current) }
    guard let base else {
      if current["role_arn"] != nil {
        throw Self.error("\(current) has role_arn without source_profile or credential_source", current)
      }
      // Later sources of credentials may belong to another account.
      if let setting = ["source_profile", "credential_source"].first(where: { current[$0] != nil }) {
        throw Self.error("\(current) has \(setting) without role_arn", current)
      }
      guard let previousName = names.dropLast().last?.escapingControls else { return nil }
      throw Self.error("\(current), the source_profile of profile \(previousName), has no credentials", current)
    }
    self.init(profile: "\(profile)", baseProfile: "\(current)", base: base, roles: roles)
  }

  /// Returns the base that `credential_source` names; nil without this setting.
  private static func credentialSource(of profile: AWSProfile) throws(DiscoveryError) -> Base? {
    guard let name = profile["credential_source"] else { return nil }
    if profile["source_profile"] != nil {
      throw error("\(profile) has both source_profile and credential_source", profile)
    }
    guard let source = CredentialSource(rawValue: name) else {
      throw error("credential_source in \(profile) is not Environment, EcsContainer or Ec2InstanceMetadata", profile)
    }
    return .credentialSource(source)
  }

  /// Returns the credentials of the profile itself, in the order of botocore; nil if it has none.
  private static func ownCredentials(of profile: AWSProfile) throws(DiscoveryError) -> Base? {
    if let file = profile["web_identity_token_file"] {
      guard let role = try AWSRole(profile) else {
        throw error("\(profile) has web_identity_token_file without role_arn", profile)
      }
      return .webIdentity(
        WebIdentity(role: role, tokenFile: file, setting: "web_identity_token_file in \(profile)"))
    }
    let key: Base? = try profile.accessKey.map(Base.accessKey)
    let process: CredentialProcess? = profile.hasKeyInCredentialsFile ? nil : try CredentialProcess(profile)
    var base: Base? = process.map(Base.process) ?? key
    if !profile.hasKeyInCredentialsFile, let session = profile["login_session"] {
      base = .login(.console(session: session), otherwise: process)
    }
    // Tools that run as credential_process keep some of these settings for themselves.
    let login: SavedLogin? = try SavedLogin(identityCenterOf: profile, mayBeIncomplete: process != nil)
    return login.map { .login($0, otherwise: process) } ?? base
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
    case .login(let login, let otherwise):
      do {
        return try await login.credentials(origin: baseProfile, in: aws)
      } catch {
        guard error.code == .noCredentials, let otherwise else { throw error }
        return try await otherwise.credentials(origin: baseProfile, in: aws)
      }
    case .credentialSource(let credentialSource):
      let source =
        switch credentialSource {
        case .environment: AWSCredentialSources.environment(in: aws)
        case .container: AWSCredentialSources.container(in: aws)
        case .instance: AWSCredentialSources.instance(in: aws)
        }
      switch try await source.load(aws.context) {
      case .found(let credentials, _): return credentials
      case .absent(let reason, _):
        throw AWS.error(
          .noCredentials, "\(baseProfile) has the credential_source \(credentialSource.rawValue), but \(reason)",
          remedy: "correct credential_source in \(baseProfile), or the environment of this process")
      }
    }
  }
}
