import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Azure: the cloud, and the source of credentials")
struct AzureCloudTests {
  private static let machine = FakeAzure(managedIdentity: .text(200, FakeAzure.tokenResponse))

  @Test(
    "A machine's own identity belongs to the cloud of its metadata service, unless a setting names one",
    arguments: [
      (200, "AzureChinaCloud", [:], "management.chinacloudapi.cn"),
      (200, "AZUREUSGOVERNMENTCLOUD", [:], "management.usgovcloudapi.net"),
      (200, "AzurePublicCloud", [:], "management.azure.com"), (200, "AzureStack", [:], "management.azure.com"),
      (403, "", [:], "management.azure.com"),
      (200, "AzureChinaCloud", ["ARM_ENVIRONMENT": "public"], "management.azure.com"),
      (403, "", ["AZURE_ENVIRONMENT": "AzureChinaCloud"], "management.chinacloudapi.cn"),
      (403, "", ["AZURE_ENVIRONMENT": "AzureChinaCloud", "ARM_ENVIRONMENT": "public"], "management.azure.com"),
    ] as [(Int, String, [String: String], String)])
  func cloud(status: Int, answer: String, variables: [String: String], host: String) async throws {
    var machine = Self.machine
    machine.environment = .text(status, answer)
    let transport = machine.transport
    _ = try await ProviderLookup(environment: Environment(variables)).run(FakeAzure.entry, transport)
    #expect(transport.requests.last?.url.hasPrefix("https://\(host)/") == true)
    let audience = host == "management.azure.com" ? "windows.net" : host.dropFirst("management.".count)
    #expect(transport.requests.filter { $0.url.contains("resource=") }.map { $0.url.contains(audience) } == [true])
  }

  @Test("The metadata service is asked for its cloud until it has answered")
  func repeatedLookups() async throws {
    let lookup = ProviderLookup()
    var questions: [Int] = []
    for status in [429, 200, 200] {
      var machine = Self.machine
      machine.environment = .text(status, "AzurePublicCloud")
      let transport = machine.transport
      _ = try await lookup.run(FakeAzure.entry, transport)
      questions.append(transport.requests.count { $0.url.contains("azEnvironment") })
      lookup.wallClock.advance(by: .seconds(1))
    }
    #expect(questions == [1, 1, 0])
  }

  @Test("An identity whose tenant lacks the resource is not taken for a missing one")
  func otherCloud() async throws {
    let body = #"{"error":"invalid_resource","error_description":"AADSTS500011: The resource was not found."}"#
    let transport = FakeAzure(managedIdentity: .text(400, body)).transport
    let error = try #require(await ProviderLookup().failure(FakeAzure.entry, transport))
    #expect(error.code == .configuration && error.remedy.hasPrefix("check environment="), "\(error)")
  }

  @Test(
    "AZURE_TOKEN_CREDENTIALS selects a source, as in Azure's SDKs",
    arguments: [
      ("", "AZURE_CLIENT_SECRET"), ("prod", "AZURE_CLIENT_SECRET"), ("EnvironmentCredential", "AZURE_CLIENT_SECRET"),
      ("WorkloadIdentityCredential", "AZURE_FEDERATED_TOKEN_FILE"),
      ("ManagedIdentityCredential", "the managed identity c-1"), ("dev", "AZURE_TOKEN_CREDENTIALS excludes them"),
    ])
  func selectedSource(value: String, text: String) async throws {
    let variables = [
      "AZURE_TOKEN_CREDENTIALS": value, "AZURE_TENANT_ID": "t-1", "AZURE_CLIENT_ID": "c-1",
      "AZURE_CLIENT_SECRET": "canary", "AZURE_FEDERATED_TOKEN_FILE": "/token",
    ]
    let lookup = ProviderLookup(environment: Environment(variables), files: InMemoryFiles(["/token": "canary"]))
    let report = try await lookup.report(FakeAzure.entry, Self.machine.transport)
    #expect(report.summary.contains(text), "\(report.summary)")
    #expect(try await lookup.report(FakeAzure.entryWithSecret, Self.machine.transport).found == 1)
  }
}
