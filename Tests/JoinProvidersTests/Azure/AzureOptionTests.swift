import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

@Suite("Azure options")
struct AzureOptionTests {
  @Test("The misspelled option from Dkron's documentation works, but causes a warning")
  func misspelledSecret() async throws {
    let entry = FakeAzure.entryWithSecret.replacing("secret_access_key", with: "secret_acccess_key")
    let pages = try await ProviderLookup().run(entry, FakeAzure().transport)
    #expect(pages.addresses == ["10.0.0.1"])
    #expect(pages.flatMap(\.warnings) == ["secret_acccess_key is misspelled: write secret_access_key"])
  }

  @Test(
    "The option for telemetry may have any value, and causes a warning if it asks for telemetry",
    arguments: [("false", 0), ("no", 0), ("\"\"", 0), ("true", 1)])
  func telemetry(value: String, warningCount: Int) async throws {
    let entry = "\(FakeAzure.entryWithSecret) msft_telemetry_opt_in=\(value)"
    let pages = try await ProviderLookup().run(entry, FakeAzure().transport)
    #expect(pages.addresses == ["10.0.0.1"] && pages.flatMap(\.warnings).count == warningCount)
  }

  /// Settings that select a cloud, and the hosts that a lookup must then use.
  struct CloudSelection: Sendable {
    var options = ""
    var variables: [String: String] = [:]
    let authorityHost: String
    let endpoint: String
    /// The end of the audience of the access token. Only the audience of the public cloud ends in a slash.
    let audienceDomain: String
  }

  private static let cloudSelections = [
    CloudSelection(
      options: "environment=usgovernment", authorityHost: "login.microsoftonline.us",
      endpoint: "management.usgovcloudapi.net", audienceDomain: "usgovcloudapi.net"),
    CloudSelection(
      options: "environment=china", authorityHost: "login.chinacloudapi.cn", endpoint: "management.chinacloudapi.cn",
      audienceDomain: "chinacloudapi.cn"),
    CloudSelection(
      variables: ["ARM_ENVIRONMENT": "china"], authorityHost: "login.chinacloudapi.cn",
      endpoint: "management.chinacloudapi.cn", audienceDomain: "chinacloudapi.cn"),
    CloudSelection(
      variables: ["AZURE_AUTHORITY_HOST": "https://login.microsoftonline.us/"],
      authorityHost: "login.microsoftonline.us", endpoint: "management.usgovcloudapi.net",
      audienceDomain: "usgovcloudapi.net"),
    CloudSelection(
      variables: ["AZURE_AUTHORITY_HOST": "login.partner.microsoftonline.cn"],
      authorityHost: "login.partner.microsoftonline.cn", endpoint: "management.chinacloudapi.cn",
      audienceDomain: "chinacloudapi.cn"),
    CloudSelection(
      options: "endpoint=https://arm.example/base", variables: ["AZURE_AUTHORITY_HOST": "https://sts.example"],
      authorityHost: "sts.example", endpoint: "arm.example/base", audienceDomain: "windows.net/"),
    // `authority_host` in the entry replaces the sign-in host of `environment`, but AZURE_AUTHORITY_HOST does not.
    CloudSelection(
      options: "environment=china", variables: ["AZURE_AUTHORITY_HOST": "https://sts.example"],
      authorityHost: "login.chinacloudapi.cn", endpoint: "management.chinacloudapi.cn",
      audienceDomain: "chinacloudapi.cn"),
    CloudSelection(
      options: "environment=china authority_host=https://sts.example", authorityHost: "sts.example",
      endpoint: "management.chinacloudapi.cn", audienceDomain: "chinacloudapi.cn"),
  ]

  @Test("`environment` selects the cloud, or else `authority_host` does", arguments: cloudSelections)
  func clouds(selection: CloudSelection) async throws {
    let transport = FakeAzure().transport
    let lookup = ProviderLookup(environment: Environment(selection.variables))
    _ = try await lookup.run("\(FakeAzure.entryWithSecret) \(selection.options)", transport)
    let tokenRequest = try #require(transport.requests.first)
    #expect(tokenRequest.url == "https://\(selection.authorityHost)/t-1/oauth2/v2.0/token")
    let scope = PercentEncoding.encode("https://management.core.\(selection.audienceDomain)/.default")
    #expect(tokenRequest.bodyText.hasSuffix("scope=\(scope)"))
    #expect(transport.requests.last?.url.hasPrefix("https://\(selection.endpoint)/subscriptions/sub-1/") == true)
  }

