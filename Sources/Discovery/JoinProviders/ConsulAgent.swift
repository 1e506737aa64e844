import CloudHTTP
package import JoinDiscovery
package import JoinPrimitives

/// The HTTP API of the Consul agent that Consul's own tool would reach with the variables of a session, such as
/// `CONSUL_HTTP_ADDR` and `CONSUL_HTTP_TOKEN`.
///
/// API: https://developer.hashicorp.com/consul/api-docs/agent
package struct ConsulAgent: Sendable {
  private struct Description: JSONObject {
    let name: String

    init(_ fields: JSONFields) throws { name = try fields.requiredObject("Member").requiredString("Name") }
  }

  private let session: DiscoverySession

  package init(session: DiscoverySession) {
    self.session = session
  }

  /// Returns the agent's name in the gossip of its datacenter. It needs the permission `agent:read`.
  package func nodeName() async throws(DiscoveryError) -> String {
    try await send("GET", "v1/agent/self") { client, request throws(DiscoveryError) in
      try await client.json(Description.self) { request }.name
    }
  }

  /// Lets the agent join a seed. It needs the permission `agent:write`.
  package func join(_ seed: HostPort) async throws(DiscoveryError) {
    _ = try await send("PUT", "v1/agent/join/\(PercentEncoding.encode("\(seed)"))") {
      client, request throws(DiscoveryError) in try await client.text { request }
    }
  }

  private func send(
    _ method: String, _ path: String, read: (CloudClient, CloudRequest) async throws(DiscoveryError) -> String
  ) async throws(DiscoveryError) -> String {
    let name = Consul.declaration.name
    // The provider requires a service, which plays no part here.
    let service = EntryPair(key: Consul.service.spec.key, value: name)
    return try await session.withOptions(ofProvider: name, [service]) { options, context throws(DiscoveryError) in
      let context = try await Consul.tls.apply(options, to: context) { _ in }
      let agent = try Consul.agentAddress(options)
      let token = try Consul.token(options, in: context)
      let request = try CloudRequest(method: method, url: agent.endpoint.url(path), timeout: .seconds(15))
        .authorized(by: token.map { .token($0, in: "X-Consul-Token") }, provider: name)
      return try await read(agent.client(context, provider: name, retries: .none), request)
    }
  }
}
