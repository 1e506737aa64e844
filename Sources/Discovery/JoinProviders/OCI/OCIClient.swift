import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A client for the Core Services API of one region, which manages instances and networks.
struct OCIClient: Sendable {
  let clockSkew: ClockSkew
  /// The origin of the results: `region us-ashburn-1, credentials from profile DEFAULT`.
  let origin: String
  /// The OCID of the compartment to search.
  let compartment: String
  private let baseURL: String
  private let credentials: OCICredentials
  private let credentialsOrigin: String
  private let http: CloudClient

  init(_ options: ResolvedOptions, in context: DiscoveryContext) async throws(DiscoveryError) {
    http = CloudClient(context, provider: OCI.declaration.name)
    clockSkew = .of(OCI.declaration.name, service: "Oracle Cloud", in: context)
    (credentials, credentialsOrigin) = try await OCICredentials.chain(options).resolve(in: context)
    let name: String? = options[OCI.region] ?? credentials.region ?? context.environment["OCI_REGION"]
    guard let name else {
      throw options.error("the region is missing", remedy: "add region=, for example region=us-ashburn-1")
    }
    guard let region = OCI.region.parse(name) else {
      let source = credentials.region == nil ? "OCI_REGION" : credentialsOrigin
      throw options.error(
        "the region from \(source) is not a name such as us-ashburn-1", remedy: "correct it there, or add region=")
    }
    if region.count == 3, options[OCI.endpoint] == nil {
      throw options.error("the region \(region) is a short name", remedy: "write its full name, such as us-ashburn-1")
    }
    let domain: String = credentials.domain ?? OCIRealm.domain(of: region, in: context.environment)
    guard let compartment = options[OCI.compartmentID] ?? credentials.compartment else {
      throw options.error("the compartment is missing", remedy: "add compartment_id= with the OCID of the compartment")
    }
    self.compartment = compartment
    baseURL = "\(options[OCI.endpoint]?.base ?? "https://iaas.\(region).\(domain)/")20160918/"
    origin = "region \(region), credentials from \(credentialsOrigin)"
  }

  /// Requests all pages of a list, and calls `read` with each.
  func list<Row: Decodable & Sendable>(
    of type: Row.Type, at path: String, query: [(String, String)],
    read: (LossyArray<Row>) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    try await PaginationGuard.forEachPage(provider: OCI.declaration.name) { token throws(DiscoveryError) in
      let pageQuery = query + [("limit", "1000")] + (token.map { [("page", $0)] } ?? [])
      let page = try await send(LossyArray<Row>.self, path: "\(path)?\(PercentEncoding.query(pageQuery))")
      try await read(page.content)
      return page.header("opc-next-page")
    }
  }

  /// Returns the object at a path.
  func get<Value: Decodable & Sendable>(_ type: Value.Type, at path: String) async throws(DiscoveryError) -> Value {
    try await send(type, path: path).content
  }

  private func send<Content: Decodable & Sendable>(
    _ type: Content.Type, path: String
  ) async throws(DiscoveryError) -> ListPage<Content> {
    try await retryingAfterRefusal { () throws(DiscoveryError) in
      try await http.page(type) { () throws(DiscoveryError) in
        try credentials.sign(
          CloudRequest(url: baseURL + path, headers: [("Accept", "application/json")]),
          at: clockSkew.serviceDate(from: http.context.wallClock))
      } classify: {
        Self.classify($0, origin: credentialsOrigin, hasAPIKey: credentials.token == nil)
      }
    } recover: { error in
      if clockSkew.adjust(after: error) { return true }
      if credentials.token != nil { OCIInstancePrincipal(in: http.context).discardToken() }
      return false
    }
  }

  /// Classifies an error response; returns nil if it is not from Oracle Cloud. `origin` is the source of the
  /// credentials.
  static func classify(_ response: ErrorResponse, origin: String, hasAPIKey: Bool = true) -> ErrorClassification? {
    let body = response.document
    guard let code = body.string("code") else { return nil }
    let requestID = response.header("opc-request-id").map { "; request ID \(UntrustedText.excerpt($0))" } ?? ""
    let serviceMessage = UntrustedText.excerpt(code: code, message: body.string("message")) + requestID
    let keyCheck = hasAPIKey ? "that the API key belongs to the user and has this fingerprint, and " : ""
    let errors = ErrorTable(
      service: "Oracle Cloud", credentials: "the credentials from \(origin)", action: "list instances and their VNICs",
      rows: [
        .throttled(["TooManyRequests"]),
        .invalidCredentials(
          ["NotAuthenticated"],
          remedy: "check \(keyCheck)that the tenancy subscribes to the region\(response.clockRemedy)"),
        // The service also sends this code if the compartment does not exist.
        .missingPermission(
          ["NotAuthorizedOrNotFound", "NotAuthorized"],
          remedy: "check compartment_id= and region=, and allow 'read instance-family' and 'read "
            + "virtual-network-family' in an IAM policy"),
        .invalid(["InvalidParameter", "MissingParameter"], remedy: "check compartment_id= and region="),
      ])
    return errors.classification(of: response, codes: [code], serviceMessage: serviceMessage)
  }
}
