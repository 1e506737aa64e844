internal import GossipMembership
package import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import SeedDialing

/// Something that is wrong with a seed or a member.
package struct SeedFault: Sendable, Hashable {
  package let kind: Finding.Kind
  /// The cause and the remedy; for an RPC port, only the error of the connection. It may contain text from the network.
  package let message: String

  init(_ kind: Finding.Kind, _ message: String) {
    self.kind = kind
    self.message = message
  }

  static let udpBlocked: SeedFault = .init(
    .udpBlocked,
    "it answers over TCP, but not over UDP; open the gossip port for UDP in both directions, and let answers through "
      + "to any port of this machine")
  static let wrongMTU: SeedFault = .init(
    .wrongMTU,
    "it answers a small UDP ping, but none of \(PacketRequest.largestSize) bytes; set the same MTU on all interfaces of a "
      + "network, and let fragments and ICMP through routers and tunnels")
  static let left: SeedFault = .init(.left, Introduction.seedHasLeft)
  static let startingMember: SeedFault = .init(
    .starting, "it \(JoinObstacle.startingDkronCause), so its runs are lost; \(JoinObstacle.startingDkronRemedy)")
  static let memberUnreachable: SeedFault = .init(
    .memberUnreachable,
    "no answer at the advertised address; open the gossip port between all members, for TCP and UDP, "
      + "let them advertise addresses that all can reach, or add a route")

  /// Creates the fault for a seed that `side` would not join.
  init(_ obstacle: JoinObstacle, side: String) {
    let kind: Finding.Kind =
      switch obstacle {
      case .startingDkron, .startingAlertmanager: .starting
      case .duplicateName, .formerOwner: .nameConflict
      case .silentServer: .silentServer
      case .newcomer: .unknownServer
      case .unknownNode, .otherProduct, .otherDatacenter, .twoClusters, .equalClusters, .unreadSeeds, .betterSeed,
        .ownClusterMayReturn, .serversMayReturn:
        .otherCluster
      }
    self.init(kind, obstacle.result(program: ProgramName.current, side: side).explanation)
  }

  /// The seed advertises another address, at which it does not answer.
  static func wrongAddress(_ address: HostPort) -> SeedFault {
    SeedFault(
      .wrongAddress,
      "it advertises \(address), where this machine cannot reach it; set its advertised address to one that all "
        + "members can reach, add a route, or open the port in firewalls")
  }

  /// Creates the fault for a ping over TCP that has failed.
  init(_ failure: StreamRequest.Failure, keys: ProgramKeys, beside program: ProgramState?) {
    let sameKey: String = keys.withOrigin("give all members the same key and cluster label")
    let usual = failure.seedResult(keys: keys, beside: program).detail(about: "").explanation
    let pathRemedy = SeedOutcome.Result.failed(reason: SeedOutcome.Result.noRouteReason).remedy ?? ""
    self =
      switch failure {
      case .refused: SeedFault(.refused, usual)
      case .timedOut: SeedFault(.timedOut, usual)
      case .unreachable(let reason):
        SeedFault(.unreachable, reason.withRemedy(SocketFailure.remedy(for: reason, ifRemote: pathRemedy)))
      // A ping and its answer are too small for a wrong MTU.
      case .silent:
        SeedFault(.noGossip, "\(failure.cause); \(StreamRequest.Failure.silenceRemedy(beside: program?.product))")
      case .notGossip, .tooLong: SeedFault(.noGossip, usual)
      case .closed:
        SeedFault(
          .noGossip,
          "\(failure.cause); use the seed's gossip port, \(StreamRequest.Failure.usualPorts), and the same cluster label"
        )
      case .rejected where program?.state.isEncrypted == false && keys.ring != nil: SeedFault(.otherKey, usual)
      case .otherKey, .rejected: SeedFault(.otherKey, "\(failure.cause); \(sameKey)")
      case .encrypted: SeedFault(.otherKey, "it encrypts, but this configuration has no key; \(sameKey)")
      case .notEncrypted: SeedFault(.otherKey, "it does not encrypt, but this configuration has a key; \(sameKey)")
      }
  }
}
