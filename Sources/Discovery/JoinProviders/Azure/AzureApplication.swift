import CloudHTTP
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// An application that signs in to Microsoft Entra ID.
///
/// API: https://learn.microsoft.com/en-us/entra/identity-platform/v2-oauth2-client-creds-grant-flow
struct AzureApplication: Sendable, Hashable {
  /// The proof of the application's identity.
  enum ClientCredential: Sendable, Hashable {
    case secret(Secret)
    /// A PEM or PKCS#12 file with a certificate and its private key.
    case certificate(path: String)
    /// A file with a token from an issuer that the application trusts, such as a Kubernetes cluster.
    case federatedToken(path: String)
  }

  let tenantID: String
  let clientID: String
  let credential: ClientCredential
  /// The options or variables that set these values, for remedies.
  var tenantSetting: String = "tenant_id="
  var clientSetting: String = "client_id="
  var secretSetting: String = "secret_access_key"

  /// Requests an access token for the Azure Resource Manager.
  func requestToken(
    for cloud: AzureCloud, in context: DiscoveryContext
  ) async throws(DiscoveryError) -> BearerToken {
    let url = "\(cloud.authority)\(tenantID)/oauth2/v2.0/token"
    return try await CloudClient(context, provider: Azure.declaration.name).bearerToken { () throws(DiscoveryError) in
      let form =
        [FormField("grant_type", "client_credentials"), FormField("client_id", clientID)]
        + (try credentialFields(for: url, in: context)) + [FormField("scope", "\(cloud.audience)/.default")]
      var request = CloudRequest(url: url, form: form)
      request.headers.append(("Accept", "application/json"))
      return request
    } classify: {
      classify($0)
    }
  }

  /// Returns the form fields that prove the application's identity.
  private func credentialFields(
    for url: String, in context: DiscoveryContext
  ) throws(DiscoveryError) -> [FormField] {
    let assertion: Secret
    switch credential {
    case .secret(let secret): return [.secret("client_secret", secret)]
    case .certificate(let path): assertion = try signedAssertion(certificatePath: path, for: url, in: context)
    case .federatedToken(let path):
      let file = try NamedFile(
        path, setting: "AZURE_FEDERATED_TOKEN_FILE", provider: Azure.declaration.name, in: context)
      assertion = Secret(String(try file.text(limit: 1 << 16).trimming(while: \.isWhitespace)))
    }
    return [
      FormField("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"),
      .secret("client_assertion", assertion),
    ]
  }

  private func signedAssertion(
    certificatePath path: String, for url: String, in context: DiscoveryContext
  ) throws(DiscoveryError) -> Secret {
    let variable = "AZURE_CLIENT_CERTIFICATE_PATH"
    let environment = context.environment
    let bytes = try NamedFile(path, setting: variable, provider: Azure.declaration.name, in: context).bytes()
    let nonce = try Azure.nonce()
    do {
      let certificate = try AzureCertificate(
        bytes, passphrase: environment["AZURE_CLIENT_CERTIFICATE_PASSWORD"].map { Secret($0) })
      // The SDKs of Azure accept `true` and `1`.
      let chainVariable = "AZURE_CLIENT_SEND_CERTIFICATE_CHAIN"
      return try certificate.assertion(
        clientID: clientID, audience: url, at: context.wallClock.now, nonce: nonce,
        sendsChain: environment.isTrue(chainVariable) || environment[chainVariable] == "1")
    } catch {
      let isEncrypted = [.encrypted, .wrongPassphrase].contains(error.code)
      throw Azure.error(
        .noCredentials, "\(variable): \(path.escapingControls): \(error.message)",
        remedy: error.remedy + (isEncrypted ? "; the passphrase is read from AZURE_CLIENT_CERTIFICATE_PASSWORD" : ""))
    }
  }
}

// MARK: - Errors

extension AzureApplication {
  /// Explains an error response; nil if it is not from Microsoft Entra ID.
  ///
  /// Codes: https://learn.microsoft.com/en-us/entra/identity-platform/reference-error-codes
  func classify(_ response: ErrorResponse) -> ErrorClassification? {
    guard let message = response.entraMessage else { return nil }
    let table = ErrorTable(
      service: "Microsoft Entra ID", credentials: "application \(clientID) of tenant \(tenantID)", action: "sign in",
      rows: [
        .invalidCredentials(
          ["AADSTS7000215"],
          remedy: "give the value of the application's secret as \(secretSetting), not the secret's ID"),
        .invalidCredentials(["AADSTS7000222"], remedy: "create a new secret for the application: this one has expired"),
        .invalidCredentials(
          ["AADSTS7000218"], remedy: "give the application a secret, a certificate or a federated credential"),
        .invalidCredentials(["AADSTS7000112"], remedy: "enable the application in the tenant"),
        .invalidCredentials(
          ["AADSTS700016"], remedy: "correct \(clientSetting) or \(tenantSetting), and check environment="),
        .invalidCredentials(
          ["AADSTS700027"],
          remedy: "upload the certificate to the application, and check that it matches the private key"
        ),
        .invalidCredentials(
          ["AADSTS700024"],
          remedy: "set the clock of this machine, or renew the token file: the token has expired or is not valid yet"
        ),
        .invalidCredentials(
          ["AADSTS70021", "AADSTS700211", "AADSTS700212", "AADSTS700213"],
          remedy: "add a federated credential to the application, with the issuer, subject and audience of the token"),
        .invalidCredentials(["AADSTS500011"], remedy: AzureCloud.remedy),
        .invalidCredentials(
          ["AADSTS53003"], remedy: "allow the network of this machine in the conditional access policy"),
        .custom(
          ["AADSTS90002", "AADSTS900021", "AADSTS900023"], .configuration, "tenant \(tenantID) does not exist",
          remedy: "correct \(tenantSetting), and check environment="),
        .unavailable(["AADSTS90033"], statusPage: "the Azure status page"),
        // For all other error codes, the HTTP status decides.
        .throttled(["429"]),
        .invalidCredentials(
          ["400", "401", "403"],
          remedy: "look up the error code at https://login.microsoftonline.com/error"),
      ])
    // The message begins with the error code: `AADSTS7000222: The provided client secret keys are expired.`
    let code = String(message.prefix { $0 != ":" })
    return table.classification(of: response, codes: [code, "\(response.status)"], serviceMessage: message)
  }
}

extension ErrorResponse {
  /// The error message of Microsoft Entra ID or a managed identity, without the trace ID and date at its end.
  var entraMessage: String? {
    let body = document
    guard let code = body.string("error") else { return nil }
    let message = (body.string("error_description") ?? code).replacing(/\s+Trace ID:.*/.dotMatchesNewlines(), with: "")
    return UntrustedText.excerpt(message, limit: 300)
  }
}
