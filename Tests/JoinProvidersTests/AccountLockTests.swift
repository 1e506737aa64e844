import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("Refusals that may lock an account")
struct AccountLockTests {
  /// The provider of a library user, which sends its password in a form, or else with a client of its own.
  private enum Directory: DiscoveryProvider {
    static let url = ProviderOption.text("url", "The URL of the form.")
    static let password = ProviderOption.secret("passphrase", "The password.").required
    static let declaration = ProviderDeclaration(
      name: "directory", title: "Directory", summary: "Finds nothing.", options: [url.spec, password.spec],
      example: "provider=directory passphrase=p")

    static func discover(
      _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
    ) async throws(DiscoveryError) {
      guard let url = options[url] else {
        throw DiscoveryError(.denied, in: "directory", "refused", remedy: "check it")
      }
      let secrets = url.hasSuffix("encoded") ? [] : [try options.require(password)]
      let request = CloudRequest(method: "POST", url: url, secrets: secrets)
      _ = try await CloudClient(context, provider: "directory").json([String].self, from: request, authorizedBy: nil)
      throw DiscoveryError(.denied, in: "directory", "the answer is a refusal", remedy: "check it")
    }
  }

  private static let http = "provider=http url=https://a.example/ user=me password=p"
  private static let kubernetes = "provider=k8s kubeconfig=/kubeconfig"
  private static let form = "provider=directory url=https://a.example/ passphrase=p"
  private static let aws = "provider=aws access_key_id=AKID secret_access_key=s"
  private static let proxyRefusal = HTTPTransportError(.proxy, "the proxy refuses the login", cause: .proxyLoginRefused)

