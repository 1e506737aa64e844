import CloudHTTP
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A JSON file with Google credentials. Errors quote only values such as `type`, because others may be secrets.
///
/// Format of external accounts: https://google.aip.dev/auth/4117
struct GoogleCredentialsFile {
  private static let defaultTokenURL = "https://oauth2.googleapis.com/token"

  private let path: String
  /// The object that is read: the whole file, or a part of it.
  private let fields: JSONValue

  /// Decodes and checks the content of a file.
  static func read(_ bytes: [UInt8], path: String) throws(DiscoveryError) -> GoogleCredentials {
    let file = GoogleCredentialsFile(path: path, fields: (try? JSONValue(SavedText.withoutComments(bytes))) ?? .null)
    guard case .object = file.fields else { throw file.formatError }
    return GoogleCredentials(
      identity: try file.identity(), projectID: try file.text("project_id"),
      quotaProject: try file.text("quota_project_id"), universeDomain: try file.universe(),
      digest: Hex.encode(Digest.sha256(bytes)))
  }

  private func identity() throws(DiscoveryError) -> GoogleCredentials.Identity {
    switch try text("type") {
    case "service_account": return .serviceAccount(try serviceAccountKey())
    case "authorized_user": return .user(try user(tokenURL: Self.defaultTokenURL, usesBasicAuthorization: false))
    case "external_account_authorized_user":
      let universe = try universe()
      let url = try url("token_url") ?? "https://sts.\(universe)/v1/oauthtoken"
      return .user(try user(tokenURL: url, usesBasicAuthorization: true))
    case "external_account": return try externalAccount()
    case "impersonated_service_account":
      guard let source = try part("source_credentials"), try source.text("type") != text("type") else {
        throw error("has no valid source_credentials", remedy: "create it again with gcloud")
      }
      let field = "service_account_impersonation_url"
      let list = try value("delegates") { json -> [JSONValue]? in if case .array(let all) = json { all } else { nil } }
      let delegates = (list ?? []).compactMap(\.text)
      return .impersonation(
        Impersonation(url: try required(try url(field), field), delegates: delegates), source: try source.identity())
    case let type?:
      throw error(
        "contains credentials of the unknown type '\(UntrustedText.excerpt(type, limit: 60))'",
        remedy: "use a service account key")
    // Users often mistake the file of an OAuth client for credentials.
    case nil where fields["web"] != nil || fields["installed"] != nil:
      throw error("describes an OAuth client, not an identity", remedy: "use a service account key")
    case nil: throw error("has no 'type'")
    }
  }

  private func universe() throws(DiscoveryError) -> String {
    // User accounts exist only in Google's public cloud.
    if try text("type") != "authorized_user", let domain = try nonEmptyText("universe_domain") { return domain }
    return try part("source_credentials")?.universe() ?? GoogleCredentials.defaultUniverseDomain
  }

  private func serviceAccountKey() throws(DiscoveryError) -> ServiceAccountKey {
    let pem = try required("private_key")
    let key: PrivateKey
    do {
      key = try PrivateKey(pem: Secret(pem))
    } catch {
      throw self.error("has a private_key that cannot be used: \(error.message)", remedy: error.remedy)
    }
    guard key.kind == .rsa else { throw error("has a private_key that is not an RSA key") }
    return ServiceAccountKey(
      email: try required("client_email"), keyID: try nonEmptyText("private_key_id"), key: key,
      tokenURL: try url("token_uri") ?? Self.defaultTokenURL)
  }

  private func user(tokenURL: String, usesBasicAuthorization: Bool) throws(DiscoveryError) -> UserCredentials {
    UserCredentials(
      clientID: try required("client_id"), clientSecret: Secret(try required("client_secret")),
      refreshToken: Secret(try required("refresh_token")), tokenURL: tokenURL,
      usesBasicAuthorization: usesBasicAuthorization)
  }

  // MARK: - External accounts

  private func externalAccount() throws(DiscoveryError) -> GoogleCredentials.Identity {
    let audience = try required("audience")
    let userProject = try text("workforce_pool_user_project")
    let isWorkforcePool = audience.hasPrefix("//iam.") && audience.contains("/workforcePools/")
    if userProject != nil, !isWorkforcePool {
      throw error(
        "has a workforce_pool_user_project without a workforce pool", remedy: "remove it, or correct the audience")
    }
    let lifetime = try part("service_account_impersonation")?.number("token_lifetime_seconds") ?? 3600
    let impersonation = try url("service_account_impersonation_url").map { Impersonation(url: $0, lifetime: lifetime) }
    let source = try required(try part("credential_source"), "credential_source")
    let universe = try universe()
    let secret = Secret(try text("client_secret") ?? "")
    let account = ExternalAccount(
      audience: audience, source: try source.source(), subjectTokenType: try required("subject_token_type"),
      subjectTokenField: try source.part("format")?.subjectTokenField(),
      tokenURL: try url("token_url") ?? "https://sts.\(universe)/v1/token",
      client: try text("client_id").map { ($0, secret) }, userProject: userProject,
      impersonatedEmail: impersonation?.email)
    return impersonation.map { .impersonation($0, source: .externalAccount(account)) } ?? .externalAccount(account)
  }

