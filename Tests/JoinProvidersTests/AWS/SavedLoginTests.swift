import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Logins that the AWS tools have saved")
struct SavedLoginTests {
  private static let entry = "provider=aws profile=ops region=eu-north-1 tag.dkron=server"
  private static let role = "[profile ops]\nsso_account_id = 111122223333\nsso_role_name = Reader\n"
  private static let portal = "sso_start_url = https://portal.example/start\nsso_region = eu-west-1\n"
  private static let key = "aws_access_key_id = A\naws_secret_access_key = canary\n"
  private static let session = "\(role)sso_session = work\n[sso-session work]\n\(portal)"
  // The names are the SHA-1 digests of `work` and of the start URL, and the SHA-256 digest of `me`.
  private static let sessionFile = "/h/.aws/sso/cache/e274eeff768c6396088ec6eb091f4bf4d47ab1e0.json"
  private static let legacyFile = "/h/.aws/sso/cache/5863e3e4b5a9564b6e829cf4aa6724bdbf9788a5.json"
  private static let consoleFile =
    "/h/.aws/login/cache/2744ccd10c7533bd736ad890f9dd5cab2adb27b07d500b9493f29cdc420cb2e0.json"

  private static func token(until end: String = "2026-11-23T11:00:00Z") -> String {
    #"{"accessToken":"canary-login","expiresAt":"\#(end)"}"#
  }

  private static func consoleKey(until end: String) -> String {
    """
    {"accessToken":{"accessKeyId":"ASIACONSOLE","secretAccessKey":"canary","sessionToken":"canary",
    "expiresAt":"\(end)"},"refreshToken":"canary"}
    """
  }

  private func lookup(_ config: String, _ files: [String: String]) -> ProviderLookup {
    ProviderLookup(environment: ["HOME": "/h"], files: InMemoryFiles(files.merging(["/h/.aws/config": config]) { $1 }))
  }

  private func transport(portalStatus: Int = 200) -> ScriptedTransport {
    ScriptedTransport { request in
      guard request.url.contains("/federation/") else { return FakeAWS.page(["10.0.0.1"]) }
      return .text(
        portalStatus,
        portalStatus != 200
          ? "{}"
          : """
          {"roleCredentials":{"accessKeyId":"ASIAPORTAL","secretAccessKey":"canary","sessionToken":"canary",
          "expiration":1795431600000}}
          """)
    }
  }

  @Test(
    "The portal exchanges the token for an access key, which is cached",
    arguments: [(session, sessionFile, token()), (role + portal, legacyFile, token(until: "2026-11-23T11:00:00UTC"))])
  func identityCenter(config: String, path: String, token: String) async throws {
    let (lookup, transport) = (lookup(config, [path: token]), transport())
    for _ in 1...2 { #expect(try await lookup.run(Self.entry, transport).addresses == ["10.0.0.1"]) }
    #expect(transport.requests.map(\.accessKeyID) == [nil, "ASIAPORTAL", "ASIAPORTAL"])
    #expect(
      transport.requests[0].url
        == "https://portal.sso.eu-west-1.amazonaws.com/federation/credentials?account_id=111122223333&role_name=Reader")
    #expect(transport.requests[0].header("x-amz-sso_bearer_token") == "canary-login")
  }

  @Test("The access key of a login to the console is used")
  func console() async throws {
    let files = [Self.consoleFile: Self.consoleKey(until: "2026-11-23T10:15:00Z")]
    let transport = transport()
    _ = try await lookup("[profile ops]\nlogin_session = me", files).run(Self.entry, transport)
    #expect(transport.requests.map(\.accessKeyID) == ["ASIACONSOLE"])
  }

  @Test(
    "Without a valid login, the remedy is the command that creates one",
    arguments: [
      (session, [:], 200, "has no saved login", "aws sso login --profile ops"),
      (role + portal + key, [:], 200, "no saved login", "aws sso"),
      (session, [sessionFile: "canary"], 200, "is damaged", "aws sso login --profile ops"),
      (session, [sessionFile: token(until: "2026-11-23T09:00:00UTC")], 200, "has expired", "aws sso login"),
      (session, [sessionFile: token()], 401, "answered 401", "aws sso login"),
      (
        "[profile ops]\nlogin_session = me", [consoleFile: consoleKey(until: "2026-11-23T09:00:00Z")], 200,
        "has expired", "get-caller-identity --profile ops', or run 'aws login --profile ops"
      ),
    ] as [(String, [String: String], Int, String, String)])
  func missing(config: String, files: [String: String], status: Int, message: String, remedy: String) async throws {
    let error = try #require(await lookup(config, files).failure(Self.entry, transport(portalStatus: status)))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains(message) && error.remedy.contains(remedy), "\(error)")
    #expect(error.remedy.contains("get-caller-identity") == config.contains("login_session"))
    #expect(!"\(error)".contains("canary"))
  }

  @Test(
    "The remedy for a login that cannot be read follows the system's error",
    arguments: [FileError.Reason.denied, .timedOut, .other("Input/output error")])
  func unreadable(reason: FileError.Reason) async throws {
    let lookup = lookup(Self.session, [:])
    lookup.files.fail(Self.sessionFile, reason)
    let error = try #require(await lookup.failure(Self.entry, transport()))
    #expect(error.message.contains("cannot read the saved login of profile ops"))
    #expect(error.remedy == FileError(path: "", reason: reason).remedy(or: "run 'aws sso login --profile ops'"))
  }

  @Test("A token with a line break is named")
  func lineBreak() async {
    let lookup = lookup(Self.session, [Self.sessionFile: #"{"accessToken":"canary\nlogin"}"#])
    let error = await lookup.failure(Self.entry, transport())
    #expect(error?.message.contains("the saved login of profile ops contains a line break") == true)
  }

  @Test("If the portal forbids the role, the user may lack it")
  func forbiddenRole() async {
    let lookup = lookup(Self.session, [Self.sessionFile: Self.token()])
    let error = await lookup.failure(Self.entry, transport(portalStatus: 403))
    #expect(error?.remedy.hasSuffix("that the user has that role") == true)
  }

  @Test("Without a login, the other credentials of the profile are used", arguments: [role + portal, role])
  func otherCredentials(config: String) async throws {
    var lookup = lookup(config + "credential_process = /bin/keys", [:])
    lookup.commands = ScriptedCommandRunner { _ in
      #"{"Version":1,"AccessKeyId":"AKIAPROCESS","SecretAccessKey":"canary"}"#
    }
    let transport = transport()
    _ = try await lookup.run(Self.entry, transport)
    #expect(transport.requests.map(\.accessKeyID) == ["AKIAPROCESS"])
  }

  @Test(
    "A misspelled session is an error, although the profile has other credentials",
    arguments: [
      ("sso_session = wrok\n\(key)", "/h/.aws/config does not contain [sso-session wrok]"),
      ("sso_session = wrok\ncredential_process = /bin/keys\n", "does not contain [sso-session wrok]"),
      ("sso_session = wrok\n\(portal)", "does not contain [sso-session wrok]"),
      ("sso_sesion = work\n\(key)", "sso_start_url is missing in profile ops"),
    ])
  func misspelledSession(settings: String, message: String) async throws {
    let (lookup, transport) = (lookup("\(Self.role)\(settings)[sso-session work]\n\(Self.portal)", [:]), transport())
    let error = try #require(await lookup.failure(Self.entry, transport))
    #expect(error.code == .configuration && error.message.contains(message), "\(error)")
    #expect(transport.requests.isEmpty)
  }
}
