import CloudHTTP
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite("Oracle Cloud")
struct OCITests {
  private func lookup(_ environment: Environment = [:], files: [String: String] = [:]) -> ProviderLookup {
    ProviderLookup(
      environment: environment, files: InMemoryFiles(files.merging(["/key.pem": FakeOCI.privateKey]) { $1 }))
  }

  // MARK: - Addresses

  /// Returns the response of a compartment with two instances. The first has one VNIC, and the second has two.
  private static func network(_ request: CloudRequest) -> HTTPResponse {
    let path = URLParts(request.url)?.path.trimmingPrefix("/20160918/") ?? ""
    let body =
      switch path {
      case "instances": "[\(FakeOCI.instance("a")),\(FakeOCI.instance("b"))]"
      case "vnicAttachments":
        "[\(FakeOCI.attachment(of: "a", vnic: "a1")),\(FakeOCI.attachment(of: "b", vnic: "b2")),"
          + "\(FakeOCI.attachment(of: "b", vnic: "b1"))]"
      case "privateIps":
        """
        [{"vnicId":"ocid1.vnic.oc1.iad.a1","ipAddress":"10.0.0.9","isPrimary":false},
        {"vnicId":"ocid1.vnic.oc1.iad.a1","ipAddress":"10.0.0.1","isPrimary":true},
        {"vnicId":"ocid1.vnic.oc1.iad.b1","ipAddress":"10.0.0.2","isPrimary":true},
        {"vnicId":"ocid1.vnic.oc1.iad.b2","ipAddress":"10.7.0.2","isPrimary":true}]
        """
      case "vnics/ocid1.vnic.oc1.iad.a1":
        """
        {"privateIp":"10.0.0.1","publicIp":"203.0.113.1","ipv6Addresses":["2001:db8::1"],"isPrimary":true,
        "hostnameLabel":"web-a","subnetId":"s"}
        """
      case "vnics/ocid1.vnic.oc1.iad.b1":
        #"{"privateIp":"10.0.0.2","publicIp":null,"isPrimary":true,"hostnameLabel":"web-b","subnetId":"s"}"#
      case "vnics/ocid1.vnic.oc1.iad.b2": #"{"privateIp":"10.7.0.2","isPrimary":false,"subnetId":"s"}"#
      case "subnets/s": #"{"subnetDomainName":"subnet1.vcn1.oraclevcn.com"}"#
      default: ""
      }
    return .text(body.isEmpty ? 404 : 200, body)
  }

  @Test(
    "The addresses are found with few requests, and belong to the primary VNIC unless the entry names a subnet",
    arguments: [
      // Only the instance with two VNICs needs requests of its own.
      ("", ["10.0.0.1", "10.0.0.2"], ["vnics", "vnics"]), ("subnet=10.7.0.0/16", ["10.7.0.2"], []),
      ("addr_type=public_v4", ["203.0.113.1"], ["vnics", "vnics", "vnics"]),
      ("addr_type=public_v6", ["2001:db8::1"], ["vnics", "vnics", "vnics"]),
      (
        "addr_type=hostname", ["web-a.subnet1.vcn1.oraclevcn.com", "web-b.subnet1.vcn1.oraclevcn.com"],
        ["subnets", "vnics", "vnics", "vnics"]
      ),
    ])
  func addresses(options: String, expected: [String], singleRequests: [String]) async throws {
    let transport = ScriptedTransport { Self.network($0) }
    let pages = try await lookup().run("\(FakeOCI.entry) \(FakeOCI.apiKey) \(options)", transport)
    #expect(pages.addresses + pages.flatMap(\.hosts).map(\.description) == expected)
    let folders = transport.requests.compactMap { URLParts($0.url)?.path.split(separator: "/") }
    #expect(folders.filter { $0.count == 3 }.map { String($0[1]) }.sorted() == singleRequests)
    #expect(folders.count { $0.last == "vnicAttachments" } == 1)
  }

  @Test(
    "If some VNICs cannot be read, the other instances are found, and only the status 404 is ignored",
    arguments: [
      (["iad.b2"], 404, ["10.0.0.1", "10.0.0.2"], nil), (["iad.b"], 404, ["10.0.0.1"], nil),
      (["iad.b"], 403, ["10.0.0.1"], 403), (["vnics/", "privateIps"], 404, [], 404),
    ] as [([String], Int, [String], Int?)])
  func unreadableVNICs(urlParts: [String], status: Int, expected: [String], errorStatus: Int?) async {
    let transport = ScriptedTransport { request in
      urlParts.contains { request.url.contains($0) } ? .text(status) : Self.network(request)
    }
    let (pages, error) = await lookup().result("\(FakeOCI.entry) \(FakeOCI.apiKey)", transport)
    #expect(pages.addresses == expected)
    #expect(error?.response?.status == errorStatus)
  }

