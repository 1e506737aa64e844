import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import Logging

/// A client for Keystone, OpenStack's identity service. Lookups with the same credentials and project share a token.
///
/// API: https://docs.openstack.org/api-ref/identity/v3/#authentication-and-token-management
struct Keystone: Sendable {
  private let tokenRequest: KeystoneTokenRequest
  private let settings: OpenStackSettings
  private let client: CloudClient
  let cachedToken: ExpiringValue<KeystoneToken>

  init(_ settings: OpenStackSettings, in context: DiscoveryContext) async throws(DiscoveryError) {
    var project = settings.project
    switch settings.credentials {
    case .password where project == nil: project = try await Self.instanceProject(in: context)
    case .password, .token: break
    // An application credential belongs to one project. Keystone refuses a request that also names a project.
    case .applicationCredential, .namedApplicationCredential: project = nil
    }
    tokenRequest = KeystoneTokenRequest(
      authURL: settings.authURL, credentials: settings.credentials, project: project)
    self.settings = settings
    client = CloudClient(context, provider: OpenStack.declaration.name)
    cachedToken = OpenStack.cached("tokens", for: tokenRequest, in: context)
  }

  /// Returns a token that is valid for at least a minute.
  func token() async throws(DiscoveryError) -> KeystoneToken {
    try await cachedToken.value(now: client.context.wallClock.now, margin: .seconds(60)) { () throws(DiscoveryError) in
      let token = try await newToken()
      return (token, token.expires)
    }
  }

  // MARK: - Tokens

  /// Requests a token. `auth_url` may end in the version of the API to use; otherwise, version 3 is tried before
  /// version 2.
  private func newToken() async throws(DiscoveryError) -> KeystoneToken {
    let url = settings.authURL
    if url.hasSuffix("/v3") { return try await scopedTokenV3(at: url) }
    if url.hasSuffix("/v2.0") { return try await tokenV2(at: url) }
    do {
      return try await scopedTokenV3(at: "\(url)/v3")
    } catch let errorV3 {
      // Version 3 also returns 404 for an expired token or an unknown application credential. That error has the code
      // `denied`. After any other 404, version 2 may exist.
      guard errorV3.response?.status == 404, errorV3.code != .denied, tokenRequest.bodyV2() != nil else {
        throw errorV3
      }
      do {
        return try await tokenV2(at: "\(url)/v2.0")
      } catch let errorV2 {
        // If Keystone has no version 2 either, it returns another 404, which has the code `badResponse`.
        let hasVersion2 = errorV2.code != .badResponse
        throw hasVersion2 ? errorV2 : errorV3
      }
    }
  }

  /// Returns a token for the project of `tokenRequest`. If that is nil, the token is for the default project of the
  /// credentials, or else for the user's only project.
  private func scopedTokenV3(at url: String) async throws(DiscoveryError) -> KeystoneToken {
    let token: KeystoneToken
    if case .token(let secret) = tokenRequest.credentials, tokenRequest.project == nil {
      // Without a project in the settings, the given token is used as is. This request returns its service catalog.
      try OpenStack.checkHeaderValue(secret, from: "token from \(settings.origin)")
      let request = try request("GET", "\(url)/auth/tokens", token: secret)
        .authorized(by: .token(secret, in: "X-Subject-Token"), provider: OpenStack.declaration.name)
      token = try await send(request, for: TokenResponseV3.self).content.token(secret)
    } else {
      token = try await tokenV3(for: tokenRequest, at: url)
    }
    if token.isScoped { return token }

    // This token belongs to no project, so it can only list the user's projects.
    var scopedRequest = tokenRequest
    scopedRequest.project = .id(try await onlyProject(token: token.secret, at: url))
    return try await tokenV3(for: scopedRequest, at: url)
  }

  private func tokenV3(
    for tokenRequest: KeystoneTokenRequest, at url: String
  ) async throws(DiscoveryError) -> KeystoneToken {
    let request = try request("POST", "\(url)/auth/tokens", body: tokenRequest.bodyV3())
    let response = try await send(request, for: TokenResponseV3.self, project: tokenRequest.project)
    guard let token = response.header("X-Subject-Token"), !token.isEmpty else { throw Self.missingToken }
    return response.content.token(Secret(token))
  }

