import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Azure credentials")
struct AzureCredentialTests {
  private static let applicationVariables = ["AZURE_TENANT_ID": "t-env", "AZURE_CLIENT_ID": "c-env"]
  private static let workloadVariables = applicationVariables.merging(["AZURE_FEDERATED_TOKEN_FILE": "/token"]) { $1 }

  private func lookup(_ variables: [String: String] = [:]) -> ProviderLookup {
    ProviderLookup(environment: Environment(variables), files: InMemoryFiles(["/token": "canary-jwt\n"]))
  }

  /// A source of credentials, and the token request that must follow from it.
  struct Source: Sendable, CustomTestStringConvertible {
    let testDescription: String
    var options = ""
    var variables: [String: String] = [:]
    /// A string that the token request must contain, when written as `URL BODY`.
    let requestPart: String
    /// The name of the source in the result.
    let origin: String
  }

  private static let sources = [
    Source(
      testDescription: "entry", options: "tenant_id=t-1 client_id=c-1 secret_access_key='canary+/='",
      variables: applicationVariables.merging(["AZURE_CLIENT_SECRET": "canary-env", "ARM_TENANT_ID": "t-arm"]) { $1 },
      requestPart: "client_id=c-1&client_secret=canary%2B%2F%3D&scope=", origin: "the entry"),
    Source(
      testDescription: "ARM_ variables",
      variables: [
        "ARM_TENANT_ID": "t-arm", "ARM_CLIENT_ID": "c-arm", "ARM_CLIENT_SECRET": "canary-arm",
        "AZURE_CLIENT_SECRET": "canary-env",
      ], requestPart: "client_id=c-arm&client_secret=canary-arm", origin: "ARM_CLIENT_SECRET"),
    Source(
      testDescription: "entry and ARM_ variables", options: "tenant_id=t-1 client_id=c-1",
      variables: ["ARM_CLIENT_SECRET": "canary-arm"], requestPart: "client_id=c-1&client_secret=canary-arm",
      origin: "ARM_CLIENT_SECRET"),
    Source(
      testDescription: "AZURE_ variables",
      variables: workloadVariables.merging(["AZURE_CLIENT_SECRET": "canary-env"]) { $1 },
      requestPart: "client_id=c-env&client_secret=canary-env", origin: "AZURE_CLIENT_SECRET"),
    Source(
      testDescription: "workload identity", variables: workloadVariables,
      requestPart: "client_id=c-env&client_assertion_type=urn%3Aietf%3Aparams%3Aoauth%3Aclient-assertion-type%3A"
        + "jwt-bearer&client_assertion=canary-jwt&scope=", origin: "AZURE_FEDERATED_TOKEN_FILE"),
    Source(
      testDescription: "incomplete variables",
      variables: [
        "ARM_TENANT_ID": "t-arm", "ARM_CLIENT_SECRET": "canary-arm", "AZURE_CLIENT_SECRET": "canary-env",
        "AZURE_CLIENT_CERTIFICATE_PATH": "/c", "AZURE_TENANT_ID": "t-env", "AZURE_FEDERATED_TOKEN_FILE": "/token",
      ], requestPart: "http://169.254.169.254/metadata/identity/", origin: "the managed identity of the machine"),
    Source(
      testDescription: "virtual machine",
      requestPart: "?api-version=2018-02-01&resource=https%3A%2F%2Fmanagement.core.windows.net%2F",
      origin: "the managed identity of the machine"),
    Source(
      testDescription: "virtual machine with several identities", variables: ["AZURE_CLIENT_ID": "c-env"],
      requestPart: "?api-version=2018-02-01&resource=https%3A%2F%2Fmanagement.core.windows.net%2F&client_id=c-env",
      origin: "the managed identity c-env of the machine"),
    Source(
      testDescription: "tenant_id beside a managed identity, and a variable of Terraform", options: "tenant_id=t-1",
      variables: ["ARM_CLIENT_ID": "c-arm"], requestPart: "/metadata/identity/",
      origin: "the managed identity of the machine"),
    Source(
      testDescription: "client_id selects the managed identity", options: "tenant_id=t-1 client_id=c-1",
      variables: ["AZURE_CLIENT_ID": "c-env"], requestPart: "&client_id=c-1",
      origin: "the managed identity c-1 of the machine"),
    Source(
      testDescription: "client_id selects the workload identity", options: "client_id=c-1",
      variables: workloadVariables,
      requestPart: "client_id=c-1&client_assertion_type=", origin: "AZURE_FEDERATED_TOKEN_FILE"),
    Source(
      testDescription: "AKS pod identity, with a slash at the end of the URL",
      variables: ["AZURE_POD_IDENTITY_AUTHORITY_HOST": "http://127.0.0.1:2579/"],
      requestPart: "http://127.0.0.1:2579/metadata/identity/oauth2/token?api-version=2018-02-01&resource=",
      origin: "the managed identity of the machine"),
    Source(
      testDescription: "App Service",
      variables: ["IDENTITY_ENDPOINT": "http://127.0.0.1:41234/msi/token", "IDENTITY_HEADER": "canary-header"],
      requestPart: "http://127.0.0.1:41234/msi/token?api-version=2019-08-01&resource=",
      origin: "the managed identity of the app"),
    Source(
      testDescription: "Machine Learning",
      variables: ["MSI_ENDPOINT": "http://127.0.0.1:41234/msi/token", "MSI_SECRET": "canary-header"],
      requestPart: "http://127.0.0.1:41234/msi/token?api-version=2017-09-01&resource=",
      origin: "the managed identity of the machine learning workspace"),
    Source(
      testDescription: "Cloud Shell", variables: ["MSI_ENDPOINT": "http://127.0.0.1:41234/msi/token"],
      requestPart: "http://127.0.0.1:41234/msi/token resource=https%3A%2F%2Fmanagement.core.windows.net%2F",
      origin: "the managed identity of Cloud Shell"),
  ]

