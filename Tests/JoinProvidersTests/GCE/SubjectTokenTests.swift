import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Subject tokens of Google external accounts")
struct SubjectTokenTests {
  private static let entry = "provider=gce project_name=p tag_value=dkron-server credentials_file=/c.json"

  @Test(
    "A subject token in a file is exchanged for an access token",
    arguments: [
      (#"{"file":"/token"}"#, "canary-subject\n"),
      (
        #"{"file":"/token","format":{"type":"json","subject_token_field_name":"id"}}"#,
        #"{"n":1,"id":"canary-subject"}"#
      ),
    ])
  func file(source: String, text: String) async throws {
    let transport = FakeGoogle.transport()
    let files = InMemoryFiles(["/c.json": FakeGoogle.externalAccountFile(source), "/token": text])
    _ = try await ProviderLookup(files: files).run(Self.entry, transport)
    #expect(transport.requests.first?.url == "https://sts.googleapis.com/v1/token")
    #expect(
      transport.requests.first?.bodyText
        == "audience=%2F%2Fiam.googleapis.com%2Fprojects%2F1%2Flocations%2Fglobal%2FworkloadIdentityPools%2Fp%2F"
        + "providers%2Fx&grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Atoken-exchange&"
        + "requested_token_type=urn%3Aietf%3Aparams%3Aoauth%3Atoken-type%3Aaccess_token&"
        + "subject_token_type=urn%3Aietf%3Aparams%3Aoauth%3Atoken-type%3Ajwt&subject_token=canary-subject&"
        + "scope=https%3A%2F%2Fwww.googleapis.com%2Fauth%2Fcompute.readonly")
  }

