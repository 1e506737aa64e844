import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("AWS web identities")
struct WebIdentityTests {
  private static let entry = "provider=aws tag_key=dkron tag_value=server region=eu-west-1"
  private static let role = "arn:aws:iam::111122223333:role/dkron"
  private static let token = "canary.web/token+=="
  private static let variables = ["AWS_WEB_IDENTITY_TOKEN_FILE": "/var/token", "AWS_ROLE_ARN": role]

  private func lookup(_ variables: [String: String] = Self.variables, token: String? = Self.token) -> ProviderLookup {
    let lookup = ProviderLookup(environment: Environment(variables))
    lookup.files.set("/var/token", to: token)
    return lookup
  }

  @Test("An unsigned request exchanges the token for credentials")
  func request() async throws {
    let response = try Fixture.text("aws/assume-role-with-web-identity.xml")
    let transport = FakeAWS.transport(sts: { _ in .text(200, response) })
    let lookup = lookup(Self.variables.merging(["AWS_ROLE_SESSION_NAME": "night"]) { $1 }, token: "\(Self.token)\n")
    let pages = try await lookup.run(Self.entry, transport)
    #expect(pages.first?.origin == "region eu-west-1, credentials from the web identity, role \(Self.role)")

    let request = try #require(transport.requests.first)
    #expect(transport.requests.map(\.accessKeyID) == [nil, "ASIAWEB"])
    #expect(transport.requests.last?.header("X-Amz-Security-Token") == "canary-session-token")
    #expect(request.url == "https://sts.eu-west-1.amazonaws.com/")
    #expect(request.headers.map(\.name) == ["Content-Type"])
    #expect(
      request.bodyText == "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&"
        + "RoleArn=arn%3Aaws%3Aiam%3A%3A111122223333%3Arole%2Fdkron&RoleSessionName=night&"
        + "WebIdentityToken=canary.web%2Ftoken%2B%3D%3D")
    #expect(!lookup.log.text.contains("canary"))
  }

  @Test("A profile can set the role and the file with the token")
  func profile() async throws {
    let lookup = lookup(["AWS_CONFIG_FILE": "/c", "AWS_PROFILE": "pod"])
    lookup.files.set(
      "/c", to: "[profile pod]\nrole_arn = \(Self.role)\nweb_identity_token_file = /var/token\nrole_session_name = s\n")
    let transport = FakeAWS.transport()
    let pages = try await lookup.run(Self.entry, transport)
    #expect(pages.first?.origin == "region eu-west-1, credentials from profile pod, role \(Self.role)")
    #expect(transport.requests.first?.formValue("RoleSessionName") == "s")
  }

  @Test("The token is read again when the credentials are renewed")
  func renewal() async throws {
    let lookup = lookup()
    let transport = FakeAWS.transport()
    for _ in 0..<2 { _ = try await lookup.run(Self.entry, transport) }
    #expect(transport.requests.filter(\.isForSTS).count == 1)
    lookup.files.set("/var/token", to: "canary-second")
    // The credentials are valid for an hour, and are renewed five minutes before they expire.
    lookup.wallClock.advance(by: .seconds(56 * 60))
    _ = try await lookup.run(Self.entry, transport)
    #expect(transport.requests.last(where: \.isForSTS)?.formValue("WebIdentityToken") == "canary-second")
  }

  @Test(
    "An error has a remedy, but does not show the token",
    arguments: [
      (
        "ExpiredTokenException", DiscoveryError.Code.denied,
        "check that the token in /var/token is still being renewed", 1
      ),
      ("IDPRejectedClaim", .denied, "trust policy of \(role)", 1),
      ("AccessDenied", .denied, "trust policy of \(role)", 1),
      ("IDPCommunicationError", .serverFault, "if this persists", 3),
      ("ValidationError", .configuration, "AWS_ROLE_ARN", 1),
    ])
  func errors(awsCode: String, code: DiscoveryError.Code, remedy: String, requestCount: Int) async throws {
    let transport = FakeAWS.transport(
      sts: { request in FakeAWS.stsError(400, awsCode, "\(Self.token) is invalid: \(request.bodyText)") })
    let lookup = lookup()
    let error = try #require(await lookup.failure(Self.entry, transport))
    #expect(error.code == code)
    #expect(error.remedy.contains(remedy), "\(error.remedy)")
    #expect(transport.requests.count == requestCount)
    #expect(!"\(error) \(lookup.log.text)".contains("canary"))
  }

  @Test("If the token is missing or empty, the error names its file", arguments: [nil, "", " \n"])
  func missingToken(token: String?) async throws {
    let error = try #require(await lookup(token: token).failure(Self.entry))
    #expect(error.code == .configuration)
    #expect(error.message.contains("/var/token"))
  }

  @Test("A response without credentials is an error that does not show the response")
  func invalidResponse() async throws {
    let transport = FakeAWS.transport(
      sts: { _ in
        .text(200, "<AssumeRoleWithWebIdentityResponse><Result>canary</Result></AssumeRoleWithWebIdentityResponse>")
      })
    let error = try #require(await lookup().failure(Self.entry, transport))
    #expect(error.code == .badResponse)
    #expect(error.message.contains("contains no credentials"))
    #expect(!"\(error)".contains("canary"))
  }
}
