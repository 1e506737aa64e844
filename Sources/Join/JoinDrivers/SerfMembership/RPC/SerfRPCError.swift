internal import JoinMembership
internal import JoinPrimitives

/// An error of a connection to a Serf agent's RPC port.
enum SerfRPCError: Error, Sendable, Hashable {
  /// The connection could not be opened.
  case unreachable(reason: String)
  /// Nothing has accepted or refused the connection in time.
  case noConnection(after: Duration)
  /// The connection has ended.
  case closed(reason: String)
  /// The agent requires a key.
  case authenticationRequired
  /// The agent has refused the key.
  case wrongKey
  /// The agent has refused the command.
  case rejected(command: String, reason: String)
  /// The response does not follow the protocol.
  case violation(reason: String)
  /// There was no response in time.
  case deadline(command: String, after: Duration)

  /// Returns the error for the retry loop and the log.
  func membershipError(agent: HostPort) -> MembershipError {
    let place = "the Serf agent at \(agent)"
    switch self {
    case .unreachable(let reason):
      return MembershipError(
        .unavailable, "\(place) cannot be reached: \(reason)",
        remedy: SocketFailure.remedy(for: reason, ifRemote: "start it, or name its RPC address with --serf-rpc-addr")
      )
    case .noConnection(let time):
      return MembershipError(
        .unavailable, "\(place) cannot be reached: no answer within \(GoDuration.format(time))",
        remedy: "check the address in --serf-rpc-addr, and open its port in firewalls"
      )
    case .closed(let reason):
      return MembershipError(
        .unavailable, "the connection to \(place) ended: \(reason)",
        remedy: "it is opened again; if it ends often, see the agent's log"
      )
    case .authenticationRequired:
      return MembershipError(
        .denied, "\(place) requires a key",
        remedy: "set --serf-rpc-auth to the agent's rpc_auth"
      )
    case .wrongKey:
      return MembershipError(
        .denied, "\(place) refuses the key that was given",
        remedy: "set --serf-rpc-auth to the agent's rpc_auth, or remove it if the agent has none"
      )
    case .rejected(let command, let reason):
      return MembershipError(
        .rejected, "\(place) refuses the command '\(command)': \(reason)", remedy: "see the agent's log"
      )
    case .violation(let reason):
      return MembershipError(
        .protocolViolation, "\(agent) does not answer like a Serf agent: \(reason)",
        remedy: "set --serf-rpc-addr to the agent's RPC port (default 7373), not its gossip port"
      )
    case .deadline(let command, let time):
      return MembershipError(
        .unavailable, "\(place) did not answer the command '\(command)' within \(GoDuration.format(time))",
        remedy: "check that it is not stopped or overloaded; the connection is opened again"
      )
    }
  }
}