  /// Validates an entry, and returns the messages of its problems.
  private func problems(_ options: String, _ environment: Environment = [:]) throws -> [String] {
    let entry = try JoinEntry.parse("provider=azure \(options)")
    return ProviderLookup(environment: environment).validator.problems(in: entry).map(\.message)
  }

  @Test(
    "A valid entry has no problems",
    arguments: [
      "tag_name=k tag_value=\"\" subscription_id=s tag_on=both",
      "tag_name=k tag_value=v subscription_id=s tenant_id=t.onmicrosoft.com client_id=c secret_acccess_key='x='",
      "resource_group=r vm_scale_set=v subscription_id=s environment=china address_type=public_v6 timeout=5s",
      "tag_name=k tag_value=v subscription_id=s endpoint=http://127.0.0.1:8080",
      "tag.role=server,agent tag.env=test subscription_id=s tag_on=vm subnet=10.0.0.0/8",
    ])
  func validEntries(options: String) throws {
    #expect(try problems(options) == [])
  }

  @Test(
    "The message for an invalid entry names the problem",
    arguments: [
      ("tag_name=k tag_value=v", "subscription_id is missing"),
      ("subscription_id=s", "tag_name is missing"),
      ("subscription_id=s tag_name=k", "tag_name is given without tag_value"),
      ("subscription_id=s vm_scale_set=k", "vm_scale_set is given without resource_group"),
      ("subscription_id=s tag_name=k tag_value=v resource_group=r", "resource_group is given without vm_scale_set"),
      (
        "subscription_id=s tag_name=k tag_value=v resource_group=r vm_scale_set=s",
        "vm_scale_set cannot be used with tag_name"
      ),
      (
        "subscription_id=s resource_group=r vm_scale_set=s tag_on=vm tag.role=server",
        "vm_scale_set cannot be used with tag.NAME and tag_on"
      ),
      ("subscription_id=s tag_name=k tag_value=v tag.k=v", "'k' is given twice"),
      ("subscription_id=s tag_name=k tag_value=v tag_on=disk", "tag_on=disk is not one of nic, vm, both"),
      (
        "subscription_id=s tag_name=k tag_value=v tenant_id=t secret_access_key=s",
        "secret_access_key is given without client_id"
      ),
      ("subscription_id=s tag_name=k tag_value=v tenant_id=a/b client_id=c secret_access_key=s", "tenant_id"),
      ("subscription_id=a?b tag_name=k tag_value=v", "subscription_id"),
      ("subscription_id=s tag_name=k tag_value=v environment=mars", "environment=mars is not one of public"),
      ("subscription_id=s tag_name=k tag_value=v endpoint=http://arm.example", "endpoint"),
      ("subscription_id=s tag_name=k tag_value=v authority_host=http://sts.example", "authority_host"),
      (
        "subscription_id=s tag_name=k tag_value=v tenant_id=t client_id=c secret_access_key=a secret_acccess_key=b",
        "secret_access_key and secret_acccess_key are the same option"
      ),
    ])
  func invalidEntries(options: String, problem: String) throws {
    let problems = try problems(options)
    #expect(problems.contains { $0.contains(problem) }, "\(problems)")
  }

  @Test("Environment variables replace missing options, and are validated like them")
  func variables() throws {
    #expect(try problems("tag_name=k tag_value=v", ["ARM_SUBSCRIPTION_ID": "s"]) == [])
    #expect(try problems("tag_name=k tag_value=v", ["AZURE_SUBSCRIPTION_ID": "s"]) == [])
    for name in ["AZURE_AUTHORITY_HOST", "ARM_ENVIRONMENT"] {
      let invalid = try problems("tag_name=k tag_value=v subscription_id=s", [name: "http://sts.example"])
      #expect(invalid.count == 1 && invalid[0].contains(name), "\(invalid)")
    }
  }

  @Test("Variables for the credentials of another program do not make an entry invalid")
  func incompleteVariables() throws {
    let options = "tag_name=k tag_value=v subscription_id=s"
    #expect(try problems(options, ["ARM_TENANT_ID": "t", "ARM_CLIENT_ID": "c"]) == [])
    #expect(try problems(options, ["ARM_TENANT_ID": "a/b"]) == [])
    #expect(try problems("\(options) tenant_id=t", ["ARM_CLIENT_SECRET": "s"]) == [])
  }
}
