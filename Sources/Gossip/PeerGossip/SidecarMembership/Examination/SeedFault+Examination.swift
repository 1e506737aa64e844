package import JoinMembership
internal import JoinPrimitives
internal import LocalSystem

// The faults that only the tests of `doctor` find.
extension SeedFault {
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
}
