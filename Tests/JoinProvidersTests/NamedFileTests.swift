import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

/// Tests options and environment variables whose value must be the path of a file.
@Suite struct NamedFileTests {
  private static let json = #"{"type":"service_account","private_key":"-----BEGIN PRIVATE KEY-----\ncanary\n"}"#
  private static let token = "eyJ" + String(repeating: "canary1", count: 40) + ".e30.c2ln"
  private static let gce = "provider=gce project_name=example-project tag_value=jobs"
  private static let aws = "provider=aws region=eu-west-1 tag_key=dkron tag_value=server"
  private static let azure = "provider=azure tag_name=dkron tag_value=server subscription_id=0-0"
  private static let kubernetes = "provider=k8s label_selector=x"
  private static let openStack =
    "provider=os tag_key=a tag_value=b auth_url=https://k.example username=u password=p cloud=ops"

  private func failure(_ entry: String, _ variable: String, _ value: String) async -> (DiscoveryError?, log: String) {
    var variables = ["AWS_ROLE_ARN": "arn:aws:iam::1:role/x", "AWS_EC2_METADATA_DISABLED": "true", variable: value]
    if variable.hasPrefix("AZURE") {
      variables["AZURE_TENANT_ID"] = "t.example"
      variables["AZURE_CLIENT_ID"] = "c"
    }
    let lookup = ProviderLookup(environment: Environment(variables))
    return (await lookup.failure(entry), lookup.log.text)
  }

  @Test(
    "The error for an environment variable with credentials instead of a path does not show the credentials",
    arguments: [
      (gce, "GOOGLE_APPLICATION_CREDENTIALS", json), (gce, "GOOGLE_APPLICATION_CREDENTIALS", token),
      (kubernetes, "KUBECONFIG", "apiVersion: v1\nusers:\n- user: {token: canary}\n"),
      (aws, "AWS_SHARED_CREDENTIALS_FILE", "[default]\naws_secret_access_key = canary\n"),
      (aws, "AWS_CONFIG_FILE", "[default]\naws_secret_access_key = canary\n"),
      (aws, "AWS_WEB_IDENTITY_TOKEN_FILE", token), (azure, "AZURE_FEDERATED_TOKEN_FILE", token),
      (azure, "AZURE_CLIENT_CERTIFICATE_PATH", "-----BEGIN PRIVATE KEY-----\ncanary\n-----END PRIVATE KEY-----\n"),
      (openStack, "OS_CLIENT_CONFIG_FILE", "clouds:\n  ops: {auth: {password: canary}}\n"),
    ])
  func misplacedCredentials(entry: String, variable: String, value: String) async throws {
    let (failure, log) = await failure(entry, variable, value)
    let error = try #require(failure)
    #expect(error.message.contains("\(variable) contains the credentials themselves, not the path of a file"))
    #expect(error.remedy == "write them into a file, and set \(variable) to its path")
    #expect(!"\(error) \(log)".contains("canary"))
  }

  @Test("The error for an option with credentials instead of a path does not show the credentials")
  func option() async throws {
    let entry = "\(Self.gce) credentials_file='\(Self.json)'"
    let error = try #require(await ProviderLookup().failure(entry))
    #expect(error.message.contains("credentials_file contains the credentials themselves"))
    #expect(!"\(error)".contains("canary"))
    #expect(!(try JoinEntry.parse(entry)).redacted(using: ProviderLookup.registry).contains("canary"))
  }

  @Test(
    "The error for a missing file does not show a path that looks like a secret",
    arguments: [
      (aws, "AWS_WEB_IDENTITY_TOKEN_FILE"), (aws, "AWS_SHARED_CREDENTIALS_FILE"), (aws, "AWS_CA_BUNDLE"),
      (gce, "GOOGLE_APPLICATION_CREDENTIALS"), (openStack, "OS_CLIENT_CONFIG_FILE"), (kubernetes, "KUBECONFIG"),
    ])
  func shortSecret(entry: String, variable: String) async throws {
    // A relative path with capital letters and without a known extension may be a secret.
    let (failure, log) = await failure(entry, variable, "canary/K7MDENG-1")
    let error = try #require(failure)
    #expect("\(error)".contains("<secret> does not exist"), "\(error)")
    #expect(!"\(error) \(log)".contains("canary"))
  }

  @Test("A byte order mark at the start of a file is ignored")
  func byteOrderMark() async throws {
    let file = "\u{FEFF}[default]\r\naws_access_key_id = AKIAEXAMPLE\r\naws_secret_access_key = canary\r\n"
    let lookup = ProviderLookup(environment: ["HOME": "/h"], files: InMemoryFiles(["/h/.aws/credentials": file]))
    let pages = try await lookup.run(Self.aws, ScriptedTransport(FakeAWS.page([])))
    #expect(pages.first?.origin == "region eu-west-1, credentials from profile default")
  }
}
