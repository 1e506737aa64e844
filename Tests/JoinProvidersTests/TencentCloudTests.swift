import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite("Tencent Cloud")
struct TencentCloudTests {
  private static let entry = "provider=tencentcloud region=ap-guangzhou access_key_id=AKID1 access_key_secret=canary "
  private static let instances = FakeTencentCloud.page([
    """
    {"InstanceName":"web-1","InstanceState":"RUNNING","PrivateIpAddresses":["10.0.0.4"],\
    "PublicIpAddresses":["203.0.113.8"],"IPv6Addresses":["fd00::4","2001:db8::4"],\
    "Tags":[{"Key":"dkron","Value":"server"},{"Key":"zone","Value":""}]}
    """,
    #"{"InstanceState":"STOPPED","PrivateIpAddresses":["10.0.0.5"],"Tags":[{"Key":"dkron","Value":"server"}]}"#,
    #"{"InstanceState":"RUNNING","PrivateIpAddresses":["10.0.0.6"],"Tags":[{"Key":"dkron","Value":"agent"}]}"#,
    #"{"InstanceState":"RUNNING","PublicIpAddresses":null,"Tags":[{"Key":"dkron","Value":"server"}]}"#,
  ])

  @Test(
    "addr_type selects the address, and instances that do not match are counted by reason",
    arguments: [
      ("private_v4", "10.0.0.4", "without a private IPv4 address"),
      ("public_v4", "203.0.113.8", "without a public IPv4 address"),
      ("private_v6", "fd00::4", "without a private IPv6 address"),
      ("public_v6", "2001:db8::4", "without a public IPv6 address"),
    ])
  func addresses(type: String, address: String, skipReason: String) async throws {
    let pages = try await ProviderLookup().run(
      Self.entry + "tag_key=dkron tag_value=server addr_type=\(type)", ScriptedTransport(.text(200, Self.instances)))
    #expect(pages.addresses == [address])
    #expect(pages.skipped == ["without the tag": 1, "not running": 1, skipReason: 1])
    #expect(pages.first?.origin == "region ap-guangzhou, access key from the entry")
  }

  @Test("The signed request contains the filters that the service supports, and the program checks the others")
  func filters() async throws {
    let transport = ScriptedTransport(.text(200, Self.instances))
    let lookup = ProviderLookup()
    let pages = try await lookup.run(
      Self.entry + "tag_key=zone tag_value='' tag.dkron=server,a tag.other=1,2,3,4,5,6", transport)
    #expect(pages.addresses == [])
    let request = try #require(transport.requests.first)
    #expect(
      String(decoding: request.body, as: UTF8.self) == """
        {"Filters":[{"Name":"instance-state","Values":["RUNNING"]},{"Name":"tag:zone","Values":[""]},\
        {"Name":"tag:dkron","Values":["server","a"]}],"Limit":100,"Offset":0}
        """)
    let signer = TC3(
      key: AccessKey(id: "AKID1", secret: Secret("canary")), service: "cvm", apiVersion: "2017-03-12")
    let signed = signer.sign(
      url: "https://cvm.tencentcloudapi.com/", action: "DescribeInstances", region: "ap-guangzhou", body: request.body,
      date: lookup.wallClock.now)
    #expect(request.header("Authorization") == signed.headers.last?.value)
  }

  @Test("A temporary access key can come from environment variables")
  func environment() async throws {
    let lookup = ProviderLookup(environment: [
      "TENCENTCLOUD_REGION": "ap-tokyo", "TENCENTCLOUD_SECRET_ID": "AKID2", "TENCENTCLOUD_SECRET_KEY": "canary-secret",
      "TENCENTCLOUD_TOKEN": "canary-token",
    ])
    let transport = ScriptedTransport(.text(200, Self.instances))
    let pages = try await lookup.run("provider=tencentcloud tag.dkron=server", transport)
    #expect(pages.first?.origin == "region ap-tokyo, access key from the environment")
    #expect(transport.requests.first?.header("X-TC-Token") == "canary-token")

    // The token does not belong to the access key in this entry.
    let otherTransport = ScriptedTransport(.text(200, Self.instances))
    _ = try await lookup.run(Self.entry + "tag.dkron=server", otherTransport)
    #expect(otherTransport.requests.map { $0.header("X-TC-Token") } == [nil])
  }

  @Test("Without an access key, the lookup fails, and no request is sent")
  func missingKey() async throws {
    let transport = ScriptedTransport()
    let error = try #require(
      await ProviderLookup().failure("provider=tencentcloud region=ap-tokyo tag.dkron=server", transport))
    #expect(error.code == .noCredentials)
    #expect(error.remedy.contains("TENCENTCLOUD_SECRET_ID"))
    #expect(transport.requests.isEmpty)
  }

  @Test(
    "An error in a response with the status 200 has the expected code and remedy",
    arguments: [
      ("AuthFailure.SecretIdNotFound", DiscoveryError.Code.denied, "exists and is enabled", 1),
      ("AuthFailure.SignatureExpire", .denied, "set the clock", 1),
      ("AuthFailure.TokenFailure", .denied, "TENCENTCLOUD_TOKEN", 1),
      ("AuthFailure.UnauthorizedOperation", .denied, "cvm:DescribeInstances", 1),
      ("UnauthorizedOperation.Tag", .denied, "cvm:DescribeInstances", 1),
      ("UnsupportedRegion", .configuration, "region=", 1), ("InvalidParameterValue", .configuration, "tags", 1),
      ("RequestLimitExceeded.UinLimitExceeded", .throttled, "if this persists", 3),
      ("InternalError", .serverFault, "if this persists", 3), ("SomethingNew", .badResponse, "check the options", 1),
    ])
  func errors(serviceCode: String, code: DiscoveryError.Code, remedy: String, attempts: Int) async throws {
    let transport = ScriptedTransport { _ in .text(200, FakeTencentCloud.error(serviceCode)) }
    let error = try #require(await ProviderLookup().failure(Self.entry + "tag.dkron=server", transport))
    #expect(error.code == code)
    #expect(error.remedy.contains(remedy), "\(error.remedy)")
    #expect(error.message.contains("\(serviceCode): message of the service; request ID R-1"), "\(error.message)")
    #expect(transport.requests.count == attempts)
  }
}
