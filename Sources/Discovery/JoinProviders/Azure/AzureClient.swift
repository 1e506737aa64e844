import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A client for the Azure Resource Manager, which lists the resources of a subscription.
struct AzureClient: Sendable {
  private struct Page<Row: Decodable & Sendable>: Decodable, Sendable {
    let value: LossyArray<Row>
    let nextLink: String?
  }

  private let subscription: String
  private let cloud: AzureCloud
  private let credential: AzureCredential
  private let credentialOrigin: String
  private let http: CloudClient
  /// Measures the time of requests that the lookup can do without; nil for other requests.
  private var optionalTime: Stopwatch?

  init(_ options: ResolvedOptions, in context: DiscoveryContext) async throws(DiscoveryError) {
    subscription = try options.require(Azure.subscriptionID)
    http = CloudClient(context, provider: Azure.declaration.name)
    let chain = AzureCredential.chain(options, environment: context.environment)
    (credential, credentialOrigin) = try await chain.resolve(in: context)
    cloud = try await credential.cloud(options, in: context.forOtherHosts)
  }

  /// The source of the results, for messages.
  var origin: String { "subscription \(subscription), credentials from \(credentialOrigin)" }

  /// Reads a list page by page. `path` is relative to the subscription.
  func pages<Row: Decodable & Sendable>(
    of row: Row.Type, at path: String, read: (LossyArray<Row>) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let firstURL = "\(cloud.endpoint)subscriptions/\(subscription)/\(path)"
    try await PaginationGuard.forEachPage(from: firstURL, provider: Azure.declaration.name) {
      url throws(DiscoveryError) in
      let page: Page<Row> = try await get(url)
      try await read(page.value)
      return page.nextLink
    }
  }

  /// A client for lists that the lookup can do without. From now on, they have a quarter of its time.
  var forOptionalLists: AzureClient {
    var client: AzureClient = self
    client.optionalTime = Stopwatch.start(http.context.clock)
    return client
  }

  /// Reads a list, and returns why it cannot be read; nil if it was. Throws only if the lookup must end.
  func failure<Row: Decodable & Sendable>(
    reading row: Row.Type, at path: String, read: (LossyArray<Row>) -> Void
  ) async throws(DiscoveryError) -> DiscoveryError? {
    do {
      try await pages(of: row, at: path, read: read)
      return nil
    } catch {
      if error.code == .cancelled || error.mayLockAccount { throw error }
      return error
    }
  }

  /// Reads one resource. `path` is relative to the subscription.
  func resource<Value: Decodable & Sendable>(at path: String) async throws(DiscoveryError) -> Value {
    try await get("\(cloud.endpoint)subscriptions/\(subscription)/\(path)")
  }

  private func get<Value: Decodable & Sendable>(_ url: String) async throws(DiscoveryError) -> Value {
    var token = try await credential.token(for: cloud, in: http.context.forOtherHosts)
    return try await retryingAfterRefusal { () throws(DiscoveryError) in
      try await http.json(Value.self) { () throws(DiscoveryError) in
        var request = CloudRequest(url: url, headers: [("Accept", "application/json")])
        if let optionalTime {
          let limit: Duration = http.context.timeLimit / 4
          request.timeout = limit - optionalTime.elapsed
          guard request.timeout > .zero else {
            throw Azure.error(.timedOut, "the list takes more than \(GoDuration.format(limit))", remedy: "")
          }
        }
        return try request.authorized(by: .bearer(token), provider: Azure.declaration.name)
      } classify: {
        Self.classify(
          $0, subscription: subscription, credentialOrigin: credentialOrigin,
          isForScaleSet: url.contains("/resourceGroups/"))
      }
    } recover: { _ throws(DiscoveryError) in
      credential.cachedToken(for: cloud, in: http.context).invalidate()
      token = try await credential.token(for: cloud, in: http.context.forOtherHosts)
      // Repeat the request with the new token.
      return true
    }
  }
}

