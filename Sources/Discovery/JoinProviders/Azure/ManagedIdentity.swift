import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// An identity that Azure manages for a virtual machine, an app or a container.
///
/// API: https://learn.microsoft.com/en-us/entra/identity/managed-identities-azure-resources/how-to-use-vm-token
struct ManagedIdentity: Sendable, Hashable {
  /// A platform that returns access tokens for managed identities.
  private struct Platform: Hashable {
    /// The resource that has the identity, as messages name it.
    let owner: String
    /// The API version; nil for Cloud Shell, which expects a form instead of a query.
    var apiVersion: String?
    /// The header for the secret; nil if there is no secret.
    var secretHeader: String?
    /// The query parameter that selects one of several identities; nil if there can be only one.
    var clientIDParameter: String?

    static let virtualMachine = Platform(
      owner: "the machine", apiVersion: "2018-02-01", clientIDParameter: "client_id")
    static let appService = Platform(
      owner: "the app", apiVersion: "2019-08-01", secretHeader: "X-IDENTITY-HEADER", clientIDParameter: "client_id")
    static let machineLearning = Platform(
      owner: "the machine learning workspace", apiVersion: "2017-09-01", secretHeader: "secret",
      clientIDParameter: "clientid")
    static let cloudShell = Platform(owner: "Cloud Shell")
    static let arc = Platform(owner: "the Azure Arc machine", apiVersion: "2020-06-01")
  }

  private static let tokenPath: String = "/metadata/identity/oauth2/token"
  private static let connectTimeout: Duration = .seconds(1)
  private static let probeTimeout: Duration = .seconds(5)
  /// The limit of Azure's SDK for Go. The service may have to ask Entra ID first.
  private static let tokenTimeout: Duration = .seconds(60)

  private let platform: Platform
  private let endpoint: String
  private let secret: Secret?
  private let clientID: String?

  /// Detects the platform by its environment variables or the Azure Arc agent, as Azure's SDKs do.
  ///
  /// - Parameter selected: the `client_id` of the entry, which takes precedence over `AZURE_CLIENT_ID`.
  init(clientID selected: String?, in context: DiscoveryContext) throws(DiscoveryError) {
    let environment = context.environment
    var clientID = selected ?? environment["AZURE_CLIENT_ID"]
    if let endpoint = try Self.url(in: "IDENTITY_ENDPOINT", of: environment) {
      guard environment["IDENTITY_SERVER_THUMBPRINT"] == nil else {
        throw Azure.error(
          .configuration, "the managed identity of Service Fabric is not supported",
          remedy: "add tenant_id=, client_id= and secret_access_key= to the entry")
      }
      self.endpoint = endpoint
      secret = environment["IDENTITY_HEADER"].map { Secret($0) }
      try Azure.checkHeaderValue(secret, from: "IDENTITY_HEADER")
      platform = secret == nil ? .arc : .appService
    } else if let endpoint = try Self.url(in: "MSI_ENDPOINT", of: environment) {
      self.endpoint = endpoint
      secret = environment["MSI_SECRET"].map { Secret($0) }
      try Azure.checkHeaderValue(secret, from: "MSI_SECRET")
      platform = secret == nil ? .cloudShell : .machineLearning
      if secret != nil { clientID = clientID ?? environment["DEFAULT_IDENTITY_CLIENT_ID"] }
    } else {
      let isArc = Self.hasArcAgent(context.files)
      let arcAgent = "http://127.0.0.1:40342"
      let metadataService =
        try Self.url(in: "AZURE_POD_IDENTITY_AUTHORITY_HOST", of: environment) ?? "http://169.254.169.254"
      endpoint = "\(isArc ? arcAgent : metadataService)\(Self.tokenPath)"
      secret = nil
      platform = isArc ? .arc : .virtualMachine
    }
    self.clientID = clientID
    if clientID != nil, platform.clientIDParameter == nil {
      let setting: String = selected == nil ? "AZURE_CLIENT_ID" : "client_id"
      throw Azure.error(
        .configuration, "\(platform.owner) has only one managed identity, but \(setting) is set",
        remedy: "unset \(setting), or add tenant_id=, client_id= and secret_access_key= to the entry")
    }
  }

