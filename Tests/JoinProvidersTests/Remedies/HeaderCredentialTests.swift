import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

/// Tests credentials with a character that a header cannot carry.
@Suite struct HeaderCredentialTests {
  private static let aliyun = "aliyun region=cn-hangzhou tag.a=b"
  private static let tencent = "tencentcloud region=ap-tokyo tag.a=b"
  private static let accessKeys = [
    "ALIBABA_CLOUD_ACCESS_KEY_ID": "LTAI1", "ALIBABA_CLOUD_ACCESS_KEY_SECRET": "canary-secret",
    "TENCENTCLOUD_SECRET_ID": "AKID1",
    "TENCENTCLOUD_SECRET_KEY": "canary-secret",
  ]

  @Test(
    "The error names the variable, and nothing is sent",
    arguments: [
      ("consul service=a", "CONSUL_HTTP_TOKEN"), ("nomad service=a", "NOMAD_TOKEN"), ("hcloud", "HCLOUD_TOKEN"),
      ("digitalocean tag_name=a", "DIGITALOCEAN_TOKEN"), ("linode", "LINODE_TOKEN"), ("vultr", "VULTR_API_KEY"),
      ("packet project=p", "PACKET_AUTH_TOKEN"), ("scaleway region=fr-par tag_name=a", "SCW_SECRET_KEY"),
      ("proxmox url=https://pve.example tag_name=a", "PROXMOX_VE_API_TOKEN"),
      ("os auth_url=https://k.example/v3 tag.a=b", "OS_TOKEN"),
      ("http url=https://a.example/ token=@env:LIST_TOKEN", "LIST_TOKEN"),
      ("\(aliyun) access_key_id=LTAI1 access_key_secret=canary-secret security_token=@env:STS_TOKEN", "STS_TOKEN"),
      (aliyun, "ALIBABA_CLOUD_ACCESS_KEY_ID"), (aliyun, "ALIBABA_CLOUD_SECURITY_TOKEN"),
      (tencent, "TENCENTCLOUD_SECRET_ID"), (tencent, "TENCENTCLOUD_TOKEN"),
    ] as [(String, String)])
  func variable(entry: String, variable: String) async throws {
    let environment = Environment(Self.accessKeys.merging([variable: "canary\ncanary"]) { $1 })
    let transport = ScriptedTransport()
    let report = try await ProviderLookup(environment: environment).report("provider=\(entry)", transport)
    let error = try #require(report.error)
    #expect(error.code == .configuration)
    #expect(error.summary.contains(variable), "\(error)")
    #expect(error.message.contains("line break"), "\(error)")
    #expect(!"\(error)".contains("canary"))
    #expect(transport.requests.isEmpty)
  }

  @Test(
    "The error names the file, and the kind of character",
    arguments: [
      ("consul service=a", "canary\ncanary", "CONSUL_HTTP_TOKEN_FILE: /secret contains a line break"),
      (
        "os tag.a=b cloud=ops", "clouds: {ops: {auth_url: 'https://k.example/v3', token: canary\u{E9}}}",
        "token from /secret contains a control or non-ASCII character"
      ),
      (
        "oci tag.a=b config_file=/secret", "[DEFAULT]\ntenancy = ocid1.canary\n  canary\n",
        "tenancy in profile DEFAULT contains a line break"
      ),
    ])
  func file(entry: String, content: String, message: String) async throws {
    let lookup = ProviderLookup(
      environment: ["CONSUL_HTTP_TOKEN_FILE": "/secret", "OS_CLIENT_CONFIG_FILE": "/secret"],
      files: InMemoryFiles(["/secret": content]))
    let error = try #require(await lookup.failure("provider=\(entry)"))
    #expect(error.message.contains(message), "\(error)")
    #expect(!"\(error)".contains("canary"))
  }
}
