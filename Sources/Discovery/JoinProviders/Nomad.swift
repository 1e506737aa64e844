import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds the instances of a service that Nomad itself registers, without Consul.
///
/// API: https://developer.hashicorp.com/nomad/api-docs/services#read-service
enum Nomad: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "nomad", title: "Nomad", summary: "Finds the instances of a service that is registered in Nomad.",
    options: [service.spec, tags.spec, namespace.spec, region.spec, url.spec, token.spec] + tlsFiles.specs,
    rules: [.together(["cert", "key"])],
    example: "provider=nomad service=dkron tag=server",
    rowNoun: "instance")

  static let service = ProviderOption.text("service", "The name of the service.").required
  static let tags = ProviderOption<[String]>.list("tag", "The tags that the instances must have. Default: any.")
  static let namespace = ProviderOption.text("namespace", "The namespace of the job. Default: default.")
    .environment("NOMAD_NAMESPACE")
  static let region = ProviderOption.text("region", "The region. Default: that of the agent.")
    .environment("NOMAD_REGION")
  static let url = ProviderOption<ServiceEndpoint>.endpoint(
    "url", "The URL of a Nomad agent.", default: "http://127.0.0.1:4646", allowsHTTP: true
  ).environment("NOMAD_ADDR")
  static let token = ProviderOption.secret("token", "An ACL token with the capability read-job for the namespace.")
    .environment("NOMAD_TOKEN")
  static let tlsFiles = TLSFiles(variablePrefix: "NOMAD")

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let endpoint = try options.require(url)
    let tags = options[tags] ?? []
    let token = options[token]
    let path = "v1/service/\(PercentEncoding.encode(try options.require(service)))"
    // With `stale`, any server can answer, even while there is no leader.
    let query = [("namespace", options[namespace]), ("region", options[region]), ("stale", ""), ("per_page", "1000")]
    func pageURL(token: String?) -> String { endpoint.url(path, query: query + [("next_token", token)]) }

    try await CloudClient(context, provider: declaration.name).pages(
      of: LossyArray<ServiceInstance>.self, from: pageURL(token: nil),
      tls: try tlsFiles.read(options, provider: declaration.name, in: context),
      authorizedBy: token.map { .token($0, in: "X-Nomad-Token") }, classify: classify
    ) { response throws(DiscoveryError) in
      var page = SeedPage(response.content, origin: "agent \(endpoint.base)") { instance in
        instance.hasTags(tags) ? instance.result(name: instance.allocationID) : .skipped("without the tag")
      }
      page.warnings = endpoint.warnings(forSending: token)
      try await report(page)
      return response.header("X-Nomad-NextToken").map { pageURL(token: $0) }
    }
  }

  static func classify(_ response: ErrorResponse) -> ErrorClassification? {
    ErrorClassification(
      agentError: response, credentialsRemedy: "use a token with the capability read-job for the namespace",
      location: region.spec)
  }
}
