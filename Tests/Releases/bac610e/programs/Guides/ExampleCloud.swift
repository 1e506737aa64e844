import PeerDiscovery

/// Finds the running machines of Example Cloud.
enum ExampleCloud: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "example", title: "Example Cloud", summary: "Finds running machines by region and tags.",
    options: [region.spec, token.spec, addressType.spec, endpoint.spec] + MachineFilter.options,
    example: "provider=example region=north tag.role=web token=@env:EXAMPLE_TOKEN")

  static let region = ProviderOption.text("region", "The region of the machines. Default: all.")
  static let token = ProviderOption.secret("token", "An API token.").required.environment("EXAMPLE_TOKEN")
  static let addressType = ProviderOption.addressType
  static let endpoint = ProviderOption.endpoint(default: "https://api.cloud.example/")

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let filter = try MachineFilter(options, addressType: addressType)
    let endpoint = try options.require(endpoint)
    func pageURL(_ number: Int) -> String {
      endpoint.url("v1/machines", query: [("region", options[region]), ("page", "\(number)")])
    }

    try await CloudClient(context, provider: declaration.name).pages(
      of: Page.self, from: pageURL(1), authorizedBy: .bearer(options.require(token)),
      classify: { ErrorClassification(statusOf: $0, credentialsRemedy: "check that token is valid and not expired") }
    ) { page throws(DiscoveryError) in
      let seeds = SeedPage(page.content.machines, origin: "token from \(options.origin(of: token))") { machine in
        guard filter.accepts(tags: machine.tags) else { return .skipped("without the tag") }
        guard machine.state == "running" else { return .skipped("not running") }
        return filter.result(name: machine.name, addresses: IPAddress.all(in: machine.addresses))
      }
      try await report(seeds)
      return page.number < page.content.pages ? pageURL(page.number + 1) : nil
    }
  }

  private struct Page: Decodable {
    let machines: LossyArray<Machine>
    let pages: Int
  }

  private struct Machine: Decodable {
    let name: String
    let state: String
    let tags: [String: String]?
    let addresses: [String]?
  }
}
