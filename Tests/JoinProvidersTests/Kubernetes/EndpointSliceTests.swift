import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("Pods of a Kubernetes service")
struct EndpointSliceTests {
  private static let entry = "provider=k8s namespace=jobs service=dkron"

  /// The endpoints of a service with `publishNotReadyAddresses`. The last one is not a pod.
  private static let slices = """
    {"items":[{"metadata":{"namespace":"jobs","labels":{"kubernetes.io/service-name":"dkron"}},
    "ports":[{"name":"web","port":8080},{"name":"serf-udp","port":8950},{"name":"serf-tcp","port":8950}],"endpoints":[
    {"addresses":["10.42.0.1"],"conditions":{"ready":true,"serving":false,"terminating":false},"hostname":"dkron-1",
    "targetRef":{"kind":"Pod","name":"dkron-1"}},
    {"addresses":["10.42.0.2"],"conditions":{"ready":true,"serving":true,"terminating":false},"hostname":"dkron-2",
    "targetRef":{"kind":"Pod","name":"dkron-2"}},
    {"addresses":["10.42.0.3"],"conditions":{"ready":true,"serving":true,"terminating":true},"hostname":"dkron-3",
    "targetRef":{"kind":"Pod","name":"dkron-3"}}]},
    {"metadata":{"namespace":"jobs"},"ports":[{"name":"","port":80}],"endpoints":[{"addresses":["2001:db8::4"]}]}]}
    """

  @Test(
    "A lookup finds all endpoints that are not terminating, the ready ones first, with the port for gossip",
    arguments: [
      ("", ["10.42.0.2:8950", "2001:db8::4", "10.42.0.1:8950"]), ("ready=true", ["10.42.0.2:8950", "2001:db8::4"]),
      ("addr_type=public_v6", ["2001:db8::4"]), ("subnet=10.42.0.0/16", ["10.42.0.2:8950", "10.42.0.1:8950"]),
      ("addr_type=hostname", ["dkron-1.dkron.jobs.svc:8950", "dkron-2.dkron.jobs.svc:8950"]),
    ])
  func endpoints(options: String, expected: [String]) async throws {
    let pages = try await FakeKubernetes.lookupInPod.run(
      "\(Self.entry) \(options)", ScriptedTransport(.text(200, Self.slices)))
    #expect(pages.addresses + pages.flatMap(\.hosts).map(\.description) == expected)
    #expect(pages.first?.rowCount == 4)
    #expect(pages.skipped["terminating"] == 1)
    #expect(pages.skipped.values.reduce(0, +) == 4 - expected.count)
  }

  @Test(
    "Of several ports for gossip, the join port wins, and otherwise the lowest",
    arguments: [(8301, 8301), (8302, 8302), (8946, 8301), (8500, 8301), (nil, 8301)] as [(UInt16?, UInt16)])
  func severalPorts(joinPort: UInt16?, expected: UInt16) async throws {
    let slices = """
      {"items":[{"ports":[{"name":"serfwan-udp","port":8302},{"name":"http","port":8500},
      {"name":"serflan-tcp","port":8301}],"endpoints":[{"addresses":["10.42.0.1"]}]}]}
      """
    var lookup = FakeKubernetes.lookupInPod
    lookup.joinPort = joinPort
    #expect(
      try await lookup.run(Self.entry, ScriptedTransport(.text(200, slices))).addresses == ["10.42.0.1:\(expected)"])
  }

  @Test("The error for a missing permission names the resource")
  func forbidden() async throws {
    let transport = ScriptedTransport(FakeKubernetes.error(403, "Forbidden"))
    let error = try #require(await FakeKubernetes.lookupInPod.failure(Self.entry, transport))
    #expect(error.remedy == "add a Role that allows list on endpointslices in namespace jobs, and a RoleBinding for it")
  }

  @Test(
    "A service cannot be combined with options that select pods or their hosts",
    arguments: ["label_selector=x", "field_selector=x", "tag.app=x", "host_network=true"])
  func incompatibleOption(_ option: String) async throws {
    let error = try #require(await FakeKubernetes.lookupInPod.failure("\(Self.entry) \(option)"))
    #expect(error.code == .configuration)
    #expect(error.message.contains("service cannot be used with"))
  }
}
