extension Finding {
  /// All kinds of findings. Their raw values are in metrics and JSON.
  package enum Kind: String, Sendable, CaseIterable, Codable {
    // The problems that a running agent raises, the worst first.
    case program
    case noServers = "no_servers"
    case noLeader = "no_leader"
    case bootstrapExpect = "bootstrap_expect"
    case severalLeaders = "several_leaders"
    case differentVoters = "different_voters"
    case address
    case membersLost = "members_lost"
    case unreachable
    case notListening = "not_listening"
    case programStarting = "program_starting"
    case otherCluster = "other_cluster"
    case nameConflict = "name_conflict"
    case notJoined = "not_joined"
    case rpcBlocked = "rpc_blocked"
    case notFollowing = "not_following"
    case deadVoter = "dead_voter"
    case udpBlocked = "udp_blocked"
    case lookupFailed = "lookup_failed"
    case reloadFailed = "reload_failed"
    case peersFile = "peers_file"

    // The problems that only the tests of `doctor` find, the worst first.
    case agentHangs = "agent_hangs"
    case noNetwork = "no_network"
    case configuration
    case agent
    case severalClusters = "several_clusters"
    case nothingFound = "nothing_found"
    case otherKey = "other_key"
    case noGossip = "no_gossip"
    case refused
    case timedOut = "timed_out"
    case wrongAddress = "wrong_address"
    case wrongMTU = "wrong_mtu"
    case noState = "no_state"
    case left
    case starting
    case silentServer = "silent_server"
    case unknownServer = "unknown_server"
    case memberUnreachable = "member_unreachable"
    case notChecked = "not_checked"

    // What is never a problem.
    case notApplied = "not_applied"
    case failedMembers = "failed_members"
    case fewServers = "few_servers"
    case unusedEntries = "unused_entries"
    case lookupWarning = "lookup_warning"
    case alone
    /// A kind that only a later release knows.
    case unknown

    /// The kinds that the metric `dkron_problems` lists.
    package static let raisedByAgent: [Kind] = allCases.prefix { $0 != .agentHangs }

    /// The kinds that can keep a node from its cluster.
    package static let joinObstacles: Set<Kind> = Set(
      allCases.filter { $0.stage < .members && ![.reloadFailed, .peersFile, .notApplied].contains($0) })

    package init(from decoder: any Decoder) throws {
      self = Kind(rawValue: try String(from: decoder)) ?? .unknown
    }

    /// The position in the list; lower is worse.
    var rank: Int { Self.allCases.firstIndex(of: self) ?? .max }

    var stage: Stage {
      switch self {
      case .agentHangs, .agent, .noNetwork, .configuration, .reloadFailed, .notApplied, .program, .programStarting,
        .address, .notListening, .peersFile:
        .machine
      case .lookupFailed, .nothingFound, .lookupWarning, .unusedEntries: .entries
      case .severalClusters, .otherCluster, .nameConflict, .otherKey, .noGossip, .refused, .timedOut, .unreachable,
        .udpBlocked, .wrongAddress, .wrongMTU, .noState, .left, .starting, .silentServer, .unknownServer, .notChecked:
        .seeds
      case .notJoined, .membersLost, .alone: .join
      case .memberUnreachable, .rpcBlocked, .failedMembers: .members
      case .noServers, .noLeader, .bootstrapExpect, .severalLeaders, .differentVoters, .notFollowing, .deadVoter,
        .fewServers, .unknown:
        .servers
      }
    }
  }

  /// The steps from the start of a node to a cluster that works. A fault in one of them causes faults in later ones.
  enum Stage: Comparable {
    case machine, entries, seeds, join, members, servers
  }
}
