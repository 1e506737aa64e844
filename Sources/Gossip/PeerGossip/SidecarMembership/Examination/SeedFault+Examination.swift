package import JoinMembership
internal import JoinPrimitives

// The faults that the tests of `doctor` find, beside those of a join.
extension SeedFault {
  static let udpBlocked: SeedFault = .init(
    .udpBlocked, "UDP is blocked on the path to a node", cause: "it answers over TCP, but not over UDP",
    remedy: "open the gossip port for UDP in both directions, and let answers through to any port of this machine")
  static let wrongMTU: SeedFault = .init(
    .wrongMTU, "large packets are lost on the path to a node",
    cause: "it answers a small UDP ping, but none of \(PacketRequest.largestSize) bytes",
    remedy: "set the same MTU on all interfaces of a network, and let fragments and ICMP through routers and tunnels")
  static let left: SeedFault = .init(
    .left, "a seed is in no cluster", cause: "the seed has left its cluster",
    remedy: "restart it, or remove it from the entries")
  static let startingMember: SeedFault = .init(
    .starting, JoinObstacle.startingSummary, cause: "it \(JoinObstacle.startingDkronCause), so its runs are lost",
    remedy: JoinObstacle.startingDkronRemedy)
  static let memberUnreachable: SeedFault = .init(
    .memberUnreachable, "this machine cannot reach a member", cause: "no answer at the advertised address",
    remedy: "let all members advertise addresses that the others can reach, and open the gossip port there")
  package static let notChecked: SeedFault = .init(
    .notChecked, "there was no time to test all seeds",
    cause: "not checked within \(GoDuration.format(SeedExaminer.timeLimit))", remedy: "check fewer seeds at a time")

  /// The seed advertises another address, at which it does not answer.
  static func wrongAddress(_ address: HostPort) -> SeedFault {
    SeedFault(
      .wrongAddress, "a seed advertises an address that does not work",
      cause: "it advertises \(address), where this machine cannot reach it",
      remedy: "set its advertised address to one that all members can reach, or open the port there")
  }
}
