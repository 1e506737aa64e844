import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import JoinProviders

@Suite("Azure errors")
struct AzureErrorTests {
  // MARK: - Azure Resource Manager

  private static let resourceManagerErrors = [
    ErrorExample(403, "AuthorizationFailed", .denied, "the Reader role"),
    ErrorExample(401, "InvalidAuthenticationToken", .denied, "environment="),
    ErrorExample(401, "ExpiredAuthenticationToken", .denied, "the clock of this machine"),
    ErrorExample(401, "InvalidAuthenticationTokenTenant", .denied, "credentials of its tenant"),
    ErrorExample(404, "SubscriptionNotFound", .configuration, "subscription_id="),
    ErrorExample(400, "InvalidSubscriptionId", .configuration, "subscription_id="),
    ErrorExample(403, "ReadOnlyDisabledSubscription", .denied, "enable it"),
    ErrorExample(404, "ResourceGroupNotFound", .configuration, "resource_group="),
    ErrorExample(404, "ResourceNotFound", .configuration, "vm_scale_set="),
    ErrorExample(404, "ParentResourceNotFound", .configuration, "subscription_id="),
    ErrorExample(404, "NotFound", .configuration, "endpoint="),
    ErrorExample(404, "InvalidResourceType", .configuration, "environment="),
    ErrorExample(429, "SubscriptionRequestsThrottled", .throttled, "if this persists", isTransient: true),
    ErrorExample(429, "OperationNotAllowed", .throttled, "if this persists", isTransient: true),
    ErrorExample(409, "RetryableErrorDueToAnotherOperation", .serverFault, "if this persists", isTransient: true),
    ErrorExample(503, "ServiceUnavailable", .serverFault, "if this persists", isTransient: true),
    ErrorExample(418, "SomethingNew", .badResponse, "check the options"),
    ErrorExample(500, "SomethingNew", .serverFault, "if this persists", isTransient: true),
  ]

  private func classify(_ response: ErrorResponse) -> ErrorClassification? {
    AzureClient.classify(response, subscription: "s-1", credentialOrigin: "the entry", isForScaleSet: false)
  }

  @Test("Each error code of the Azure Resource Manager has a remedy", arguments: resourceManagerErrors)
  func resourceManager(example: ErrorExample) throws {
    let response = example.response(
      #"{"error":{"code":"\#(example.serviceCode)","message":"message from Azure","details":[]}}"#,
      headers: [("x-ms-correlation-request-id", "c-1")])
    try example.check(classify(response), says: "\(example.serviceCode): message from Azure; correlation ID c-1")
  }

  @Test("A delay in milliseconds replaces Retry-After", arguments: ["retry-after-ms", "x-ms-retry-after-ms"])
  func milliseconds(header: String) throws {
    let example = ErrorExample(
      429, "TooManyRequests", headers: [("Retry-After", "2"), (header, "1500")], .throttled, "if this persists",
      isTransient: true, retryAfter: .milliseconds(1500))
    try example.check(classify(example.response(#"{"error":{"code":"TooManyRequests"}}"#)))
  }

  @Test(
    "A response that is not from Azure is not classified as an Azure error",
    arguments: ["", "<html>Bad Gateway</html>", #"{"message":"no"}"#])
  func otherServer(body: String) {
    #expect(classify(.test(502, body)) == nil)
    #expect(Self.application.classify(.test(502, body)) == nil)
  }

  // MARK: - Microsoft Entra ID

  private static let application = AzureApplication(
    tenantID: "t-1", clientID: "c-1", credential: .secret(Secret("canary")))

  private static let signInErrors = [
    ErrorExample(401, "AADSTS7000215", .denied, "not the secret's ID"),
    ErrorExample(401, "AADSTS7000222", .denied, "create a new secret"),
    ErrorExample(400, "AADSTS700016", .denied, "client_id="),
    ErrorExample(401, "AADSTS7000218", .denied, "a certificate"),
    ErrorExample(401, "AADSTS700027", .denied, "upload the certificate"),
    ErrorExample(401, "AADSTS700024", .denied, "set the clock"),
    ErrorExample(400, "AADSTS70021", .denied, "federated credential"),
    ErrorExample(401, "AADSTS700213", .denied, "federated credential"),
    ErrorExample(400, "AADSTS90002", .configuration, "tenant_id="),
    ErrorExample(400, "AADSTS900023", .configuration, "tenant_id="),
    ErrorExample(400, "AADSTS500011", .denied, "environment="),
    ErrorExample(400, "AADSTS90033", .serverFault, "if this persists", isTransient: true),
    ErrorExample(503, "AADSTS12345", .serverFault, "if this persists", isTransient: true),
    ErrorExample(429, "AADSTS50196", .throttled, "if this persists", isTransient: true),
    ErrorExample(401, "AADSTS54321", .denied, "look up the error code"),
  ]

  @Test("Each error code of Microsoft Entra ID has a remedy", arguments: signInErrors)
  func signIn(example: ErrorExample) throws {
    let response = example.response(
      #"{"error":"invalid_client","error_description":"\#(example.serviceCode): Message. Trace ID: t\r\nTimestamp: x"}"#
    )
    let classification = try #require(Self.application.classify(response))
    try example.check(classification, says: "\(example.serviceCode): Message.")
    #expect(!classification.message.contains("Trace ID"))
  }

  @Test("The error contains the server's message, but not the secret in it")
  func secretInMessage() async throws {
    let body =
      #"{"error":"invalid_client","error_description":"AADSTS7000215: Invalid client secret canary-secret provided."}"#
    let transport = ScriptedTransport(.text(401, body))
    let error = try #require(await ProviderLookup().failure(FakeAzure.entryWithSecret, transport))
    #expect(error.code == .denied)
    #expect(
      error.message == "Microsoft Entra ID refused application c-1 of tenant t-1 "
        + "(AADSTS7000215: Invalid client secret <secret> provided.)")
  }
}
