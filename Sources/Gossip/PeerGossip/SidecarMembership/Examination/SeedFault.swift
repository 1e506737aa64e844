package import JoinMembership
package import JoinPrimitives
internal import LocalSystem

/// Something that is wrong with a seed or a member.
package struct SeedFault: Sendable, Hashable {
  package let kind: Finding.Kind
  /// The summary of the finding for all nodes that have this fault.
  package let summary: String
  /// For an RPC port, this has only the error of the connection. It may contain text from the network.
  package let explanation: Explanation
  /// The name that two nodes have, if that is the fault.
  package private(set) var sharedName: String?

  package init(_ kind: Finding.Kind, _ summary: String, _ explanation: Explanation) {
    self.kind = kind
    self.summary = summary
    self.explanation = explanation
  }

  init(_ kind: Finding.Kind, _ summary: String, cause: String, remedy: String) {
    self.init(kind, summary, Explanation(cause, remedy: remedy))
  }

  static let udpBlocked: SeedFault = .init(
    .udpBlocked, "UDP is blocked on the path to a node", cause: "it answers over TCP, but not over UDP",
    remedy: "open the gossip port for UDP in both directions, and let answers through to any port of this machine")
  static let wrongMTU: SeedFault = .init(
    .wrongMTU, "large packets are lost on the path to a node",
    cause: "it answers a small UDP ping, but none of \(PacketRequest.largestSize) bytes",
    remedy: "set the same MTU on all interfaces of a network, and let fragments and ICMP through routers and tunnels")
  static let left: SeedFault = .init(.left, "a seed is in no cluster", Introduction.seedHasLeft)
  static let startingMember: SeedFault = .init(
    .starting, startingSummary, cause: "it \(JoinObstacle.startingDkronCause), so its runs are lost",
    remedy: JoinObstacle.startingDkronRemedy)
  static let memberUnreachable: SeedFault = .init(
    .memberUnreachable, "this machine cannot reach a member", cause: "no answer at the advertised address",
    remedy: "open the gossip port between all members, for TCP and UDP, let them advertise addresses that all can "
      + "reach, or add a route")
  package static let notChecked: SeedFault = .init(
    .notChecked, "there was no time to test all seeds",
    cause: "not checked within \(GoDuration.format(SeedExaminer.timeLimit))", remedy: "check fewer seeds at a time")

  private static let startingSummary: String = "a node is not ready"

  /// Creates the fault for a seed that `side` would not join.
  package init(_ obstacle: JoinObstacle, side: String) {
    let explanation = obstacle.explanation(program: ProgramName.current, side: side)
    switch obstacle {
    case .startingDkron, .startingAlertmanager: self.init(.starting, Self.startingSummary, explanation)
    case .duplicateName, .formerOwner: self.init(.nameConflict, "a name conflict blocks the join", explanation)
    case .silentServer: self.init(.silentServer, "this node would not join a seed yet", explanation)
    case .newcomer: self.init(.unknownServer, "this node would not join a seed", explanation)
    case .earlierEvents, .seedWouldReplay: self.init(.earlierEvents, "a join would replay earlier events", explanation)
    case .unknownNode, .otherProduct, .otherDatacenter, .twoClusters, .equalClusters, .unreadSeeds, .betterSeed,
      .ownClusterMayReturn, .serversMayReturn, .serversMayRun, .otherVoters:
      self.init(.otherCluster, obstacle.summary, explanation)
    }
    if case .duplicateName(let own, _, _) = obstacle { sharedName = own.name }
  }

  /// The seed advertises another address, at which it does not answer.
  static func wrongAddress(_ address: HostPort) -> SeedFault {
    SeedFault(
      .wrongAddress, "a seed advertises an address that does not work",
      cause: "it advertises \(address), where this machine cannot reach it",
      remedy: "set its advertised address to one that all members can reach, add a route, or open the port in firewalls"
    )
  }

  /// No connection to the seed is possible, for another reason than a closed port or a timeout.
  static func unreachable(_ explanation: Explanation) -> SeedFault {
    SeedFault(.unreachable, "this machine cannot reach a seed", explanation)
  }

  /// Creates the fault for a connection that has failed; nil if it has not.
  package init?(_ result: SeedOutcome.Result) {
    switch result {
    case .joined, .notNeeded, .thisNode: return nil
    case .refused: self = .refused
    case .timedOut: self = .timedOut
    case .otherCluster, .failed: self = .unreachable(result.explanation)
    }
  }

  /// Creates the fault for a ping over TCP that has failed.
  init(_ failure: StreamRequest.Failure, at port: GossipPort, keys: ProgramKeys, beside program: ProgramState?) {
    let explanation = failure.explanation(at: port, keys: keys, beside: program)
    self =
      switch failure {
      case .refused: .refused
      case .timedOut: .timedOut
      case .unreachable: .unreachable(explanation)
      case .silent, .notGossip, .tooLong, .closed: SeedFault(.noGossip, "a seed gives no gossip answer", explanation)
      case .otherKey, .rejected, .encrypted, .notEncrypted:
        SeedFault(.otherKey, "a node does not accept the gossip settings of this one", explanation)
      }
  }

  private static let refused: SeedFault = .init(
    .refused, "nothing listens at the address of a seed", SeedOutcome.Result.refused.explanation)
  private static let timedOut: SeedFault = .init(
    .timedOut, "a seed does not answer", SeedOutcome.Result.timedOut.explanation)
}
