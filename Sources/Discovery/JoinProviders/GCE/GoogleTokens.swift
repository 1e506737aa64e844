import CloudHTTP
import FoundationEssentials
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A source of access tokens for one set of credentials. A token is cached until shortly before it expires.
struct GoogleTokens: Sendable {
  private static let computeScope = "https://www.googleapis.com/auth/compute.readonly"
  /// The scope that a token needs to impersonate a service account.
  private static let cloudPlatformScope = "https://www.googleapis.com/auth/cloud-platform"

  let credentials: GoogleCredentials
  private let metadata: ComputeMetadata
  private let context: DiscoveryContext
  private let client: CloudClient
  private let cachedToken: ExpiringValue<Secret>

  init(_ credentials: GoogleCredentials, metadata: ComputeMetadata, in context: DiscoveryContext) {
    self.credentials = credentials
    self.metadata = metadata
    self.context = context
    client = CloudClient(context, provider: GCE.declaration.name)
    cachedToken = GCE.cached("tokens", for: credentials.digest, in: context)
  }

  /// Adds the token and the quota project to a request.
  func authorize(_ request: CloudRequest) async throws(DiscoveryError) -> CloudRequest {
    var request = try request.authorized(by: .bearer(try await currentToken()), provider: GCE.declaration.name)
    let variable = "GOOGLE_CLOUD_QUOTA_PROJECT"
    let project: String? = context.environment[variable] ?? credentials.quotaProject
    let source = context.environment[variable] == nil ? "quota_project_id in the credentials file" : variable
    try GCE.checkHeaderValue(project.map { Secret($0) }, from: source)
    if let project { request.headers.append(("x-goog-user-project", project)) }
    return request
  }

  /// Removes the token from the cache, after the service has refused it.
  func invalidate() {
    cachedToken.invalidate()
    metadata.cachedToken.invalidate()
  }

  private func currentToken() async throws(DiscoveryError) -> Secret {
    guard let identity = credentials.identity else {
      // The credentials are the service account of this instance.
      if let token = try await metadata.token() { return token }
      throw GCE.error(
        .noCredentials, "the instance no longer has a service account",
        remedy: "attach one, or add credentials_file=… to the entry")
    }
    return try await cachedToken.value(now: context.wallClock.now, margin: .seconds(60)) { () throws(DiscoveryError) in
      let token = try await requestToken(for: identity, scope: Self.computeScope)
      return (token.secret, token.expires)
    }
  }

  // MARK: - Requests

  private func requestToken(
    for identity: GoogleCredentials.Identity, scope: String
  ) async throws(DiscoveryError) -> BearerToken {
    switch identity {
    case .serviceAccount(let key): return try await requestToken(for: key, scope: scope)
    case .user(let user): return try await requestToken(for: user)
    case .externalAccount(let account): return try await requestToken(for: account, scope: scope)
    case .impersonation(let impersonation, let source):
      let sourceToken = try await requestToken(for: source, scope: Self.cloudPlatformScope)
      return try await requestToken(for: impersonation, scope: scope, with: sourceToken.secret)
    }
  }

  private func requestToken(for key: ServiceAccountKey, scope: String) async throws(DiscoveryError) -> BearerToken {
    // Sovereign clouds have no token endpoint for keys.
    let isAccessToken: Bool = credentials.universeDomain != GoogleCredentials.defaultUniverseDomain
    let now: Date = context.wallClock.now
    let assertion: Secret
    do {
      assertion = try key.assertion(scope: scope, now: now, isAccessToken: isAccessToken)
    } catch {
      throw GCE.error(
        .configuration, "cannot sign with the key of \(key.email): \(error.message)", remedy: error.remedy)
    }
    if isAccessToken { return BearerToken(secret: assertion, expires: JSONWebToken.expiryDate(of: assertion) ?? now) }
    return try await requestToken(
      at: key.tokenURL, for: key.email, grant: .key,
      form: [
        FormField("grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"), .secret("assertion", assertion),
      ])
  }

  private func requestToken(for user: UserCredentials) async throws(DiscoveryError) -> BearerToken {
    var form = [FormField("grant_type", "refresh_token"), .secret("refresh_token", user.refreshToken)]
    var authorization: Authorization?
    if user.usesBasicAuthorization {
      authorization = .basic(id: user.clientID, key: user.clientSecret)
    } else {
      form += [FormField("client_id", user.clientID), .secret("client_secret", user.clientSecret)]
    }
    return try await requestToken(
      at: user.tokenURL, for: "the user", grant: .login, form: form, authorization: authorization)
  }

  private func requestToken(
    for account: ExternalAccount, scope: String
  ) async throws(DiscoveryError) -> BearerToken {
    var form = [
      FormField("audience", account.audience),
      FormField("grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"),
      FormField("requested_token_type", "urn:ietf:params:oauth:token-type:access_token"),
      FormField("subject_token_type", account.subjectTokenType),
      .secret("subject_token", try await account.subjectToken(in: context)),
      FormField("scope", scope),
    ]
    if let project = account.userProject, account.client == nil {
      form.append(FormField("options", JSONValue.object([("userProject", .string(project))]).compactText))
    }
    return try await requestToken(
      at: account.tokenURL, for: account.audience, grant: .subjectToken, form: form,
      authorization: account.client.map { .basic(id: $0.id, key: $0.secret) })
  }

  /// Requests a token from a token endpoint. `account` and `grant` are for error messages.
  private func requestToken(
    at url: String, for account: String, grant: ErrorTable.GoogleGrant, form: [FormField],
    authorization: Authorization? = nil
  ) async throws(DiscoveryError) -> BearerToken {
    try await client.bearerToken { () throws(DiscoveryError) in
      try CloudRequest(url: url, form: form).authorized(by: authorization, provider: GCE.declaration.name)
    } classify: {
      GoogleError.classify($0, by: .tokenEndpoint($0.url, account: account, grant: grant))
    }
  }

  // MARK: - Impersonation

  private func requestToken(
    for impersonation: Impersonation, scope: String, with sourceToken: Secret
  ) async throws(DiscoveryError) -> BearerToken {
    struct Response: Decodable {
      let accessToken: String
      let expireTime: String
    }
    let body = JSONValue.omittingNil([
      "delegates": impersonation.delegates.isEmpty ? nil : .strings(impersonation.delegates),
      "lifetime": .string("\(impersonation.lifetime)s"), "scope": .strings([scope]),
    ]).bytes
    let now = context.wallClock.now
    let response = try await client.json(Response.self) { () throws(DiscoveryError) in
      try CloudRequest(
        method: "POST", url: impersonation.url, headers: [("Content-Type", "application/json")], body: body
      ).authorized(by: .bearer(sourceToken), provider: GCE.declaration.name)
    } classify: {
      GoogleError.classify($0, by: .tokenEndpoint($0.url, account: impersonation.email, grant: .impersonation))
    }
    guard !response.accessToken.isEmpty else {
      throw GCE.error(
        .badResponse, "the response contains no token for \(impersonation.email)",
        remedy: "check service_account_impersonation_url in the credentials file")
    }
    return BearerToken(
      secret: Secret(response.accessToken),
      expires: RFC3339Date.parse(response.expireTime) ?? now.addingTimeInterval(Double(impersonation.lifetime)))
  }
}
