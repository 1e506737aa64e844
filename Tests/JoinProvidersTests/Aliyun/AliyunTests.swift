import CloudHTTP
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery
@testable import JoinProviders

@Suite("Alibaba Cloud")
struct AliyunTests {
  private static let entryWithKey = "\(FakeAliyun.entry) access_key_id=LTAI1 access_key_secret=canary-secret"

  // MARK: - Instances

  @Test("A list that reaches the service's limit is incomplete", arguments: [999, 1000])
  func limit(count: Int) async throws {
    let addresses = (0..<count).map { "10.0.\($0 / 250).\($0 % 250 + 1)" }
    let transport = ScriptedTransport(.text(200, FakeAliyun.page(addresses)))
    let pages = try await ProviderLookup().run(Self.entryWithKey, transport)
    #expect(pages.addresses.count == count)
    #expect(pages.contains { $0.isPartial && !$0.isOnlyInDoubt } == (count == 1000))
  }

  @Test(
    "Every row is read as far as the entry needs it",
    arguments: [
      ("", "10.0.0."), ("tag.team=a,b", "10.0.0."), ("subnet=10.9.0.0/16", "10.9.0."),
      ("addr_type=private_v4 subnet=10.9.0.0/16", "10.9.0."), ("addr_type=public_v4", "203.0.113."),
    ])
  func laterRows(options: String, network: String) async throws {
    let rows = (1...3).map { host in
      """
      {"InstanceId":"i","Status":"Running","VpcAttributes":{"PrivateIpAddress":{"IpAddress":["10.0.0.\(host)"]}},
      "NetworkInterfaces":{"NetworkInterface":[{"PrimaryIpAddress":"10.9.0.\(host)"}]},
      "EipAddress":{"IpAddress":"203.0.113.\(host)"},"Tags":{"Tag":[{"TagKey":"x","TagValue":"y"},
      {"TagKey":"dkron","TagValue":"server"},{"TagKey":"team","TagValue":"b"}]}}
      """
    }
    let transport = ScriptedTransport { _ in
      .text(200, #"{"Instances":{"Instance":[\#(rows.joined(separator: ","))]}}"#)
    }
    let entry = "\(Self.entryWithKey) \(options)"
    #expect(try await ProviderLookup().run(entry, transport).addresses == (1...3).map { "\(network)\($0)" })
    let advice = try await ProviderLookup().report(entry, transport).alternatives.advice(for: .noAnswer)
    #expect(advice.contains("addr_type=public_v4 gives 203.0.113.1") == (network == "10.0.0."))
  }

  @Test("A lookup sends a signed request to the endpoint of the region")
  func request() async throws {
    let transport = ScriptedTransport(.text(200, FakeAliyun.page(["10.0.0.1"])))
    let lookup = ProviderLookup()
    let pages = try await lookup.run("\(Self.entryWithKey) security_token=canary-token", transport)
    #expect(pages.addresses == ["10.0.0.1"])
    #expect(pages.first?.origin == "region cn-hangzhou, credentials from the entry")

    let request = try #require(transport.requests.first)
    #expect(request.url.hasPrefix("https://ecs.cn-hangzhou.aliyuncs.com/?RegionId=cn-hangzhou&"))
    let key = AccessKey(id: "LTAI1", secret: Secret("canary-secret"), sessionToken: Secret("canary-token"))
    let signed = ACS3(key: key, apiVersion: "2014-05-26").sign(
      method: "POST", url: request.url, action: "DescribeInstances", date: lookup.wallClock.now,
      nonce: try #require(request.header("x-acs-signature-nonce")))
    #expect(request.header("Authorization") == signed.headers.last?.value)
  }

  @Test(
    "addr_type and subnet select an address, and instances without such an address are skipped",
    arguments: [
      ("", ["172.16.0.5", "172.16.0.8", "10.20.0.5", "10.20.0.6"], ["without a private IPv4 address": 1]),
      ("addr_type=public_v4", ["203.0.113.5", "203.0.113.8", "203.0.113.9"], ["without a public IPv4 address": 2]),
      ("addr_type=public_v6", ["2001:db8::5"], ["without a public IPv6 address": 4]),
      ("subnet=172.16.9.0/24", ["172.16.9.5"], ["without an address in the subnet": 4]),
      ("addr_type=hostname", ["host-1", "i-interface", "i-classic", "i-untyped", "i-bare"], [:]),
    ])
  func addresses(options: String, expected: [String], skipped: [String: Int]) async throws {
    let transport = ScriptedTransport(.text(200, try Fixture.text("aliyun/instances.json")))
    let pages = try await ProviderLookup().run("\(Self.entryWithKey) \(options)", transport)
    #expect(pages.addresses + pages.flatMap(\.hosts).map(\.description) == expected)
    #expect(pages.first?.rowCount == 8)
    #expect(
      pages.skipped == skipped.merging(["not running": 1, "without the tag": 1, "with invalid data": 1]) { $1 })
  }

  @Test("The request contains the tags with a single value, and an instance must have all tags")
  func tags() async throws {
    let transport = ScriptedTransport(.text(200, try Fixture.text("aliyun/instances.json")))
    let pages = try await ProviderLookup().run(
      "provider=aliyun region=cn-hangzhou tag.dkron=server,client tag.team=a access_key_id=LTAI1 "
        + "access_key_secret=canary-secret", transport)
    #expect(pages.flatMap(\.seeds).map(\.name) == ["web-1"])
    #expect(transport.requests.first?.url.contains("NETWORK_PRIMARY_ENI_IP&Tag.1.Key=team&Tag.1.Value=a&Max") == true)
  }

  @Test("All pages are read, and every request has a new nonce, even if it is a retry")
  func pages() async throws {
    let transport = ScriptedTransport(
      .text(200, FakeAliyun.page(["10.0.0.1"], next: "two/+=")), FakeAliyun.error(400, "SignatureNonceUsed"),
      FakeAliyun.error(400, "Throttling.User"), .text(200, FakeAliyun.page(["10.0.0.2"])))
    #expect(try await ProviderLookup().run(Self.entryWithKey, transport).addresses == ["10.0.0.1", "10.0.0.2"])
    #expect(transport.requests.map { $0.query["NextToken"] } == [nil] + Array(repeating: "two%2F%2B%3D", count: 3))
    #expect(Set(transport.requests.map { $0.header("x-acs-signature-nonce") }).count == 4)
  }

  @Test("The option endpoint replaces the endpoint of the region")
  func endpoint() async throws {
    let transport = ScriptedTransport(.text(200, FakeAliyun.page(["10.0.0.1"])))
    _ = try await ProviderLookup().run("\(Self.entryWithKey) endpoint=http://127.0.0.1:8080", transport)
    #expect(transport.requests.first?.url.hasPrefix("http://127.0.0.1:8080/?RegionId=cn-hangzhou&") == true)
  }

  // MARK: - Access keys

  private static let variables = [
    "ALIBABA_CLOUD_ACCESS_KEY_ID": "LTAIENV", "ALIBABA_CLOUD_ACCESS_KEY_SECRET": "canary-env",
  ]

  @Test(
    "The first source with an access key is used, and the result names it",
    arguments: [
      (entryWithKey, variables, "LTAI1", "the entry", 0),
      (FakeAliyun.entry, variables, "LTAIENV", "the environment", 0),
      // The metadata requests are for a token, the name of the role (unless the entry contains it), and the access key.
      (FakeAliyun.entry, [:], "STS.ROLE", "the instance's role dkron-role", 3),
      ("\(FakeAliyun.entry) ram_role=dkron-role", [:], "STS.ROLE", "the instance's role dkron-role", 2),
    ])
  func sources(
    entry: String, variables: [String: String], keyID: String, origin: String, metadataRequests: Int
  ) async throws {
    let transport = ScriptedTransport { request in
      request.isForAliyunMetadata ? FakeAliyun.metadata(request) : .text(200, FakeAliyun.page(["10.0.0.1"]))
    }
    let lookup = ProviderLookup(environment: Environment(variables))
    let pages = try await lookup.run(entry, transport)
    #expect(transport.requests.compactMap(\.aliyunKeyID) == [keyID])
    #expect(pages.first?.origin == "region cn-hangzhou, credentials from \(origin)")
    #expect(transport.requests.count(where: \.isForAliyunMetadata) == metadataRequests)
    #expect(!lookup.log.text.contains("canary"))
  }

  @Test("The access key of a role is renewed ten minutes before it expires")
  func renewal() async throws {
    let transport = ScriptedTransport { request in
      request.isForAliyunMetadata ? FakeAliyun.metadata(request) : .text(200, FakeAliyun.page(["10.0.0.1"]))
    }
    let lookup = ProviderLookup()
    // The first lookup is at 10:00:00, the second at 15:50:00, and the third at 15:50:01. The key expires at 16:00.
    for (secondsLater, keyRequestCount) in [(0, 1), (5 * 3600 + 50 * 60, 1), (1, 2)] {
      lookup.wallClock.advance(by: .seconds(secondsLater))
      _ = try await lookup.run(FakeAliyun.entry, transport)
      #expect(transport.requests.count { $0.url.hasSuffix("/dkron-role") } == keyRequestCount)
    }
  }

  @Test("A refused access key from the entry is not sent again")
  func refusedKey() async throws {
    let transport = ScriptedTransport(FakeAliyun.error(404, "InvalidAccessKeyId.NotFound"))
    #expect(await ProviderLookup().failure(Self.entryWithKey, transport)?.code == .denied)
    #expect(transport.requests.count == 1)
  }

  @Test(
    "If the credentials in the environment are incomplete or unsupported, the lookup fails without a request",
    arguments: [
      (["ALIBABA_CLOUD_ACCESS_KEY_ID": "A"], "ALIBABA_CLOUD_ACCESS_KEY_ID is given without"),
      (["ALIBABA_CLOUD_ACCESS_KEY_SECRET": "canary"], "ALIBABA_CLOUD_ACCESS_KEY_SECRET is given without"),
      (["ALIBABA_CLOUD_OIDC_TOKEN_FILE": "/t"], "(ALIBABA_CLOUD_OIDC_TOKEN_FILE) are not supported"),
    ])
  func invalidCredentials(variables: [String: String], message: String) async throws {
    let transport = ScriptedTransport()
    let lookup = ProviderLookup(environment: Environment(variables))
    let error = try #require(await lookup.failure(FakeAliyun.entry, transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains(message), "\(error.message)")
    #expect(transport.requests.isEmpty)
  }

  @Test("If no source has an access key, the error gives the reason for each source")
  func noCredentials() async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in
      throw HTTPTransportError(.timedOut, "no response from 100.100.100.200:80")
    }
    let error = try #require(await ProviderLookup().failure(FakeAliyun.entry, transport))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains("ALIBABA_CLOUD_ACCESS_KEY_ID is not set"))
    #expect(error.message.contains("the metadata service of ECS does not answer"))
    let requestCount = transport.requests.count

