import FoundationEssentials
public import JoinDiscovery
public import JoinPrimitives

extension CloudClient {
  /// The values that determine an access token.
  private struct TokenKey: Hashable {
    let url: String
    let clientID: String
    let clientSecret: Secret
    let parameters: [String: String]
    let tls: TLSOptions
  }

  /// Runs requests with an OAuth 2 access token, which it gets with client credentials (RFC 6749, section 4.4).
  ///
  /// Later lookups reuse the token until a minute before it expires. If the service refuses the token with status 401,
  /// `body` runs once more with a new one.
  ///
  /// - Parameters:
  ///   - url: The URL of the token endpoint.
  ///   - clientID: The ID of the client. It is sent with the secret in an `Authorization: Basic` header.
  ///   - clientSecret: The secret of the client.
  ///   - parameters: More fields for the form, such as `scope` or `audience`.
  ///   - tls: The TLS settings for the token endpoint.
  ///   - body: Sends the requests, with the token as their authorization.
  /// - Returns: The result of `body`.
  /// - Throws: ``DiscoveryError`` if there is no token, or the error of `body`.
  public func withAccessToken<Value>(
    from url: String, clientID: String, clientSecret: Secret, parameters: [String: String] = [:],
    tls: TLSOptions = TLSOptions(), _ body: (Authorization) async throws(DiscoveryError) -> Value
  ) async throws(DiscoveryError) -> Value {
    let key = TokenKey(url: url, clientID: clientID, clientSecret: clientSecret, parameters: parameters, tls: tls)
    let tokens = context.cache.value("http.tokens.\(provider)") { ExpiringValues<TokenKey, Secret>(provider: provider) }
    return try await tokens[key].renewingIfRefused { () throws(DiscoveryError) in
      let token = try await tokens[key].value(now: context.wallClock.now, margin: .seconds(60)) {
        () throws(DiscoveryError) in
        let token = try await requestToken(for: key)
        return (token.secret, token.expires)
      }
      return try await body(.bearer(token))
    }
  }

  private func requestToken(for key: TokenKey) async throws(DiscoveryError) -> BearerToken {
    let fields = ["grant_type": "client_credentials"].merging(key.parameters) { $1 }.sorted { $0.key < $1.key }
    // Section 2.3.1 of RFC 6749 requires this encoding.
    let credentials = Authorization.basic(
      id: PercentEncoding.encode(key.clientID), key: Secret(PercentEncoding.encode(key.clientSecret.reveal())))
    var request = try CloudRequest(url: key.url, form: fields.map { FormField($0.key, $0.value) })
      .authorized(by: credentials, provider: provider)
    request.secrets.append(key.clientSecret)
    request.tls = key.tls
    return try await bearerToken {
      request
    } classify: { response in
      // The endpoint refuses a client with either status (section 5.2).
      guard response.status == 400 || response.status == 401 else { return nil }
      return ErrorClassification(
        code: .denied, message: ErrorClassification(statusOf: response).message,
        remedy: "check the ID and the secret of the client, and its permissions")
    }
  }
}
