import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite struct ConsulTests {
  private static let instances = """
    [{"Node":{"Node":"a","Address":"10.0.0.1"},"Service":{"Tags":["server","eu"],"Address":"","Port":8946},
    "Checks":[{"CheckID":"serfHealth","Status":"passing"},{"CheckID":"service:dkron","Status":"critical"}]},
    {"Node":{"Node":"b","Address":"10.0.0.2"},"Service":{"Tags":["eu","Server"],"Address":"2001:db8::2","Port":0},
    "Checks":[{"CheckID":"serfHealth","Status":"passing"}]},
    {"Node":{"Node":"c","Address":"10.0.0.3"},"Service":{"Tags":["server","eu"],"Address":"c.example","Port":20100},
    "Checks":[]},
    {"Node":{"Node":"d","Address":"10.0.0.4"},"Service":{"Tags":["server"],"Address":"10.1.0.4","Port":8946}}]
    """

  @Test("An instance has its own address or that of its node, and comes last if a health check fails")
  func addresses() async throws {
    let entry = "provider=consul service=dkron tag=server,eu"
    let pages = try await ProviderLookup().run(entry, ScriptedTransport(.text(200, Self.instances)))
    let page = try #require(pages.first)
    #expect(pages.addresses == ["2001:db8::2", "10.0.0.1:8946"])
    #expect(pages.map { $0.seeds.map(\.isReady) } == [[true], [false]])
    #expect(page.hosts.map(\.description) == ["c.example:20100"])
    #expect(page.skipped == ["without the tag": 1])
    #expect(page.warnings.isEmpty)
  }

  @Test("Consul is asked only for the instances with the tags")
  func tagsInRequest() async throws {
    let transport = ScriptedTransport(.text(200, "[]"))
    _ = try await ProviderLookup().run(#"provider=consul service=dkron tag="server,a&b c""#, transport)
    #expect(transport.requests.first?.url.hasSuffix("?stale=&tag=server&tag=a%26b%20c") == true)
  }

  @Test("With passing=true, instances with a failed health check are skipped")
  func passing() async throws {
    let transport = ScriptedTransport(.text(200, Self.instances))
    let pages = try await ProviderLookup().run("provider=consul service=dkron passing=true", transport)
    #expect(pages.addresses == ["2001:db8::2", "10.1.0.4:8946"])
    #expect(pages.skipped == ["not passing its health checks": 1])
  }

  @Test(
    "The environment variables of Consul's own tools have the same meaning",
    arguments: [
      ([:], "http://127.0.0.1:8500/v1/health/service/dkron?stale="),
      (["CONSUL_HTTP_ADDR": "consul.example:8500"], "http://consul.example:8500/v1/health/service/dkron?stale="),
      (
        ["CONSUL_HTTP_ADDR": "127.0.0.1:8501", "CONSUL_HTTP_SSL": "true"],
        "https://127.0.0.1:8501/v1/health/service/dkron?stale="
      ),
      (
        ["CONSUL_HTTP_ADDR": "https://proxy.example/consul", "CONSUL_NAMESPACE": "jobs", "CONSUL_PARTITION": "eu"],
        "https://proxy.example/consul/v1/health/service/dkron?ns=jobs&partition=eu&stale="
      ),
    ] as [([String: String], String)])
  func environment(variables: [String: String], url: String) async throws {
    let transport = ScriptedTransport(.text(200, "[]"))
    _ = try await ProviderLookup(environment: Environment(variables)).run("provider=consul service=dkron", transport)
    #expect(transport.requests.map(\.url) == [url])
  }

  @Test("The token and the certificates can be in files")
  func files() async throws {
    let lookup = ProviderLookup(
      environment: [
        "CONSUL_HTTP_TOKEN_FILE": "/token", "CONSUL_HTTP_TOKEN": "other", "CONSUL_CACERT": "/ca.pem",
        "CONSUL_CLIENT_CERT": "/cert.pem",
        "CONSUL_CLIENT_KEY": "/key.pem",
      ],
      files: InMemoryFiles(["/token": "canary-token\n", "/ca.pem": "roots", "/cert.pem": "chain", "/key.pem": "canary"])
    )
    let transport = ScriptedTransport(.text(200, "[]"))
    _ = try await lookup.run("provider=consul service=dkron", transport)
    let request = try #require(transport.requests.first)
    #expect(request.header("X-Consul-Token") == "canary-token")
    #expect(request.tls.rootsPEM == "roots")
    #expect(request.tls.certificatePEM == "chain")
    #expect(request.tls.privateKeyPEM == "canary")
  }

  @Test("A warning is shown if others can read the token, or if the token may not read all instances")
  func warnings() async throws {
    let transport = ScriptedTransport(
      .text(200, headers: [(name: "X-Consul-Results-Filtered-By-ACLs", value: "true")], "[]"))
    let pages = try await ProviderLookup().run(
      "provider=consul service=dkron url=consul.example:8500 token=canary-token", transport)
    let warnings = pages.flatMap(\.warnings)
    #expect(warnings.count == 2)
    #expect(warnings.first?.contains("consul.example:8500 without encryption") == true)
    #expect(warnings.last?.contains("node:read") == true && pages.contains(where: \.isPartial))
  }

  @Test(
    "An error response of an agent has the expected classification and remedy",
    arguments: [
      ErrorExample(403, "Permission denied: token lacks permission", .denied, "node:read"),
      ErrorExample(403, "ACL not found", .denied, "the token is mistyped, deleted"),
      ErrorExample(
        500, "rpc error making call: No path to datacenter", .configuration, "correct dc, or check that the servers"),
      ErrorExample(500, "No known Consul servers", .serverFault, "log of the agent", isTransient: true),
    ])
  func errors(_ example: ErrorExample) throws {
    try example.check(Consul.classify(example.response), says: example.bodyOrServiceCode)
  }

  @Test("With max=1, a passing instance with a host name wins over a failing one with an address")
  func maximum() async throws {
    let instances = """
      [{"Node":{},"Service":{"Address":"10.0.0.1"},"Checks":[{"Status":"critical"}]},
      {"Node":{},"Service":{"Address":"b.example"},"Checks":[{"Status":"passing"}]}]
      """
    let context = DiscoveryContext.test(
      clock: ManualClock(), resolver: ScriptedResolver(addresses: ["b.example": IPAddress.all(in: ["10.0.0.2"])]),
      transport: ScriptedTransport(.text(200, instances)))
    let found = AwaitableValue<[SeedPage]>([])
    _ = await DiscoverySession(registry: ProviderLookup.registry, context: context)
      .lookUp(try JoinEntry.parse("provider=consul service=dkron max=1")) { page in found.change { $0.append(page) } }
    #expect(found.current.addresses == ["10.0.0.2"])
  }
}
