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
    JSONValue.object([("auth", .object(auth))]).bytes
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
struct TokenResponseV3: JSONObject {
  private let expires: Date?
  private let isScoped: Bool
  private var endpoints: [ComputeEndpoint] = []

  init(_ fields: JSONFields) throws {
    let token = try fields.requiredObject("token")
    expires = try token.string("expires_at").flatMap(RFC3339Date.parse)
    // Keystone returns a catalog only for a token with a scope.
    isScoped = try token.object("project") != nil || token.list("catalog") != nil
    // Some catalogs list other versions of Nova's API as services with their own types.
    for type in ["compute", "computev21", "compute_legacy"] {
      for service in try token.objects("catalog") where try service.string("type") == type {
        let listed: LossyArray<ComputeEndpoint>? = try service.value("endpoints")
        endpoints += listed?.elements ?? []
      }
    }
  }

  func token(_ secret: Secret) -> KeystoneToken {
    KeystoneToken(secret: secret, expires: expires, isScoped: isScoped, computeEndpoints: endpoints)
  }
}

/// A response with a token in version 2 of the API.
struct TokenResponseV2: JSONObject {
  let token: KeystoneToken

  init(_ fields: JSONFields) throws {
    let access = try fields.requiredObject("access")
    let token = try access.requiredObject("token")
    let services = try access.objects("serviceCatalog").filter { try $0.string("type") == "compute" }
    var endpoints: [ComputeEndpoint] = []
    for endpoint in try services.flatMap({ try $0.objects("endpoints") }) {
      for interface in ["public", "internal", "admin"] {
        guard let url = try endpoint.string("\(interface)URL") else { continue }
        endpoints.append(ComputeEndpoint(interface: interface, regionID: try endpoint.string("region"), url: url))
      }
    }
    // Only tokens of version 3 are checked for a scope.
    self.token = KeystoneToken(
      secret: Secret(try token.requiredString("id")), expires: try token.string("expires").flatMap(RFC3339Date.parse),
      isScoped: true, computeEndpoints: endpoints)
  }
}
