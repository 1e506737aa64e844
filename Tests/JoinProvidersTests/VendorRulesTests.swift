import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

/// Tests the rules of single vendors that fit into a row: a special host, or a field that only some machines have.
@Suite struct VendorRulesTests {
  private static let oci = "provider=oci compartment_id=ocid1.c tag.a=b \(FakeOCI.apiKey)"
  private static let tencent = "provider=tencentcloud tag.a=b access_key_id=a access_key_secret=canary"
  private static let aliyun = "provider=aliyun tag.a=b access_key_secret=canary access_key_id="

  @Test(
    "The first request goes to the host of the region",
    arguments: [
      ("\(oci) region=eu-frankfurt-2", [:], "https://iaas.eu-frankfurt-2.oraclecloud.eu/"),
      ("\(oci) region=US-Langley-1", [:], "https://iaas.us-langley-1.oraclegovcloud.com/"),
      (oci, ["OCI_REGION": "xx-new-1", "OCI_DEFAULT_REALM": "new.example"], "https://iaas.xx-new-1.new.example/"),
      ("\(tencent) region=ap-shanghai-fsi", [:], "https://cvm.ap-shanghai-fsi.tencentcloudapi.com/"),
      ("\(aliyun)a region=cn-north-2-gov-1", [:], "https://ecs.aliyuncs.com/"),
      (
        "\(aliyun)STS.\(String(repeating: "a", count: 30)) region=cn-beijing", [:],
        "https://ecs.cn-beijing.aliyuncs.com/"
      ),
      ("provider=linode api_token=canary", ["LINODE_URL": "api.test.example"], "https://api.test.example/v4/"),
      ("provider=linode api_token=canary", ["LINODE_API_VERSION": "v4beta"], "https://api.linode.com/v4beta/linode/"),
      ("\(aliyun)a region=cn-beijing", ["ECS_ENDPOINT": "https://ecs.test.example"], "https://ecs.test.example/?"),
      (
        "provider=softlayer tag_value=a username=a api_key=canary",
        ["SL_ENDPOINT_URL": "https://api.service.softlayer.com/xmlrpc/v3.1"],
        "https://api.service.softlayer.com/rest/v3.1/SoftLayer_Account/"
      ),
      ("provider=digitalocean tag_name=a api_token=canary", [:], "https://api.digitalocean.com/v2/"),
      (
        "provider=scaleway region=FR-PAR-1 tag_name=a token=canary", [:],
        "https://api.scaleway.com/instance/v1/zones/fr-"
      ),
      ("provider=http url='https://a.example/@ó?by=a@b'", [:], "https://a.example/@%C3%B3?by=a@b"),
      (FakeAzure.entryWithSecret, ["ARM_ENVIRONMENT": "AzureChinaCloud"], "https://login.chinacloudapi.cn/"),
      (FakeAzure.entryWithSecret, ["ARM_ENVIRONMENT": "AzureBleuCloud"], "https://login.sovcloud-identity.fr/"),
      (FakeAzure.entryWithSecret, ["ARM_ENVIRONMENT": "delos"], "https://login.sovcloud-identity.de/"),
    ] as [(String, [String: String], String)])
  func hosts(entry: String, variables: [String: String], url: String) async throws {
    let transport = ScriptedTransport(.text(418))
    let lookup = ProviderLookup(
      environment: Environment(variables), files: InMemoryFiles(["/key.pem": FakeOCI.privateKey]))
    let error = await lookup.failure(entry, transport)
    #expect(
      transport.requests.first?.url.hasPrefix(url) == true, "\(transport.requests.map(\.url)) \(error?.message ?? "")")
  }

  @Test(
    "A machine is found by what only this vendor has",
    arguments: [
      (
        "\(tencent) region=ap-seoul addr_type=public_v6",
        FakeTencentCloud.page([
          #"{"InstanceState":"RUNNING","PublicIPv6Addresses":["2001:db8::1"],"Tags":[{"Key":"a","Value":"b"}]}"#
        ]), "2001:db8::1"
      ),
      (
        "provider=digitalocean tag.role=JOBS api_token=canary",
        #"{"droplets":[{"status":"active","tags":["Role:Jobs"],"networks":{"v4":[{"ip_address":"10.0.0.1","type":"private"}]}}]}"#,
        "10.0.0.1"
      ),
      (
        "provider=softlayer tag.role=JOBS datacenter=FRA02 username=a api_key=canary",
        """
        [{"powerState":{"keyName":"RUNNING"},"datacenter":{"name":"fra02"},"primaryBackendIpAddress":"10.0.0.1",
        "tagReferences":[{"tag":{"name":"Role:Jobs"}}]}]
        """, "10.0.0.1"
      ),
    ])
  func machines(entry: String, response: String, address: String) async throws {
    #expect(try await ProviderLookup().run(entry, ScriptedTransport(.text(200, response))).addresses == [address])
  }

  @Test(
    "Vultr lists the addresses of an instance in several VPCs separately",
    arguments: [
      ("", ["10.8.0.3"], 2), ("subnet=10.9.0.0/24", ["10.9.0.3"], 2), ("addr_type=public_v6", ["2001:db8::1"], 1),
    ])
  func vultr(option: String, expected: [String], requestCount: Int) async throws {
    let transport = ScriptedTransport { request in
      request.url.contains("/instances/a/vpcs")
        ? .text(200, #"{"vpcs":[{"ip_address":"10.8.0.3"},{"ip_address":"10.9.0.3"}]}"#)
        : .text(
          200,
          """
          {"instances":[{"id":"a","label":"a","region":"ams","tags":[],"status":"active","power_status":"running",
          "main_ip":"100.68.0.1","internal_ip":"","v6_main_ip":"2001:db8::1"}],"meta":{"links":{"next":""}}}
          """)
    }
    let pages = try await ProviderLookup().run("provider=vultr region=AMS api_key=canary \(option)", transport)
    #expect(pages.addresses == expected && transport.requests.count == requestCount)
  }

  @Test(
    "Proxmox never returns the address of a container network, and that of a VPN only for a subnet",
    arguments: [
      ("cilium_host", "", []), ("kube-ipvs0", "subnet=10.0.0.0/8", []), ("lxdbr0", "", []),
      ("tunl0", "subnet=10.0.0.0/8", []),
      ("wg0", "", []), ("wg0", "subnet=10.0.0.0/8", ["10.0.0.1"]), ("vmbr0", "", ["10.0.0.1"]),
    ])
  func proxmox(interface: String, option: String, expected: [String]) async throws {
    let transport = ScriptedTransport(
      .text(200, #"{"data":[{"vmid":1,"type":"lxc","node":"a","status":"running","tags":"a"}]}"#),
      .text(200, #"{"data":[{"name":"\#(interface)","inet":"10.0.0.1/24"},{"name":"eth0","inet":"203.0.113.1/24"}]}"#))
    let entry = "provider=proxmox url=https://a.example tag_name=a api_token=canary \(option)"
    #expect(try await ProviderLookup().run(entry, transport).addresses == expected)
  }

  @Test(
    "The address in a VPC of Linode is private, whatever its range",
    arguments: [("private_v4", "198.51.100.1"), ("public_v4", "203.0.113.1")])
  func linode(type: String, address: String) async throws {
    let transport = ScriptedTransport(
      .text(200, #"{"data":[{"address":"198.51.100.1","linode_id":1,"active":true}],"pages":1}"#),
      .text(
        200,
        #"{"data":[{"id":1,"label":"a","status":"running","region":"a","tags":[],"ipv4":["203.0.113.1"]}],"pages":1}"#))
    let pages = try await ProviderLookup().run("provider=linode vpc=true api_token=canary addr_type=\(type)", transport)
    #expect(pages.addresses == [address])
  }

  @Test("Hetzner Cloud repeats a request after a conflict")
  func hetzner() async throws {
    let transport = ScriptedTransport(.text(409), .text(200, #"{"servers":[]}"#))
    let error = await ProviderLookup().failure("provider=hcloud api_token=canary", transport)
    #expect(error == nil)
    #expect(transport.requests.count == 2)
  }

  @Test(
    "White space around a key in a variable does not matter",
    arguments: [
      ("provider=vultr", ["VULTR_API_KEY": "%"]),
      (
        "provider=aws region=eu-west-1 tag.a=b",
        ["AWS_ACCESS_KEY_ID": "%", "AWS_SECRET_ACCESS_KEY": "%", "AWS_SESSION_TOKEN": "%"]
      ),
      ("provider=tencentcloud region=a tag.a=b", ["TENCENTCLOUD_SECRET_ID": "%", "TENCENTCLOUD_SECRET_KEY": "%"]),
      (
        "provider=azure tag.a=b subscription_id=s",
        ["AZURE_TENANT_ID": "%", "AZURE_CLIENT_ID": "%", "AZURE_CLIENT_SECRET": "%"]
      ),
    ])
  func spaces(entry: String, variables: [String: String]) async throws {
    var requests: [String] = []
    for value in ["word", "\n word \r\n"] {
      let transport = ScriptedTransport(.text(418))
      _ = await ProviderLookup(environment: Environment(variables.mapValues { _ in value })).failure(entry, transport)
      let request = try #require(transport.requests.first)
      requests.append("\(request.url) \(request.headers) \(request.body)")
    }
    #expect(requests[0] == requests[1])
  }

  @Test("A token with a slash before the host is not mistaken for a host with a path")
  func tokenInURL() async throws {
    let error = try #require(await ProviderLookup().failure("provider=http url=https://canary/b@a.example/list"))
    #expect(error.code == .configuration && !"\(error)".contains("canary"))
  }

  @Test("If a password with a space at its end is refused, the remedy names the space")
  func password() async throws {
    let context = DiscoveryContext.test(
      clock: ManualClock(), transport: ScriptedTransport(.text(401)), files: InMemoryFiles(["/p": "canary \n"]))
    let report = await DiscoverySession(registry: ProviderLookup.registry, context: context)
      .lookUp(try JoinEntry.parse("provider=http url=https://a.example user=a password=@file:/p")) { _ in }
    #expect(report.error?.remedy.hasPrefix("the password begins or ends with a space") == true)
  }
}
