import JoinDiscovery
import Testing

@Suite struct ProviderRegistryTests {
  private enum UnusedProvider: DiscoveryProvider {
    static var declaration: ProviderDeclaration {
      Issue.record("the declaration of an unused provider was built")
      return BasicProvider.declaration
    }

    static func discover(
      _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
    ) async throws(DiscoveryError) {
      Issue.record("an unused provider was asked")
    }
  }

  @Test("Finding a provider builds no declaration of a later one")
  func unusedProvider() {
    let registry = ProviderRegistry([DummyProvider.self, UnusedProvider.self]).adding([])
    #expect(registry.provider(named: "dummy")?.declaration.title == "Dummy Cloud")
  }

  @Test("Own providers are listed among the others, and each name only once")
  func ownProviders() {
    let registry = ProviderRegistry([DummyProvider.self], needingTrait: ["aws"])
      .adding([DummyProvider.self, BasicProvider.self])
    #expect(registry.names == ["basic", "dummy"])
    #expect(registry.needingTrait == ["aws"])
  }
}
