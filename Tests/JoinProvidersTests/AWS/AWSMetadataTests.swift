import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite("AWS metadata services")
struct AWSMetadataTests {
  private static let entry = "provider=aws tag_key=dkron tag_value=server"
  private static let accessKey = ["AWS_ACCESS_KEY_ID": "AK", "AWS_SECRET_ACCESS_KEY": "s"]

  // MARK: - EC2 instances

  @Test("A second lookup reuses the region and the credentials of the instance")
  func instance() async throws {
    let transport = FakeAWS.transport()
    let lookup = ProviderLookup()
    // The region, the role and its token come from `FakeEC2Metadata`.
    for _ in 0..<2 { #expect(try await lookup.run(Self.entry, transport).addresses == ["10.0.0.1"]) }
    let metadataPaths = [
      "api/token", "dynamic/instance-identity/document", "meta-data/iam/security-credentials/",
      "meta-data/iam/security-credentials/dkron-role",
    ]
    #expect(
      transport.requests.map(\.url) == metadataPaths.map { "http://169.254.169.254/latest/\($0)" }
        + Array(repeating: "https://ec2.eu-north-1.amazonaws.com/", count: 2))
    #expect(transport.requests.first?.header("X-aws-ec2-metadata-token-ttl-seconds") == "21600")
    #expect(transport.requests.last?.header("X-Amz-Security-Token") == "canary-role-token")
  }

  @Test("If IMDSv2 is not available, IMDSv1 is used unless AWS_EC2_METADATA_V1_DISABLED is true")
  func imdsVersion1() async throws {
    let transport = FakeAWS.transport(metadata: FakeEC2Metadata(supportsTokens: false))
    #expect(try await ProviderLookup().run(Self.entry, transport).addresses == ["10.0.0.1"])
    let lookup = ProviderLookup(environment: ["AWS_EC2_METADATA_V1_DISABLED": "true"])
    let error = try #require(await lookup.failure(Self.entry, transport))
    #expect(error.message.contains("AWS_EC2_METADATA_V1_DISABLED"))
  }

