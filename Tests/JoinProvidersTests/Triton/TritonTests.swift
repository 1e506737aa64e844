import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

/// An entry and a machine for tests of this provider.
enum FakeTriton {
  /// The fingerprint of the key in `Fixtures/triton/key.pem`.
  static let keyID = "b4:fd:fa:e0:39:99:73:63:ca:8b:e0:fa:46:f3:f2:38"
  static let entry = "provider=triton account=ops url=https://cloudapi.example key_id=\(keyID) "

  /// A running machine with the tag `dkron-role=server`.
  static func machine(_ address: String) -> String {
    """
    {"id":"b6","name":"vm-\(address)","brand":"lx","state":"running","ips":["\(address)"],"primaryIp":"\(address)",\
    "tags":{"dkron-role":"server"},"package":"p1"}
    """
  }
}

@Suite struct TritonTests {
  private static let entry = FakeTriton.entry + "key_file=/key.pem "
  private static let keyIDOption = "key_id=\(FakeTriton.keyID)"
  private static let machines = """
    [{"name":"d1","state":"running","primaryIp":"203.0.113.26","ips":["203.0.113.26","10.88.0.5"],
    "tags":{"role":"server","level":3,"on":true,"part":0.5}},
    {"name":"d2","state":"stopped","primaryIp":"203.0.113.27","ips":[],"tags":{"role":"server"}},
    {"name":"d3","state":"running","primaryIp":"dhcp","ips":["dhcp"],"tags":{"role":"agent","level":"3"}}]
    """

  private func lookup(_ environment: Environment = [:]) throws -> ProviderLookup {
    ProviderLookup(environment: environment, files: InMemoryFiles(["/key.pem": try Fixture.text("triton/key.pem")]))
  }

