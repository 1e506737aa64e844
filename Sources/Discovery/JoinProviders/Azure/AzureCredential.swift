import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// An identity with access to the Azure Resource Manager.
enum AzureCredential: Sendable, Hashable {
  case application(AzureApplication)
  case managedIdentity(ManagedIdentity)
}

// MARK: - Access tokens

extension AzureCredential {
  private struct CacheKey: Hashable {
    let credential: AzureCredential
    let cloud: AzureCloud
  }

  /// Returns the cloud that the options select, or else that of the machine whose managed identity this is.
  func cloud(_ options: ResolvedOptions, in context: DiscoveryContext) async throws(DiscoveryError) -> AzureCloud {
    guard case .managedIdentity(let identity) = self, AzureCloud.isOpen(in: options) else { return AzureCloud(options) }
    return AzureCloud(options, fallback: try await identity.environment(in: context))
  }

  /// Returns the cached access token, or requests a new one if the cached token expires within five minutes.
  func token(for cloud: AzureCloud, in context: DiscoveryContext) async throws(DiscoveryError) -> Secret {
    let cachedToken = cachedToken(for: cloud, in: context)
    let token = try await cachedToken.value(now: context.wallClock.now, margin: .seconds(300)) {
      () throws(DiscoveryError) in
      let token =
        switch self {
        case .application(let application): try await application.requestToken(for: cloud, in: context)
        case .managedIdentity(let identity): try await identity.requestToken(for: cloud.audience, in: context)
        }
      return (token, token.expires)
    }
    return token.secret
  }

  func cachedToken(for cloud: AzureCloud, in context: DiscoveryContext) -> ExpiringValue<BearerToken> {
    Azure.cached("tokens", for: CacheKey(credential: self, cloud: cloud), in: context)
  }
}

// MARK: - Sources

extension AzureCredential {
  private typealias Source = CredentialChain<AzureCredential>.Source

  /// The variable with which Azure's SDKs are limited to one source of credentials, or with `prod` to those below.
  private static let selector: String = "AZURE_TOKEN_CREDENTIALS"

  /// Returns the sources of credentials, in order of priority.
  static func chain(_ options: ResolvedOptions, environment: Environment) -> CredentialChain<AzureCredential> {
    let secret = application("the environment", variable: "AZURE_CLIENT_SECRET") { .secret(Secret($0)) }
    let certificate = application("the certificate", variable: "AZURE_CLIENT_CERTIFICATE_PATH") {
      .certificate(path: $0)
    }
    let workload = application("the workload identity", variable: "AZURE_FEDERATED_TOKEN_FILE", preferring: options) {
      .federatedToken(path: $0)
    }
    let others = Source(name: "the other sources") { _ in .absent(reason: "\(selector) excludes them") }
    let sources: [Source] =
      switch environment.credential(selector)?.lowercased() {
      case nil, "prod": [secret, certificate, workload, managedIdentity(options)]
      case "environmentcredential": [secret, certificate, others]
      case "workloadidentitycredential": [workload, others]
      case "managedidentitycredential": [managedIdentity(options), others]
      default: [others]
      }
    let login = Source(name: "the login of az") { _ in .absent(reason: "it is never used") }
    return CredentialChain(
      provider: Azure.declaration.name, sources: [entry(options)] + sources + [login],
      remedy: "give the machine a managed identity, or add tenant_id=, client_id= and secret_access_key=")
  }

  private static func entry(_ options: ResolvedOptions) -> Source {
    Source(name: "the entry") { _ in
      guard let tenant = options[Azure.tenantID], let client = options[Azure.clientID],
        let secret = options[Azure.clientSecret]
      else { return .absent(reason: "it has no secret_access_key") }
      let application = AzureApplication(tenantID: tenant, clientID: client, credential: .secret(secret))
      return .found(.application(application), origin: "\(options.origin(of: Azure.clientSecret))")
    }
  }

  /// Returns a source for an application. The environment variable contains its credential, or the path of a file with
  /// the credential. `name` describes the source in messages. The IDs in `options` replace those of the variables.
  private static func application(
    _ name: String, variable: String, preferring options: ResolvedOptions? = nil,
    credential: @escaping @Sendable (String) -> AzureApplication.ClientCredential
  ) -> Source {
    Source(name: name) { context throws(DiscoveryError) in
      guard let value = context.environment.credential(variable) else {
        return .absent(reason: "\(variable) is not set")
      }
      // Like the SDKs of Azure, ignore an incomplete set of variables. It may belong to another program.
      guard let tenantID = try id("AZURE_TENANT_ID", for: Azure.tenantID, preferring: options, in: context.environment),
        let clientID = try id("AZURE_CLIENT_ID", for: Azure.clientID, preferring: options, in: context.environment)
      else { return .absent(reason: "AZURE_TENANT_ID or AZURE_CLIENT_ID is not set") }
      var application = AzureApplication(
        tenantID: tenantID, clientID: clientID, credential: credential(value), secretSetting: "AZURE_CLIENT_SECRET")
      if options?[Azure.tenantID] == nil { application.tenantSetting = "AZURE_TENANT_ID" }
      if options?[Azure.clientID] == nil { application.clientSetting = "AZURE_CLIENT_ID" }
      return .found(.application(application), origin: variable)
    }
  }

  /// Returns the ID in `options`, or else in the environment variable `name`; nil if there is none. Throws if the ID is
  /// not valid for `option`.
  private static func id(
    _ name: String, for option: ProviderOption<String>, preferring options: ResolvedOptions?,
    in environment: Environment
  ) throws(DiscoveryError) -> String? {
    if let id = options?[option] { return id }
    guard let id = environment.credential(name) else { return nil }
    guard option.parse(id) != nil else {
      throw Azure.error(.configuration, "\(name) is not \(option.spec.expectation)", remedy: "correct \(name)")
    }
    return id
  }

  private static func managedIdentity(_ options: ResolvedOptions) -> Source {
    Source(name: "the managed identity") { context throws(DiscoveryError) in
      let identity = try ManagedIdentity(clientID: options[Azure.clientID], in: context)
      let credential = AzureCredential.managedIdentity(identity)
      do throws(DiscoveryError) {
        // Only a request shows whether this machine has an identity.
        _ = try await credential.token(for: credential.cloud(options, in: context), in: context)
        return .found(credential, origin: identity.name)
      } catch {
        if error.code == .unreachable { return .absent(reason: error.message) }
        // The service has answered, so the remedy for its identity applies.
        if error.code == .noCredentials { return .absent(reason: error.message, remedy: error.remedy) }
        throw error
      }
    }
  }
}