  @Test("The request for a subject token at a URL has the headers from the credentials file")
  func url() async throws {
    let transport = FakeGoogle.transport(intercept: { request in
      request.url == "http://127.0.0.1:7/t" ? .text(200, "canary-subject") : nil
    })
    let file = FakeGoogle.externalAccountFile(#"{"url":"http://127.0.0.1:7/t","headers":{"A":"b"}}"#)
    _ = try await ProviderLookup(files: InMemoryFiles(["/c.json": file])).run(Self.entry, transport)
    #expect(transport.requests[0].header("A") == "b")
    #expect(transport.requests[0].bypassesProxy)
    #expect(transport.requests[1].bodyText.contains("subject_token=canary-subject&"))
  }

  @Test("An external account can impersonate a service account, which requires the scope cloud-platform")
  func impersonation() async throws {
    let extraFields = #","service_account_impersonation_url":"\#(FakeGoogle.impersonationURL)""#
    let file = FakeGoogle.externalAccountFile(#"{"file":"/token"}"#, extraFields: extraFields)
    let transport = FakeGoogle.transport()
    _ = try await ProviderLookup(files: InMemoryFiles(["/c.json": file, "/token": "canary"])).run(Self.entry, transport)
    #expect(transport.requests[0].bodyText.hasSuffix("scope=https%3A%2F%2Fwww.googleapis.com%2Fauth%2Fcloud-platform"))
    #expect(transport.requests[1].bodyText.hasPrefix(#"{"lifetime":"3600s""#))
  }

  // MARK: - AWS

  @Test("The subject token of a workload on AWS is a signed request")
  func aws() async throws {
    let transport = FakeGoogle.transport()
    let lookup = ProviderLookup(
      environment: ["AWS_REGION": "eu-west-1", "AWS_ACCESS_KEY_ID": "AKID", "AWS_SECRET_ACCESS_KEY": "canary-secret"],
      files: InMemoryFiles(["/c.json": FakeGoogle.externalAccountFile(#"{"environment_id":"aws1"}"#)]))
    _ = try await lookup.run(Self.entry, transport)
    let form = try #require(transport.requests.first?.bodyText)
    let token = try #require(form.split(separator: "&").first { $0.hasPrefix("subject_token=") })
    // The token is percent-encoded JSON, and the form encodes it a second time. The test clock shows 2026-11-23.
    for part in [
      "%257B%2522headers%2522%253A", "x-goog-cloud-target-resource", "sts.eu-west-1.amazonaws.com",
      "AKID%252F20261123%252Feu-west-1%252Fsts",
    ] {
      #expect(token.contains(part), "\(part)")
    }
    #expect(!form.contains("canary-secret"))
  }

  @Test("On an AWS instance, the region and access key come from the metadata service")
  func awsInstance() async throws {
    let source = """
      {"environment_id":"aws1","region_url":"http://169.254.169.254/zone","url":"http://169.254.169.254/roles",
      "imdsv2_session_token_url":"http://169.254.169.254/token"}
      """
    let transport = FakeGoogle.transport(intercept: { request in
      guard request.url.hasPrefix("http://169.254.169.254/") else { return nil }
      if request.method == "PUT" { return .text(200, "canary-session") }
      guard request.header("X-aws-ec2-metadata-token") == "canary-session" else { return .text(401) }
      switch request.url.dropFirst("http://169.254.169.254/".count) {
      case "zone": return .text(200, "us-east-2b")
      case "roles": return .text(200, "dkron")
      default:
        return .text(200, #"{"AccessKeyId":"ASIA","SecretAccessKey":"canary-secret","Token":"canary-token"}"#)
      }
    })
    let files = InMemoryFiles(["/c.json": FakeGoogle.externalAccountFile(source)])
    _ = try await ProviderLookup(files: files).run(Self.entry, transport)
    #expect(transport.requests.map(\.method) == ["PUT", "GET", "GET", "GET", "POST", "GET"])
    #expect(transport.requests[4].bodyText.contains("ASIA%252F20261123%252Fus-east-2%252Fsts"))
  }

  // MARK: - Programs

  private static let allowingPrograms: Environment = ["GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES": "1", "A": "b"]

  /// Returns the output of a program that succeeded, with additional fields.
  private static func output(_ fields: String) -> String {
    #"{"version":1,"success":true,"token_type":"urn:ietf:params:oauth:token-type:jwt"\#(fields)}"#
  }

  /// Returns a lookup whose credentials file names a program, which prints `output`.
  private func lookup(
    _ output: String, environment: Environment = allowingPrograms, files: [String: String] = [:],
    extraFields: String = ""
  ) -> ProviderLookup {
    let source =
      #"{"executable":{"command":"/bin/token --for  dkron","timeout_millis":5000,"output_file":"/out.json"}}"#
    let file = FakeGoogle.externalAccountFile(source, extraFields: extraFields)
    return ProviderLookup(
      environment: environment, files: InMemoryFiles(["/c.json": file].merging(files) { $1 }),
      commands: ScriptedCommandRunner { _ in output })
  }

  @Test("A program can print the subject token")
  func program() async throws {
    let lookup = lookup(
      // The token expires ten minutes after the time that the test clock shows.
      Self.output(#","id_token":"canary-subject","expiration_time":1795428600"#),
      extraFields: #","service_account_impersonation_url":"\#(FakeGoogle.impersonationURL)""#)
    let transport = FakeGoogle.transport()
    #expect(try await lookup.run(Self.entry, transport).addresses == ["10.0.0.1"])
    #expect(transport.requests.first?.bodyText.contains("&subject_token=canary-subject&") == true)
    let command = try #require(lookup.commands.received.first)
    #expect(command.program == "/bin/token")
    #expect(command.arguments == ["--for", "dkron"])
    #expect(command.timeout == .seconds(5))
    let names = ["AUDIENCE", "TOKEN_TYPE", "INTERACTIVE", "IMPERSONATED_EMAIL", "OUTPUT_FILE"]
    #expect(
      names.map { command.environment["GOOGLE_EXTERNAL_ACCOUNT_\($0)"] } == [
        "//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/p/providers/x",
        "urn:ietf:params:oauth:token-type:jwt", "0", "dk@p.iam.gserviceaccount.com", "/out.json",
      ])
    #expect(command.environment["A"] == "b")
  }

  @Test(
    "A token in the program's output file is used until it expires",
    // The test clock shows 1795428000.
    arguments: [("1795428001", true), ("1795428000", false)])
  func outputFile(expirationTime: String, isValid: Bool) async throws {
    let saved = Self.output(#","id_token":"canary-saved","expiration_time":\#(expirationTime)"#)
    let lookup = lookup(
      #"{"version":1,"success":true,"token_type":"urn:ietf:params:oauth:token-type:saml2","#
        + #""saml_response":"canary-new"}"#,
      files: ["/out.json": saved])
    let transport = FakeGoogle.transport()
    _ = try await lookup.run(Self.entry, transport)
    #expect(transport.requests.first?.bodyText.contains(isValid ? "=canary-saved&" : "=canary-new&") == true)
    #expect(lookup.commands.received.count == (isValid ? 0 : 1))
  }

  @Test(
    "A program runs only if an environment variable allows it",
    arguments: [[:], ["GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES": "true"]])
  func forbiddenProgram(variables: [String: String]) async throws {
    let lookup = lookup(Self.output(#","id_token":"canary""#), environment: Environment(variables))
    let error = try #require(await lookup.failure(Self.entry, FakeGoogle.transport()))
    #expect(error.code == .configuration)
    #expect(error.message.hasSuffix("the program /bin/token is not allowed to run"))
    #expect(error.remedy.contains("GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES=1"))
    #expect(lookup.commands.received.isEmpty)
  }

  @Test(
    "If a program returns no valid token, the error shows none of its output except the code and message",
    arguments: [
      (#"{"version":1,"success":false,"code":"401","message":"not you"}"#, "returned no valid token: 401: not you"),
      (#"{"version":2,"success":true,"id_token":"canary"}"#, "is not a JSON object with version 1"),
      ("canary", "is not a JSON object with version 1"), (output(""), "returned no valid token"),
      (output(#","id_token":"canary","expiration_time":1"#), "returned no valid token"),
      // A token of the type `jwt` must be in `id_token`.
      (output(#","saml_response":"canary""#), "returned no valid token"),
    ])
  func invalidOutput(output: String, problem: String) async throws {
    let error = try #require(await lookup(output).failure(Self.entry, FakeGoogle.transport()))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains(problem), "\(error)")
    #expect(!"\(error)".contains("canary"))
  }
}
