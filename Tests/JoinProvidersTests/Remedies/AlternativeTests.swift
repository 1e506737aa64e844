import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("A lookup records what its defaults have passed over")
struct AlternativeTests {
  // MARK: - The endpoint

  @Test(
    "A failure at the endpoint from the catalog names the others",
    arguments: [
      (
        "region=R1", ["interface=internal gives https://internal.r1.nova.example"],
        ["region=", "compute_endpoint="]
      ),
      ("interface=public", ["region=R2 gives https://public.r2.nova.example"], ["interface="]),
      ("compute_endpoint=https://nova.example/v2.1", [], ["default"]),
    ])
  func catalog(options: String, named: [String], absent: [String]) async throws {
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      guard FakeOpenStack.isTokenRequest(request) else { throw HTTPTransportError(.tls, "no handshake") }
      return FakeOpenStack.token()
    }
    let report = try await ProviderLookup().report("\(FakeOpenStack.entry) \(options)", transport)
    let remedy = try #require(report.error?.remedy)
    #expect(named.allSatisfy(remedy.contains) && !absent.contains(where: remedy.contains), "\(remedy)")
  }

  @Test("A refusal names no default, because the service was reached")
  func refusal() async throws {
    let report = try await ProviderLookup().report(FakeOpenStack.entry, FakeOpenStack.transport(servers: .text(403)))
    #expect(report.error?.remedy == "give the user the role reader or member in the project")
  }

  @Test("A failure to reach SoftLayer names its private network", arguments: ["", "endpoint=https://api.example"])
  func privateEndpoint(options: String) async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in throw HTTPTransportError(.tls, "no handshake") }
    let entry = "provider=softlayer tag_value=dkron username=u api_key=canary \(options)"
    let report = try await ProviderLookup().report(entry, transport)
    #expect(report.error?.remedy.contains("endpoint=https://api.service.softlayer.com") == options.isEmpty)
  }

  // MARK: - Regions and projects

  @Test("A variable for another program's project is named in the result", arguments: ["", "project=p-2"])
  func narrowingVariable(options: String) async throws {
    let lookup = ProviderLookup(environment: ["SCW_DEFAULT_PROJECT_ID": "p-1"])
    let transport = ScriptedTransport(.text(200, #"{"servers":[]}"#))
    let report = try await lookup.report(
      "provider=scaleway region=fr-par-1 tag_name=a token=canary \(options)", transport)
    #expect(report.summary.hasPrefix("nothing found"), "\(report.summary)")
    #expect(report.summary.contains("; narrowed by SCW_DEFAULT_PROJECT_ID;") == options.isEmpty)
  }

  @Test("An empty result names the other regions of the catalog", arguments: ["", "region=R1"])
  func otherRegions(options: String) async throws {
    let transport = FakeOpenStack.transport(servers: FakeOpenStack.servers([]))
    let report = try await ProviderLookup().report("\(FakeOpenStack.entry) \(options)", transport)
    let advice = "; instead of the default, region=R2 gives https://public.r2.nova.example"
    #expect(report.summary.hasSuffix(advice) == options.isEmpty, "\(report.summary)")
  }

  @Test(
    "The region of a variable is named in the result",
    arguments: [
      ("", [:], false), ("", ["AWS_REGION": "eu-west-1"], true),
      ("region=eu-west-1", ["AWS_REGION": "eu-west-2"], false),
    ] as [(String, [String: String], Bool)])
  func awsRegion(options: String, variables: [String: String], isNarrowed: Bool) async throws {
    let lookup = ProviderLookup(environment: Environment(variables))
    let report = try await lookup.report("provider=aws tag.dkron=server \(options)", FakeAWS.transport())
    #expect(report.found == 1)
    #expect(report.summary.hasSuffix("; narrowed by AWS_REGION)") == isNarrowed, "\(report.summary)")
  }

  // MARK: - Addresses

  @Test("EC2's other kinds of address are read, although the entry does not use them")
  func awsAddresses() async throws {
    let instance = """
      <DescribeInstancesResponse><reservationSet><item><instancesSet><item><instanceState><name>running</name>
      </instanceState><privateIpAddress>10.0.0.5</privateIpAddress><ipAddress>203.0.113.5</ipAddress>
      <ipv6Address>2001:db8::5</ipv6Address></item></instancesSet></item></reservationSet></DescribeInstancesResponse>
      """
    let transport = FakeAWS.transport(ec2: { _ in .text(200, instance) })
    let advice = try await ProviderLookup().report("provider=aws filter.a=b", transport).alternatives.advice(
      for: .noAnswer)
    #expect(advice.hasSuffix("addr_type=public_v4 gives 203.0.113.5, and addr_type=public_v6 gives 2001:db8::5"))
  }

  @Test(
    "The family of a pod's address is a default, and outside the cluster, so is the pod itself",
    arguments: [
      (true, "", ["addr_type=private_v4 gives 10.42.0.5"]), (true, "addr_type=private_v4", []),
      (false, "addr_type=private_v4", ["host_network=true gives the address of the pod's host, 10.0.0.1"]),
      (false, "addr_type=private_v4 host_network=false", []), (false, "host_network=true", []),
    ])
  func pods(isInPod: Bool, options: String, alternatives: [String]) async throws {
    let pod = """
      {"metadata":{"name":"d","namespace":"jobs"},"status":{"phase":"Running","hostIP":"10.0.0.1","podIP":"fd00:42::5",
      "podIPs":[{"ip":"fd00:42::5"},{"ip":"10.42.0.5"}]}}
      """
    let lookup = isInPod ? FakeKubernetes.lookupInPod : FakeKubernetes.lookup(user: "token: canary")
    let transport = ScriptedTransport(.text(200, #"{"items":[\#(pod)]}"#))
    let report = try await lookup.report("provider=k8s label_selector=app \(options)", transport)
    let advice = report.alternatives.advice(for: .noAnswer)
    #expect(report.found == 1 && !report.summary.contains("default"))
    #expect(advice.split(separator: "default, ").dropFirst().map(String.init) == alternatives, "\(advice)")
  }

  // MARK: - The place of the tag

  private static let scaleSet = """
    {"id":"/subscriptions/s/resourceGroups/jobs/providers/Microsoft.Compute/virtualMachineScaleSets/servers",
    "tags":{"dkron":"server"},"properties":{"orchestrationMode":"Uniform"}}
    """
  private static let machine = #"{"id":"\#(FakeAzure.machineID("web-1"))","tags":{"dkron":"server"}}"#

  @Test(
    "If no interface has the tag, the result says what has",
    arguments: [
      ("", [machine], [], "tag_on=vm gives the machine web-1"),
      (
        "", [], [scaleSet],
        "replacing the tag with resource_group=jobs vm_scale_set=servers gives the scale set with it"
      ),
      ("tag_on=vm", [], [scaleSet], "vm_scale_set=servers gives the scale set with it"),
      ("", [], [], "on the resource group"),
    ] as [(String, [String], [String], String)])
  func tagPlace(options: String, machines: [String], scaleSets: [String], advice: String) async throws {
    let cloud = FakeAzure(lists: [
      FakeAzure.interfacesPath: FakeAzure.list([FakeAzure.interface("10.0.0.7", tags: "{}")]),
      FakeAzure.machinesPath: FakeAzure.list(machines), FakeAzure.scaleSetsPath: FakeAzure.list(scaleSets),
    ])
    let report = try await ProviderLookup().report("\(FakeAzure.entryWithSecret) \(options)", cloud.transport)
    #expect(report.summary.hasSuffix(advice), "\(report.summary)")
    #expect(report.summary.contains("spelling") == (machines + scaleSets).isEmpty)
  }
}