  @Test("Outside of AWS, the error says how to set the region")
  func unreachable() async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in
      throw HTTPTransportError(.timedOut, "169.254.169.254:80 did not answer within 2s")
    }
    let error = try #require(await ProviderLookup().failure(Self.entry, transport))
    #expect(error.code == .unreachable)
    #expect(error.cause.hasPrefix("no region is set"))
    #expect(error.remedy.hasPrefix("add region=… to the entry"))
    #expect(!error.remedy.contains("hop limit"))
    // One request for a token (IMDSv2), and one without a token (IMDSv1).
    #expect(transport.requests.count == 2)

    let lookup = ProviderLookup(environment: ["AWS_EC2_METADATA_DISABLED": "TRUE"])
    let errorIfDisabled = try #require(await lookup.failure(Self.entry, transport))
    #expect(errorIfDisabled.code == .configuration)
    #expect(errorIfDisabled.message.contains("AWS_EC2_METADATA_DISABLED"))
    #expect(transport.requests.count == 2)
  }

  @Test("An instance without a role has no credentials")
  func withoutRole() async throws {
    let transport = FakeAWS.transport(metadata: FakeEC2Metadata(role: nil))
    let error = try #require(await ProviderLookup().failure(Self.entry, transport))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains("the instance's role: the instance has no role"))
  }

  @Test(
    "Environment variables can change the URL of the EC2 metadata service, and invalid values are an error",
    arguments: [
      (["AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://127.0.0.1:1338"], "http://127.0.0.1:1338/latest/api/token"),
      (
        [
          "AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://127.0.0.1:1338/",
          "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE": "ipv6",
        ], "http://127.0.0.1:1338/latest/api/token"
      ),
      (["AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE": "IPv6"], "http://[fd00:ec2::254]/latest/api/token"),
      (["AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE": "ipv5"], nil), (["AWS_EC2_METADATA_SERVICE_ENDPOINT": "local"], nil),
    ] as [([String: String], String?)])
  func urls(variables: [String: String], url: String?) async throws {
    let transport = ScriptedTransport { FakeEC2Metadata().response(to: $0) }
    let context = DiscoveryContext.test(transport: transport, environment: Environment(variables))
    if let url {
      #expect(try await EC2Metadata(AWSProfile(option: nil, in: context), in: context)?.region()?.name == "eu-north-1")
      #expect(transport.requests.first?.url == url)
    } else {
      #expect(throws: DiscoveryError.self) { try EC2Metadata(AWSProfile(option: nil, in: context), in: context) }
    }
  }

  @Test(
    "An instance without IPv4 uses the IPv6 address of the service, unless a setting chooses the family",
    arguments: [[:], ["AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE": "IPv4"]])
  func withoutIPv4(variables: [String: String]) async throws {
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      if request.url.hasPrefix("http://[fd00:ec2::254]/") { return FakeEC2Metadata().response(to: request) }
      throw HTTPTransportError(.refused, "no route to 169.254.169.254", cause: .noRoute)
    }
    let context = DiscoveryContext.test(transport: transport, environment: Environment(variables))
    let metadata = try #require(try EC2Metadata(AWSProfile(option: nil, in: context), in: context))
    #expect((try? await metadata.region())?.name == (variables.isEmpty ? "eu-north-1" : nil))
  }

  @Test("The profile can set the endpoint of the metadata service")
  func endpointInProfile() async throws {
    let transport = ScriptedTransport { FakeEC2Metadata().response(to: $0) }
    let files = InMemoryFiles(["/config": "[default]\nec2_metadata_service_endpoint_mode = IPv6"])
    let context = DiscoveryContext.test(transport: transport, files: files, environment: ["AWS_CONFIG_FILE": "/config"])
    _ = try await EC2Metadata(AWSProfile(option: nil, in: context), in: context)?.region()
    #expect(transport.requests.first?.url == "http://[fd00:ec2::254]/latest/api/token")
  }

  // MARK: - ECS tasks and EKS pods

  private static let relativeURIVariable = ContainerCredentialsClient.relativeURIVariable
  private static let fullURIVariable = ContainerCredentialsClient.fullURIVariable
  private static let tokenVariable = "AWS_CONTAINER_AUTHORIZATION_TOKEN"
  private static let tokenFileVariable = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"

  /// Runs a lookup in a container, and returns its request for credentials.
  private func credentialsRequest(
    _ variables: [String: String], files: [String: String] = [:]
  ) async throws -> CloudRequest {
    let credentials = try Fixture.text("aws/container-keys.json")
    let transport = ScriptedTransport { request in
      request.url.contains("amazonaws.com") ? FakeAWS.page([]) : .text(200, credentials)
    }
    let lookup = ProviderLookup(environment: Environment(variables), files: InMemoryFiles(files))
    _ = try await lookup.run("\(Self.entry) region=eu-west-1", transport)
    #expect(transport.requests.count == 2)
    #expect(transport.requests.last?.accessKeyID == "ASIACONTAINER")
    #expect(transport.requests.last?.header("X-Amz-Security-Token") == "canary-container-session")
    return try #require(transport.requests.first)
  }

  @Test("The credentials of an ECS task are requested without a proxy")
  func task() async throws {
    // If both variables are set, the relative URI is used.
    let request = try await credentialsRequest([
      Self.relativeURIVariable: "/v2/credentials/1?id=x", Self.fullURIVariable: "http://127.0.0.1/",
    ])
    #expect(request.method == "GET")
    #expect(request.url == "http://169.254.170.2/v2/credentials/1?id=x")
    #expect(request.headers.map(\.name) == ["Accept"])
    #expect(request.bypassesProxy)
  }

  @Test("An EKS pod reads its token from a file, or else from an environment variable")
  func pod() async throws {
    var variables = [Self.fullURIVariable: "http://169.254.170.23/v1/credentials", Self.tokenVariable: "Basic canary"]
    #expect(try await credentialsRequest(variables).header("Authorization") == "Basic canary")
    variables[Self.tokenFileVariable] = "/var/token"
    let request = try await credentialsRequest(variables, files: ["/var/token": "canary-pod\n"])
    #expect(request.header("Authorization") == "canary-pod")
  }

  @Test(
    "Plain HTTP is allowed only for credential URLs on loopback or AWS container addresses",
    arguments: [
      ("http://127.0.0.1:9/x", true), ("http://127.9.9.9/x", true), ("http://[::1]/x", true),
      ("http://localhost/x", true), ("http://169.254.170.2/x", true), ("http://169.254.170.23/x", true),
      ("http://[fd00:ec2::23]/x", true), ("https://keys.example/x", true), ("http://keys.example/x", false),
      ("http://169.254.169.254/x", false), ("http://10.0.0.1/x", false), ("http://localhost.example/x", false),
      ("http://169.254.170.2@keys.example/x", false), ("ftp://localhost/x", false),
    ])
  func hosts(url: String, isAllowed: Bool) async throws {
    if isAllowed {
      let request = try await credentialsRequest([Self.fullURIVariable: url])
      #expect(request.url == url)
      #expect(request.bypassesProxy == url.hasPrefix("http:"))
    } else {
      let error = await #expect(throws: DiscoveryError.self) {
        try await credentialsRequest([Self.fullURIVariable: url])
      }
      #expect(error?.code == .configuration)
    }
  }

  @Test("An invalid token is not sent", arguments: ["canary\r\nX: y", "canary\ny", "", nil])
  func invalidTokens(content: String?) async throws {
    let variables = [Self.fullURIVariable: "http://localhost/", Self.tokenFileVariable: "/t"]
    let error = await #expect(throws: DiscoveryError.self) {
      try await credentialsRequest(variables, files: content.map { ["/t": $0] } ?? [:])
    }
    #expect(error?.message.contains(Self.tokenFileVariable) == true)
    #expect(error.map { "\($0)".contains("canary") } == false)
  }

  @Test(
    "If a container cannot get its credentials, those of the EC2 instance are not used", arguments: [400, 403, 404])
  func errors(status: Int) async throws {
    let transport = FakeAWS.transport { _ in .text(status, #"{"code":"x","message":"no"}"#) }
    let lookup = ProviderLookup(environment: [Self.relativeURIVariable: "/x"])
    let error = try #require(await lookup.failure("\(Self.entry) region=eu-west-1", transport))
    #expect(error.message.contains("http://169.254.170.2/…"))
    #expect(transport.requests.count == 1)
  }

  @Test(
    "Only a pod with Pod Identity gets the remedies for EKS",
    arguments: [
      (400, "[1]: (AccessDeniedException): no, fault: client", "trust policy"),
      (404, "[1]: (ResourceNotFoundException): no, fault: client", "Pod Identity association"),
      (400, "Service account token cannot be empty", "see the log of the add-on"), (nil, "", "runs on this node"),
    ] as [(Int?, String, String)],
    [
      ([fullURIVariable: "http://169.254.170.23/v1/credentials", tokenFileVariable: "/t"], true),
      ([fullURIVariable: "http://localhost/", tokenVariable: "canary"], false),
      ([relativeURIVariable: "/x", tokenFileVariable: "/t"], false),
    ] as [([String: String], Bool)])
  func podIdentity(
    answer: (status: Int?, body: String, remedy: String), container: (variables: [String: String], isPod: Bool)
  ) async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in
      guard let status = answer.status else { throw HTTPTransportError(.refused, "it refuses connections") }
      return .text(status, answer.body)
    }
    let lookup = ProviderLookup(environment: Environment(container.variables), files: InMemoryFiles(["/t": "canary"]))
    let error = try #require(await lookup.failure("\(Self.entry) region=eu-west-1", transport))
    #expect(error.remedy.contains(answer.remedy) == container.isPod, "\(error)")
  }

  @Test(
    "The region of an ECS task is read from its ARN",
    arguments: [
      ("arn:aws:ecs:ap-south-1:111122223333:task/jobs/1", "https://ec2.ap-south-1.amazonaws.com/"), ("arn:aws", nil),
      ("arn:aws:ecs:x/y:1:task/1", nil),
    ])
  func taskRegion(arn: String, url: String?) async throws {
    let transport = FakeAWS.transport { request in
      request.url == "http://169.254.170.2/v4/abc/task"
        ? .text(200, #"{"Cluster":"jobs","TaskARN":"\#(arn)"}"#) : FakeAWS.page(["10.0.0.1"])
    }
    let variables = Self.accessKey.merging(["ECS_CONTAINER_METADATA_URI_V4": "http://169.254.170.2/v4/abc"]) { $1 }
    let lookup = ProviderLookup(environment: Environment(variables))
    if let url {
      for _ in 0..<2 { _ = try await lookup.run(Self.entry, transport) }
      #expect(transport.requests.map(\.url) == ["http://169.254.170.2/v4/abc/task", url, url])
      #expect(transport.requests.first?.bypassesProxy == true)
    } else {
      let error = try #require(await lookup.failure(Self.entry, transport))
      #expect(error.remedy == "add region=… to the entry")
    }
  }
}
