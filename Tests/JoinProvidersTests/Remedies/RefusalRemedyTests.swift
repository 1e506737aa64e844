import CloudHTTP
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

/// Tests that the remedy for a failed request follows what was sent and what came back.
@Suite struct RefusalRemedyTests {
  @Test(
    "The remedy of the provider http names only what was sent",
    arguments: [
      ("", 401, "add token=, or user= and password="),
      ("", 403, "let the web server show the list to this machine, or add token=, or user= and password="),
      ("?canary", 401, "add token=, or user= and password=; if the query of url= has a key, check that"),
      (" token=canary", 401, "correct or renew the token from the entry"),
      (" token=canary", 403, "check that the token from the entry may read the list, and is valid"),
      (" user=me password=canary", 401, "check user, and the password from the entry"),
      (" user=me password=canary", 403, "let the user read the list, or check user, and the password from the entry"),
      ("", 302, "write the URL that it redirects to in url=; if that is a login page, give credentials"),
      ("", 404, "correct url=, or publish the list there"),
      ("", 200, "use text or JSON; for a login page, add credentials"),
    ])
  func webServer(rest: String, status: Int, remedy: String) async {
    let transport = ScriptedTransport(.text(status, "<html>"))
    let error = await ProviderLookup().failure("provider=http url=https://a.example/\(rest)", transport)
    #expect(error?.remedy == remedy)
  }

  @Test("The provider http keeps the remedy for a port that uses TLS")
  func plainRequest() async {
    let transport = ScriptedTransport(.text(400, "Client sent an HTTP request to an HTTPS server."))
    let error = await ProviderLookup().failure("provider=http url=http://a.example/", transport)
    #expect(error?.remedy == "write https:// instead of http://")
  }