  private let files = InMemoryFiles([
    "/kubeconfig": """
    current-context: a
    contexts: [{name: a, context: {cluster: a, user: a}}]
    clusters: [{name: a, cluster: {server: "https://a.example"}}]
    users: [{name: a, user: {username: me, password: p}}]
    """,
    "/clouds.yaml": """
    clouds:
      a: {auth: {auth_url: "https://a.example/v3", user_id: me, password: p, project_id: a}}
      b: {auth: {auth_url: "https://a.example/v3", user_id: me, password: p}}
      c: {auth: {auth_url: "https://a.example/v3", application_credential_id: a, application_credential_secret: s}}
    """,
    "/google.json": FakeGoogle.externalAccountFile(
      #"{"file":"/token"}"#, extraFields: #","client_id":"a","client_secret":"s""#),
    "/token": "t", "/var/opt/azcmagent/tokens/a.key": "k",
  ])

  /// Looks up an entry as the agent does, and returns its error. The clock stands still, so nothing may be retried.
  private func failure(
    of entry: String, environment: Environment = ["OS_CLIENT_CONFIG_FILE": "/clouds.yaml"],
    _ script: @escaping ScriptedTransport.Script
  ) async throws -> DiscoveryError {
    let context = DiscoveryContext.test(transport: ScriptedTransport(script), files: files, environment: environment)
    let registry = ProviderRegistry(ProviderLookup.registry.providers + [Directory.self])
    let report = await DiscoverySession(registry: registry, context: context).lookUp(try JoinEntry.parse(entry)) { _ in
    }
    return try #require(report.error)
  }

  @Test(
    "Only a refused password may lock an account, wherever it comes from",
    arguments: [
      (http, true), (FakeVCenter.entry, true), (kubernetes, true), ("provider=os cloud=a tag.a=b", true),
      ("provider=os cloud=b tag.a=b", true), (form, true), ("provider=directory passphrase=p", true),
      ("provider=directory url=https://a.example/encoded passphrase=p", true),
      ("provider=http url=https://a.example/ token=t", false), ("provider=consul service=a token=t", false),
      ("provider=os cloud=c tag.a=b", false), (FakeAzure.entryWithSecret, false),
      ("provider=softlayer tag_value=a username=me api_key=k", false),
      ("provider=gce project_name=p tag_value=a credentials_file=/google.json", false),
    ])
  func refusal(entry: String, mayLockAccount: Bool) async throws {
    let error = try await failure(of: entry) { _ in .text(401) }
    #expect(error.code == .denied, "\(error)")
    #expect(error.mayLockAccount == mayLockAccount)
  }

  @Test("A server may refuse a password with status 403, or in its body", arguments: [(http, 403), (form, 200)])
  func unusualRefusal(entry: String, status: Int) async throws {
    #expect(try await failure(of: entry) { _ in .text(status, "[]") }.mayLockAccount)
  }

  @Test("The key of Azure Arc is no password")
  func arcKey() async throws {
    let error = try await failure(of: FakeAzure.entry, environment: ["IDENTITY_ENDPOINT": "http://127.0.0.1:1/token"]) {
      _ in .text(401, headers: [("WWW-Authenticate", "Basic realm=/var/opt/azcmagent/tokens/a.key")])
    }
    #expect(error.code == .denied, "\(error)")
    #expect(!error.mayLockAccount)
  }

  /// With status 407, a proxy that no variable names asks for a password.
  @Test(
    "Other answers to a password lock no account", arguments: [http, kubernetes, FakeOpenStack.entry, form],
    [404, 407, 501])
  func otherStatus(entry: String, status: Int) async throws {
    #expect(try await failure(of: entry) { _ in .text(status) }.mayLockAccount == false)
  }

  @Test("A login without an answer locks no account", arguments: [http, FakeVCenter.entry, FakeOpenStack.entry])
  func noAnswer(entry: String) async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in throw HTTPTransportError(.timedOut, "silence") }
    #expect(await ProviderLookup().failure(entry, transport)?.mayLockAccount == false)
  }

  @Test("After a login, a refusal of Nova locks no account", arguments: [401, 403])
  func nova(status: Int) async throws {
    let error = try await failure(of: FakeOpenStack.entry) {
      FakeOpenStack.isTokenRequest($0) ? FakeOpenStack.token() : .text(status)
    }
    #expect(error.code == .denied, "\(error)")
    #expect(!error.mayLockAccount)
  }

  /// `step` is a method of the SOAP API, or the end of a URL of the REST API.
  @Test(
    "In a vCenter, only a refused login may lock an account",
    arguments: [
      ("/session", 403, "", true), ("Login", 500, "InvalidLogin", true), ("Login", 500, "NoPermission", false),
      ("/category", 401, "", false), ("/category", 403, "", false),
      ("RetrievePropertiesEx", 500, "NoPermission", false),
      ("RetrievePropertiesEx", 200, "NotAuthenticated", false),
    ])
  func vCenter(step: String, status: Int, fault: String, mayLockAccount: Bool) async throws {
    let body =
      status == 200 ? FakeVCenter.properties(FakeVCenter.machine("vm-1", error: fault)) : FakeVCenter.fault(fault, "no")
    let error = try await failure(of: FakeVCenter.entry) { request in
      let isRefused = FakeVCenter.soapMethod(of: request) == step || request.url.hasSuffix(step)
      return isRefused ? .text(status, body) : FakeVCenter.response(request) ?? .text(404)
    }
    #expect(error.code == .denied, "\(error)")
    #expect(error.mayLockAccount == mayLockAccount)
  }

  // MARK: - Proxies

  @Test("Each provider passes on that a proxy has refused its password", arguments: ConformanceCase.all)
  func proxy(testCase: ConformanceCase) async throws {
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      guard request.bypassesProxy else { throw Self.proxyRefusal }
      return testCase.nonPageResponse(request) ?? .text(404)
    }
    let lookup = ProviderLookup(environment: testCase.environment, files: InMemoryFiles(testCase.files))
    let error = try #require(try await lookup.report(testCase.entry, transport).error)
    #expect(error.mayLockAccount, "\(error)")
  }

  @Test(
    "A refusal of the proxy survives the search for a group, and the failure of another region",
    arguments: ["region=eu-north-1 asg=self", "regions=eu-central-1,eu-north-1 tag.a=b"])
  func wrapped(options: String) async throws {
    let error = try await failure(of: "\(Self.aws) \(options)") { request throws(HTTPTransportError) in
      if request.url.contains("eu-north-1") { throw Self.proxyRefusal }
      return request.isForEC2Metadata ? FakeEC2Metadata().response(to: request) : .text(403)
    }
    #expect(error.mayLockAccount, "\(error)")
  }

  @Test("A refusal of the proxy survives a lack of descriptors")
  func shortage() async throws {
    let error = try await failure(of: Self.http) { _ throws(HTTPTransportError) in
      Shortage.descriptors.note()
      throw Self.proxyRefusal
    }
    #expect(error.mayLockAccount)
  }
}