  @Test("The first source with credentials is used, and the result names it", arguments: sources)
  func order(source: Source) async throws {
    let transport = FakeAzure(managedIdentity: .text(200, FakeAzure.tokenResponse)).transport
    let lookup = lookup(source.variables)
    let pages = try await lookup.run("\(FakeAzure.entry) \(source.options)", transport)
    #expect(pages.first?.origin == "subscription sub-1, credentials from \(source.origin)")
    // A machine first asks for its cloud, and whether it is in Azure. Two lists follow the token.
    #expect(transport.requests.count == (source.origin.hasSuffix("of the machine") ? 5 : 3))
    let tokenRequest = try #require(transport.requests.dropLast(2).last)
    #expect("\(tokenRequest.url) \(tokenRequest.bodyText)".contains(source.requestPart))
    #expect(tokenRequest.bypassesProxy == tokenRequest.url.hasPrefix("http://"))
    #expect(transport.requests.last?.header("Authorization") == "Bearer \(FakeAzure.accessToken)")
    #expect(!lookup.log.text.contains("canary"))
  }

  @Test(
    "Invalid or unsupported credentials cause an error, and no other identity is used",
    arguments: [
      (
        ["AZURE_CLIENT_SECRET": "canary", "AZURE_TENANT_ID": "t/../u", "AZURE_CLIENT_ID": "c"],
        "AZURE_TENANT_ID is not an ID"
      ),
      (
        ["AZURE_TENANT_ID": "t", "AZURE_CLIENT_ID": "c", "AZURE_FEDERATED_TOKEN_FILE": "/missing"],
        "AZURE_FEDERATED_TOKEN_FILE: /missing does not exist"
      ),
      (
        ["IDENTITY_ENDPOINT": "https://h", "IDENTITY_HEADER": "canary", "IDENTITY_SERVER_THUMBPRINT": "a"],
        "the managed identity of Service Fabric is not supported"
      ),
      (["IDENTITY_ENDPOINT": "arc"], "IDENTITY_ENDPOINT must be an http or https URL"),
      (["MSI_ENDPOINT": "http://127.0.0.1", "AZURE_CLIENT_ID": "c"], "Cloud Shell has only one managed identity"),
      (
        ["IDENTITY_ENDPOINT": "http://127.0.0.1", "AZURE_CLIENT_ID": "c"],
        "the Azure Arc machine has only one managed identity"
      ),
    ])
  func invalid(variables: [String: String], message: String) async throws {
    let transport = FakeAzure().transport
    let error = try #require(await lookup(variables).failure(FakeAzure.entry, transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains(message), "\(error.message)")
    #expect(!"\(error)".contains("canary"))
    #expect(transport.requests.isEmpty)
  }

  @Test("Without credentials, the error names all sources")
  func noCredentials() async throws {
    let transport = FakeAzure().transport
    let error = try #require(await lookup().failure(FakeAzure.entry, transport))
    #expect(error.code == .noCredentials)
    for reason in [
      "the entry: it has no secret_access_key", "AZURE_CLIENT_SECRET is not set",
      "AZURE_CLIENT_CERTIFICATE_PATH is not set",
      "AZURE_FEDERATED_TOKEN_FILE is not set", "the managed identity: no response from 169.254.169.254",
    ] {
      #expect(error.message.contains(reason), "\(error)")
    }
    #expect(error.remedy.contains("secret_access_key="))
    // This machine may not be in Azure, so the first request has short timeouts and is not repeated.
    #expect(transport.requests.map { [$0.connectTimeout, $0.timeout] } == [[.seconds(1), .seconds(5)]])
  }

