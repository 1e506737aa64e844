import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Google credentials")
struct GoogleCredentialsTests {
  private static let gcloudFile = "/h/.config/gcloud/application_default_credentials.json"
  private static let entry = "provider=gce project_name=p tag_value=dkron-server credentials_file=/c.json"

  private func lookup(_ variables: [String: String] = [:], files: [String: String] = [:]) -> ProviderLookup {
    ProviderLookup(
      environment: Environment(["HOME": "/h"].merging(variables) { $1 }), files: InMemoryFiles(files))
  }

  /// Looks up instances with the content of a credentials file, and returns all requests.
  private func requests(_ file: String) async throws -> [CloudRequest] {
    let transport = FakeGoogle.transport()
    _ = try await lookup(files: ["/c.json": file]).run(Self.entry, transport)
    return transport.requests
  }

  // MARK: - Sources

  /// The available sources of credentials and of the project, and the expected choice.
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    var options = ""
    var variables: [String: String] = [:]
    var files: [String: String] = [:]
    let origin: String
    let project: String
  }

  static func examples() throws -> [Example] {
    let keyFile = try FakeGoogle.serviceAccountFile()
    let variable = ["GOOGLE_APPLICATION_CREDENTIALS": "/env.json"]
    let files = ["/entry.json": keyFile, "/env.json": keyFile, gcloudFile: FakeGoogle.userFile]
    return [
      Example(
        testDescription: "file of the entry", options: "credentials_file=/entry.json", variables: variable,
        files: files, origin: "credentials_file", project: "key-project"),
      Example(
        testDescription: "file of the environment", variables: variable, files: files,
        origin: "GOOGLE_APPLICATION_CREDENTIALS", project: "key-project"),
      Example(
        testDescription: "gcloud's file", variables: ["GOOGLE_CLOUD_PROJECT": "named"], files: files,
        origin: "gcloud's file", project: "named"),
      Example(testDescription: "instance", origin: "the instance's service account", project: "instance-project"),
      Example(
        testDescription: "project of the entry", options: "project_name=mine", variables: variable, files: files,
        origin: "GOOGLE_APPLICATION_CREDENTIALS", project: "mine"),
      Example(
        testDescription: "project of the environment", options: "credentials_file=/entry.json",
        variables: ["GOOGLE_CLOUD_PROJECT": "named"], files: files, origin: "credentials_file", project: "named"),
      Example(
        testDescription: "project of the instance, not of the file, if GCE_METADATA_HOST is set",
        variables: ["GCE_METADATA_HOST": "127.0.0.1:99"], files: [gcloudFile: keyFile], origin: "gcloud's file",
        project: "instance-project"),
      Example(
        testDescription: "project of the instance, not of the file, if the firmware is Google's", variables: variable,
        files: ["/env.json": keyFile, "/sys/class/dmi/id/product_name": "Google Compute Engine\n"],
        origin: "GOOGLE_APPLICATION_CREDENTIALS", project: "instance-project"),
    ]
  }

  @Test("Credentials and project each come from the first source that has them", arguments: try examples())
  func sources(example: Example) async throws {
    let lookup = lookup(example.variables, files: example.files)
    let transport = FakeGoogle.transport()
    let pages = try await lookup.run("provider=gce tag_value=dkron-server \(example.options)", transport)
    let variable = example.project == "named" ? " from GOOGLE_CLOUD_PROJECT" : ""
    #expect(pages.first?.origin == "project \(example.project)\(variable), credentials from \(example.origin)")
    #expect(transport.requests.last?.url.contains("/projects/\(example.project)/") == true)
    #expect(!lookup.log.text.contains("canary"))
  }

  @Test(
    "If no source has credentials, the error names all sources",
    arguments: [
      (FakeGoogleMetadata(token: nil), "it has no service account"),
      (FakeGoogleMetadata(isGoogle: false), "another service answered http://169.254.169.254/"),
    ])
  func noCredentials(metadata: FakeGoogleMetadata, instanceReason: String) async throws {
    let error = try #require(
      await lookup().failure(
        "provider=gce project_name=p tag_value=dkron-server", FakeGoogle.transport(metadata: metadata)))
    #expect(error.code == .noCredentials)
    for reason in [
      "it has no credentials_file", "GOOGLE_APPLICATION_CREDENTIALS is not set", "\(Self.gcloudFile) does not exist",
      instanceReason,
    ] {
      #expect(error.message.contains(reason), "\(error)")
    }
    #expect(error.remedy.contains("credentials_file=…"))
  }

  @Test("If the project is unknown, the error says where it can be set")
  func noProject() async throws {
    let lookup = lookup(files: [Self.gcloudFile: FakeGoogle.userFile])
    let error = try #require(await lookup.failure("provider=gce tag_value=dkron-server", FakeGoogle.transport()))
    #expect(error.code == .configuration)
    #expect(error.message.contains("GOOGLE_CLOUD_PROJECT is not set"))
    #expect(error.remedy == "add project_name=… to the entry")
  }

  // MARK: - Tokens

  @Test("A service account signs its token request")
  func serviceAccount() async throws {
    let requests = try await requests(try FakeGoogle.serviceAccountFile())
    let request = try #require(requests.first)
    #expect(request.method == "POST")
    #expect(request.url == "https://oauth2.googleapis.com/token")
    #expect(request.header("Content-Type") == "application/x-www-form-urlencoded")
    // The assertion is a JSON Web Token: three parts, separated by periods. eyJhbGciOiJS is `{"alg":"R` in base64.
    #expect(
      request.bodyText.hasPrefix(
        "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=eyJhbGciOiJS"))
    #expect(request.bodyText.split(separator: ".").count == 3)
    #expect(requests.last?.header("Authorization") == "Bearer canary-access-token")
    #expect(requests.last?.header("x-goog-user-project") == nil)
  }

  @Test("The ID of a service account's key is optional")
  func keyWithoutID() async throws {
    let file = try FakeGoogle.serviceAccountFile().replacing("private_key_id", with: "other_id")
    // {"alg":"RS256","typ":"JWT"} in base64
    let header = "eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9"
    #expect(try await requests(file).first?.bodyText.contains("&assertion=\(header).") == true)
  }

  @Test("A user's refresh token is exchanged, and requests name the user's quota project")
  func user() async throws {
    let requests = try await requests(FakeGoogle.userFile)
    #expect(
      requests.first?.bodyText
        == "grant_type=refresh_token&refresh_token=canary-refresh-token&client_id=id.apps&"
        + "client_secret=canary-client-secret")
    #expect(requests.last?.header("x-goog-user-project") == "payer")
  }

  @Test("A service account can be impersonated")
  func impersonation() async throws {
    let requests = try await requests(FakeGoogle.impersonationFile(source: FakeGoogle.userFile))
    #expect(requests.count == 3)
    #expect(requests[1].url == FakeGoogle.impersonationURL)
    #expect(requests[1].header("Authorization") == "Bearer canary-access-token")
    #expect(
      requests[1].bodyText
        == #"{"delegates":["projects/-/serviceAccounts/mid@p.iam.gserviceaccount.com"],"lifetime":"3600s","scope":"#
        + #"["https://www.googleapis.com/auth/compute.readonly"]}"#)
    #expect(requests[2].header("Authorization") == "Bearer canary-impersonated")
  }

  @Test("An empty access token causes an error")
  func emptyToken() async throws {
    let transport = FakeGoogle.transport(intercept: { request in
      request.url == FakeGoogle.impersonationURL
        ? .text(200, #"{"accessToken":"","expireTime":"2026-11-23T11:00:00Z"}"#) : nil
    })
    let lookup = lookup(files: ["/c.json": FakeGoogle.impersonationFile(source: FakeGoogle.userFile)])
    let error = try #require(await lookup.failure(Self.entry, transport))
    #expect(error.code == .badResponse)
    #expect(transport.requests.count == 2)
  }

  @Test("All lookups of a session use the same access token until a minute before it expires")
  func renewal() async throws {
    let transport = FakeGoogle.transport()
    let lookup = lookup(files: ["/c.json": try FakeGoogle.serviceAccountFile()])
    // The token is valid for 3599 seconds.
    for (seconds, tokenRequestCount) in [(0.0, 1), (3500.0, 1), (50.0, 2), (0.0, 2)] {
      lookup.wallClock.advance(by: .seconds(seconds))
      _ = try await lookup.run(Self.entry, transport)
      #expect(transport.requests.count { !$0.isForInstances } == tokenRequestCount, "\(seconds)")
    }
  }

  @Test("universe_domain in the credentials file replaces the domain of the API")
  func universeDomain() async throws {
    let file = try FakeGoogle.serviceAccountFile(extraFields: #","universe_domain":"apis.example""#)
    let request = try await requests(file).last
    #expect(request?.url.hasPrefix("https://compute.apis.example/compute/v1/") == true)
  }

  // MARK: - Invalid files

  static func invalidFiles() throws -> [(file: String, problem: String)] {
    let keyFile = try FakeGoogle.serviceAccountFile()
    return [
      ("canary", "is not a JSON object"), ("{}", "has no 'type'"), (#"{"type":"canary"}"#, "type 'canary'"),
      (#"{"installed":{"client_id":"x"}}"#, "describes an OAuth client"),
      (keyFile.replacing("BEGIN PRIVATE", with: "BEGIN PUBLIC"), "private_key that cannot be used"),
      (keyFile.replacing("client_email", with: "mail"), "no 'client_email'"),
      (keyFile.replacing("https://oauth2", with: "http://oauth2"), "token_uri without TLS"),
      (keyFile.replacing("https://oauth2.googleapis.com/token", with: "canary"), "token_uri that is not a URL"),
      (FakeGoogle.userFile.replacing("refresh_token", with: "x"), "no 'refresh_token'"),
      (FakeGoogle.externalAccountFile(#"{"executable":{"command":" "}}"#), "has no 'command'"),
      (
        FakeGoogle.externalAccountFile(#"{"executable":{"command":"/bin/x","timeout_millis":1}}"#),
        "between 5000 and 120000"
      ),
      (FakeGoogle.externalAccountFile("{}"), "without file, url, executable or environment_id"),
      (FakeGoogle.externalAccountFile(#"{"environment_id":"aws9"}"#), "environment_id 'aws9'"),
      (FakeGoogle.externalAccountFile(#"{"file":"/t","format":{"type":"xml"}}"#), "format 'xml'"),
      (
        FakeGoogle.externalAccountFile(#"{"file":"/t"}"#, extraFields: #","workforce_pool_user_project":"1""#),
        "workforce_pool_user_project without a workforce pool"
      ),
      (
        FakeGoogle.impersonationFile(source: FakeGoogle.impersonationFile(source: FakeGoogle.userFile)),
        "source_credentials"
      ),
    ]
  }

  @Test("An invalid file causes an error before any request", arguments: try invalidFiles())
  func invalidFile(file: String, problem: String) async throws {
    let transport = FakeGoogle.transport()
    let lookup = lookup(["GOOGLE_APPLICATION_CREDENTIALS": "/c.json"], files: ["/c.json": file])
    let error = try #require(await lookup.failure("provider=gce tag_value=dkron-server", transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains(problem), "\(error.message)")
    #expect(error.message.contains("credentials from the environment: /c.json "), "\(error.message)")
    // Errors may quote the type of the credentials, but no secrets.
    #expect(!error.message.contains("canary") || problem.contains("canary"))
    #expect(transport.requests.isEmpty)
  }

  @Test(
    "A configured file that is missing causes an error before any request",
    arguments: [("credentials_file=/none", [:]), ("", ["GOOGLE_APPLICATION_CREDENTIALS": "/none"])])
  func missingFile(options: String, variables: [String: String]) async throws {
    let transport = FakeGoogle.transport()
    let error = try #require(
      await lookup(variables).failure("provider=gce tag_value=dkron-server \(options)", transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains("/none does not exist"))
    #expect(transport.requests.isEmpty)
  }
}
