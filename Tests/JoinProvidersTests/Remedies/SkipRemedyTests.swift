import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

/// Tests the remedy for a lookup that skips all machines.
@Suite struct SkipRemedyTests {
  private static let linode = """
    {"data":[{"id":1,"label":"a","status":"running","region":"us-east","tags":[],"ipv4":["203.0.113.1"]}],"pages":1}
    """
  private static let hetzner = """
    {"servers":[{"name":"a","status":"running","location":{"name":"fsn1"},
    "private_net":[{"network":1,"ip":"10.1.0.1"}]}]}
    """
  private static let packet = #"{"devices":[{"state":"active","facility":{"code":"ams1"},"metro":{"code":"am"}}]}"#

  @Test(
    "A reason to skip machines has its own remedy",
    arguments: [
      (
        "digitalocean api_token=canary tag_name=a region=ams3",
        #"{"droplets":[{"status":"active","tags":["a"],"region":{"slug":"nyc1"}}]}"#, "correct region="
      ),
      (
        "digitalocean api_token=canary tag_name=a", #"{"droplets":[{"status":"off","tags":["a"]}]}"#,
        "start those that are not running"
      ),
      ("linode api_token=canary region=us-west", linode, "correct region="),
      ("linode api_token=canary addr_type=vpc_v4", linode, "attach the members to a VPC"),
      ("linode api_token=canary", linode, "vpc=true reads addresses in VPCs too; addresses in VLANs are never read"),
      ("hcloud api_token=canary location=hel1", hetzner, "correct location="),
      ("hcloud api_token=canary network=2", hetzner, "correct network="),
      ("packet auth_token=canary project=p facility=ny5", packet, "correct facility="),
      ("packet auth_token=canary project=p metro=ny", packet, "correct metro="),
      (
        "vultr api_key=canary region=ams",
        #"{"instances":[{"label":"a","region":"ewr","tags":[],"status":"active","power_status":"running"}],"#
          + #""meta":{"links":{"next":""}}}"#, "correct region="
      ),
      (
        "softlayer username=u api_key=canary tag_value=a datacenter=dal10",
        #"[{"id":1,"datacenter":{"name":"ams01"},"tagReferences":[{"tag":{"name":"a"}}]}]"#, "correct datacenter="
      ),
      (
        "consul service=a passing=true",
        #"[{"Node":{},"Service":{"Address":"10.0.0.1"},"Checks":[{"Status":"critical"}]}]"#, "remove passing=true"
      ),
    ] as [(String, String, String)])
  func reason(entry: String, body: String, remedy: String) async throws {
    let report = try await ProviderLookup().report("provider=\(entry)", ScriptedTransport { _ in .text(200, body) })
    #expect(report.emptiness?.remedy.contains(remedy) == true, "\(report.summary)")
  }

  @Test("An entry with vpc=true is not told to add it")
  func linodeWithVPC() async throws {
    let transport = ScriptedTransport { .text(200, $0.url.contains("vpcs") ? #"{"data":[],"pages":1}"# : Self.linode) }
    let report = try await ProviderLookup().report("provider=linode api_token=canary vpc=true", transport)
    #expect(report.summary.contains("attach the members") && !report.summary.contains("vpc="))
  }

  @Test("Servers of OpenStack outside of the network point to that option")
  func openStack() async throws {
    let report = try await ProviderLookup().report("\(FakeOpenStack.entry) network=wan", FakeOpenStack.transport())
    #expect(report.explanation == "correct network=, or attach the members to it")
  }

  @Test(
    "Each fault of a guest agent in Proxmox VE has its own remedy",
    arguments: [
      (500, #"{"data":null,"message":"No QEMU guest agent configured\n"}"#, "enable QEMU Guest Agent"),
      (500, #"{"data":null,"message":"QEMU guest agent is not running\n"}"#, "qemu-guest-agent is installed"),
      (200, #"{"data":{"result":{"error":{"class":"CommandNotFound","desc":"disabled"}}}}"#, "allow the command"),
      (500, #"{"data":null}"#, "qm agent ID ping"), (595, "", "check that their node runs"),
    ])
  func proxmox(status: Int, body: String, remedy: String) async throws {
    let machines = #"{"data":[{"vmid":101,"type":"qemu","node":"pve1","status":"running","tags":"a"}]}"#
    let transport = ScriptedTransport { $0.url.hasSuffix("type=vm") ? .text(200, machines) : .text(status, body) }
    let report = try await ProviderLookup().report(
      "provider=proxmox url=https://pve.example api_token=canary tag_name=a", transport)
    #expect(report.explanation?.contains(remedy) == true, "\(report.summary)")
  }

  @Test(
    "A tagged object in a vCenter that yields no address has a remedy",
    arguments: [
      ("VirtualMachine", FakeVCenter.machine("vm-1", adapters: ""), "check that VMware Tools runs"),
      ("VirtualMachine", FakeVCenter.machine("vm-1", error: "NoPermission"), "give the user the role Read-only"),
      ("Folder", "", "assign the tag to the virtual machines"),
    ])
  func vSphere(type: String, machine: String, remedy: String) async throws {
    let transport = ScriptedTransport { request in
      if request.url.hasSuffix("list-attached-objects") { return .text(200, #"[{"type":"\#(type)","id":"vm-1"}]"#) }
      return FakeVCenter.response(request) ?? .text(200, FakeVCenter.properties(machine))
    }
    let report = try await ProviderLookup().report(FakeVCenter.entry, transport)
    #expect(report.explanation?.hasPrefix(remedy) == true, "\(report.summary)")
  }

  @Test(
    "An announced address that the entry excludes points to the entry", arguments: ["v4=false", "subnet=10.1.0.0/16"])
  func multicastDNS(option: String) async throws {
    let records = [
      "_dkron._tcp.local PTR a._dkron._tcp.local", "a._dkron._tcp.local SRV 0 0 8946 a.local", "a.local A 10.0.0.1",
    ]
    let report = try await ProviderLookup(dns: ScriptedDNSClient(multicastResponses: [records]))
      .report("provider=mdns service=_dkron._tcp \(option)")
    #expect(report.skipped.map(\.reason) == ["with only addresses that the entry excludes"])
    #expect(report.explanation == "correct subnet, addr_type, v4 or v6 in the entry")
  }
}