  @Test(
    "A refusal by Keystone is blamed on the password alone only if no project was asked for",
    arguments: [
      (
        "project_name=jobs", "The request you have made requires authentication.",
        "check username, password and the domain of the user, and that the account is not locked or disabled; "
          + "otherwise, check that the project exists in its domain and that the user has a role in it"
      ),
      (
        "", "The request you have made requires authentication.",
        "check username, password and the domain of the user, and that the account is not locked or disabled"
      ),
      (
        "project_id=P", "User U has no access to project P (Disable insecure_debug mode to suppress these details.)",
        "give the user a role in the project, for example reader"
      ),
      (
        "project_id=P", "The password is expired and needs to be changed for user: U.",
        "change the password of the user"
      ),
      ("project_id=P", "The account is locked for user: U.", "ask the operator of the cloud to restore the account"),
    ] as [(String, String, String)])
  func keystone(project: String, message: String, remedy: String) async {
    let transport = FakeOpenStack.transport(token: .text(401, #"{"error":{"code":401,"message":"\#(message)"}}"#))
    let login = "auth_url=\(FakeOpenStack.keystoneURL) username=u password=canary \(project)"
    let error = await ProviderLookup().failure("\(FakeOpenStack.entryWithoutLogin) \(login)", transport)
    #expect(error?.remedy == remedy)
  }

  @Test("If Keystone asks for a second factor, the password is not blamed")
  func secondFactor() async {
    let receipt = HTTPResponse.text(401, headers: [("Openstack-Auth-Receipt", "canary")], #"{"receipt":{}}"#)
    let error = await ProviderLookup().failure(FakeOpenStack.entry, FakeOpenStack.transport(token: receipt))
    #expect(error?.code == .denied)
    #expect(error?.remedy == "use an account without multi-factor authentication")
  }

  @Test("If the catalog lacks Nova, an entry with a project is not told to name one")
  func emptyCatalog() async {
    let token = HTTPResponse.text(201, headers: [("X-Subject-Token", "canary")], #"{"token":{"catalog":[]}}"#)
    let error = await ProviderLookup().failure(FakeOpenStack.entry, FakeOpenStack.transport(token: token))
    #expect(error?.remedy == "add compute_endpoint=")
  }

  @Test("An entry that selects a managed identity is not told to select one")
  func managedIdentity() async {
    let id = "11111111-2222-3333-4444-555555555555"
    let entry = "provider=azure tag_name=a tag_value=b subscription_id=\(id) client_id=\(id)"
    let error = await ProviderLookup().failure(entry, ScriptedTransport { _ in .text(400, "Identity not found") })
    #expect(error?.remedy.contains("assign that identity to the machine, or correct its client ID") == true)
  }

  @Test("If Nova at the endpoint of the entry refuses the token, the remedy names that option")
  func nova() async {
    let transport = FakeOpenStack.transport(servers: .text(401, "{}"))
    let error = await ProviderLookup().failure("\(FakeOpenStack.entry) compute_endpoint=https://n.example", transport)
    #expect(error?.remedy.hasPrefix("check that compute_endpoint and auth_url belong to the same cloud") == true)
  }

  @Test(
    "Only a missing name points to the region, or to the end of the service",
    arguments: [
      ("\(FakeAliyun.entry) access_key_id=LTAI1 access_key_secret=canary", "check that the region cn-hangzhou exists"),
      ("provider=packet project=p auth_token=canary", "Equinix Metal was shut down"),
    ], [NameResolutionError.Reason.notFound, .timedOut, .failed("the name server refuses the query")])
  func name(example: (entry: String, remedy: String), reason: NameResolutionError.Reason) async throws {
    let cause = NameResolutionError(name: "api.example", reason: reason)
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in
      throw HTTPTransportError(.unresolvable, cause.description, cause: .name(cause))
    }
    let error = try #require(await ProviderLookup().failure(example.entry, transport))
    #expect(error.remedy.hasPrefix(example.remedy) == (reason == .notFound))
  }

  @Test("An untrusted certificate is not blamed on the end of Equinix Metal")
  func packetCertificate() async {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in
      throw HTTPTransportError(.tls, "the certificate is not trusted", cause: .untrustedIssuer)
    }
    let error = await ProviderLookup().failure("provider=packet project=p auth_token=canary", transport)
    #expect(error?.remedy.contains("cacert=") == true)
  }

  @Test("The status 403 does not call a token of Hetzner Cloud invalid", arguments: [401, 403])
  func hetzner(status: Int) {
    #expect(HetznerCloud.classify(.test(status, "{}")).remedy.contains("complete and valid") == (status == 401))
  }

  @Test("The clock is blamed for a refused signature only if the response has no date", arguments: [true, false])
  func clock(hasDate: Bool) {
    let headers = hasDate ? [(name: "Date", value: "Mon, 23 Nov 2026 10:00:00 GMT")] : []
    let oracle = OCIClient.classify(.test(401, #"{"code":"NotAuthenticated"}"#, headers: headers), origin: "the entry")
    #expect(oracle?.remedy.contains("clock") == !hasDate)
    let triton = Triton.classify(.test(401, #"{"code":"InvalidCredentials"}"#, headers: headers), signer: "account a")
    #expect(triton?.remedy.contains("clock") == !hasDate)
  }

  @Test("Only a sub-user of Triton needs a role", arguments: [true, false])
  func tritonRole(isSubUser: Bool) {
    let classification = Triton.classify(.test(403, #"{"code":"NotAuthorized"}"#), signer: "a", isSubUser: isSubUser)
    #expect(classification?.remedy.contains("allows listmachines") == isSubUser)
  }

  @Test(
    "A refused identity of an instance in Oracle Cloud is not blamed on an API key",
    arguments: [("https://auth.", ""), ("https://iaas.", "check that the tenancy subscribes to the region")])
  func instanceIdentity(host: String, remedy: String) async {
    let headers = [(name: "Date", value: "Mon, 23 Nov 2026 10:00:00 GMT")]
    let transport = ScriptedTransport { request in
      if request.url.hasPrefix(host) { return .text(401, headers: headers, #"{"code":"NotAuthenticated"}"#) }
      return (try? OCITests.identity(request)) ?? .text(200, "[]")
    }
    #expect(await ProviderLookup().failure("provider=oci tag.a=b", transport)?.remedy == remedy)
  }

  @Test(
    "On an instance of Oracle Cloud, a service that cannot be reached does not count as missing credentials",
    arguments: ["/v1/x509", "/identity/key.pem"])
  func unreachableIdentity(path: String) async {
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      if request.url.hasSuffix(path) { throw HTTPTransportError(.refused, "the connection was refused") }
      return (try? OCITests.identity(request)) ?? .text(200, "[]")
    }
    #expect(await ProviderLookup().failure("provider=oci tag.a=b", transport)?.code == .unreachable)
  }
}
