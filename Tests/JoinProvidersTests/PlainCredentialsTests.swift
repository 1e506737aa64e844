import JoinDiscovery
import JoinProviders
import JoinTestKit
import LocalSystem
import Testing

@Suite("Credentials without TLS")
struct PlainCredentialsTests {
  @Test(
    "A token goes to another machine without TLS only if its URL begins with http://", arguments: ["consul", "nomad"],
    [
      ("url=agent.example:8500 token=canary", false), ("url=10.0.0.9 token=canary", false),
      ("url=[fd00::9]:8500/v1 token=canary", false), ("url=@env:ADDRESS token=canary", false), ("token=canary", false),
      ("url=http://agent.example:8500 token=canary", true), ("url=agent.example:8500", true),
      ("url=169.254.7.7 token=canary", false), ("url=127.0.0.1:8500 token=canary", true),
      ("url=unix:///run/agent.sock token=canary", true),
    ])
  func agent(provider: String, example: (options: String, isSent: Bool)) async throws {
    let address = "agent.example:8500"
    let lookup = ProviderLookup(environment: ["ADDRESS": address, "CONSUL_HTTP_ADDR": address, "NOMAD_ADDR": address])
    let transport = ScriptedTransport(.text(200, "[]"))
    let report = try await lookup.report("provider=\(provider) service=dkron \(example.options)", transport)
    #expect(transport.requests.count == (example.isSent ? 1 : 0))
    #expect(report.error?.remedy.hasPrefix("write https://") == (example.isSent ? nil : true))
  }

  @Test("NOMAD_UNIX_ADDR is always a socket")
  func nomadSocket() async throws {
    let transport = ScriptedTransport(.text(200, "[]"))
    let lookup = ProviderLookup(environment: ["NOMAD_UNIX_ADDR": "10.0.0.9:4646"])
    _ = try await lookup.report("provider=nomad service=dkron token=canary", transport)
    #expect(transport.requests.map(\.socketPath) == ["10.0.0.9:4646"])
  }

  @Test(
    "A catalog cannot send the token to a host for which the user has not written http://",
    arguments: [
      ("auth_url=https://cloud.example/v3", "http://cloud.example:8774", false),
      ("auth_url=http://cloud.example/v3", "http://nova.example:8774", false),
      ("auth_url=http://cloud.example/v3", "http://cloud.example:8774", true),
      ("auth_url=https://cloud.example/v3", "http://127.0.0.1:8774", true),
      ("auth_url=https://cloud.example/v3 compute_endpoint=http://nova.example", "http://nova.example", true),
    ])
  func catalog(options: String, compute: String, isSent: Bool) async throws {
    let body = FakeOpenStack.tokenBody.replacing("https://public.r1.nova.example", with: compute)
    let transport = FakeOpenStack.transport(token: FakeOpenStack.token(body: body))
    let entry = "\(FakeOpenStack.entryWithoutLogin) username=u password=canary project_id=PID \(options)"
    let report = try await ProviderLookup().report(entry, transport)
    #expect(transport.requests.contains { $0.url.hasPrefix(compute) } == isSent)
    #expect(report.error?.code == (isSent ? nil : .configuration))
  }
}
