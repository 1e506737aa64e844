import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// An IAM role. The Security Token Service (STS) returns temporary credentials to those who may assume it.
struct AWSRole: Sendable, Equatable {
  /// For example `arn:aws:iam::123456789012:role/dkron`.
  let arn: String
  /// The name that identifies the requests in the CloudTrail logs of the role's account.
  var sessionName = "dkron"
  /// The ID that the trust policy of the role requires, if the role belongs to another company.
  var externalID: Secret?
  /// The lifetime of the credentials in seconds; nil means the default of AWS.
  var duration: Int?

  /// Creates a role; nil if the ARN is not that of a role.
  init?(arn: String) {
    let parts = arn.split(separator: ":", maxSplits: 5, omittingEmptySubsequences: false)
    guard parts.count == 6, parts[0] == "arn", parts[2] == "iam", parts[5].hasPrefix("role/") else { return nil }
    self.arn = arn
  }

  /// Creates a role. `setting` is the name of the setting that contains the ARN, for errors.
  init(arn: String, setting: String) throws(DiscoveryError) {
    guard let role = AWSRole(arn: arn) else {
      throw AWS.error(
        .configuration, "\(setting) is '\(UntrustedText.excerpt(arn, limit: 80))', which is not the ARN of a role",
        remedy: "correct it; the form is arn:aws:iam::ACCOUNT:role/NAME")
    }
    self = role
  }

  /// Creates the role of a profile; nil if it has none.
  init?(_ profile: AWSProfile) throws(DiscoveryError) {
    guard let arn = profile["role_arn"] else { return nil }
    try self.init(arn: arn, setting: "role_arn in \(profile)")
    sessionName = profile["role_session_name"] ?? sessionName
    externalID = profile["external_id"].map { Secret($0) }
    guard profile["mfa_serial"] == nil else {
      throw AWS.error(
        .configuration, "the role of \(profile) requires a code from an MFA device (mfa_serial)",
        remedy: "use a role that does not require MFA")
    }
    guard let text = profile["duration_seconds"] else { return }
    guard let seconds = Int(text), (900...43200).contains(seconds) else {
      throw AWS.error(
        .configuration,
        "duration_seconds in \(profile) is '\(UntrustedText.excerpt(text, limit: 40))', not a number from 900 to 43200",
        remedy: "correct or remove it")
    }
    duration = seconds
  }

  /// Returns credentials of the role. `origin` is their source, for messages. `signingCredentials` returns those that
  /// sign the request.
  func assume(
    origin: String, in aws: AWSContext, signingCredentials: @escaping AWSCredentialsProvider
  ) async throws(DiscoveryError) -> AccessKeyCredentials {
    let operation = "AssumeRole"
    var fields = fields(for: operation)
    if let externalID { fields.append(.secret("ExternalId", externalID)) }
    let request = AWSRequest.form(
      fields, action: "assume \(arn)",
      permissionRemedy: "allow sts:AssumeRole on \(arn) in the IAM policy of the access key's user or role, and name "
        + "that user or role in the trust policy of \(arn); if both allow it, check the ARN and the external ID",
      settingsToCheck: "role_arn and external_id, and role_session_name and duration_seconds in the profile")
    let session = AWSSession(client: try AWSClient("sts", in: aws), credentials: signingCredentials)
    return try await session.send(request) { try await Self.credentials(in: $0, operation: operation, origin: origin) }
  }

  /// Returns credentials of the role in exchange for a web identity token. `file` is its path, for errors.
  func assume(
    origin: String, in aws: AWSContext, webIdentityToken: Secret, file: String
  ) async throws(DiscoveryError) -> AccessKeyCredentials {
    let operation = "AssumeRoleWithWebIdentity"
    let request = AWSRequest.form(
      fields(for: operation) + [.secret("WebIdentityToken", webIdentityToken)], action: "assume \(arn)",
      permissionRemedy: "name the issuer, audience and subject of the token in the trust policy of \(arn), and "
        + "add the issuer to the identity providers of the account",
      settingsToCheck:
        "AWS_ROLE_ARN and AWS_ROLE_SESSION_NAME, or role_arn, role_session_name and duration_seconds in the "
        + "profile")
    return try await AWSClient("sts", in: aws).send(request, as: .webIdentityToken(file: file)) {
      try await Self.credentials(in: $0, operation: operation, origin: origin)
    }
  }

