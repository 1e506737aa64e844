import CloudHTTP
import FoundationEssentials
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A login that `aws sso login` or `aws login` has saved in a file. Only the AWS tools renew it.
///
/// Settings: https://docs.aws.amazon.com/sdkref/latest/guide/feature-sso-credentials.html
enum SavedLogin: Sendable, Equatable {
  /// A token for IAM Identity Center, whose portal returns the access key of a role. `session` is the name of the
  /// session, or else the start URL.
  case identityCenter(session: String, region: AWSRegion, account: String, role: String)
  /// An access key from a login to the console.
  case console(session: String)

  private struct Key<Expiration: Decodable & Sendable>: Decodable, Sendable {
    let accessKeyId: String
    let secretAccessKey: String
    let sessionToken: String
    /// The portal and the file have different names and types for the end of the key.
    let expiration: Expiration?
    let expiresAt: Expiration?

    var accessKey: AccessKey {
      AccessKey(id: accessKeyId, secret: Secret(secretAccessKey), sessionToken: Secret(sessionToken))
    }
  }

  private struct File<Token: Decodable>: Decodable {
    let accessToken: Token
    let expiresAt: String?
  }

  private struct PortalResponse: Decodable, Sendable {
    let roleCredentials: Key<Double>
  }

  /// Reads the settings for Identity Center; nil if the profile names neither an account nor a role there. With
  /// `mayBeIncomplete`, it is also nil if another setting is missing.
  init?(identityCenterOf profile: AWSProfile, mayBeIncomplete: Bool) throws(DiscoveryError) {
    guard profile["sso_account_id"] != nil || profile["sso_role_name"] != nil else { return nil }
    let settings: [String: Secret] = try profile.ssoSession
    func setting(_ key: String) throws(DiscoveryError) -> String {
      if let value = settings[key]?.reveal() ?? profile[key] { return value }
      throw AWS.error(
        .configuration, "\(key) is missing in \(profile) and in its sso-session", remedy: "run 'aws configure sso'")
    }
    do throws(DiscoveryError) {
      let startURL: String = try setting("sso_start_url")
      guard let region = AWSRegion(try setting("sso_region")) else {
        throw AWS.error(.configuration, "sso_region of \(profile) is invalid", remedy: "run 'aws configure sso'")
      }
      self = .identityCenter(
        session: profile["sso_session"] ?? startURL, region: region, account: try setting("sso_account_id"),
        role: try setting("sso_role_name"))
    } catch {
      if mayBeIncomplete { return nil }
      throw error
    }
  }

  /// Returns the credentials. `origin` is the profile. The error has the code `noCredentials` if the user must log in.
  func credentials(origin: String, in aws: AWSContext) async throws(DiscoveryError) -> AccessKeyCredentials {
    switch self {
    case .console(let session):
      let folder: String = aws.context.environment["AWS_LOGIN_CACHE_DIRECTORY"] ?? "~/.aws/login/cache"
      let file: File<Key<String>> = try read(in: folder, digest: Digest.sha256(Array(session.utf8)), origin, aws)
      let expires: Date? = try checkedExpiry(file.accessToken.expiresAt, origin, aws)
      try AWS.checkHeaderValue(file.accessToken.accessKey.sessionToken, from: "the saved login of \(origin)")
      return AccessKeyCredentials(key: file.accessToken.accessKey, expires: expires, origin: origin)
    case .identityCenter(let session, let region, let account, let role):
      return try await aws.cachedCredentials(from: "\(origin), \(session), \(account), \(role)") {
        () throws(DiscoveryError) in
        let digest: [UInt8] = (try? DigestAlgorithm.sha1.digest(of: Array(session.utf8))) ?? []
        let file: File<String> = try read(in: "~/.aws/sso/cache", digest: digest, origin, aws)
        _ = try checkedExpiry(file.expiresAt, origin, aws)
        try AWS.checkHeaderValue(Secret(file.accessToken), from: "the saved login of \(origin)")
        let key: Key<Double> = try await requestKey(
          of: [("account_id", account), ("role_name", role)], token: Secret(file.accessToken), origin,
          aws.inRegion(region))
        let expires: Date? = key.expiration.map { Date(timeIntervalSince1970: $0 / 1000) }
        return AccessKeyCredentials(key: key.accessKey, expires: expires, origin: origin)
      }
    }
  }

  private func requestKey(
    of role: [(String, String)], token: Secret, _ origin: String, _ aws: AWSContext
  ) async throws(DiscoveryError) -> Key<Double> {
    let endpoint: String = try AWSEndpoint(of: "sso", option: nil, in: aws).url
    let url: String = "\(URLParts(endpoint)?.base ?? endpoint)/federation/credentials?\(PercentEncoding.query(role))"
    return try await CloudClient(aws.context, provider: AWS.declaration.name).json(
      PortalResponse.self, from: CloudRequest(url: url), authorizedBy: .token(token, in: "x-amz-sso_bearer_token")
    ) { response in
      var classification = ErrorClassification(
        statusOf: response,
        credentialsRemedy: "check sso_account_id and sso_role_name in \(origin), and that the user has that role")
      if response.status == 401 { (classification.code, classification.remedy) = (.noCredentials, remedy(origin)) }
      return classification
    }.roleCredentials
  }

  /// Reads the file whose name is a digest. Errors do not show its content.
  private func read<Token>(
    in folder: String, digest: [UInt8], _ origin: String, _ aws: AWSContext
  ) throws(DiscoveryError) -> File<Token> {
    let path: String = aws.context.environment.expandingHome("\(folder)/\(Hex.encode(digest)).json")
    var problem: String = "\(path.escapingControls) is damaged"
    do {
      let bytes: [UInt8] = try aws.context.files.readUTF8(path, limit: CloudClient.textLimit)
      if let file = try? CloudJSON.decode(File<Token>.self, from: bytes, provider: AWS.declaration.name) { return file }
    } catch {
      guard error.reason == .notFound else {
        throw AWS.error(
          .noCredentials, "cannot read the saved login of \(origin): \(error)",
          remedy: error.remedy(or: remedy(origin)))
      }
      problem = "\(error)"
    }
    throw AWS.error(.noCredentials, "\(origin) has no saved login: \(problem)", remedy: remedy(origin))
  }

  /// Returns the end of a login; nil if it is unknown. Throws if it has passed.
  private func checkedExpiry(_ text: String?, _ origin: String, _ aws: AWSContext) throws(DiscoveryError) -> Date? {
    // Older versions of the AWS tools write `UTC` instead of `Z`.
    let date: Date? = text.flatMap { RFC3339Date.parse($0.replacing("UTC", with: "Z")) }
    guard let date, date <= aws.clockSkew.serviceDate(from: aws.context.wallClock) else { return date }
    // Other commands do not renew a token for Identity Center while the CLI still has an access key for the role.
    let renewal: String =
      if case .console = self { "renew it with 'aws sts get-caller-identity --\(origin)', or " } else { "" }
    throw AWS.error(.noCredentials, "the saved login of \(origin) has expired", remedy: renewal + remedy(origin))
  }

  private func remedy(_ origin: String) -> String {
    if case .console = self { "run 'aws login --\(origin)'" } else { "run 'aws sso login --\(origin)'" }
  }
}
