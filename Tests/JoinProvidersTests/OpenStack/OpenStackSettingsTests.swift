import FoundationEssentials
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite struct OpenStackSettingsTests {
  private static let entryWithoutLogin = FakeOpenStack.entryWithoutLogin

  /// Runs a lookup, and returns its pages, all requests, and the body of the first request.
  private func run(
    _ entry: String, _ variables: [String: String] = [:], files: [String: String] = [:]
  ) async throws -> (pages: [SeedPage], requests: [CloudRequest], body: String) {
    let transport = FakeOpenStack.transport()
    let pages = try await providerLookup(variables, files: files).run(entry, transport)
    let requests = transport.requests
    return (pages, requests, String(decoding: try #require(requests.first).body, as: UTF8.self))
  }

  private func providerLookup(_ variables: [String: String], files: [String: String] = [:]) -> ProviderLookup {
    ProviderLookup(environment: Environment(variables.merging(["HOME": "/h"]) { $1 }), files: InMemoryFiles(files))
  }

  // MARK: - Environment

  private static let variables = [
    "OS_AUTH_URL": FakeOpenStack.keystoneURL, "OS_USERNAME": "u", "OS_PASSWORD": "canary", "OS_PROJECT_ID": "PID",
  ]

  @Test("All settings can come from the environment")
  func environment() async throws {
    let (pages, requests, body) = try await run(
      Self.entryWithoutLogin,
      [
        "OS_AUTH_URL": FakeOpenStack.keystoneURL, "OS_USERNAME": "u", "OS_PASSWORD": "canary", "OS_TENANT_NAME": "N",
        "OS_USER_DOMAIN_NAME": "U", "OS_PROJECT_DOMAIN_ID": "P", "OS_REGION_NAME": "R2", "OS_INTERFACE": "internal",
      ])
    #expect(pages.first?.origin == "region R2, credentials from OS_PASSWORD")
    #expect(requests.last?.url.hasPrefix("https://internal.r2.nova.example/") == true)
    #expect(
      body == """
        {"auth":{"identity":{"methods":["password"],"password":{"user":{"domain":{"name":"U"},"name":"u",\
        "password":"canary"}}},"scope":{"project":{"domain":{"id":"P"},"name":"N"}}}}
        """)
  }

  @Test("Credentials in the entry take precedence over those in the environment", arguments: ["T", "@env:MY_TOKEN"])
  func credentialsInEntry(token: String) async throws {
    let variables = Self.variables.merging(["MY_TOKEN": "T"]) { $1 }
    #expect(try await run("\(Self.entryWithoutLogin) token=\(token)", variables).body.contains(#""methods":["token"]"#))
  }

  @Test("A name in the entry takes precedence over an ID in the environment")
  func nameInEntry() async throws {
    let body = try await run("\(Self.entryWithoutLogin) project_name=N", Self.variables).body
    #expect(body.contains(#""name":"N""#))
    #expect(!body.contains("PID"))
  }

  @Test("OS_AUTH_TYPE selects one of the credentials in the environment")
  func authTypeInEnvironment() async throws {
    var variables = Self.variables
    variables["OS_APPLICATION_CREDENTIAL_ID"] = "old"
    variables["OS_APPLICATION_CREDENTIAL_SECRET"] = "canary"
    variables["OS_AUTH_TYPE"] = "v3password"
    #expect(try await run(Self.entryWithoutLogin, variables).body.contains(#""methods":["password"]"#))
    variables["OS_PASSWORD"] = nil
    let error = await providerLookup(variables).failure(Self.entryWithoutLogin)
    #expect(error?.message == "no credentials for auth_type 'v3password' were found")
    #expect(error?.remedy == "add them, or remove OS_AUTH_TYPE")
  }

  // MARK: - clouds.yaml

  @Test("Settings missing from the entry and environment come from clouds.yaml, and secrets from secure.yaml")
  func cloudsFile() async throws {
    let (pages, requests, body) = try await run(
      Self.entryWithoutLogin, ["OS_CLOUD": "ops", "OS_USERNAME": "u"],
      files: [
        "/h/.config/openstack/clouds.yaml": try Fixture.text("os/clouds.yaml"),
        "/etc/openstack/secure.yaml": "clouds: {ops: {auth: {password: canary-secure}}}", "/h/roots.pem": "ROOTS",
      ])
    #expect(pages.first?.origin == "region R2, credentials from /h/.config/openstack/clouds.yaml")
    #expect(requests.first?.url == "https://file.example:5000/v3/auth/tokens")
    #expect(requests.first?.tls.rootsPEM == "ROOTS")
    #expect(requests.last?.url.hasPrefix("https://internal.r2.nova.example/") == true)
    #expect(
      body == """
        {"auth":{"identity":{"methods":["password"],"password":{"user":{"domain":{"id":"1234"},"name":"u",\
        "password":"canary-secure"}}},"scope":{"project":{"domain":{"name":"Ops"},"name":"jobs"}}}}
        """)
  }

  @Test("auth_type in clouds.yaml selects the credentials, and verify: no disables the certificate check")
  func authTypeInCloudsFile() async throws {
    let (_, requests, body) = try await run(
      "\(Self.entryWithoutLogin) cloud=robot", ["OS_CLIENT_CONFIG_FILE": "~/c.yaml"],
      files: ["/h/c.yaml": try Fixture.text("os/clouds.yaml")])
    #expect(body.contains("canary-app"))
    #expect(requests.allSatisfy { $0.tls.isInsecure })
    // The file sets this URL as `compute_endpoint_override`.
    #expect(requests.last?.url.hasPrefix("https://nova.file.example/v2.1/servers/") == true)
  }

  @Test("The project can be outside of the auth section, and insecure: true disables the certificate check")
  func settingsOutsideOfAuth() async throws {
    // The file sets no domain for the project, so the domain of the user applies.
    let file = """
      clouds:
        ops:
          auth: {auth_url: "\(FakeOpenStack.keystoneURL)", username: u, password: canary}
          project_name: jobs
          user_domain_name: Ops
          insecure: true
      """
    let (_, requests, body) = try await run("\(Self.entryWithoutLogin) cloud=ops", files: ["clouds.yaml": file])
    #expect(body.contains(#""scope":{"project":{"domain":{"name":"Ops"},"name":"jobs"}}"#))
    #expect(requests.allSatisfy { $0.tls.isInsecure })
  }

  private static let cloudsFileWithRegions = """
    clouds:
      ops:
        auth: {username: jobs, password: canary, project_name: jobs}
        interface: public
        regions:
          - name: AS-A
            values: {auth: {auth_url: "https://a.example/v3"}}
          - name: R2
            values: {interface: internal, auth: {auth_url: "https://b.example/v3"}}
          - AS-C
    """

  @Test(
    "The settings of a region override those of its cloud",
    arguments: [(["OS_REGION_NAME": "R2"], ""), ([:], "region=R2")])
  func region(variables: [String: String], option: String) async throws {
    let (pages, requests, _) = try await run(
      "\(Self.entryWithoutLogin) cloud=ops \(option)", variables, files: ["clouds.yaml": Self.cloudsFileWithRegions])
    #expect(pages.first?.origin == "region R2, credentials from clouds.yaml")
    #expect(requests.first(where: FakeOpenStack.isTokenRequest)?.url == "https://b.example/v3/auth/tokens")
    #expect(requests.last?.url.hasPrefix("https://internal.r2.nova.example/") == true)
  }

  @Test("The first region in clouds.yaml is the default")
  func defaultRegion() async throws {
    let transport = FakeOpenStack.transport()
    // The lookup fails after the token request, because the service catalog of `FakeOpenStack` has no region AS-A.
    _ = await providerLookup([:], files: ["clouds.yaml": Self.cloudsFileWithRegions]).failure(
      "\(Self.entryWithoutLogin) cloud=ops", transport)
    #expect(transport.requests.first?.url == "https://a.example/v3/auth/tokens")
  }

  @Test(
    "An error in clouds.yaml is reported with the file and a remedy",
    arguments: [
      ("cloud=other", "[R2]", "clouds.yaml has no cloud 'other'", "correct cloud= or OS_CLOUD"),
      (
        "cloud=ops region=R3", "[AS-A, R2]", "clouds.yaml:4:14: the cloud has no region 'R3'",
        "set region= or OS_REGION_NAME to one of: AS-A, R2"
      ),
      ("cloud=ops region=R2", "[{values: {}}]", "clouds.yaml:4:15: a region has no name", "add its name"),
      (
        "cloud=ops region=R2", "[R2]", "clouds.yaml: the cloud has no auth_url for region R2",
        "add it there, or choose another region with region= or OS_REGION_NAME"
      ),
    ])
  func cloudsFileErrors(options: String, regions: String, message: String, remedy: String) async throws {
    let file = """
      clouds:
        ops:
          auth: {username: jobs, password: canary, project_name: jobs}
          regions: \(regions)
      """
    let error = await providerLookup([:], files: ["clouds.yaml": file]).failure("\(Self.entryWithoutLogin) \(options)")
    #expect(error?.message == message)
    #expect(error?.remedy == remedy)
  }

  // MARK: - TLS

  @Test(
    "insecure=true disables the certificate check, with a warning",
    arguments: [
      ("true", true), ("1", true), ("yes", true), ("false", false), ("False", false), ("0", false),
      ("no", false), ("off", false), ("false\r", false), ("\"false\"", false),
    ])
  func insecure(value: String, isInsecure: Bool) async throws {
    for (option, variables) in [(" insecure='\(value)'", [:]), ("", ["OS_INSECURE": value])] {
      let (pages, requests, _) = try await run("\(FakeOpenStack.entry)\(option)", variables)
      #expect(requests.allSatisfy { $0.tls.isInsecure == isInsecure })
      let setting = option.isEmpty ? "OS_INSECURE" : "insecure"
      let warning = "\(setting)=true: the certificate of the service is not checked; use cacert instead"
      #expect(pages.flatMap(\.warnings) == (isInsecure ? [warning] : []))
    }
  }

  @Test("An http URL for Keystone causes a warning, even if the lookup then fails")
  func unencrypted() async {
    let entry = FakeOpenStack.entry.replacing("https://keystone", with: "http://keystone")
    let (pages, error) = await providerLookup([:]).result(entry)
    #expect(pages.first?.warnings.first?.contains("auth_url uses http") == true)
    #expect(error != nil)
  }

  @Test("Certificates and keys are read from files")
  func certificates() async throws {
    let (_, requests, _) = try await run(
      "\(FakeOpenStack.entry) cert=/c key=/k cacert=/r", files: ["/c": "CERT", "/k": "KEY", "/r": "ROOTS"])
    for request in requests {
      #expect(request.tls.certificatePEM == "CERT")
      #expect(request.tls.privateKeyPEM == "KEY")
      #expect(request.tls.rootsPEM == "ROOTS")
    }
  }

  // MARK: - Errors

  @Test(
    "Missing and invalid settings are reported before any request and without secrets",
    arguments: [
      ("", "auth_url is missing"),
      ("auth_url=https://k.example", "no credentials were found"),
      ("auth_url=https://k.example password=canary", "password is given without a user"),
      (
        "auth_url=https://k.example application_credential_secret=canary",
        "requires the ID of the credential, or its name and user"
      ),
      ("auth_url=https://k.example username=u password=canary cloud=ops", "no clouds.yaml was found"),
      ("\(FakeOpenStack.login) cacert=/gone", "cacert: /gone does not exist"),
      ("\(FakeOpenStack.login) cert=/c", "cert is given without key"),
      ("\(FakeOpenStack.login) insecure=flase", "insecure=flase is not true or false"),
      ("auth_url=keystone:5000 username=u password=canary", "auth_url"),
      ("auth_url=https://u:canary@k.example username=u password=canary", "auth_url"),
      ("auth_url=https://k.example/v2.0 user_id=u password=canary project_id=P", "version 2"),
    ])
  func invalidSettings(options: String, message: String) async throws {
    let transport = FakeOpenStack.transport()
    let error = try #require(await ProviderLookup().failure("\(Self.entryWithoutLogin) \(options)", transport))
    #expect(error.code == (message == "no credentials were found" ? .noCredentials : .configuration))
    #expect(error.message.contains(message), "\(error.message)")
    #expect(!"\(error)".contains("canary"))
    #expect(transport.requests.isEmpty)
  }

  @Test("An invalid value of OS_INSECURE is an error")
  func invalidVariable() async throws {
    let error = await providerLookup(["OS_INSECURE": "flase"]).failure(FakeOpenStack.entry)
    #expect(error?.message.contains("OS_INSECURE") == true)
  }
}
