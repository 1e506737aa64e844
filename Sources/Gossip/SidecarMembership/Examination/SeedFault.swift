internal import GossipMembership
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem

/// Something that is wrong with a seed.
package struct SeedFault: Sendable, Hashable {
  /// The kinds of faults. Their raw values are in JSON.
  package enum Kind: String, Sendable {
    case refused
    case timedOut = "timed_out"
    case unreachable
    case noGossip = "no_gossip"
    case otherKey = "other_key"
    case noState = "no_state"
    case udpBlocked = "udp_blocked"
    case wrongMTU = "wrong_mtu"
    case wrongAddress = "wrong_address"
    case left
    case starting
    case otherCluster = "other_cluster"
    case nameConflict = "name_conflict"
    case silentServer = "silent_server"
    case unknownServer = "unknown_server"
  }

  package let kind: Kind
  /// The cause and the remedy. It may contain text from the network.
  package let message: String

  init(_ kind: Kind, _ message: String) {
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

  /// Creates the fault for a seed that `side` would not join.
  init(_ obstacle: JoinObstacle, side: String) {
    let kind: Kind =
      switch obstacle {
      case .startingDkron, .startingAlertmanager: .starting
      case .duplicateName, .formerOwner: .nameConflict
      case .silentServer: .silentServer
      case .newcomer: .unknownServer
      case .unknownNode, .otherProduct, .otherDatacenter, .twoClusters, .twoCandidates, .unreadSeeds, .betterSeed:
        .otherCluster
      }
    self.init(kind, obstacle.result(program: ProgramName.current, side: side).explanation)
  }

  /// The seed advertises another address, at which it does not answer.
  static func wrongAddress(_ address: HostPort) -> SeedFault {
    SeedFault(
      .wrongAddress,
      "it advertises \(address), where this machine cannot reach it; set its advertised address to one that all "
        + "members can reach")
  }

  /// Creates the fault for a ping over TCP that has failed.
  init(_ failure: StreamRequest.Failure, keys: ProgramKeys, sendsPlain: Bool) {
    let sameKey: String = keys.withOrigin("give all members the same key and cluster label")
    let usual: String = failure.seedResult(keys: keys, sendsPlain: sendsPlain).explanation
    self =
      switch failure {
      case .refused: SeedFault(.refused, usual)
      case .timedOut: SeedFault(.timedOut, usual)
      case .unreachable: SeedFault(.unreachable, "\(usual); check the address and the routes, or start that machine")
      case .silent, .notGossip, .tooLong: SeedFault(.noGossip, usual)
      case .closed:
        SeedFault(
          .noGossip,
          "\(failure.cause); use the seed's gossip port, \(StreamRequest.Failure.usualPorts), and the same cluster label"
        )
      case .rejected where sendsPlain && keys.ring != nil: SeedFault(.otherKey, usual)
      case .otherKey, .rejected: SeedFault(.otherKey, "\(failure.cause); \(sameKey)")
      case .encrypted: SeedFault(.otherKey, "it encrypts, but this configuration has no key; \(sameKey)")
      case .notEncrypted: SeedFault(.otherKey, "it does not encrypt, but this configuration has a key; \(sameKey)")
      }
  }
}
