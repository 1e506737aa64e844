import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds the instances of a service in the catalog of Consul.
///
/// API: https://developer.hashicorp.com/consul/api-docs/health#list-service-instances-for-service
enum Consul: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "consul", title: "Consul", summary: "Finds the instances of a service that is registered in Consul.",
    options: [
      service.spec, tags.spec, passing.spec, dataCenter.spec, namespace.spec, partition.spec, url.spec, usesTLS.spec,
      token.spec,
    ] + tls.specs,
    rules: [TLSSettings.rule],
    example: "provider=consul service=dkron tag=server",
    rowNoun: "instance"
  ).whenEmpty { _ in
    .instances("check the name of the service, its tags (not its meta) and the data center")
      .ifSkipped(notPassing, "see in Consul why the checks fail, or remove passing=true")
  }

  private static let notPassing: String = "not passing its health checks"

  static let service = ProviderOption.text("service", "The name of the service.").required
  static let tags = ProviderOption<[String]>.list("tag", "The tags that the instances must have. Default: any.")
  static let passing = ProviderOption.flag(
    "passing", "Whether to skip instances with a failed health check. By default, they are tried last.")
  static let dataCenter = ProviderOption.text("dc", "The data center. Default: that of the agent.")
  static let namespace = ProviderOption.text("namespace", "The namespace (Consul Enterprise).")
    .environment("CONSUL_NAMESPACE").narrowing
  static let partition = ProviderOption.text("partition", "The admin partition (Consul Enterprise).")
    .environment("CONSUL_PARTITION").narrowing
  static let url = AgentAddress.option(
    "The URL of a Consul agent, or unix:// with the path of its socket.", default: "http://127.0.0.1:8500"
  ).environment("CONSUL_HTTP_ADDR")
  static let usesTLS = ProviderOption.flag("ssl", "Whether to use https even if url does not begin with it.")
    .environment("CONSUL_HTTP_SSL")
  static let token = ProviderOption.secret("token", "An ACL token with service:read and node:read.")
    .environment("CONSUL_HTTP_TOKEN")
  static let tls: TLSSettings = .hashiCorp("CONSUL", insecureIf: "CONSUL_HTTP_SSL_VERIFY", is: false)

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let agent = try agentAddress(options)
    let tags = options[tags] ?? []
    let requiresPassing = try options.require(passing)
    let token = try token(options, in: context)
    // With `stale`, any server can answer, even while there is no leader. Unlike `filter`, `tag` ignores letter case.
    // It is deprecated, so the tags of the instances are still checked.
    let list = agent.endpoint.url(
      "v1/health/service/\(PercentEncoding.encode(try options.require(service)))",
      query: [
        ("dc", options[dataCenter]), ("ns", options[namespace]), ("partition", options[partition]), ("stale", ""),
      ] + tags.map { ("tag", $0) })

    try await agent.client(context, provider: declaration.name).pages(
      of: LossyArray<Instance>.self, from: list,
      authorizedBy: token.map { .token($0, in: "X-Consul-Token") }, classify: classify
    ) { response throws(DiscoveryError) in
      var others: LossyArray<Instance> = response.content
      let failing: [Instance] = others.removeElements { !$0.isPassing }
      func result(for instance: Instance) -> RowResult {
        guard instance.service.hasTags(tags) else { return .skipped(SkipReason.withoutTag) }
        guard instance.isPassing || !requiresPassing else { return .skipped(notPassing) }
        return instance.service.result(
          name: instance.nodeName, nodeAddress: instance.nodeAddress, isReady: instance.isPassing)
      }
      var page = SeedPage(others, origin: "agent \(agent)", result: result)
      page.rowCount += failing.count
      page.warnings += agent.endpoint.warnings(forSending: token)
      if response.header("X-Consul-Results-Filtered-By-ACLs") == "true" {
        page.warnOfMissingMachines("the token may not read all instances; give it service:read and node:read")
        page.isPartial = true
      }
      try await report(page)
      // The host names of a page are resolved before the next one counts towards `max`.
      var failingPage = SeedPage()
      for instance in failing { failingPage.add(result(for: instance)) }
      if !failing.isEmpty { try await report(failingPage) }
      return nil
    }
  }

  static func agentAddress(_ options: ResolvedOptions) throws(DiscoveryError) -> AgentAddress {
    var agent: AgentAddress = try options.require(url)
    if try options.require(usesTLS) { agent.useTLS() }
    return agent
  }

  /// Returns the token in the order of Consul's own tools: that of the entry, the one in the file that
  /// `CONSUL_HTTP_TOKEN_FILE` names, or `CONSUL_HTTP_TOKEN`.
  static func token(
    _ options: ResolvedOptions, in context: DiscoveryContext
  ) throws(DiscoveryError) -> Secret? {
    let variable = "CONSUL_HTTP_TOKEN_FILE"
    guard !options.origin(of: token).isFromEntry, let path = context.environment[variable] else {
      return options[token]
    }
    let file = try NamedFile(path, setting: variable, provider: declaration.name, in: context)
    let secret = Secret(String(try file.text().trimming(while: \.isWhitespace)))
    if secret.isEmpty { return options[token] }
    try checkHeaderValue(secret, from: "\(variable): \(file.shownPath)")
    return secret
  }

  static func classify(_ response: ErrorResponse) -> ErrorClassification? {
    ErrorClassification(
      agentError: response, credentialsRemedy: "use a token with service:read and node:read", location: dataCenter.spec)
  }

  private struct Instance: JSONObject {
    let nodeName: String?
    let nodeAddress: String?
    let service: ServiceInstance
    /// Whether all health checks of the instance and its node pass.
    let isPassing: Bool

    init(_ fields: JSONFields) throws {
      let node = try fields.requiredObject("Node")
      nodeName = try node.string("Node")
      nodeAddress = try node.string("Address")
      service = try fields.required("Service")
      isPassing = try fields.objects("Checks").allSatisfy { try $0.string("Status") == "passing" }
    }
  }
}
