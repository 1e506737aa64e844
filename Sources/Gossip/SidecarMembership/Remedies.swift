internal import GossipCore
internal import GossipMembership
internal import JoinMembership
internal import SeedDialing

// The words for a request that has failed.
extension StreamRequest.Failure {
  /// Returns the error for the program at an address. `hasWorked` says whether it has answered there before.
  func error(of product: Product, at address: PeerAddress, keys: ProgramKeys, hasWorked: Bool = false)
    -> MembershipError
  {
    let remedy: String =
      switch self {
      case .silent where hasWorked, .timedOut where hasWorked: "see its log, and restart it if it hangs"
      case .closed where hasWorked: "see its log; if it has restarted with another label, set cluster-label to that"
      case .refused, .timedOut: Self.startRemedy
      case .unreachable(let reason): SocketFailure.remedy(for: reason, ifRemote: Self.startRemedy)
      // The port is the usual one for gossip.
      case .silent where ![.serf, .memberlist].contains(product):
        "restart it if it hangs, or set sidecar-addr to its gossip address"
      case .silent:
        "set sidecar-addr to its gossip port, \(Self.usualPorts), turn off \(Self.gossipOverTLS), or restart it if it "
          + "hangs"
      case .closed:
        "set cluster-label to its label, and sidecar-addr to its gossip port, \(Self.usualPorts), or turn off "
          + Self.gossipOverTLS
      case .notGossip: "set sidecar-addr to its gossip port, \(Self.usualPorts)"
      case .otherKey, .encrypted, .rejected:
        "\(keys.withOrigin(keys.remedyForOtherKey)); if it has a label, set cluster-label to it"
      case .notEncrypted: keys.withOrigin(keys.remedyForNoKey)
      case .tooLong: Self.sizeRemedy
      }
    return MembershipError(code, "cannot read \(product.subject) at \(address): \(cause)", remedy: remedy)
  }

  /// Returns the result for a seed. Without a program, it is this node that would join.
  func seedResult(keys: ProgramKeys, beside program: ProgramState?) -> SeedOutcome.Result {
    let side = program?.product.subject ?? "this node"
    return switch self {
    case .refused: .refused
    case .timedOut: .timedOut
    case .unreachable: .failed(reason: cause)
    case .silent:
      .failed(reason: "\(cause); \(Self.silenceRemedy(beside: program?.product)); otherwise check the MTU")
    case .notGossip: .failed(reason: "\(cause); use the seed's gossip port, \(Self.usualPorts)")
    case .closed:
      .failed(
        reason: "\(cause); use the seed's gossip port, and the same cluster label on all members, or check the MTU")
    case .rejected where program?.state.isEncrypted == false && keys.ring != nil:
      .otherCluster(
        reason: "\(cause); \(side) has a key, but does not encrypt yet: for Consul, turn on encrypt_verify_outgoing"
      )
    case .notEncrypted:
      .otherCluster(
        reason: "it does not encrypt, but \(side) does; "
          + keys.withOrigin("give the seed the same key, or turn encryption on in steps on all members"))
    case .otherKey, .encrypted, .rejected:
      .otherCluster(
        reason: "\(cause); \(keys.withOrigin("give all members the same key and cluster label, and the sidecar too"))")
    case .tooLong: .failed(reason: "\(cause); \(Self.sizeRemedy)")
    }
  }

  /// Returns the remedy for a seed that accepts a connection, and says nothing. Only Alertmanager gossips over TLS.
  static func silenceRemedy(beside product: Product?) -> String {
    product == .memberlist
      ? "restart the node there if it hangs, check the port, or turn off \(gossipOverTLS)"
      : "restart the node there if it hangs, or check the port"
  }

  private static let startRemedy: String = "start it, or set sidecar-addr to its gossip address"
  static let usualPorts: String = "such as 8946 for Dkron, 8301 for Consul or 9094 for Alertmanager"
  private static let gossipOverTLS: String = "gossip over TLS, which the sidecar does not support"
  static let sizeRemedy: String = "make the state smaller, for example by removing silences of Alertmanager"

  private var code: MembershipError.Code {
    switch self {
    case .refused, .timedOut, .unreachable: .unavailable
    case .otherKey, .encrypted, .notEncrypted, .rejected: .denied
    case .silent, .closed, .tooLong, .notGossip: .protocolViolation
    }
  }

  var cause: String {
    switch self {
    case .refused: "connection refused"
    case .timedOut: "no answer in time"
    case .unreachable(let reason): reason
    case .silent: "connected, but no answer in time"
    case .closed: "connection closed without an answer"
    case .otherKey: "it uses another key or label"
    case .encrypted: "it encrypts, but the sidecar has no key"
    case .notEncrypted: "it does not encrypt, but the sidecar has a key"
    case .tooLong: "its state has more than \(StreamRequest.answerLimit >> 20) MiB or 131,072 members"
    case .notGossip(let detail): "the answer is not gossip (\(detail))"
    case .rejected(let text): "it answered '\(text.prefix(200))'"
    }
  }
}