    let lookup = ProviderLookup(environment: ["ALIBABA_CLOUD_ECS_METADATA_DISABLED": "true"])
    #expect(await lookup.failure(FakeAliyun.entry, transport)?.message.contains("_DISABLED is true") == true)
    #expect(transport.requests.count == requestCount)
  }

  @Test("A metadata service without tokens is accepted unless ALIBABA_CLOUD_IMDSV1_DISABLED is true")
  func metadataWithoutTokens() async throws {
    let transport = ScriptedTransport { request in
      if request.url.hasSuffix("/latest/api/token") { return .text(404) }
      if request.url.hasSuffix("/security-credentials/") { return .text(200, "r") }
      let key = #"{"Code":"Success","AccessKeyId":"STS.1","AccessKeySecret":"s","SecurityToken":"t"}"#
      return .text(200, request.isForAliyunMetadata ? key : FakeAliyun.page(["10.0.0.1"]))
    }
    #expect(try await ProviderLookup().run(FakeAliyun.entry, transport).addresses == ["10.0.0.1"])
    let lookup = ProviderLookup(environment: ["ALIBABA_CLOUD_IMDSV1_DISABLED": "true"])
    let error = try #require(await lookup.failure(FakeAliyun.entry, transport))
    #expect(error.message.contains("ALIBABA_CLOUD_IMDSV1_DISABLED requires"), "\(error.message)")
  }

  @Test(
    "An invalid access key from the metadata service is an error that does not show secrets",
    arguments: [
      (#"{"Code":"NotAllowed","AccessKeySecret":"canary"}"#, "returned no access key: NotAllowed"),
      (#"{"AccessKeySecret":"canary"#, "the response is not valid JSON"),
    ])
  func invalidRoleKey(body: String, message: String) async throws {
    let transport = ScriptedTransport { request in
      request.url.hasSuffix("/dkron-role") ? .text(200, body) : FakeAliyun.metadata(request)
    }
    let error = try #require(await ProviderLookup().failure(FakeAliyun.entry, transport))
    #expect(error.message.contains(message), "\(error.message)")
    #expect(!"\(error)".contains("canary"))
  }

  // MARK: - Errors

  private static let errors = [
    ErrorExample(404, "InvalidAccessKeyId.NotFound", .denied, "exists and is active"),
    ErrorExample(403, "InvalidAccessKeyId.Inactive", .denied, "exists and is active"),
    ErrorExample(403, "Forbidden.AccessKeyDisabled", .denied, "exists and is active"),
    ErrorExample(403, "InvalidAccessKeyId.AccessPolicyDenied", .denied, "network policy"),
    ErrorExample(403, "InvalidAccessKeyId.SomethingNew", .denied, "in the RAM console"),
    ErrorExample(403, "Forbidden.SubUser", .denied, "ecs:DescribeInstances"),
    ErrorExample(403, "Forbidden.RiskControl", .denied, "support"),
    ErrorExample(403, "Forbidden.SomethingNew", .denied, "the access key, its permissions and the state"),
    ErrorExample(400, "SignatureDoesNotMatch", .denied, "the secret of the access key"),
    ErrorExample(400, "IncompleteSignature", .denied, "the secret of the access key"),
    ErrorExample(400, "InvalidTimeStamp.Expired", .denied, "set the clock"),
    ErrorExample(400, "InvalidSecurityToken.Expired", .denied, "renew"),
    ErrorExample(403, "Forbidden.RAM", .denied, "ecs:DescribeInstances"),
    ErrorExample(404, "InvalidRegionId.NotFound", .configuration, "region="),
    ErrorExample(400, "MissingParameter.Tag", .configuration, "tag_key="),
    ErrorExample(400, "InvalidNextToken", .configuration, "if this persists"),
    ErrorExample(400, "Throttling", .throttled, "if this persists", isTransient: true),
    ErrorExample(400, "Throttling.User", .throttled, "if this persists", isTransient: true),
    ErrorExample(503, "Throttling.Api", .throttled, "if this persists", isTransient: true),
    ErrorExample(400, "SignatureNonceUsed", .serverFault, "if this persists", isTransient: true),
    ErrorExample(503, "ServiceUnavailable", .serverFault, "if this persists", isTransient: true),
    ErrorExample(418, "SomethingNew", .badResponse, "check the options"),
    ErrorExample(500, "SomethingNew", .serverFault, "if this persists", isTransient: true),
  ]

  @Test("Each error code has a remedy, and the message quotes the service", arguments: errors)
  func errorCodes(example: ErrorExample) throws {
    let response = example.response(
      #"{"RequestId":"R-1","HostId":"ecs.example","Code":"\#(example.serviceCode)","Message":"service message"}"#
    )
    try example.check(
      AliyunClient.classify(response, region: "cn-hangzhou", origin: "the entry"),
      says: "\(example.serviceCode): service message; request ID R-1")
  }

  @Test(
    "A response that is not from Alibaba Cloud is not classified as one of its errors",
    arguments: ["", "<html>Bad Gateway</html>", #"{"Code":5}"#])
  func otherServer(body: String) {
    #expect(AliyunClient.classify(.test(502, body), region: "cn-hangzhou", origin: "the entry") == nil)
  }

  @Test("An error message contains the access key ID, but not the security token")
  func maskedToken() async throws {
    let transport = ScriptedTransport(
      .text(403, #"{"Code":"Forbidden.RAM","Message":"LTAI1 may not ecs:DescribeInstances (canary-token)"}"#))
    let entry = "\(Self.entryWithKey) security_token=canary-token"
    let error = try #require(await ProviderLookup().failure(entry, transport))
    #expect(error.message.contains("Forbidden.RAM: LTAI1 may not ecs:DescribeInstances (<secret>)"), "\(error.message)")
  }

  // MARK: - Options

  @Test(
    "An invalid entry is refused",
    arguments: [
      ("tag_key=k tag_value=v", "region is missing"), ("region=r tag_value=v", "tag_key is missing"),
      ("region=r tag_key=k", "tag_key is given without tag_value"), ("region=r/x tag_key=k tag_value=v", "region=r/x"),
      ("region=r tag_key=k tag_value=v tag.k=w", "'k' is given twice"),
      ("region=r tag_key=k tag_value=v access_key_id=a", "access_key_id is given without access_key_secret"),
      ("region=r tag_key=k tag_value=v security_token=a", "security_token is given without access_key_id"),
      // Only an endpoint on this machine may use http.
      ("region=r tag_key=k tag_value=v endpoint=http://ecs.example", "endpoint"),
    ])
  func invalidEntries(options: String, message: String) throws {
    let entry = try JoinEntry.parse("provider=aliyun \(options)")
    let problems = ProviderLookup().validator.problems(in: entry).map(\.message)
    #expect(problems.contains { $0.contains(message) }, "\(problems)")
  }

  @Test("Without the option region, ALIBABA_CLOUD_REGION_ID sets the region")
  func regionVariable() throws {
    let lookup = ProviderLookup(environment: ["ALIBABA_CLOUD_REGION_ID": "cn-hangzhou"])
    #expect(lookup.validator.problems(in: try JoinEntry.parse("provider=aliyun tag_key=k tag_value=v")) == [])
  }
}