// MARK: - Errors

extension AzureClient {
  /// Explains an error response; nil if it is not from the Azure Resource Manager.
  static func classify(
    _ response: ErrorResponse, subscription: String, credentialOrigin origin: String, isForScaleSet: Bool
  ) -> ErrorClassification? {
    guard let error = response.document["error"], let code = error.string("code") else { return nil }
    let correlationID = response.header("x-ms-correlation-request-id")
      .map { "; correlation ID \(UntrustedText.excerpt($0))" }
    let excerpt =
      UntrustedText.excerpt(code: code, message: error.string("message"), limit: 300) + (correlationID ?? "")
    let table = ErrorTable(
      service: "subscription \(subscription)", credentials: "the credentials from \(origin)",
      action: "search for machines",
      rows: [
        .missingPermission(
          ["AuthorizationFailed", "LinkedAuthorizationFailed", "AuthorizationFailedOrResourceNotFound"],
          remedy: "grant the identity the Reader role on the subscription, and wait a few minutes"),
        .invalidCredentials(["ExpiredAuthenticationToken"], remedy: "check the clock of this machine"),
        .invalidCredentials(
          [
            "InvalidAuthenticationToken", "InvalidAuthenticationTokenAudience", "AuthenticationFailed",
            "AuthenticationFailedInvalidHeader", "AuthenticationFailedMissingToken",
          ], remedy: "check that environment=, endpoint= and AZURE_AUTHORITY_HOST belong to the same cloud"),
        .custom(
          ["InvalidAuthenticationTokenTenant"], .denied,
          "subscription \(subscription) and the credentials from \(origin) belong to different tenants",
          remedy: "correct subscription_id=, or use credentials of its tenant"),
        .custom(
          ["SubscriptionNotFound", "InvalidSubscriptionId"], .configuration,
          "subscription \(subscription) does not exist, or the credentials from \(origin) have no access to it",
          remedy: "correct subscription_id=, tenant_id= or environment=, or grant the identity the Reader role"),
        .custom(
          ["SubscriptionDisabled", "DisabledSubscription", "ReadOnlyDisabledSubscription"], .denied,
          "subscription \(subscription) is disabled", remedy: "enable it in the Azure portal"),
        .custom(
          ["ResourceGroupNotFound", "ResourceNotFound", "ParentResourceNotFound"] + (isForScaleSet ? ["NotFound"] : []),
          .configuration,
          "subscription \(subscription) does not contain this scale set",
          remedy: "correct resource_group=, vm_scale_set= or subscription_id="),
        .custom(
          [
            "InvalidApiVersionParameter", "NoRegisteredProviderFound", "InvalidResourceType",
            "InvalidResourceNamespace", "NotFound",
          ], .configuration, "\(response.url) does not support this request", remedy: "check environment= and endpoint="
        ),
        // 429 is not an error code but the HTTP status, which is looked up if no row contains the error code.
        .throttled(["TooManyRequests", "SubscriptionRequestsThrottled", "ResourceRequestsThrottled", "429"]),
        .unavailable(
          [
            "RetryableError", "RetryableErrorDueToAnotherOperation", "InternalServerError", "InternalError",
            "ServerTimeout", "ServerBusy", "ServiceUnavailable", "GatewayTimeout",
          ], statusPage: "the Azure status page"),
      ])
    return table.classification(
      of: response, codes: [code, "\(response.status)"], serviceMessage: excerpt, retryAfter: exactRetryAfter(response))
  }

  /// Returns the delay in milliseconds that some services send in addition to `Retry-After`, but at most an hour.
  private static func exactRetryAfter(_ response: ErrorResponse) -> Duration? {
    let text = response.header("retry-after-ms") ?? response.header("x-ms-retry-after-ms")
    return text.flatMap { UInt32($0) }.map { min(.milliseconds($0), .seconds(3600)) }
  }
}