  private func tokenV2(at url: String) async throws(DiscoveryError) -> KeystoneToken {
    guard let body = tokenRequest.bodyV2() else {
      throw OpenStack.error(
        .configuration, "version 2 of Keystone supports neither user IDs nor application credentials",
        remedy: "use username= and password=, or an auth_url that ends in /v3")
    }
    let request = try request("POST", "\(url)/tokens", body: body)
    let token = try await send(request, for: TokenResponseV2.self, project: tokenRequest.project).content.token
    guard !token.secret.isEmpty else { throw Self.missingToken }
    return token
  }

  private static let missingToken = OpenStack.error(
    .badResponse, "Keystone's response contains no token", remedy: "check auth_url and any proxy in between")

  // MARK: - Projects

  /// Returns the ID of the user's only project. Throws if the user has none or several.
  private func onlyProject(token: Secret, at url: String) async throws(DiscoveryError) -> String {
    struct ProjectList: Decodable, Sendable {
      struct Project: Decodable, Sendable {
        let id: String
        let name: String?
      }

      let projects: [Project]
    }
    let request = try request("GET", "\(url)/auth/projects", token: token)
    let projects = try await send(request, for: ProjectList.self).content.projects
    guard let project = projects.first else {
      throw OpenStack.error(
        .configuration, "the user has no project", remedy: "give the user a role in the project to search")
    }
    if projects.count == 1 { return project.id }
    let names = projects.prefix(10).map { UntrustedText.excerpt($0.name ?? $0.id, limit: 40) }.joined(separator: ", ")
    throw OpenStack.error(
      .configuration, "the user has several projects: \(names)",
      remedy: "add project_name= or project_id= to the entry")
  }

  /// Returns the project of the server on which this process runs; nil outside of OpenStack.
  private static func instanceProject(in context: DiscoveryContext) async throws(DiscoveryError) -> KeystoneReference? {
    struct Metadata: JSONObject {
      let projectID: String?

      init(_ fields: JSONFields) throws { projectID = try fields.string("project_id") }
    }
    let provider = OpenStack.declaration.name
    let cache: ExpiringValue<KeystoneReference?> = OpenStack.cached("project", in: context)
    let now = context.wallClock.now
    return try await cache.value(now: now, margin: .zero) { () throws(DiscoveryError) in
      do throws(DiscoveryError) {
        let metadata = try await CloudClient(context, provider: provider, retries: .none).json(Metadata.self) {
          () -> CloudRequest in
          let url = "http://169.254.169.254/openstack/latest/meta_data.json"
          // Nova's firmware says OpenStack Nova or OpenStack Compute.
          return context.files.productName?.hasPrefix("OpenStack") == true
            ? .metadata(url, in: context) : .metadataProbe(url, timeout: .seconds(3))
        }
        if let id = metadata.projectID, !id.isEmpty { return (.id(id), nil) }
      } catch {
        if Task.isCancelled { throw error }
        context.logger.debug("os: the metadata service returned no project: \(error.message)")
      }
      // While a machine starts, its metadata service may not be ready, so ask again after a minute.
      return (nil, now + 60)
    }
  }

  // MARK: - Requests

  private func request(
    _ method: String, _ url: String, token: Secret? = nil, body: [UInt8] = []
  ) throws(DiscoveryError) -> CloudRequest {
    var request = CloudRequest(method: method, url: url, headers: [("Accept", "application/json")], body: body)
    // Each body contains the credentials.
    if !body.isEmpty {
      request.headers.append(("Content-Type", "application/json"))
      request.secrets = [settings.credentials.secret]
      if case .password = settings.credentials { request.hasPassword = true }
    }
    guard let token else { return request }
    return try request.authorized(by: .token(token, in: "X-Auth-Token"), provider: OpenStack.declaration.name)
  }

  /// Sends a request, and decodes the response. `project` is the one that the request asks for.
  private func send<Body: Decodable & Sendable>(
    _ request: CloudRequest, for type: Body.Type, project: KeystoneReference? = nil
  ) async throws(DiscoveryError) -> ListPage<Body> {
    try await client.page(
      type, { request }, classify: { ErrorClassification(keystone: $0, settings, project: project) })
  }
}
