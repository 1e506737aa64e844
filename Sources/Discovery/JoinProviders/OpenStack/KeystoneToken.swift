import CloudHTTP
import FoundationEssentials
import JoinPrimitives

/// A reference to a user, project or domain of Keystone.
indirect enum KeystoneReference: Sendable, Hashable {
  case id(String)
  /// The name of a user or project is unique in its domain. For the name of a domain, `domain` is nil.
  case name(String, domain: KeystoneReference?)

  fileprivate var fields: [(key: String, value: JSONValue)] {
    switch self {
    case .id(let id): [("id", .string(id))]
    case .name(let name, let domain?): [("name", .string(name)), ("domain", .object(domain.fields))]
    case .name(let name, nil): [("name", .string(name))]
    }
  }
}

/// The credentials that Keystone exchanges for a token.
enum KeystoneCredentials: Sendable, Hashable {
  case password(Secret, user: KeystoneReference)
  case token(Secret)
  case applicationCredential(id: String, secret: Secret)
  case namedApplicationCredential(name: String, user: KeystoneReference, secret: Secret)

  var secret: Secret {
    switch self {
    case .password(let secret, _), .token(let secret), .applicationCredential(_, let secret),
      .namedApplicationCredential(_, _, let secret):
      secret
    }
  }
}

/// A request to Keystone for a token.
struct KeystoneTokenRequest: Sendable, Hashable {
  /// The URL of Keystone, with or without the version of the API.
  let authURL: String
  let credentials: KeystoneCredentials
  /// The project that the token is for; nil for the default project of the credentials.
  var project: KeystoneReference?

  /// Returns the body for version 3 of the API.
  func bodyV3() -> [UInt8] {
    let secret = JSONValue.string(credentials.secret.reveal())
    let (method, fields): (String, JSONValue) =
      switch credentials {
      case .password(_, let user): ("password", ["user": .object(user.fields + [("password", secret)])])
      case .token: ("token", ["id": secret])
      case .applicationCredential(let id, _): ("application_credential", ["id": .string(id), "secret": secret])
      case .namedApplicationCredential(let name, let user, _):
        ("application_credential", ["name": .string(name), "secret": secret, "user": .object(user.fields)])
      }
    var auth: [(key: String, value: JSONValue)] = [("identity", ["methods": [.string(method)], method: fields])]
    if let project { auth.append(("scope", ["project": .object(project.fields)])) }
    return Self.body(auth)
  }

  /// Returns the body for version 2 of the API; nil if that version does not support the credentials.
  func bodyV2() -> [UInt8]? {
    let secret = JSONValue.string(credentials.secret.reveal())
    var auth: [(key: String, value: JSONValue)]
    switch credentials {
    case .password(_, user: .name(let name, _)):
      auth = [("passwordCredentials", ["username": .string(name), "password": secret])]
    case .token: auth = [("token", ["id": secret])]
    case .password, .applicationCredential, .namedApplicationCredential: return nil
    }
    switch project {
    case .id(let id): auth.append(("tenantId", .string(id)))
    case .name(let name, _): auth.append(("tenantName", .string(name)))
    case nil: break
    }
    return Self.body(auth)
  }

  private static func body(_ auth: [(key: String, value: JSONValue)]) -> [UInt8] {
    Array(JSONValue.object([("auth", .object(auth))]).compactText.utf8)
  }
}

// MARK: - Responses

/// A token, and the endpoints of Nova from the catalog that Keystone returns with it.
struct KeystoneToken: Sendable {
  let secret: Secret
  let expires: Date?
  /// Whether the token has a scope, such as a project. All services except Keystone require one.
  let isScoped: Bool
  /// The endpoints of Nova. Those of the service type `compute` come first.
  let computeEndpoints: [ComputeEndpoint]

  init(_ secret: Secret, _ response: TokenResponseV3) {
    self.secret = secret
    expires = response.token.expires.flatMap(RFC3339Date.parse)
    // Keystone returns a catalog only for a token with a scope.
    isScoped = response.token.project != nil || response.token.catalog != nil
    // Some catalogs list other versions of Nova's API as services with their own types.
    computeEndpoints = ["compute", "computev21", "compute_legacy"].flatMap { type in
      (response.token.catalog ?? []).filter { $0.type == type }.flatMap { $0.endpoints?.elements ?? [] }
    }
  }

  init(_ response: TokenResponseV2) {
    secret = Secret(response.access.token.id)
    expires = response.access.token.expires.flatMap(RFC3339Date.parse)
    isScoped = true  // This has no effect, because only tokens of version 3 are checked for a scope.
    let services = (response.access.serviceCatalog ?? []).filter { $0.type == "compute" }
    computeEndpoints = services.flatMap { $0.endpoints ?? [] }.flatMap { endpoint in
      let urls = [("public", endpoint.publicURL), ("internal", endpoint.internalURL), ("admin", endpoint.adminURL)]
      return urls.compactMap { interface, url in
        url.map { ComputeEndpoint(interface: interface, regionID: endpoint.region, url: $0) }
      }
    }
  }
}

/// An endpoint of Nova, the compute service.
struct ComputeEndpoint: Decodable, Sendable {
  /// `public`, `internal` or `admin`.
  let interface: String
  let regionID: String?
  var regionName: String?
  var url: String

  private enum CodingKeys: String, CodingKey {
    case interface, url
    case regionID = "region_id"
    case regionName = "region"
  }

  var region: String? { regionID ?? regionName }
}

/// A response with a token in version 3 of the API. The token itself is in a header.
struct TokenResponseV3: Decodable, Sendable {
  struct Token: Decodable, Sendable {
    let expires: String?
    let project: Project?
    let catalog: [Service]?

    private enum CodingKeys: String, CodingKey {
      case expires = "expires_at"
      case project, catalog
    }
  }

  /// An object whose presence shows that the token belongs to a project.
  struct Project: Decodable, Sendable {}

  struct Service: Decodable, Sendable {
    let type: String?
    let endpoints: LossyArray<ComputeEndpoint>?
  }

  let token: Token
}

/// A response with a token in version 2 of the API.
struct TokenResponseV2: Decodable, Sendable {
  struct Access: Decodable, Sendable {
    let token: Token
    let serviceCatalog: [Service]?
  }

  struct Token: Decodable, Sendable {
    let id: String
    let expires: String?
  }

  struct Service: Decodable, Sendable {
    let type: String?
    let endpoints: [Endpoint]?
  }

  struct Endpoint: Decodable, Sendable {
    let region: String?
    let publicURL: String?
    let internalURL: String?
    let adminURL: String?
  }

  let access: Access
}