  @Test(
    "Machines are selected by tags, and the request contains those with a single value",
    arguments: [
      ("tag_key=role tag_value=server", "&tag.role=server", ["not running": 1, "without the tag": 1]),
      // CloudAPI can search for a tag only together with its value.
      ("tag_key=role", "", ["not running": 1, "without an address": 1]),
      ("tag_key=role tag_value=''", "", ["not running": 1, "without an address": 1]),
      ("tag_key=level tag_value=3", "&tag.level=3", ["without the tag": 1, "without an address": 1]),
      ("tag.role=server,agent tag.level=3", "&tag.level=3", ["without the tag": 1, "without an address": 1]),
      ("tag_key=on tag_value=true", "&tag.on=true", ["without the tag": 2]),
      ("tag_key=part tag_value=0.5", "&tag.part=0.5", ["without the tag": 2]),
      ("", "", ["not running": 1, "without an address": 1]),
    ])
  func selection(options: String, tagQuery: String, skipped: [String: Int]) async throws {
    let transport = ScriptedTransport(.text(200, Self.machines))
    let page = try #require(try await lookup().run(Self.entry + "addr_type=primary " + options, transport).first)
    #expect([page].addresses == ["203.0.113.26"])
    #expect(page.skipped == skipped)
    #expect(page.rowCount == 3)
    // A search without a tag causes a warning.
    #expect(page.warnings.isEmpty == !options.isEmpty)
    #expect(
      transport.requests.map(\.url) == [
        "https://cloudapi.example/ops/machines?state=running\(tagQuery)&limit=1000&offset=0"
      ])
  }

  @Test(
    "The result is the primary address, or an address of the requested type or subnet",
    arguments: [
      ("", "203.0.113.26"), ("addr_type=primary", "203.0.113.26"), ("addr_type=private_v4", "10.88.0.5"),
      ("subnet=10.88.0.0/16", "10.88.0.5"),
      ("address_type=public_v4", "203.0.113.26"),  // An alias of addr_type.
    ])
  func addresses(option: String, expected: String) async throws {
    let transport = ScriptedTransport(.text(200, Self.machines))
    #expect(try await lookup().run(Self.entry + "tag_key=role \(option)", transport).addresses == [expected])
  }

  @Test("Another page is requested after each full page")
  func pages() async throws {
    let transport = ScriptedTransport { request in
      let count = request.url.hasSuffix("offset=2000") ? 1 : 1000
      let machines = (0..<count).map { FakeTriton.machine("10.0.\($0 / 250).\($0 % 250)") }
      return .text(200, "[\(machines.joined(separator: ","))]")
    }
    let pages = try await lookup().run(Self.entry + "tag_key=dkron-role", transport)
    #expect(pages.map(\.rowCount) == [1000, 1000, 1])
    #expect(transport.requests.map { $0.url.split(separator: "=").last } == ["0", "1000", "2000"])
  }

  @Test("If the entry has user=, the signature refers to a key of that sub-user")
  func subUser() async throws {
    let transport = ScriptedTransport(.text(200, Self.machines))
    let pages = try await lookup().run(Self.entry + "tag_key=role user=robot", transport)
    let request = try #require(transport.requests.first)
    #expect(request.header("Authorization")?.hasPrefix("Signature keyId=\"/ops/users/robot/keys/b4:fd:") == true)
    #expect(request.url.hasPrefix("https://cloudapi.example/ops/machines?"))
    #expect(pages.first?.origin == "user robot of account ops, key from /key.pem")
  }

  @Test("Environment variables that begin with TRITON_ have priority over those that begin with SDC_")
  func variables() async throws {
    let lookup = try lookup([
      "TRITON_ACCOUNT": "new", "SDC_ACCOUNT": "old", "SDC_URL": "https://sdc.example/base",
      "SDC_KEY_ID": FakeTriton.keyID, "SDC_KEY_FILE": "/key.pem",
    ])
    let transport = ScriptedTransport(.text(200, "[]"))
    _ = try await lookup.run("provider=triton tag_key=role", transport)
    #expect(transport.requests.first?.url.hasPrefix("https://sdc.example/base/new/machines?") == true)
  }

  @Test(
    "A public address is used by default only with a warning, and never for a machine without a private one",
    arguments: [
      ("", ["203.0.113.1", "10.0.0.3"], 2), ("addr_type=primary", ["203.0.113.1", "203.0.113.2", "10.0.0.3"], 0),
      ("addr_type=private_v4", ["10.0.0.1", "10.0.0.3"], 0),
    ])
  func publicAddresses(option: String, expected: [String], warningCount: Int) async throws {
    let machines = [["203.0.113.1", "10.0.0.1"], ["203.0.113.2"], ["10.0.0.3"]].map {
      #"{"state":"running","primaryIp":"\#($0[0])","ips":\#($0),"tags":{"role":"a"}}"#
    }
    let transport = ScriptedTransport(.text(200, "[\(machines.joined(separator: ","))]"))
    let pages = try await lookup().run(Self.entry + "tag.role=a \(option)", transport)
    #expect(pages.addresses == expected)
    #expect(pages.flatMap(\.warnings).count == warningCount)
  }

  @Test(
    "An invalid entry causes an error, and no request is sent",
    arguments: [
      ("account=ops url=https://c.example key_id=SHA256:short", "key_id"),
      ("account=ops url=http://c.example \(keyIDOption)", "url"),
      ("account=a/b url=https://c.example \(keyIDOption)", "account"),
      ("account=ops url=https://c.example \(keyIDOption) tag_value=x", "tag_value is given without tag_key"),
      ("url=https://c.example \(keyIDOption)", "account is missing"),
    ])
  func invalidEntry(options: String, message: String) async throws {
    let transport = ScriptedTransport()
    let error = try #require(await lookup().failure("provider=triton \(options)", transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains(message), "\(error.message)")
    #expect(transport.requests.isEmpty)
  }

  @Test(
    "An error response has the expected classification and remedy",
    arguments: [
      ErrorExample(401, "InvalidCredentials", .denied, "key_id is a key of account ops"),
      ErrorExample(401, "InvalidSignature", .denied, "key_id is a key of account ops"),
      ErrorExample(403, "NotAuthorized", .denied, "whether the account is enabled"),
      ErrorExample(404, "ResourceNotFound", .configuration, "if it is right, check url"),
      ErrorExample(404, "AccountDoesNotExist", .configuration, "the login name"),
      ErrorExample(449, "InvalidVersion", .configuration, "update"),
      ErrorExample(409, "InvalidArgument", .configuration, "check tag_key, tag_value and tag.NAME"),
      ErrorExample(420, "RequestThrottled", .throttled, "if this persists", isTransient: true),
      ErrorExample(503, "RequestThrottled", .throttled, "if this persists", isTransient: true),
      ErrorExample(500, "InternalError", .serverFault, "if this persists", isTransient: true),
      ErrorExample(418, "SomethingNew", .badResponse, "check the options"),
    ])
  func errors(example: ErrorExample) throws {
    let response = example.response(#"{"code":"\#(example.serviceCode)","message":"message of the service"}"#)
    try example.check(
      Triton.classify(response, signer: "account ops"), says: "\(example.serviceCode): message of the service")
  }

  @Test("An error response that is not from CloudAPI is not classified, except for the status 420")
  func otherServer() {
    #expect(Triton.classify(.test(502, "<html>"), signer: "account ops") == nil)
    // The status 420 means too many requests, even without a valid body.
    #expect(Triton.classify(.test(420, "Enhance your calm"), signer: "account ops")?.code == .throttled)
  }
}