  /// Returns the URL in an environment variable without a slash at its end, or nil if the variable is not set.
  private static func url(in variable: String, of environment: Environment) throws(DiscoveryError) -> String? {
    let remedy = "use the value that the platform sets, or unset \(variable)"
    return try Azure.serviceURL(in: variable, of: environment, remedy: remedy)?.base
  }

  /// The name of the identity in messages.
  var name: String {
    clientID.map { "the managed identity \($0) of \(platform.owner)" } ?? "the managed identity of \(platform.owner)"
  }

  /// Requests an access token for a resource. If no service answers, as on most machines outside of Azure, the error
  /// has the code `unreachable`.
  func requestToken(for resource: String, in context: DiscoveryContext) async throws(DiscoveryError) -> BearerToken {
    do throws(DiscoveryError) {
      // As in Azure's SDKs, the probe lacks the header `Metadata`, so that the service refuses it at once.
      if platform == .virtualMachine { _ = try await probe(endpoint, in: context) }
      return try await sendTokenRequest(for: resource, in: context)
    } catch {
      if let challenge = error.response, let key = try arcKey(for: challenge, in: context) {
        return try await sendTokenRequest(for: resource, in: context, arcKey: key)
      }
      guard [.unreachable, .timedOut].contains(error.code), error.response == nil, !Task.isCancelled else {
        throw error
      }
      throw Azure.error(
        error.code, "cannot get a token for \(name): \(error.message)",
        remedy: ErrorClassification.retryRemedy("check the service at \(Secret.shownURL(endpoint))"))
    }
  }

  /// Returns the cloud of a virtual machine; the worldwide one if its metadata service does not tell, or on another
  /// platform. Only the first lookup of a session asks.
  func environment(in context: DiscoveryContext) async throws(DiscoveryError) -> AzureEnvironment {
    guard platform == .virtualMachine else { return .worldwide }
    let known: ExpiringValue<AzureEnvironment> = Azure.cached("environment", in: context)
    let now = context.wallClock.now
    return try await known.value(now: now, margin: .zero) { () throws(DiscoveryError) in
      let query: String = "/metadata/instance/compute/azEnvironment?api-version=2018-10-01&format=text"
      let url: String = endpoint.dropLast(Self.tokenPath.count) + query
      let name: String? = try await probe(url, headers: [("Metadata", "true")], in: context)
      // After an error response, the next lookup asks again.
      return (name.flatMap(AzureEnvironment.init(rawValue:)) ?? .worldwide, expires: name == nil ? now : nil)
    }
  }

  /// Returns the answer of the metadata service, or nil for an error response. Throws if there is no such service.
  /// Outside of Azure, a firewall may accept the connection and stay silent.
  private func probe(
    _ url: String, headers: [(name: String, value: String)] = [], in context: DiscoveryContext
  ) async throws(DiscoveryError) -> String? {
    let request = CloudRequest(
      url: url, headers: headers, timeout: Self.probeTimeout, connectTimeout: Self.connectTimeout, bypassesProxy: true)
    do {
      return try await CloudClient(context, provider: Azure.declaration.name, retries: .none).text { request }
    } catch {
      guard error.response == nil else { return nil }
      throw error.code == .timedOut ? Azure.error(.unreachable, error.message, remedy: error.remedy) : error
    }
  }

