import CloudHTTP
import FoundationEssentials
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Credentials for which Google returns access tokens.
struct GoogleCredentials: Sendable {
  /// The content of a credentials file, by its `type`.
  indirect enum Identity: Sendable {
    case serviceAccount(ServiceAccountKey)
    case user(UserCredentials)
    case externalAccount(ExternalAccount)
    case impersonation(Impersonation, source: Identity)
  }

  static let defaultUniverseDomain = "googleapis.com"

  /// The identity from a file; nil means the service account of this instance.
  var identity: Identity?
  var projectID: String?
  /// The project whose quota the requests use.
  var quotaProject: String?
  /// The domain of the APIs. It is `googleapis.com` except in sovereign clouds.
  var universeDomain = defaultUniverseDomain
  /// The SHA-256 digest of the credentials file, which identifies its access token in the cache.
  var digest = ""

  /// Whether this is the service account of this instance.
  var isInstanceServiceAccount: Bool { identity == nil }
}

/// The private key of a service account.
struct ServiceAccountKey: Sendable {
  let email: String
  let keyID: String?
  let key: PrivateKey
  let tokenURL: String

  /// Returns a signed request for an access token (RFC 7523). It is valid for one hour, the maximum.
  ///
  /// With `isAccessToken`, the APIs accept it directly (https://google.aip.dev/auth/4111).
  func assertion(scope: String, now: Date, isAccessToken: Bool = false) throws(KeyError) -> Secret {
    // The time of issue is ten seconds in the past, in case this clock is ahead of Google's.
    let issued = Int(now.timeIntervalSince1970) - 10
    return try JSONWebToken.sign(
      [
        ("iss", .string(email)), ("scope", .string(scope)),
        isAccessToken ? ("sub", .string(email)) : ("aud", .string(tokenURL)), ("exp", .literal("\(issued + 3600)")),
        ("iat", .literal("\(issued)")),
      ], header: keyID.map { [("kid", .string($0))] } ?? [], by: .rs256, with: key)
  }
}

/// The login of a user, as `gcloud auth application-default login` saves it.
struct UserCredentials: Sendable {
  let clientID: String
  let clientSecret: Secret
  let refreshToken: Secret
  let tokenURL: String
  /// Whether the client ID and secret are sent in the Authorization header instead of the form.
  let usesBasicAuthorization: Bool
}

/// An account with another identity provider. Google exchanges its token for an access token (workload or
/// workforce identity federation).
struct ExternalAccount: Sendable {
  /// The source of the token from the other identity provider, which RFC 8693 calls subject token.
  enum Source: Sendable {
    case file(String)
    case url(String, headers: [String: String])
    case aws(AWSSubjectToken)
    case program(SubjectTokenProgram)
  }

  /// The resource name of the identity provider in Google Cloud.
  let audience: String
  let source: Source
  let subjectTokenType: String
  /// The field with the subject token, if the source returns a JSON object.
  let subjectTokenField: String?
  let tokenURL: String
  /// The OAuth client, if the token endpoint requires one.
  let client: (id: String, secret: Secret)?
  /// The project whose quota the token requests use if there is no client.
  let userProject: String?
  /// The email address of the service account to impersonate. Only a `SubjectTokenProgram` receives it.
  let impersonatedEmail: String?
}

/// The permission to act as a service account.
struct Impersonation: Sendable {
  /// The URL of the service account's `generateAccessToken` method.
  let url: String
  /// The service accounts that pass on the permission, if the source identity does not have it directly.
  var delegates: [String] = []
  /// The lifetime of a token in seconds.
  var lifetime = 3600

  /// The email address of the service account, from a URL that ends in `/EMAIL:generateAccessToken`.
  var email: String { String((url.split(separator: "/").last ?? "").prefix { $0 != ":" }) }
}

// MARK: - Sources

extension GoogleCredentials {
  typealias Chain = CredentialChain<GoogleCredentials>

  /// Returns the sources of credentials: the file of the entry, then those of Application Default Credentials
  /// (https://google.aip.dev/auth/4110).
  static func chain(_ credentialsFile: String?, metadata: ComputeMetadata) -> Chain {
    Chain(
      provider: GCE.declaration.name,
      sources: [entry(credentialsFile), environment, gcloud, instance(metadata)],
      remedy: "give the instance a service account with the Compute Viewer role, or add credentials_file=…")
  }

  private static func entry(_ path: String?) -> Chain.Source {
    Chain.Source(name: "the entry") { (context) throws(DiscoveryError) in
      guard let path else { return .absent(reason: "it has no credentials_file") }
      return try load(path, setting: "credentials_file", in: context)
    }
  }

  private static let environment = Chain.Source(name: "the environment") { (context) throws(DiscoveryError) in
    let variable = "GOOGLE_APPLICATION_CREDENTIALS"
    guard let path = context.environment[variable] else { return .absent(reason: "\(variable) is not set") }
    return try load(path, setting: variable, in: context)
  }

  private static func load(
    _ path: String, setting: String, in context: DiscoveryContext
  ) throws(DiscoveryError) -> Chain.Result {
    let file = try NamedFile(path, setting: setting, provider: GCE.declaration.name, in: context)
    return .found(try GoogleCredentialsFile.read(try file.bytes(), path: file.path), origin: setting)
  }

  private static let gcloud = Chain.Source(name: "gcloud's file") { (context) throws(DiscoveryError) in
    guard
      let folder = context.environment["CLOUDSDK_CONFIG"] ?? context.environment["HOME"].map({ "\($0)/.config/gcloud" })
    else { return .absent(reason: "HOME is not set") }
    let path = "\(folder)/application_default_credentials.json"
    let bytes: [UInt8]
    do throws(FileError) {
      bytes = try context.files.readUTF8(path, limit: 1 << 20)
    } catch {
      if error.reason == .notFound { return .absent(reason: "\(error)") }
      throw GCE.error(
        .noCredentials, "\(error)", remedy: error.remedy(or: "add credentials_file=… to the entry"))
    }
    return .found(try GoogleCredentialsFile.read(bytes, path: path), origin: "gcloud's file")
  }

  private static func instance(_ metadata: ComputeMetadata) -> Chain.Source {
    Chain.Source(name: "the instance", absenceCodes: [.unreachable]) { (_) throws(DiscoveryError) in
      guard try await metadata.token() != nil else { return .absent(reason: "it has no service account") }
      return .found(GoogleCredentials(), origin: "the instance's service account")
    }
  }
}
