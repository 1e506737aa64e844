import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("AWS credentials")
struct AWSCredentialsTests {
  private static let entry = "provider=aws tag_key=dkron tag_value=server region=eu-west-1"
  private static let accessKey = ["AWS_ACCESS_KEY_ID": "AKENV", "AWS_SECRET_ACCESS_KEY": "canary-env"]
  private static let webIdentity = [
    "AWS_WEB_IDENTITY_TOKEN_FILE": "/var/token", "AWS_ROLE_ARN": "arn:aws:iam::111122223333:role/web",
  ]
  private static let container = ["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "/v2/credentials/1"]
  private static let profiles = [
    "/h/.aws/credentials": """
    [default]
    aws_access_key_id = AKDEFAULT
    aws_secret_access_key = canary-default
    [ops]
    aws_access_key_id = AKOPS
    aws_secret_access_key = canary-ops
    aws_session_token = canary-token
    """
  ]

  /// Returns a transport on which EC2 returns one instance, and STS and the metadata services return credentials.
  private static func transport() throws -> ScriptedTransport {
    let credentials = try Fixture.text("aws/container-keys.json")
    return FakeAWS.transport { request in
      request.url.hasPrefix("http://169.254.170.2/") ? .text(200, credentials) : FakeAWS.page(["10.0.0.1"])
    }
  }

  private func lookup(_ variables: [String: String], files: [String: String] = [:]) -> ProviderLookup {
    ProviderLookup(environment: Environment(variables.merging(["HOME": "/h"]) { $1 }), files: InMemoryFiles(files))
  }

  /// The settings for a lookup, and the credentials that it must use.
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    var options = ""
    var variables: [String: String] = [:]
    var files: [String: String] = [:]
    let accessKeyID: String
    let origin: String
  }

  static let examples = [
    Example(
      testDescription: "the entry before all others",
      options: "access_key_id=AKOPT secret_access_key=s profile=ops", variables: accessKey, files: profiles,
      accessKeyID: "AKOPT", origin: "the entry"),
    Example(
      testDescription: "a profile in the entry before the environment", options: "profile=ops", variables: accessKey,
      files: profiles, accessKeyID: "AKOPS", origin: "profile ops"),
    Example(
      testDescription: "the environment before the profile",
      variables: accessKey.merging(["AWS_PROFILE": "ops"]) { $1 },
      files: profiles, accessKeyID: "AKENV", origin: "the environment"),
    Example(
      testDescription: "the old variable names", variables: ["AWS_ACCESS_KEY": "AKOLD", "AWS_SECRET_KEY": "s"],
      accessKeyID: "AKOLD", origin: "the environment"),
    Example(
      testDescription: "the environment before the web identity", variables: webIdentity.merging(accessKey) { $1 },
      accessKeyID: "AKENV", origin: "the environment"),
    Example(
      testDescription: "the web identity before the profile", variables: webIdentity.merging(container) { $1 },
      files: profiles.merging(["/var/token": "canary-web\n"]) { $1 }, accessKeyID: "ASIA-web",
      origin: "the web identity, role arn:aws:iam::111122223333:role/web"),
    Example(
      testDescription: "the profile before the container", variables: container, files: profiles,
      accessKeyID: "AKDEFAULT", origin: "profile default"),
    Example(
      testDescription: "a profile in the config file",
      variables: ["AWS_PROFILE": "ops", "AWS_CONFIG_FILE": "/etc/aws"],
      files: ["/etc/aws": "[profile ops]\naws_access_key_id = AKCONF\naws_secret_access_key = s\n"],
      accessKeyID: "AKCONF", origin: "profile ops"),
    Example(
      testDescription: "the container before the instance", variables: container, accessKeyID: "ASIACONTAINER",
      origin: "the container's role"),
    Example(testDescription: "the instance", accessKeyID: "ASIAROLE", origin: "the instance's role dkron-role"),
  ]

  @Test("The first source with credentials is used, and the result names it", arguments: examples)
  func order(example: Example) async throws {
    let transport = try Self.transport()
    let lookup = lookup(example.variables, files: example.files)
    let pages = try await lookup.run("\(Self.entry) \(example.options)", transport)
    #expect(transport.requests.last?.accessKeyID == example.accessKeyID)
    #expect(pages.first?.origin == "region eu-west-1, credentials from \(example.origin)")
    #expect(!lookup.log.text.contains("canary"))
  }

  @Test("A session token is sent and signed")
  func sessionToken() async throws {
    let transport = try Self.transport()
    _ = try await lookup([:], files: Self.profiles).run("\(Self.entry) profile=ops", transport)
    let request = try #require(transport.requests.first)
    #expect(request.header("X-Amz-Security-Token") == "canary-token")
    #expect(request.header("Authorization")?.contains("x-amz-security-token") == true)
  }

