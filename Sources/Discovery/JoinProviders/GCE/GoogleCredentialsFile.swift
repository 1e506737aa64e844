import CloudHTTP
import FoundationEssentials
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

  /// Decodes and checks the content of a file.
  static func read(_ bytes: [UInt8], path: String) throws(DiscoveryError) -> GoogleCredentials {
    let file = GoogleCredentialsFile(path: path)
    guard let fields = try? JSONDecoder.snakeCase.decode(Fields.self, from: Data(SavedText.withoutComments(bytes)))
    else {
      throw file.error("is not a JSON object with credentials")
    }
    return GoogleCredentials(
      identity: try file.identity(fields), projectID: fields.projectId, quotaProject: fields.quotaProjectId,
      universeDomain: fields.universe, digest: Hex.encode(Digest.sha256(bytes)))
  }

  private func identity(_ fields: Fields) throws(DiscoveryError) -> GoogleCredentials.Identity {
    switch fields.type {
    case "service_account": return .serviceAccount(try serviceAccountKey(fields))
    case "authorized_user":
      return .user(try user(fields, tokenURL: Self.defaultTokenURL, usesBasicAuthorization: false))
    case "external_account_authorized_user":
      let url = try url(fields.tokenUrl, "token_url") ?? "https://sts.\(fields.universe)/v1/oauthtoken"
      return .user(try user(fields, tokenURL: url, usesBasicAuthorization: true))
    case "external_account": return try externalAccount(fields)
    case "impersonated_service_account":
      guard let source = fields.sourceCredentials, source.type != fields.type else {
        throw error("has no valid source_credentials", remedy: "create it again with gcloud")
      }
      let field = "service_account_impersonation_url"
      let url = try required(try url(fields.serviceAccountImpersonationUrl, field), field)
      return .impersonation(
        Impersonation(url: url, delegates: fields.delegates ?? []), source: try identity(source))
    case let type?:
      throw error(
        "contains credentials of the unknown type '\(UntrustedText.excerpt(type, limit: 60))'",
        remedy: "use a service account key")
    case nil where fields.web != nil || fields.installed != nil:
      throw error("describes an OAuth client, not an identity", remedy: "use a service account key")
    case nil: throw error("has no 'type'")
    }
  }

  private func serviceAccountKey(_ fields: Fields) throws(DiscoveryError) -> ServiceAccountKey {
    let pem = try required(fields.privateKey, "private_key")
    let key: PrivateKey
    do {
      key = try PrivateKey(pem: Secret(pem))
    } catch {
      throw self.error("has a private_key that cannot be used: \(error.message)", remedy: error.remedy)
    }
    guard key.kind == .rsa else { throw error("has a private_key that is not an RSA key") }
    return ServiceAccountKey(
      email: try required(fields.clientEmail, "client_email"), keyID: fields.privateKeyId?.nonEmpty, key: key,
      tokenURL: try url(fields.tokenUri, "token_uri") ?? Self.defaultTokenURL)
  }

  private func user(
    _ fields: Fields, tokenURL: String, usesBasicAuthorization: Bool
  ) throws(DiscoveryError) -> UserCredentials {
    UserCredentials(
      clientID: try required(fields.clientId, "client_id"),
      clientSecret: Secret(try required(fields.clientSecret, "client_secret")),
      refreshToken: Secret(try required(fields.refreshToken, "refresh_token")), tokenURL: tokenURL,
      usesBasicAuthorization: usesBasicAuthorization)
  }

  // MARK: - External accounts

  private func externalAccount(_ fields: Fields) throws(DiscoveryError) -> GoogleCredentials.Identity {
    let audience = try required(fields.audience, "audience")
    let isWorkforcePool = audience.hasPrefix("//iam.") && audience.contains("/workforcePools/")
    if fields.workforcePoolUserProject != nil, !isWorkforcePool {
      throw error(
        "has a workforce_pool_user_project without a workforce pool", remedy: "remove it, or correct the audience")
    }
    let impersonation = try url(fields.serviceAccountImpersonationUrl, "service_account_impersonation_url").map {
      Impersonation(url: $0, lifetime: fields.serviceAccountImpersonation?.tokenLifetimeSeconds ?? 3600)
    }
    let source = try required(fields.credentialSource, "credential_source")
    let account = ExternalAccount(
      audience: audience, source: try self.source(source),
      subjectTokenType: try required(fields.subjectTokenType, "subject_token_type"),
      subjectTokenField: try subjectTokenField(source.format),
      tokenURL: try url(fields.tokenUrl, "token_url") ?? "https://sts.\(fields.universe)/v1/token",
      client: fields.clientId.map { ($0, Secret(fields.clientSecret ?? "")) },
      userProject: fields.workforcePoolUserProject, impersonatedEmail: impersonation?.email)
    return impersonation.map { .impersonation($0, source: .externalAccount(account)) } ?? .externalAccount(account)
  }

  private func source(_ fields: Fields.CredentialSource) throws(DiscoveryError) -> ExternalAccount.Source {
    if let environment = fields.environmentId {
      guard environment == "aws1" else {
        throw error("has the unknown environment_id '\(UntrustedText.excerpt(environment, limit: 60))'")
      }
      // `region_url` returns the availability zone, and `url` the name of the role.
      return .aws(
        AWSSubjectToken(
          zoneURL: try url(fields.regionUrl, "region_url"), roleURL: try url(fields.url, "url"),
          metadataTokenURL: try url(fields.imdsv2SessionTokenUrl, "imdsv2_session_token_url"),
          verificationURL: try url(fields.regionalCredVerificationUrl, "regional_cred_verification_url")
            ?? "https://sts.{region}.amazonaws.com?Action=GetCallerIdentity&Version=2011-06-15"))
    }
    if let program = fields.executable { return .program(try subjectTokenProgram(program)) }
    if let file = fields.file { return .file(file) }
    if let url = try url(fields.url, "url") { return .url(url, headers: fields.headers ?? [:]) }
    throw error(
      "has a credential_source without file, url, executable or environment_id",
      remedy: "create the file again with one of these; a certificate is not supported")
  }

  private func subjectTokenField(_ format: Fields.Format?) throws(DiscoveryError) -> String? {
    switch format?.type ?? "text" {
    case "text": return nil
    case "json": return try required(format?.subjectTokenFieldName, "subject_token_field_name")
    case let type:
      throw error(
        "has a credential_source with the unknown format '\(UntrustedText.excerpt(type, limit: 60))'",
        remedy: "use text or json")
    }
  }

  private func subjectTokenProgram(_ fields: Fields.Executable) throws(DiscoveryError) -> SubjectTokenProgram {
    let commandParts = (fields.command ?? "").split(whereSeparator: \.isWhitespace).map(String.init)
    let milliseconds = fields.timeoutMillis ?? 30_000
    guard (5000...120_000).contains(milliseconds) else {
      throw error("has a timeout_millis that is not between 5000 and 120000", remedy: "correct it")
    }
    let command = Command(
      program: try required(commandParts.first, "command"), arguments: Array(commandParts.dropFirst()),
      timeout: .milliseconds(milliseconds))
    return SubjectTokenProgram(command: command, outputFile: fields.outputFile?.nonEmpty)
  }

  // MARK: - Values

  /// Returns the URL in a field, or nil if the field is missing or empty. The URL must use TLS or be local (see
  /// `isLocal`), because it receives tokens and passwords.
  private func url(_ text: String?, _ field: String) throws(DiscoveryError) -> String? {
    guard let text = text?.nonEmpty else { return nil }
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

extension String {
  /// The string; nil if it is empty. Google's own libraries treat empty fields as missing.
  fileprivate var nonEmpty: String? { isEmpty ? nil : self }
}

extension JSONDecoder {
  /// Decodes keys such as `token_uri` into properties such as `tokenUri`.
  static var snakeCase: JSONDecoder {
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    return decoder
  }
}

extension GoogleCredentialsFile {
  /// The fields of all types of credentials. This is a class, because `sourceCredentials` has the same type.
  private final class Fields: Decodable {
    struct CredentialSource: Decodable {
      let environmentId: String?
      let regionUrl: String?
      let imdsv2SessionTokenUrl: String?
      let regionalCredVerificationUrl: String?
      let executable: Executable?
      let file: String?
      let url: String?
      let headers: [String: String]?
      let format: Format?
    }

    struct Executable: Decodable {
      let command: String?
      let timeoutMillis: Int?
      let outputFile: String?
    }

    struct Format: Decodable {
      let type: String?
      let subjectTokenFieldName: String?
    }

    struct ImpersonationOptions: Decodable {
      let tokenLifetimeSeconds: Int?
    }

    struct OAuthClient: Decodable {}

    let type: String?
    let projectId: String?
    let quotaProjectId: String?
    let universeDomain: String?

    let clientEmail: String?
    let privateKeyId: String?
    let privateKey: String?
    let tokenUri: String?

    let clientId: String?
    let clientSecret: String?
    let refreshToken: String?
    let tokenUrl: String?

    let audience: String?
    let subjectTokenType: String?
    let credentialSource: CredentialSource?
    let workforcePoolUserProject: String?

    let serviceAccountImpersonationUrl: String?
    let serviceAccountImpersonation: ImpersonationOptions?
    let sourceCredentials: Fields?
    let delegates: [String]?

    // The fields of a file for an OAuth client, which users often mistake for credentials.
    let web: OAuthClient?
    let installed: OAuthClient?

    var universe: String {
      // User accounts exist only in Google's public cloud.
      (type == "authorized_user" ? nil : universeDomain?.nonEmpty) ?? sourceCredentials?.universe
        ?? GoogleCredentials.defaultUniverseDomain
    }
  }
}