  @Test("Without the permission to list private addresses, each VNIC is requested")
  func singleVNICs() async throws {
    let transport = ScriptedTransport { $0.url.contains("/privateIps?") ? .text(404) : Self.network($0) }
    let pages = try await lookup().run("\(FakeOCI.entry) \(FakeOCI.apiKey)", transport)
    #expect(pages.addresses == ["10.0.0.1", "10.0.0.2"])
  }

  @Test(
    "Instances are selected by freeform and defined tags, and only the keys of defined tags ignore the letter case",
    arguments: [
      ("tag.dkron=agent,server", 2), ("tag.dkron=agent", 0), ("tag.Operations.CostCenter=42", 2),
      ("tag_key=Operations.CostCenter tag_value=43", 0), ("tag.operations.COSTCENTER=42", 2), ("tag.Dkron=server", 0),
    ])
  func tags(options: String, count: Int) async throws {
    let entry = "provider=oci region=us-ashburn-1 compartment_id=ocid1.compartment.oc1..c \(FakeOCI.apiKey) \(options)"
    let pages = try await lookup().run(entry, ScriptedTransport { Self.network($0) })
    #expect(pages.addresses.count == count)
    #expect(pages.skipped == (count == 0 ? ["without the tag": 2] : [:]))
  }

  // MARK: - Credentials

