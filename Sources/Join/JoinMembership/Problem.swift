package import JoinPrimitives

/// Something that is wrong at the moment, whether or not this node has joined.
package struct Problem: Sendable, Equatable {
  /// The kinds, the most severe first. Their raw values are in metrics and JSON.
  package enum Kind: String, Sendable, CaseIterable {
    case noServers = "no_servers"
    case noLeader = "no_leader"
    case bootstrapExpect = "bootstrap_expect"
    case severalLeaders = "several_leaders"
    case differentVoters = "different_voters"
    case membersLost = "members_lost"
    case unreachable
    case notListening = "not_listening"
    case programStarting = "program_starting"
    case otherCluster = "other_cluster"
    case nameConflict = "name_conflict"
    case notJoined = "not_joined"
    case deadVoter = "dead_voter"
    case udpBlocked = "udp_blocked"
    case lookupFailed = "lookup_failed"
    case reloadFailed = "reload_failed"
    case peersFile = "peers_file"
  }

  package let kind: Kind
  /// The cause and the remedy. It may contain names from the network.
  package let message: String
  /// How long it must last before it is reported, since a healthy cluster can have it for a shorter time.
  package let delay: Duration
  /// What it is about. The delay begins anew for each subject, so that one restart after another does not add up.
  package let subject: [String]

  package init(_ kind: Kind, _ message: String, delay: Duration = .seconds(10), subject: [String] = []) {
    self.kind = kind
    self.message = message
    self.delay = delay
    self.subject = subject
  }

  /// Members suspect a node again and again. `setting` is the name of its advertised address.
  package static func unreachable(_ node: String, at address: HostPort, setting: String) -> Problem {
    Problem(
      .unreachable,
      "members cannot reach \(node) at its advertised address \(address), and suspect it again and again; correct "
        + "\(setting), open that port for UDP and TCP, or give this machine more processor time",
      delay: .zero)
  }

  /// Members answer a node only over TCP. Returns nil if a single one of several does, since that is its own problem.
  package static func udpBlocked(to names: [String], of memberCount: Int, from address: HostPort, delay: Duration)
    -> Problem?
  {
    guard !names.isEmpty, names.count >= min(2, memberCount) else { return nil }
    let shown: String = names.sorted().prefix(2).map { "'\($0.prefix(64))'" }.joined(separator: " and ")
    return Problem(
      .udpBlocked,
      "UDP is blocked: members answer only over TCP, for example \(shown); open the gossip port for UDP in both "
        + "directions, and check that they can reach the advertised address \(address)",
      delay: delay)
  }

  /// Two live nodes have one name.
  package static func nameConflict(_ name: String, at one: HostPort, and other: HostPort) -> Problem {
    Problem(
      .nameConflict,
      "name conflict: the nodes at \(one) and \(other) are both named '\(name.prefix(64))'; give one of them another "
        + "name", delay: .zero)
  }
}
