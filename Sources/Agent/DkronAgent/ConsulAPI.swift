internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import JoinProviders
internal import LocalSystem
internal import Logging
internal import PeerDiscovery

/// The HTTP API of the Consul agent beside a sidecar. It is rarely needed, so each call has connections of its own.
struct ConsulAPI: ProgramAPI {
  /// Consul looks up other tokens at its servers, so it refuses them until it has joined.
  private static let tokenRemedy: String =
    "set the sidecar's CONSUL_HTTP_TOKEN to this agent's recovery token, the only one that works before a join "
    + "(acl.tokens.agent_recovery, or agent_master before Consul 1.11)"

  let environment: CommandEnvironment

  func nodeName() async throws -> String {
    try await withAgent { agent throws(DiscoveryError) in try await agent.nodeName() }
  }

  func join(_ seed: HostPort) async throws {
    try await withAgent { agent throws(DiscoveryError) in try await agent.join(seed) }
  }

  private func withAgent<Value>(_ request: (ConsulAgent) async throws(DiscoveryError) -> Value) async throws -> Value {
    let quiet = Logger(label: "dkron") { _ in SwiftLogNoOpLogHandler() }
    let discovery = Discovery(environment: environment.variables.variables, logger: quiet)
    do {
      let value = try await request(ConsulAgent(session: discovery.session))
      await discovery.closeConnections()
      return value
    } catch {
      await discovery.closeConnections()
      let cause = "its HTTP API fails: \(error.message)"
      if error.response?.status == 403 { throw MembershipError(.denied, cause, remedy: Self.tokenRemedy) }
      throw MembershipError(error.code == .serverFault ? .rejected : .unavailable, cause, remedy: "see Consul's log")
    }
  }
}