  @Test("A profile inherits the settings of DEFAULT, and the entry takes precedence over its region")
  func profile() async throws {
    let lookup = lookup(["OCI_CLI_PROFILE": "ops", "HOME": "/u"], files: ["/u/.oci/config": FakeOCI.config])
    let entry = "provider=oci compartment_id=ocid1.compartment.oc1..c tag.dkron=server"
    for (option, region) in [("", "us-phoenix-1"), ("region=eu-frankfurt-1", "eu-frankfurt-1")] {
      let transport = ScriptedTransport(.text(200, "[]"))
      let pages = try await lookup.run("\(entry) \(option)", transport)
      #expect(pages.first?.origin == "region \(region), credentials from profile ops")
      let request = try #require(transport.requests.first)
      #expect(request.url.hasPrefix("https://iaas.\(region).oraclecloud.com/20160918/instances?"))
      #expect(
        request.header("Authorization")?.hasPrefix(
          #"Signature keyId="ocid1.tenancy.oc1..t/ocid1.user.oc1..u/b4:fd:fa:"#) == true)
    }
  }

  @Test(
    "Incomplete settings cause an error that names what is missing, and no request is sent",
    arguments: [
      ("profile=none", "does not contain profile none"), ("profile=DEFAULT", "user is missing in profile DEFAULT"),
      ("profile=ops", "the compartment is missing"), ("profile=ops config_file=/none", "/none does not exist"),
      ("\(FakeOCI.apiKey) compartment_id=ocid1.compartment.oc1..c", "the region is missing"),
      ("user=ocid1.user.oc1..u", "user is given without tenancy"), ("compartment_id=dkron", "compartment_id=dkron"),
    ])
  func incompleteSettings(options: String, message: String) async throws {
    let transport = ScriptedTransport()
    let lookup = lookup(["OCI_CONFIG_FILE": "/config"], files: ["/config": FakeOCI.config])
    let error = try #require(await lookup.failure("provider=oci tag.dkron=server \(options)", transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains(message), "\(error.message)")
    #expect(transport.requests.isEmpty)
  }

  // MARK: - The identity of the instance

  /// A token that expires on 2026-11-23 at 10:20 UTC.
  private static let token =
    "canary-header.\(Base64.encodeURLSafe(Array(#"{"exp":1795429200}"#.utf8))).canary-signature"

  /// Returns the response of the metadata service or the auth service; nil for any other request.
  static func identity(_ request: CloudRequest) throws -> HTTPResponse? {
    switch request.url {
    case "http://169.254.169.254/opc/v2/instance/":
      return .text(
        200,
        """
        {"canonicalRegionName":"us-langley-1","compartmentId":"ocid1.compartment.oc2..own",
        "tenantId":"ocid1.tenancy.oc2..t","regionInfo":{"realmDomainComponent":"oraclegovcloud.com"}}
        """)
    case "http://169.254.169.254/opc/v2/identity/cert.pem", "http://169.254.169.254/opc/v2/identity/intermediate.pem":
      return .text(200, try Fixture.text("azure/certificate.pem"))
    case "http://169.254.169.254/opc/v2/identity/key.pem": return .text(200, FakeOCI.privateKey)
    case "https://auth.us-langley-1.oraclegovcloud.com/v1/x509": return .text(200, #"{"token":"\#(token)"}"#)
    default: return nil
    }
  }

  @Test("Without other credentials, the identity of this instance is used, and its token is renewed before it expires")
  func instancePrincipal() async throws {
    let transport = ScriptedTransport { request in (try? Self.identity(request)) ?? .text(200, "[]") }
    let lookup = lookup()
    // The lookups are at 10:00, 10:18 and 10:19.
    for (minutesLater, tokenRequestCount) in [(0, 1), (18, 1), (1, 2)] {
      lookup.wallClock.advance(by: .seconds(minutesLater * 60))
      let pages = try await lookup.run("provider=oci tag.dkron=server", transport)
      #expect(pages.first?.origin == "region us-langley-1, credentials from the identity of this instance")
      #expect(transport.requests.count { $0.method == "POST" } == tokenRequestCount)
    }

    let listRequest = try #require(transport.requests.last)
    #expect(
      listRequest.url == "https://iaas.us-langley-1.oraclegovcloud.com/20160918/instances?"
        + "compartmentId=ocid1.compartment.oc2..own&lifecycleState=RUNNING&limit=1000")
    #expect(listRequest.header("Authorization")?.hasPrefix("Signature keyId=\"ST$\(Self.token)\",") == true)
    #expect(!lookup.log.text.contains("canary"))
  }

  @Test("The request for a token is signed with the key of the instance's certificate")
  func tokenRequest() async throws {
    let transport = ScriptedTransport { request in (try? Self.identity(request)) ?? .text(200, "[]") }
    _ = try await lookup().run("provider=oci tag.dkron=server", transport)
    let request = try #require(transport.requests.first { $0.method == "POST" })
    let hash = try #require(request.header("x-content-sha256"))
    #expect(hash == Base64.encode(Digest.sha256(request.body)))
    let message = """
      date: Mon, 23 Nov 2026 10:00:00 GMT
      (request-target): post /v1/x509
      content-length: \(request.body.count)
      content-type: application/json
      x-content-sha256: \(hash)
      """
    let authorization = try #require(request.header("Authorization"))
    #expect(authorization.hasPrefix("Signature keyId=\"ocid1.tenancy.oc2..t/fed-x509-sha256/"))
    let signature = try #require(authorization.firstMatch(of: /,signature="([^"]+)"/)?.output.1)
    #expect(
      SignatureVerifier.accepts(
        try #require(Base64.decode(String(signature))), of: Array(message.utf8), digest: .sha256,
        privateKeyPEM: FakeOCI.privateKey))
  }

  @Test("On a machine of another cloud, the error gives the reason for each source of credentials")
  func otherCloud() async throws {
    let error = try #require(
      await lookup(["HOME": "/u"]).failure("provider=oci tag.dkron=server", ScriptedTransport { _ in .text(404) }))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains("/u/.oci/config does not exist"))
    #expect(error.message.contains("cannot use the metadata service of Oracle Cloud"))
  }

  // MARK: - Errors

  @Test(
    "An error response has the expected classification and remedy",
    arguments: [
      ErrorExample(401, "NotAuthenticated", .denied, "clock"),
      ErrorExample(404, "NotAuthorizedOrNotFound", .denied, "read instance-family"),
      ErrorExample(400, "InvalidParameter", .configuration, "compartment_id="),
      ErrorExample(429, "TooManyRequests", .throttled, "if this persists", isTransient: true),
      ErrorExample(500, "InternalServerError", .serverFault, "if this persists", isTransient: true),
    ])
  func errors(_ example: ErrorExample) throws {
    let response = example.response(#"{"code":"\#(example.serviceCode)","message":"message of the service"}"#)
    try example.check(
      OCIClient.classify(response, origin: "the entry"), says: "\(example.serviceCode): message of the service")
  }
}