  private func sendTokenRequest(
    for resource: String, in context: DiscoveryContext, arcKey: Secret? = nil
  ) async throws(DiscoveryError) -> BearerToken {
    // The request ends before the lookup, which can then name the cause, or use a token that has not expired yet.
    let timeout: Duration = min(Self.tokenTimeout, context.timeLimit * 9 / 10)
    var retries: RetryPolicy = platform == .virtualMachine ? .metadata : .standard
    retries.repeatsStalledRequests = false
    let client = CloudClient(context, provider: Azure.declaration.name, retries: retries)
    return try await client.bearerToken { () throws(DiscoveryError) in
      var request = CloudRequest(
        url: endpoint, timeout: timeout, connectTimeout: Self.connectTimeout, bypassesProxy: true)
      if let apiVersion = platform.apiVersion {
        var query = [("api-version", apiVersion), ("resource", resource)]
        if let clientID, let parameter = platform.clientIDParameter { query.append((parameter, clientID)) }
        request.url += "?\(PercentEncoding.query(query))"
      } else {
        request.method = "POST"
        request.headers = [("Content-Type", "application/x-www-form-urlencoded")]
        request.body = [FormField("resource", resource)].encoded
      }
      if let secret, let header = platform.secretHeader {
        return try request.authorized(by: .token(secret, in: header), provider: Azure.declaration.name)
      }
      request.headers.append(("Metadata", "true"))
      guard let arcKey else { return request }
      return try request.authorized(by: .basic(credentials: arcKey), provider: Azure.declaration.name)
    } classify: {
      classify($0)
    }
  }

  private func classify(_ response: ErrorResponse) -> ErrorClassification? {
    let message = response.entraMessage ?? response.excerpt ?? "no explanation"
    switch response.status {
    case 400 where message.hasPrefix("AADSTS500011"):
      return ErrorClassification(
        code: .configuration, message: "cannot get a token for \(name) (\(message))", remedy: AzureCloud.remedy)
    case 400, 403:
      return ErrorClassification(
        code: .noCredentials, message: "cannot get a token for \(name) (\(message))",
        remedy: clientID == nil
          ? "assign a managed identity to \(platform.owner); if it has several, set AZURE_CLIENT_ID or client_id="
          : "assign that identity to \(platform.owner), or correct its client ID")
    // Azure answers so while it updates the service. Other clouds have a service at this address that always does.
    case 404 where platform == .virtualMachine:
      return ErrorClassification(
        code: .serverFault,
        message: "\(name) is not ready yet, or this machine is not in Azure (\(response.url) answered 404)",
        remedy: "if it persists, add tenant_id=, client_id= and secret_access_key= to the entry", isTransient: true)
    case 404, 410:
      return ErrorClassification(
        code: .serverFault, message: "\(name) is not ready yet (\(response.url) answered \(response.status))",
        remedy: ErrorClassification.retryRemedy("check that the service is running"), isTransient: true)
    default: return nil
    }
  }
}

// MARK: - Azure Arc

extension ManagedIdentity {
  /// Whether the Azure Arc agent is installed.
  private static func hasArcAgent(_ files: any FileSystem) -> Bool {
    do {
      // If the program exists, it exceeds the limit of one byte, so the error is not `notFound`.
      _ = try files.read("/opt/azcmagent/bin/himds", limit: 1)
      return true
    } catch {
      return error.reason != .notFound
    }
  }

  /// Returns the key that the Azure Arc agent requires, or nil if the response does not ask for one.
  ///
  /// The agent refuses the first request, and names a file that only members of its group can read. The next request
  /// must contain the content of the file.
  private func arcKey(for response: ErrorResponse, in context: DiscoveryContext) throws(DiscoveryError) -> Secret? {
    let pattern = /Basic realm="?(\/var\/opt\/azcmagent\/tokens\/[^\/"]+\.key)"?/
    guard platform == .arc, response.status == 401,
      let match = response.header("WWW-Authenticate")?.wholeMatch(of: pattern)
    else { return nil }
    do {
      let key = try context.files.read(String(match.output.1), limit: 4096)
      return Secret(String(String(decoding: key, as: UTF8.self).trimming(while: \.isWhitespace)))
    } catch {
      throw Azure.error(
        .noCredentials, "cannot read the key of the Azure Arc agent: \(error)",
        remedy: error.reason == .denied
          ? "add the user of this process to the group himds" : error.shortage?.remedy ?? "")
    }
  }
}
