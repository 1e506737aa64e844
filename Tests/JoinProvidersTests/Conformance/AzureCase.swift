import JoinDiscovery
import JoinTestKit
import LocalSystem

extension ConformanceCase {
  /// A case with a client secret.
  static let azure = azure(name: "azure", entry: FakeAzure.entryWithSecret)

  /// A case with a scale set in the US government cloud, and with a workload identity.
  static let azureScaleSet = azure(
    name: "azure-scale-set",
    entry: "provider=azure resource_group=rg vm_scale_set=dk subscription_id=sub-1 environment=usgovernment",
    environment: ["AZURE_TENANT_ID": "t-1", "AZURE_CLIENT_ID": "c-1", "AZURE_FEDERATED_TOKEN_FILE": "/token"],
    files: ["/token": "canary-workload-token"])

  /// A case with a managed identity.
  static let azureIdentity = azure(name: "azure-identity", entry: FakeAzure.entry)

  private static func azure(
    name: String, entry: String, environment: Environment = [:], files: [String: String] = [:]
  ) -> ConformanceCase {
    ConformanceCase(
      name: name, entry: entry, paging: .link, environment: environment, files: files,
      nonPageResponse: { request in
        if request.url.contains("/virtualMachineScaleSets/dk?") { return .text(200, #"{"id":"/dk"}"#) }
        if request.url.contains("/azEnvironment?") { return .text(200, "AzurePublicCloud") }
        if request.url.contains(/virtualMachine(ScaleSet)?s\?/) { return .text(200, FakeAzure.list([])) }
        return request.url.contains("/oauth2/") ? .text(200, FakeAzure.tokenResponse) : nil
      },
      page: { .text(200, FakeAzure.page($0.addresses, next: $0.link)) }, emptyList: #"{"value":[]}"#,
      nullList: #"{"value":null,"nextLink":null}"#,
      listWithIncompleteMachines: """
        {"value":[{"id":null},null,{"id":"/x","name":null,"tags":null,"properties":null},
        {"id":"/y","tags":{"dkron":"server"},"properties":{"virtualMachine":{"id":"/vm"},"ipConfigurations":[{},
        {"properties":null},{"properties":{"privateIPAddress":null}}]}},
        \(FakeAzure.interface("10.0.0.9"))],"nextLink":null}
        """,
      errorBody: { status, message in #"{"error":{"code":"Code\#(status)","message":"\#(message)"}}"# },
      renewsCredentials: true, isOptional: FakeAzure.asksForStates)
  }
}
