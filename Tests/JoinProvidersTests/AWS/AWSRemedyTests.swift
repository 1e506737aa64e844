import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("AWS remedies for connections and settings")
struct AWSRemedyTests {
  private static let query = "provider=aws tag.dkron=server"
  private static let key = "access_key_id=AKIDEXAMPLE secret_access_key=canary-secret"

  private static func nameError(_ reason: NameResolutionError.Reason) -> HTTPTransportError {
    HTTPTransportError(.unresolvable, "no address", cause: .name(NameResolutionError(name: "a.b", reason: reason)))
  }

  private static let noRoute = HTTPTransportError(.refused, "no route", cause: .noRoute)

  private func remedy(_ options: String, after error: HTTPTransportError) async -> String? {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in throw error }
    return await ProviderLookup().failure("\(Self.query) \(Self.key) \(options)", transport)?.remedy
  }

  @Test(
    "If the name of the endpoint does not exist, the region is a suspect",
    arguments: [
      ("region=eu-wset1", "check the region 'eu-wset1', which looks misspelled"),
      ("region=eu-wset-1", "check the region 'eu-wset-1', and that the name servers resolve public names"),
      (
        "region=eu-west-1 use_dualstack=true",
        "check the region 'eu-west-1', that it has dual-stack endpoints, and that the name servers resolve public names"
      ),
    ])
  func missingName(options: String, expected: String) async {
    #expect(await remedy(options, after: Self.nameError(.notFound)) == expected)
  }

  @Test("Without a route, a dual-stack endpoint may help")
  func withoutRoute() async throws {
    let remedy = try #require(await remedy("region=eu-west-1", after: Self.noRoute))
    #expect(remedy.hasPrefix("check the routes"))
    #expect(remedy.hasSuffix("add use_dualstack=true"))
  }

  @Test(
    "Other failures to connect blame neither the region nor IPv4",
    arguments: [
      ("", nameError(.failed("the name servers do not answer"))), ("use_dualstack=true", noRoute),
      ("", HTTPTransportError(.refused, "refused", cause: .notConnected)),
      ("", HTTPTransportError(.tls, "untrusted", cause: .untrustedIssuer)),
      ("endpoint=https://a.b", nameError(.notFound)), ("endpoint=https://a.b", noRoute),
    ])
  func otherFailure(options: String, error: HTTPTransportError) async throws {
    let remedy = try #require(await remedy("region=eu-west-1 \(options)", after: error))
    #expect(!remedy.contains("region"))
    #expect(!remedy.contains("use_dualstack"))
  }

  @Test("The hop limit is a suspect if only the request for a token was sent")
  func hopLimit() async {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in throw HTTPTransportError(.timedOut, "silent") }
    let lookup = ProviderLookup(environment: ["AWS_EC2_METADATA_V1_DISABLED": "true"])
    #expect(await lookup.failure(Self.query, transport)?.remedy.contains("hop limit") == true)
  }

  @Test("The remedy for a missing profile names its setting", arguments: ["AWS_PROFILE", "AWS_DEFAULT_PROFILE"])
  func missingProfile(variable: String) async {
    let error = await ProviderLookup(environment: Environment([variable: "ops"])).failure(Self.query)
    #expect(error?.remedy.hasPrefix("correct \(variable), or") == true)
  }

  private static let container = ["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "/v2/credentials/1"]

  @Test(
    "A token that a header cannot carry is named by its source, and nothing is sent",
    arguments: [
      (["AWS_ACCESS_KEY_ID": "canary\ncanary"], "", "AWS_ACCESS_KEY_ID contains a line break"),
      (
        ["AWS_ACCESS_KEY_ID": "AK", "AWS_SECRET_ACCESS_KEY": "canary", "AWS_SESSION_TOKEN": "canary\ncanary"], "",
        "AWS_SESSION_TOKEN contains a line break"
      ),
      (
        ["AWS_CONFIG_FILE": "/file"],
        "[default]\naws_access_key_id = AK\naws_secret_access_key = canary\naws_session_token = canary…",
        "aws_session_token in profile default contains a control or non-ASCII character"
      ),
      (
        ["AWS_CONFIG_FILE": "/file"], "[default]\ncredential_process = /bin/keys",
        "the SessionToken from the credential_process of profile default contains a line break"
      ),
      (
        container.merging(["AWS_CONTAINER_AUTHORIZATION_TOKEN": "canary\r\ncanary"]) { $1 }, "",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN contains a line break"
      ),
      (
        container.merging(["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": "/file"]) { $1 }, "canary…",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: /file contains a control or non-ASCII character"
      ),
    ] as [([String: String], String, String)])
  func invalidToken(variables: [String: String], file: String, message: String) async throws {
    var lookup = ProviderLookup(environment: Environment(variables), files: InMemoryFiles(["/file": file]))
    lookup.commands = ScriptedCommandRunner { _ in
      #"{"Version":1,"AccessKeyId":"AK","SecretAccessKey":"canary","SessionToken":"canary\ncanary"}"#
    }
    let transport = ScriptedTransport()
    let error = try #require(await lookup.failure("\(Self.query) region=eu-west-1", transport))
    #expect(error.message.contains(message), "\(error)")
    #expect(!"\(error)".contains("canary"))
    #expect(transport.requests.isEmpty)
  }
}
