import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Azure remedies")
struct AzureRemedyTests {
  @Test(
    "A refused sign-in names the variables that have set the application",
    arguments: [
      ("AADSTS7000215", "as AZURE_CLIENT_SECRET,"), ("AADSTS700016", "correct AZURE_CLIENT_ID or AZURE_TENANT_ID,"),
      ("AADSTS90002", "correct AZURE_TENANT_ID,"),
    ])
  func variables(code: String, remedy: String) async throws {
    let lookup = ProviderLookup(environment: [
      "AZURE_TENANT_ID": "t-1", "AZURE_CLIENT_ID": "c-1", "AZURE_CLIENT_SECRET": "canary",
    ])
    let body = #"{"error":"invalid_client","error_description":"\#(code): Message."}"#
    let error = try #require(await lookup.failure(FakeAzure.entry, ScriptedTransport(.text(400, body))))
    #expect(error.remedy.contains(remedy), "\(error)")
  }

  @Test(
    "The answer of the metadata service decides what to do about the managed identity",
    arguments: [(400, "if it has several, set AZURE_CLIENT_ID"), (404, "or this machine is not in Azure")])
  func managedIdentity(status: Int, text: String) async throws {
    let transport = FakeAzure(managedIdentity: .text(status)).transport
    let error = try #require(await ProviderLookup().failure(FakeAzure.entry, transport))
    #expect(error.description.contains(text), "\(error)")
  }

  @Test(
    "A secret of the platform with a line break is named",
    arguments: [("IDENTITY_ENDPOINT", "IDENTITY_HEADER"), ("MSI_ENDPOINT", "MSI_SECRET")])
  func lineBreak(endpoint: String, secret: String) async {
    let lookup = ProviderLookup(environment: Environment([endpoint: "http://127.0.0.1:7/t", secret: "canary\ncanary"]))
    #expect(await lookup.failure(FakeAzure.entry)?.message.contains("\(secret) contains a line break") == true)
  }

  @Test(
    "An empty result has the remedy for the reason to skip the interfaces",
    arguments: [
      ("", #"{"tags":{"dkron":"server"}}"#, "attach the interfaces to machines"),
      ("", FakeAzure.interface("10.0.0.1", tags: #"{"dkron":"Server"}"#), "check the spelling and case"),
      ("tag_on=both", FakeAzure.interface("10.0.0.1", machine: "off"), "start the machines"),
    ])
  func skipped(options: String, interface: String, remedy: String) async throws {
    let stopped = """
      {"id":"\(FakeAzure.machineID("off"))","properties":{"instanceView":{"statuses":[{"code":"PowerState/stopped"}]}}}
      """
    let cloud = FakeAzure(lists: [
      FakeAzure.interfacesPath: FakeAzure.list([interface]), FakeAzure.machinesPath: FakeAzure.list([]),
      FakeAzure.machineStatesPath: FakeAzure.list([stopped]),
    ])
    let report = try await ProviderLookup().report("\(FakeAzure.entryWithSecret) \(options)", cloud.transport)
    #expect(report.summary.contains(remedy), "\(report)")
  }
}