  /// Returns the form fields that both operations need.
  private func fields(for operation: String) -> [FormField] {
    var fields = [
      FormField("Action", operation), FormField("Version", "2011-06-15"), FormField("RoleArn", arn),
      FormField("RoleSessionName", sessionName),
    ]
    if let duration { fields.append(FormField("DurationSeconds", "\(duration)")) }
    return fields
  }

  /// Reads the credentials in a response. Errors do not show the response, because it contains secrets.
  private static func credentials(
    in response: HTTPResponse, operation: String, origin: String
  ) async throws -> AccessKeyCredentials {
    let root = try XMLElement(parsing: try await response.body.collect(limit: CloudClient.textLimit))
    let credentials = root["\(operation)Result"]?["Credentials"]
    func text(_ name: String) -> String? {
      let text = credentials?[name]?.text.trimming(while: \.isWhitespace)
      return text.flatMap { $0.isEmpty ? nil : String($0) }
    }
    guard let id = text("AccessKeyId"), let secret = text("SecretAccessKey"), let token = text("SessionToken") else {
      throw AWS.error(
        .badResponse, "the response of STS contains no credentials",
        remedy: "check the endpoint of STS, and whether a proxy answered instead")
    }
    return AccessKeyCredentials(
      key: AccessKey(id: id, secret: Secret(secret), sessionToken: Secret(token)),
      expires: text("Expiration").flatMap(RFC3339Date.parse), origin: origin)
  }
}

/// A web identity: a role, and a file with a token that STS exchanges for credentials of the role.
///
/// EKS provides both to pods (IAM roles for service accounts, IRSA):
/// https://docs.aws.amazon.com/eks/latest/userguide/iam-roles-for-service-accounts.html
struct WebIdentity: Sendable, Equatable {
  let role: AWSRole
  let tokenFile: String
  /// The name of the setting that contains the path, for errors.
  let setting: String
}

extension WebIdentity {
  /// Creates the identity from the environment variables; nil if AWS_WEB_IDENTITY_TOKEN_FILE is not set.
  init?(_ environment: Environment) throws(DiscoveryError) {
    setting = "AWS_WEB_IDENTITY_TOKEN_FILE"
    guard let file = environment[setting] else { return nil }
    guard let arn = environment["AWS_ROLE_ARN"] else {
      throw AWS.error(
        .configuration, "\(setting) is set without AWS_ROLE_ARN", remedy: "set AWS_ROLE_ARN, or unset \(setting)")
    }
    tokenFile = file
    var role = try AWSRole(arn: arn, setting: "AWS_ROLE_ARN")
    role.sessionName = environment["AWS_ROLE_SESSION_NAME"] ?? role.sessionName
    self.role = role
  }

  /// Returns credentials of the role. `origin` is the source of the settings, for messages.
  func credentials(origin: String, in aws: AWSContext) async throws(DiscoveryError) -> AccessKeyCredentials {
    let origin = "\(origin), role \(role.arn)"
    let source = "\(origin), token \(tokenFile), region \(aws.region)"
    return try await aws.cachedCredentials(from: source) { () throws(DiscoveryError) in
      // The file is read each time, because EKS replaces the token before it expires. STS accepts tokens of up to
      // 20,000 characters.
      let file = try NamedFile(tokenFile, setting: setting, provider: AWS.declaration.name, in: aws.context)
      guard let token = try file.text(limit: 20_000).split(whereSeparator: \.isWhitespace).first else {
        throw AWS.error(
          .configuration, "\(setting): \(file.path.escapingControls) is empty",
          remedy: "check the program that writes the file")
      }
      return try await role.assume(
        origin: origin, in: aws, webIdentityToken: Secret(String(token)), file: tokenFile.escapingControls)
    }
  }
}
