import PeerDiscovery

/// Finds the first machines of a rack, whose addresses follow from its number.
enum Rack: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "rack", title: "Rack", summary: "Finds the first three machines of a rack.", options: [number.spec],
    example: "provider=rack number=7")

  static let number = ProviderOption.positiveInteger("number", "The number of the rack.").required

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let rack = try options.require(number)
    try await report(SeedPage(seeds: (1...3).compactMap { IPAddress("10.0.\(rack).\($0)") }.map { Seed($0) }))
  }
}