  @Test("A refused request is not repeated if the role of the instance still has the same access key")
  func refused() async throws {
    let transport = FakeAWS.transport { _ in FakeAWS.error(400, "ExpiredToken") }
    let error = try #require(await lookup([:]).failure(Self.entry, transport))
    #expect(error.code == .denied)
    #expect(transport.requests.compactMap(\.accessKeyID).count == 1)
  }

  @Test(
    "If the settings of a source are invalid, the lookup fails instead of using the next source",
    arguments: [
      (["AWS_ACCESS_KEY_ID": "AK"], "", "AWS_ACCESS_KEY_ID is given without AWS_SECRET_ACCESS_KEY"),
      (["AWS_SECRET_ACCESS_KEY": "canary"], "", "AWS_SECRET_ACCESS_KEY is given without AWS_ACCESS_KEY_ID"),
      (["AWS_ACCESS_KEY_ID": "canary/+", "AWS_SECRET_ACCESS_KEY": "s"], "", "AWS_ACCESS_KEY_ID is not an ID"),
      (["AWS_WEB_IDENTITY_TOKEN_FILE": "/t"], "", "AWS_WEB_IDENTITY_TOKEN_FILE is set without AWS_ROLE_ARN"),
      (["AWS_WEB_IDENTITY_TOKEN_FILE": "/t", "AWS_ROLE_ARN": "arn:aws:iam::1:role/x"], "", "/t does not exist"),
      (["AWS_WEB_IDENTITY_TOKEN_FILE": "/t", "AWS_ROLE_ARN": "x"], "", "AWS_ROLE_ARN is 'x'"),
      (["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "x"], "", "is not a valid path that begins with '/'"),
      (["AWS_CONTAINER_CREDENTIALS_FULL_URI": "local"], "", "AWS_CONTAINER_CREDENTIALS_FULL_URI is not an http"),
      (
        [:], "role_arn = arn:aws:iam::1:role/x\nsource_profile = y\n",
        "profile y, the source_profile of profile default, does not exist"
      ),
      ([:], "sso_session = x\nsso_role_name = r\n[sso-session x]\n", "sso_start_url is missing in profile default"),
      ([:], "aws_access_key_id = AK\n", "aws_access_key_id in profile default is given without aws_secret_access_key"),
    ])
  func invalid(variables: [String: String], profile: String, message: String) async throws {
    let transport = try Self.transport()
    let lookup = lookup(variables, files: ["/h/.aws/config": "[default]\n\(profile)"])
    let error = try #require(await lookup.failure(Self.entry, transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains(message), "\(error.message)")
    #expect(!"\(error)".contains("canary"))
    #expect(transport.requests.isEmpty)
  }

  @Test("If no source has credentials, the error gives the reason for each source")
  func missing() async throws {
    let error = try #require(await lookup(["AWS_EC2_METADATA_DISABLED": "true"]).failure(Self.entry))
    #expect(error.code == .noCredentials)
    for reason in [
      "AWS_ACCESS_KEY_ID is not set", "/h/.aws/credentials does not exist", "AWS_EC2_METADATA_DISABLED is true",
    ] {
      #expect(error.message.contains(reason), "\(error)")
    }
    #expect(error.cause == "cannot find credentials" && error.remedy.contains("IAM role"))
  }

  @Test(
    "The region comes from the entry, the environment, the profile or the instance, in this order",
    arguments: [
      ("region=sa-east-1", ["AWS_REGION": "us-east-1"], "region = us-west-2\n", "sa-east-1"),
      ("", ["AWS_REGION": "us-east-1", "AWS_DEFAULT_REGION": "us-east-2"], "region = us-west-2\n", "us-east-1"),
      ("", ["AWS_DEFAULT_REGION": "us-east-2"], "region = us-west-2\n", "us-east-2"),
      ("", [:], "region = us-west-2\n", "us-west-2"),
      // The region of the instance in `FakeEC2Metadata`.
      ("", [:], "", "eu-north-1"),
    ])
  func regions(option: String, variables: [String: String], profile: String, region: String) async throws {
    let transport = try Self.transport()
    let lookup = lookup(
      variables.merging(Self.accessKey) { $1 }, files: ["/h/.aws/config": "[default]\n\(profile)"])
    _ = try await lookup.run("provider=aws tag_key=dkron tag_value=server \(option)", transport)
    #expect(transport.requests.last?.url == "https://ec2.\(region).amazonaws.com/")
  }

  @Test("AWS_CA_BUNDLE adds root certificates, and its file must exist")
  func rootCertificates() async throws {
    let variables = Self.accessKey.merging(["AWS_CA_BUNDLE": "/ca.pem"]) { $1 }
    let transport = try Self.transport()
    _ = try await lookup(variables, files: ["/ca.pem": "PEM"]).run(Self.entry, transport)
    #expect(transport.requests.first?.tls.additionalRootsPEM == "PEM")
    let error = try #require(await lookup(variables).failure(Self.entry, transport))
    #expect(error.message == "AWS_CA_BUNDLE: /ca.pem does not exist")
  }
}
