internal import JoinMembership
internal import JoinPrimitives

/// An error of a connection to a Serf agent's RPC port.
enum SerfRPCError: Error, Sendable, Hashable {
  /// The connection could not be opened.
  case unreachable(SocketFailure)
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
    func error(_ code: MembershipError.Code, _ problem: String, remedy: String) -> MembershipError {
      MembershipError(code, "the Serf agent at \(agent) \(problem)", remedy: remedy)
    }
    switch self {
    case .unreachable(let failure):
      let remedy = failure.remedy(ifRemote: "start it, or name its RPC address with --serf-rpc-addr")
      return error(.unavailable, "cannot be reached: \(failure.cause)", remedy: remedy)
    case .noConnection(let time):
      let remedy = "check the address in --serf-rpc-addr, and open its port in firewalls"
      return error(.unavailable, "cannot be reached: no answer within \(GoDuration.format(time))", remedy: remedy)
    case .closed(let reason):
      return MembershipError(.unavailable, "the connection to the Serf agent at \(agent) ended: \(reason)", remedy: "")
    case .authenticationRequired:
      return error(.denied, "requires a key", remedy: "set --serf-rpc-auth to the agent's rpc_auth")
    case .wrongKey:
      let remedy = "set --serf-rpc-auth to the agent's rpc_auth, or remove it if the agent has none"
      return error(.denied, "refuses the key that was given", remedy: remedy)
    case .rejected(let command, let reason):
      return error(.rejected, "refuses the command '\(command)': \(reason)", remedy: "see the agent's log")
    case .violation(let reason):
      return MembershipError(
        .protocolViolation, "\(agent) does not answer like a Serf agent: \(reason)",
        remedy: "set --serf-rpc-addr to the agent's RPC port (default 7373), not its gossip port")
    case .deadline(let command, let time):
      let problem = "did not answer the command '\(command)' within \(GoDuration.format(time))"
      return error(.unavailable, problem, remedy: "check that it is not stopped or overloaded")
    }
  }
}