  /// Reads the part `credential_source`.
  private func source() throws(DiscoveryError) -> ExternalAccount.Source {
    if let environment = try text("environment_id") {
      guard environment == "aws1" else {
        throw error("has the unknown environment_id '\(UntrustedText.excerpt(environment, limit: 60))'")
      }
      // `region_url` returns the availability zone, and `url` the name of the role.
      return .aws(
        AWSSubjectToken(
          zoneURL: try url("region_url"), roleURL: try url("url"),
          metadataTokenURL: try url("imdsv2_session_token_url"),
          verificationURL: try url("regional_cred_verification_url")
            ?? "https://sts.{region}.amazonaws.com?Action=GetCallerIdentity&Version=2011-06-15"))
    }
    if let program = try part("executable") { return .program(try program.subjectTokenProgram()) }
    if let file = try text("file") { return .file(file) }
    let pairs = try part("headers")?.fields.fields ?? []
    let headers = Dictionary(pairs.map { ($0.key, $0.value.text) }) { first, _ in first }
    if let url = try url("url") { return .url(url, headers: headers.compactMapValues(\.self)) }
    throw error(
      "has a credential_source without file, url, executable or environment_id",
      remedy: "create the file again with one of these; a certificate is not supported")
  }

  /// Reads the part `format` of a source.
  private func subjectTokenField() throws(DiscoveryError) -> String? {
    switch try text("type") ?? "text" {
    case "text": return nil
    case "json": return try required("subject_token_field_name")
    case let type:
      throw error(
        "has a credential_source with the unknown format '\(UntrustedText.excerpt(type, limit: 60))'",
        remedy: "use text or json")
    }
  }

  /// Reads the part `executable` of a source.
  private func subjectTokenProgram() throws(DiscoveryError) -> SubjectTokenProgram {
    let commandParts = (try text("command") ?? "").split(whereSeparator: \.isWhitespace).map(String.init)
    let milliseconds = try number("timeout_millis") ?? 30_000
    guard (5000...120_000).contains(milliseconds) else {
      throw error("has a timeout_millis that is not between 5000 and 120000", remedy: "correct it")
    }
    let command = Command(
      program: try required(commandParts.first, "command"), arguments: Array(commandParts.dropFirst()),
      timeout: .milliseconds(milliseconds))
    return SubjectTokenProgram(command: command, outputFile: try nonEmptyText("output_file"))
  }

  // MARK: - Values

  private var formatError: DiscoveryError { error("is not a JSON object with credentials") }

  /// Returns the value of a field; nil if it is missing or null. Throws if `read` finds another type.
  private func value<Value>(_ field: String, read: (JSONValue) -> Value?) throws(DiscoveryError) -> Value? {
    let json = fields[field] ?? .null
    if case .null = json { return nil }
    guard let value = read(json) else { throw formatError }
    return value
  }

  private func text(_ field: String) throws(DiscoveryError) -> String? { try value(field) { $0.string() } }

  private func number(_ field: String) throws(DiscoveryError) -> Int? { try value(field) { Int($0.compactText) } }

  private func part(_ field: String) throws(DiscoveryError) -> Self? {
    try value(field) { json -> Self? in if case .object = json { Self(path: path, fields: json) } else { nil } }
  }

  /// Google's own libraries treat empty fields as missing.
  private func nonEmptyText(_ field: String) throws(DiscoveryError) -> String? {
    try text(field).flatMap { $0.isEmpty ? nil : $0 }
  }

  private func required(_ field: String) throws(DiscoveryError) -> String { try required(try text(field), field) }

  /// Returns the URL in a field, or nil if the field is missing or empty. The URL must use TLS or be local (see
  /// `isLocal`), because it receives tokens and passwords.
  private func url(_ field: String) throws(DiscoveryError) -> String? {
    guard let text = try nonEmptyText(field) else { return nil }
    // The placeholder `{region}` is not valid in a URL.
    guard let parts = URLParts(text.replacing("{region}", with: "region")) else {
      throw error("has a \(field) that is not a URL")
    }
    guard parts.scheme == "https" || Self.isLocal(text) else {
      throw error("has a \(field) without TLS", remedy: "use an https URL")
    }
    return text
  }

  /// Returns whether a URL leads to this machine or to a metadata service. Requests to these must not use a proxy.
  static func isLocal(_ url: String) -> Bool {
    guard let host = URLParts(url)?.host else { return false }
    guard let address = IPAddress(host) else { return ServiceEndpoint.isThisMachine(host) }
    let awsMetadataAddress = "fd00:ec2::254"
    return address.isLoopback || address.isLinkLocal || host == awsMetadataAddress
  }

  /// Returns the value of a field, or throws an error if it is missing.
  private func required<Value>(_ value: Value?, _ field: String) throws(DiscoveryError) -> Value {
    if let value { return value }
    throw error("has no '\(field)'")
  }

  /// Creates an error. `problem` continues a sentence that begins with the path.
  private func error(_ problem: String, remedy: String = "download or create the file again") -> DiscoveryError {
    GCE.error(.configuration, "\(path.escapingControls) \(problem)", remedy: remedy)
  }
}
