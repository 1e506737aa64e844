import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("GCE remedies")
struct GCERemedyTests {
  private static let entry = "provider=gce project_name=p tag_value=dkron-server"
  private static let instance = FakeGoogle.instance("10.0.0.1")

  @Test(
    "An empty result has the remedy for the reason to skip the instances",
    arguments: [
      ("zone_pattern=eu.*", instance, "in another zone", "correct zone_pattern, or remove it"),
      (
        "zone_pattern=eu.*", instance.replacing("dkron-server", with: "web"), "without the tag",
        "check the spelling and the project"
      ),
      (
        "", instance.replacing(#""networkIP""#, with: #""ipv6AccessConfigs":[{"externalIpv6":"2001:db8::1"}],"name""#),
        "without a private address", "addr_type=public_v6 gives 2001:db8::1"
      ),
      ("", instance.replacing("RUNNING", with: "TERMINATED"), "not running", "start those that are not running"),
      ("", instance.replacing("RUNNING", with: "STAGING"), "still starting", "the instance's service account"),
      ("", instance.replacing("RUNNING", with: "PROVISIONING"), "still starting", "the instance's service account"),
    ])
  func skipped(options: String, instance: String, reason: String, end: String) async throws {
    let page = #"{"items":{"zones/us-east1-b":{"instances":[\#(instance)]},"zones/europe-west1-b":{}}}"#
    let transport = FakeGoogle.transport(api: { _ in .text(200, page) })
    let report = try await ProviderLookup().report("\(Self.entry) \(options)", transport)
    #expect(report.skipped.map(\.reason) == [reason])
    #expect(report.summary.hasSuffix(end), "\(report)")
  }

  @Test("zone_pattern is not blamed for a request that is invalid in another way")
  func otherInvalidRequest() async throws {
    let transport = FakeGoogle.transport(api: { _ in FakeGoogle.error(400, "invalid", "Invalid value for 'project'") })
    let error = try #require(await ProviderLookup().failure(#"\#(Self.entry) zone_pattern='us-\pL+1-b'"#, transport))
    #expect(!error.description.contains("zone_pattern"), "\(error)")
  }

  @Test(
    "If the metadata server fails to return the project, the error does not say that this is no instance",
    arguments: ["", "credentials_file=/c.json"])
  func metadataFailure(options: String) async throws {
    let lookup = ProviderLookup(
      environment: ["GCE_METADATA_HOST": "metadata.example"], files: InMemoryFiles(["/c.json": FakeGoogle.userFile]))
    let transport = FakeGoogle.transport(intercept: { $0.url.hasSuffix("/project-id") ? .text(502) : nil })
    let error = try #require(await lookup.failure("provider=gce tag_value=a \(options)", transport))
    #expect(error.message.contains("answered 502"), "\(error)")
    #expect(!error.description.contains("an instance of Compute Engine"))
  }

  private static let awsKey = ["AWS_ACCESS_KEY_ID": "AK", "AWS_SECRET_ACCESS_KEY": "canary", "AWS_REGION": "eu-west-1"]

  @Test(
    "A failure of an external account names its source",
    arguments: [
      (#"{"url":"http://127.0.0.1:7/t"}"#, [:], "http://127.0.0.1:7/… answered 404"),
      (
        #"{"file":"/token","format":{"type":"json","subject_token_field_name":"id"}}"#, [:],
        "/token contains no token in the field 'id'; check the program that provides it"
      ),
      (
        #"{"url":"http://127.0.0.1:7/t","headers":{"Key":"canary\n"}}"#, [:],
        "the header Key in the credentials file contains a line break"
      ),
      (
        #"{"file":"/token"}"#, ["GOOGLE_CLOUD_QUOTA_PROJECT": "p\n"], "GOOGLE_CLOUD_QUOTA_PROJECT contains a line break"
      ),
      (
        #"{"environment_id":"aws1"}"#, awsKey.merging(["AWS_SESSION_TOKEN": "canary\ncanary"]) { $1 },
        "AWS_SESSION_TOKEN contains a line break"
      ),
      (#"{"environment_id":"aws1"}"#, awsKey.merging(["AWS_REGION": "eu west"]) { $1 }, "; set AWS_REGION"),
    ] as [(String, [String: String], String)])
  func externalAccount(source: String, variables: [String: String], text: String) async throws {
    let files = InMemoryFiles(["/c.json": FakeGoogle.externalAccountFile(source), "/token": "canary"])
    let lookup = ProviderLookup(environment: Environment(variables), files: files)
    let transport = FakeGoogle.transport(intercept: { $0.url == "http://127.0.0.1:7/t" ? .text(404) : nil })
    let error = try #require(await lookup.failure("\(Self.entry) credentials_file=/c.json", transport))
    #expect(error.description.contains(text), "\(error)")
    #expect(!error.description.contains("canary"))
  }
}