  @Test("A token request is repeated if its connection is closed, but not if its time is over", arguments: [3, 1])
  func repetition(count: Int) async throws {
    let error = count == 1 ? HTTPTransportError(.timedOut, "", cause: .stalled) : HTTPTransportError(.closed, "")
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in throw error }
    _ = await lookup(["MSI_ENDPOINT": "http://127.0.0.1/token"]).failure(FakeAzure.entry, transport)
    #expect(transport.requests.count == count)
  }

  @Test(
    "A slow identity service gets most of the lookup's time, and is not taken for a missing identity",
    arguments: sources.filter { $0.origin.hasPrefix("the managed identity of") }, [7, 50, 59])
  func slowService(source: Source, seconds: Int) async throws {
    let cloud = FakeAzure(managedIdentity: .text(200, FakeAzure.tokenResponse), tokenDelay: .seconds(seconds))
    let report = try await lookup(source.variables).report(FakeAzure.entry, cloud.transport)
    #expect(report.error?.code == (seconds == 59 ? .timedOut : nil))
    #expect(report.error?.message.contains("cannot get a token for \(source.origin)") != false)
  }

  @Test(
    "The status of the metadata service's response determines the error",
    arguments: [
      (
        400, DiscoveryError.Code.noCredentials,
        "cannot get a token for the managed identity c-1 of the machine (Identity not found)"
      ),
      (404, .serverFault, "the managed identity c-1 of the machine is not ready yet"),
      (429, .throttled, "too many requests"),
    ])
  func metadataErrors(status: Int, code: DiscoveryError.Code, message: String) async throws {
    let body = #"{"error":"invalid_request","error_description":"Identity not found"}"#
    let cloud = FakeAzure(managedIdentity: .text(status, body))
    let error = try #require(await lookup(["AZURE_CLIENT_ID": "c-1"]).failure(FakeAzure.entry, cloud.transport))
    #expect(error.code == code)
    #expect(error.description.contains(message), "\(error)")
  }

  // MARK: - Access tokens

  @Test("All lookups of a session use the same access token until five minutes before it expires")
  func lifetime() async throws {
    let lookup = lookup(Self.workloadVariables)
    let transport = FakeAzure().transport
    var tokenRequests: [String] { transport.requests.filter { $0.method == "POST" }.map(\.bodyText) }
    // The token is valid for 3599 seconds.
    for seconds in [0, 0, 3298] {
      lookup.wallClock.advance(by: .seconds(seconds))
      _ = try await lookup.run(FakeAzure.entry, transport)
      #expect(tokenRequests.count == 1)
    }
    lookup.wallClock.advance(by: .seconds(2))
    lookup.files.set("/token", to: "canary-second")
    _ = try await lookup.run(FakeAzure.entry, transport)
    #expect(tokenRequests.map { $0.contains("canary-second") } == [false, true])

    _ = try await lookup.run(FakeAzure.entryWithSecret, transport)
    #expect(tokenRequests.count == 3, "another application needs its own token")
  }

  @Test(
    "The lifetime of a token comes from expires_in or expires_on; the default is five minutes",
    // The first lookup is at 1795428000, which is 2026-11-23 10:00 UTC.
    arguments: [
      (#","expires_in":600"#, 600), (#","expires_in":"600""#, 600), (#","expires_on":"1795428900""#, 900),
      (#","expires_on":1795428900"#, 900), ("", 300), (#","expires_on":"11/23/2026 10:15:00 AM +00:00""#, 900),
      (#","expires_on":"11/23/2026 12:15:00 PM +00:00""#, 8100), (#","expires_on":"11/23/2026 10:15:00 +00:00""#, 900),
      (#","expires_on":"2026-11-23T10:15:00.0000000+00:00""#, 900), (#","expires_on":"2026-11-23 10:15:00Z""#, 900),
      (#","expires_on":"11/24/2026 12:00:00 AM +00:00""#, 50400), (#","expires_on":"soon""#, 300),
    ])
  func expiry(fields: String, lifetime: Int) async throws {
    let lookup = lookup()
    let transport = FakeAzure(managedIdentity: .text(200, #"{"access_token":"t"\#(fields)}"#)).transport
    var tokenRequestCount: Int { transport.requests.count { $0.url.contains("resource=") } }
    // A token is renewed five minutes before it expires.
    for seconds in [0, lifetime - 300] {
      lookup.wallClock.advance(by: .seconds(seconds))
      _ = try await lookup.run(FakeAzure.entry, transport)
      #expect(tokenRequestCount == 1)
    }
    lookup.wallClock.advance(by: .seconds(1))
    _ = try await lookup.run(FakeAzure.entry, transport)
    #expect(tokenRequestCount > 1)
  }

  @Test("A refused access token is renewed once")
  func refusedToken() async throws {
    let remainingRefusals = AwaitableValue(1)
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      guard request.method == "GET", remainingRefusals.current > 0 else { return try FakeAzure().response(to: request) }
      remainingRefusals.change { $0 -= 1 }
      return FakeAzure.error(401, "ExpiredAuthenticationToken")
    }
    #expect(try await ProviderLookup().run(FakeAzure.entryWithSecret, transport).addresses == ["10.0.0.1"])
    #expect(transport.requests.map(\.method) == ["POST", "GET", "POST", "GET", "GET"])

    remainingRefusals.change { $0 = 2 }
    #expect(await ProviderLookup().failure(FakeAzure.entryWithSecret, transport)?.code == .denied)
    #expect(transport.requests.count == 9)
  }

  // MARK: - Azure Arc

  private static let arcKeyPath = "/var/opt/azcmagent/tokens/a-1.key"

  /// An Azure Arc agent that requires a key, and names the file that contains it.
  private func arcTransport(keyPath: String = arcKeyPath) -> ScriptedTransport {
    ScriptedTransport { request throws(HTTPTransportError) in
      guard request.url.hasPrefix("http://127.0.0.1:") else { return try FakeAzure().response(to: request) }
      guard request.header("Metadata") == "true", request.bypassesProxy else { return .text(400) }
      if request.header("Authorization") == "Basic canary-arc-key" { return .text(200, FakeAzure.tokenResponse) }
      return .text(401, headers: [("WWW-Authenticate", "Basic realm=\(keyPath)")])
    }
  }

  @Test("The Azure Arc agent is found by an environment variable or by its program", arguments: [true, false])
  func arc(hasVariable: Bool) async throws {
    let endpoint = "http://127.0.0.1:40342/metadata/identity/oauth2/token"
    let lookup = ProviderLookup(
      environment: hasVariable ? ["IDENTITY_ENDPOINT": endpoint] : [:],
      files: InMemoryFiles([Self.arcKeyPath: "canary-arc-key\n"]))
    // The provider reads at most one byte of the agent's program. The error `tooLarge` shows that the program exists.
    if !hasVariable { lookup.files.fail("/opt/azcmagent/bin/himds", .tooLarge(limit: 1)) }
    let transport = arcTransport()
    let pages = try await lookup.run(FakeAzure.entry, transport)
    #expect(pages.addresses == ["10.0.0.1"])
    #expect(pages.first?.origin?.hasSuffix("the managed identity of the Azure Arc machine") == true)
    let url = "\(endpoint)?api-version=2020-06-01&resource=https%3A%2F%2Fmanagement.core.windows.net%2F"
    #expect(transport.requests.prefix(2).map(\.url) == [url, url])
    #expect(!lookup.log.text.contains("canary"))
  }

  @Test(
    "A response cannot make the provider read any file except the keys of the Azure Arc agent",
    arguments: [
      "/etc/shadow", "/var/opt/azcmagent/tokens/../x.key", "/var/opt/azcmagent/tokens/a.txt", "",
      "/var/opt/azcmagent/tokens/sub/a.key",
    ])
  func otherFile(path: String) async throws {
    let lookup = lookup(["IDENTITY_ENDPOINT": "http://127.0.0.1:40342/token"])
    #expect(await lookup.failure(FakeAzure.entry, arcTransport(keyPath: path))?.code == .denied)
    #expect(!lookup.files.reads.contains(path))
  }

  @Test(
    "An Azure Arc key that is unreadable or too large causes an error",
    arguments: [FileError.Reason.denied, .tooLarge(limit: 4096)])
  func unreadableKey(reason: FileError.Reason) async throws {
    let lookup = lookup(["IDENTITY_ENDPOINT": "http://127.0.0.1:40342/token"])
    lookup.files.fail(Self.arcKeyPath, reason)
    let error = try #require(await lookup.failure(FakeAzure.entry, arcTransport()))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains("cannot read the key of the Azure Arc agent"), "\(error)")
    #expect(error.remedy.contains("the group himds") == (reason == .denied))
  }
}
