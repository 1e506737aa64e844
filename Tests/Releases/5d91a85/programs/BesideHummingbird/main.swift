// Written against the product PeerDiscovery of 5d91a85: an own provider, in a program that uses types of Hummingbird
// with names that 3f4969f also had.
import HTTPTypes
import Hummingbird
import Logging
import PeerDiscovery

enum Fixed: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "fixed", title: "Fixed", summary: "Finds one machine.", options: [], example: "provider=fixed")

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    try await report(SeedPage(seeds: ["10.0.0.5"].compactMap(IPAddress.init).map { Seed($0) }))
  }
}

func describe(_ environment: Environment, _ request: HTTPRequest?, _ response: HTTPResponse?) -> String {
  environment.get("ENTRY") ?? "provider=fixed port=1"
}

let discovery = Discovery(providers: [Fixed.self], logger: Logger(label: "example"))
print(try await discovery.seeds(of: describe(Environment(), nil, nil)).map(\.endpoint))
