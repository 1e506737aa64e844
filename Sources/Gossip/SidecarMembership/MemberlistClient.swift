internal import GossipCore
internal import GossipMembership
internal import JoinMembership

/// Sends requests to programs that are built on memberlist. Its methods throw `StreamRequest.Failure`.
struct MemberlistClient: Sendable {
  let label: ClusterLabel
  let ring: KeyRing?
  let transport: @Sendable (StreamRequest) async throws -> StreamMessage

  /// Reads the state of a node, and changes nothing.
  func read(_ node: PeerAddress) async throws -> RemoteState {
    RemoteState(try await pushPull([], node))
  }

  /// Sends records to a node as a join, so that it applies its checks for new members. It does not report the result.
  func send(_ records: [NodeState], to node: PeerAddress) async throws {
    _ = try await pushPull(records, node)
  }

  /// Returns the first name to which a node answers; nil if there is none. It logs a warning for each other name.
  func identify(_ node: PeerAddress, among names: some Sequence<String>) async throws -> String? {
    // Every node answers to the empty name.
    for name in names where !name.isEmpty {
      do {
        if case .ack = try await request(.ping(Ping(to: name)), node) { return name }
      } catch StreamRequest.Failure.closed {
        continue
      }
    }
    return nil
  }

  private func pushPull(_ records: [NodeState], _ node: PeerAddress) async throws -> PushPull {
    guard case .pushPull(let state) = try await request(.pushPull(PushPull(joining: records)), node) else {
      throw StreamRequest.Failure.notGossip("it is no list of members")
    }
    return state
  }

  private func request(_ message: StreamMessage, _ node: PeerAddress) async throws -> StreamMessage {
    try await transport(StreamRequest(message, to: node, label: label, ring: ring))
  }
}

extension StreamRequest.Failure {
  /// Returns the error for the program at an address.
  func error(ofProgramAt address: PeerAddress, keyRemedy: String = "check encrypt") -> MembershipError {
    let remedy: String =
      switch self {
      case .refused, .timedOut, .unreachable: "start it, or set sidecar-addr to its gossip address"
      case .silent: "set sidecar-addr to its gossip port, \(Self.usualPorts), or restart it if it hangs"
      case .closed: "set cluster-label to its label, and sidecar-addr to its gossip port, \(Self.usualPorts)"
      case .notGossip: "set sidecar-addr to its gossip port, \(Self.usualPorts)"
      case .otherKey, .encrypted, .rejected: "\(keyRemedy); if it has a label, set cluster-label to it"
      case .notEncrypted: "remove encrypt, or give the program the same key"
      case .tooLong: Self.sizeRemedy
      }
    return MembershipError(code, "cannot read the program at \(address): \(cause)", remedy: remedy)
  }

  /// The result for a seed.
  var seedResult: SeedOutcome.Result {
    switch self {
    case .refused: .refused
    case .timedOut: .timedOut
    case .unreachable: .failed(reason: cause)
    case .silent:
      .failed(
        reason:
          "\(cause); use the seed's gossip port, \(Self.usualPorts), or check the MTU: the network may lose large packets"
      )
    case .notGossip: .failed(reason: "\(cause); use the seed's gossip port, \(Self.usualPorts)")
    case .closed:
      .failed(
        reason: "\(cause); use the seed's gossip port, and the same cluster label on all members, or check the MTU")
    case .otherKey, .encrypted, .notEncrypted, .rejected:
      .otherCluster(reason: "\(cause); give all members the same key and cluster label, and the sidecar too")
    case .tooLong: .failed(reason: "\(cause); \(Self.sizeRemedy)")
    }
  }

  private static let usualPorts: String = "such as 8946 for Dkron or 8301 for Consul"
  private static let sizeRemedy: String = "make the state smaller, for example by removing silences of Alertmanager"

  private var code: MembershipError.Code {
    switch self {
    case .refused, .timedOut, .unreachable: .unavailable
    case .otherKey, .encrypted, .notEncrypted, .rejected: .denied
    case .silent, .closed, .tooLong, .notGossip: .protocolViolation
    }
  }

  private var cause: String {
    switch self {
    case .refused: "connection refused"
    case .timedOut: "no answer in time"
    case .unreachable(let reason): reason
    case .silent: "connected, but no answer in time"
    case .closed: "connection closed without an answer"
    case .otherKey: "it uses another key or label"
    case .encrypted: "it encrypts, but the sidecar has no key"
    case .notEncrypted: "it does not encrypt, but the sidecar has a key"
    case .tooLong: "its state has more than 20 MiB or 131,072 members"
    case .notGossip(let detail): "the answer is no gossip (\(detail))"
    case .rejected(let text): "it answered '\(text.prefix(200))'"
    }
  }
}
