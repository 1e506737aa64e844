internal import GossipCore
internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives

// The error messages and remedies for a failed gossip request.
extension StreamRequest.Failure {
  /// Returns the error to report when the sidecar cannot read the program that it runs beside, such as Dkron or Consul.
  ///
  /// `hasWorked` says whether the program has answered at `address` before.
  func error(of product: Product, at address: PeerAddress, keys: ProgramKeys, hasWorked: Bool = false)
    -> MembershipError
  {
    let remedy: String =
      switch self {
      case .silent where hasWorked, .timedOut where hasWorked: "see its log, and restart it if it hangs"
      case .closed where hasWorked: "see its log; if it has restarted with another label, set cluster-label to that"
      case .refused, .timedOut: Self.startRemedy
      case .unreachable(let failure): failure.remedy(ifRemote: Self.startRemedy)
      // The product was recognized earlier, or from its usual gossip port. So the port is probably right, and a hanging
      // program is the more likely cause.
      case .silent where ![.serf, .memberlist].contains(product):
        "restart it if it hangs, or set sidecar-addr to its gossip address"
      case .silent: "set sidecar-addr to its gossip address, \(Self.usualAddresses), or turn off gossip over TLS"
      case .closed: "set cluster-label to its label, and sidecar-addr to its gossip address, \(Self.usualAddresses)"
      case .notGossip: "set sidecar-addr to its gossip address, \(Self.usualAddresses)"
      case .otherKey, .encrypted, .rejected:
        keys.withOrigin(keys.remedyForOtherKey)
          + (product == .dkron ? "" : "; if it has a label, set cluster-label to it")
      case .notEncrypted: keys.withOrigin(keys.remedyForNoKey)
      case .tooLong: Self.sizeRemedy
      }
    var error = MembershipError(code, "cannot read \(product.subject) at \(address): \(cause)", remedy: remedy)
    if case .refused = self { error.isPortClosed = true }
    return error
  }

  /// Returns the join result for a seed whose request failed. `program` is the program that the sidecar tried to join
  /// to that seed.
  func seedResult(at seed: PeerAddress, beside program: ProgramState) -> DialResult {
    let port = GossipPort(seed.port, own: program.record.address.port, product: program.product)
    let fault = fault(at: port, keys: program.client.keys, beside: program)
    return switch fault.code {
    case .refused: .refused
    case .timedOut: .timedOut
    case .otherKey: .otherCluster(.otherCluster(fault.explanation.cause, remedy: fault.explanation.remedy))
    default: .failed(fault)
    }
  }

  /// Returns the fault of a seed whose request failed.
  ///
  /// `program` is the program that a sidecar joins to the cluster. It is nil if this node itself would join.
  func fault(at port: GossipPort, keys: ProgramKeys, beside program: ProgramState?) -> SeedFault {
    let side = program?.product.subject ?? "this node"
    let hasLabels = program?.product != .dkron
    func otherKey(_ cause: String, remedy: String = keys.remedyForSeed("key")) -> SeedFault {
      SeedFault(.otherKey, "a node does not accept the gossip settings of this one", cause: cause, remedy: remedy)
    }
    switch self {
    case .refused: return .refused
    case .timedOut: return .timedOut
    case .unreachable(let failure): return failure.fault
    // Only Alertmanager can gossip over TLS.
    case .silent where program?.product == .memberlist:
      return .noGossip(cause, remedy: port.remedy(ifRight: "it uses gossip over TLS, which the sidecar lacks"))
    case .silent: return .silent(at: port)
    case .closed: return .closed(at: port, hasLabels: hasLabels)
    case .notGossip: return .noGossip(cause, remedy: port.remedy())
    case .tooLong: return .noGossip(cause, remedy: Self.sizeRemedy)
    case .rejected where program?.state.isEncrypted == false && keys.ring != nil:
      return otherKey(
        cause, remedy: "\(side) has a key, but does not encrypt yet: for Consul, turn on encrypt_verify_outgoing")
    case .encrypted: return otherKey("it encrypts, but \(side) has no key")
    case .notEncrypted: return otherKey("it does not encrypt, but \(side) has a key")
    case .otherKey where !hasLabels: return otherKey("it uses another key")
    case .otherKey, .rejected:
      return otherKey(cause, remedy: keys.remedyForSeed(hasLabels ? "key and cluster label" : "key"))
    }
  }

  /// Values that `sidecar-addr` accepts as they stand here.
  private static let usualAddresses: String = "such as :8946 for Dkron, :8301 for Consul or :9094 for Alertmanager"
  private static let startRemedy: String = "start it, or set sidecar-addr to its gossip address"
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
    case .unreachable(let failure): failure.cause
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

extension ProgramKeys {
  /// Returns the remedy for a seed that uses a different gossip key or cluster label. The remedy includes a restart,
  /// because a node reads these settings only when it starts.
  fileprivate func remedyForSeed(_ secrets: String) -> String {
    withOrigin("give all members the same \(secrets), and restart those that you change")
  }
}
