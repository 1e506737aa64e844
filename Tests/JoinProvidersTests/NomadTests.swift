import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite struct NomadTests {
  @Test("In a task of Nomad, its variables are enough, and each instance has its own port")
  func task() async throws {
    let lookup = ProviderLookup(
      environment: [
        "NOMAD_ADDR": "http://10.0.0.9:4646", "NOMAD_NAMESPACE": "jobs", "NOMAD_REGION": "eu", "NOMAD_TOKEN": "canary",
      ])
    let transport = ScriptedTransport(
      .text(
        200,
        """
        [{"Address":"10.0.0.1","Port":29702,"Tags":["gossip"],"AllocID":"177160af"},
        {"Address":"10.0.0.1","Port":27232,"Tags":["gossip","new"],"AllocID":"ba731da0"},
        {"Address":"10.0.0.2","Port":8080,"Tags":null,"AllocID":"5f0730ca"}]
        """))
    let page = try #require(try await lookup.run("provider=nomad service=dkron tag=gossip", transport).first)
    #expect([page].addresses == ["10.0.0.1:29702", "10.0.0.1:27232"])
    #expect(page.seeds.map(\.name) == ["177160af", "ba731da0"])
    #expect(page.skipped == ["without the tag": 1])
    #expect(page.warnings.first?.contains("10.0.0.9:4646 without encryption") == true)
    let request = try #require(transport.requests.first)
    #expect(
      request.url == "http://10.0.0.9:4646/v1/service/dkron?namespace=jobs&region=eu&stale=&per_page=1000")
    #expect(request.header("X-Nomad-Token") == "canary")
  }

  @Test(
    "An error response has the expected classification and remedy",
    arguments: [
      ErrorExample(403, "Permission denied", .denied, "not mistyped, deleted or expired, and has the capability"),
      ErrorExample(403, "ACL token expired", .denied, "expired"),
      ErrorExample(500, "No path to region", .configuration, "correct region"),
    ])
  func errors(_ example: ErrorExample) throws {
    try example.check(Nomad.classify(example.response, hasToken: true), says: example.bodyOrServiceCode)
  }

  @Test("If no token was sent, the remedy asks for one")
  func missingToken() throws {
    let example = ErrorExample(403, "Permission denied", .denied, "use a token with the capability read-job")
    try example.check(Nomad.classify(example.response, hasToken: false))
  }
}
