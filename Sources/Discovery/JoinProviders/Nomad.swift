import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds the instances of a service that Nomad itself registers, without Consul.
///
/// API: https://developer.hashicorp.com/nomad/api-docs/services#read-service
enum Nomad: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "nomad", title: "Nomad", summary: "Finds the instances of a service that is registered in Nomad.",
    options: [service.spec, tags.spec, namespace.spec, region.spec, url.spec, token.spec] + tls.specs,
    rules: [TLSSettings.rule],
    example: "provider=nomad service=dkron tag=server",
    rowNoun: "instance"
  ).whenEmpty { _ in
    .instances(
      "check the name of the service, its tags and the namespace; the job must register it with provider = \"nomad\"")
  }

  static let service = ProviderOption.text("service", "The name of the service.").required
  static let tags = ProviderOption<[String]>.list("tag", "The tags that the instances must have. Default: any.")
  static let namespace = ProviderOption.text("namespace", "The namespace of the job. Default: default.")
    .environment("NOMAD_NAMESPACE").narrowing
  static let region = ProviderOption.text("region", "The region. Default: that of the agent.")
    .environment("NOMAD_REGION").narrowing
  static let url = AgentAddress.option(
    "The URL of a Nomad agent, or unix:// with the path of a socket. In a task with a token, the default is "
      + "NOMAD_UNIX_ADDR.", default: "http://127.0.0.1:4646"
  ).environment("NOMAD_ADDR")
  static let token = ProviderOption.secret("token", "An ACL token with the capability read-job for the namespace.")
    .environment("NOMAD_TOKEN")
  static let tls: TLSSettings = .hashiCorp("NOMAD", insecureIf: "NOMAD_SKIP_VERIFY", is: true)

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let tags = options[tags] ?? []
    let token = options[token]
    var agent: AgentAddress = try options.require(url)
    // The socket of a task always requires a token.
    if options.origin(of: url) == .defaultValue, token != nil, let socket = context.environment["NOMAD_UNIX_ADDR"] {
      agent = AgentAddress("unix://" + socket.trimmingPrefix("unix://")) ?? agent
    }
    let endpoint: ServiceEndpoint = agent.endpoint
    let path = "v1/service/\(PercentEncoding.encode(try options.require(service)))"
    // With `stale`, any server can answer, even while there is no leader.
    let query = [("namespace", options[namespace]), ("region", options[region]), ("stale", ""), ("per_page", "1000")]
    func pageURL(token: String?) -> String { endpoint.url(path, query: query + [("next_token", token)]) }

    try await agent.client(context, provider: declaration.name).pages(
      of: LossyArray<ServiceInstance>.self, from: pageURL(token: nil),
      authorizedBy: token.map { .token($0, in: "X-Nomad-Token") }, classify: { classify($0, hasToken: token != nil) }
    ) { response throws(DiscoveryError) in
      var page = SeedPage(response.content, origin: "agent \(agent)") { instance in
        instance.hasTags(tags) ? instance.result(name: instance.allocationID) : .skipped(SkipReason.withoutTag)
      }
      page.warnings += endpoint.warnings(forSending: token)
      try await report(page)
      return response.header("X-Nomad-NextToken").flatMap { $0.isEmpty ? nil : pageURL(token: $0) }
    }
  }

  static func classify(_ response: ErrorResponse, hasToken: Bool) -> ErrorClassification? {
    var classification = ErrorClassification(
      agentError: response, credentialsRemedy: "use a token with the capability read-job for the namespace",
      location: region.spec)
    // Nomad gives this answer for all of these causes.
    if hasToken, classification.code == .denied, response.excerpt?.contains("Permission denied") == true {
      classification.remedy =
        "check the namespace, and that the token is not mistyped, deleted or expired, and has the capability read-job"
    }
    return classification
  }
}
