package import JoinPrimitives
internal import LocalSystem

/// The address of the Serf agent, its key, and time limits.
package struct SerfMembershipConfiguration: Sendable {
  /// The default RPC address of an agent.
  static let defaultAgent = HostPort(.loopbackV4, port: 7373)

  /// The agent's RPC address. The default port is 7373.
  package var agent: HostPort
  /// Returns the agent's `rpc_auth` for each connection. An error counts as a refused key.
  var readKey: @Sendable () throws -> Secret?
  /// The time limit for the connection.
  var connectDeadline = Duration.seconds(5)
  /// The time limits for responses.
  var deadlines = SerfRPCCommand.Deadlines()
  /// The interval at which the members are read without an event. This finds lost events and dead connections.
  var refreshInterval = Duration.seconds(30)
  /// The seed of the random waits between connections.
  var jitterSeed: UInt64
  /// Looks up a host name in `agent`. Unlike that of SwiftNIO, its errors tell a missing name from failing servers.
  var resolver: any NameResolver = SystemResolver()

  /// Creates a configuration.
  package init(
    agent: HostPort = defaultAgent, jitterSeed: UInt64, readKey: @escaping @Sendable () throws -> Secret? = { nil }
  ) {
    self.jitterSeed = jitterSeed
    self.agent = HostPort(host: agent.host, port: agent.port ?? 7373)
    self.readKey = readKey
  }
}
