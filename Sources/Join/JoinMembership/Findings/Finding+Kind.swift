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
    case programFile = "program_file"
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
    case mixedVersions = "mixed_versions"
    case notApplied = "not_applied"
    case failedMembers = "failed_members"
    case programRestarts = "program_restarts"
    case leaderUnknown = "leader_unknown"
    case fewServers = "few_servers"
    case unusedEntries = "unused_entries"
    case lookupWarning = "lookup_warning"
    case alone
    /// A kind that only a later release knows.
    case unknown

    package init(from decoder: any Decoder) throws {
      self = Kind(rawValue: try String(from: decoder)) ?? .unknown
    }

    /// The position in the list; lower is worse.
    var rank: Int { Self.allCases.firstIndex(of: self) ?? .max }

    /// All that the code knows about the kind, apart from its rank.
    package var traits: Traits {
      switch self {
      case .program: Traits(.machine, .node, [.isMetric, .blocksJoin, .replacesMissingJoin])
      case .noServers: Traits(.servers, .cluster, [.isMetric, .passesAtFirstStart], twin: .noLeader)
      case .noLeader: Traits(.servers, .cluster, [.isMetric, .passesAtFirstStart], twin: .noServers)
      case .bootstrapExpect, .severalLeaders, .differentVoters: Traits(.servers, .cluster, [.isMetric])
      case .address: Traits(.machine, .node, [.isMetric, .blocksJoin])
      case .membersLost: Traits(.join, .state, [.isMetric, .blocksJoin])
      case .unreachable: Traits(.seeds, .state, [.isMetric, .blocksJoin])
      case .notListening: Traits(.machine, .path, [.isMetric, .blocksJoin])
      case .programStarting: Traits(.machine, .path, [.isMetric, .blocksJoin, .replacesMissingJoin])
      case .otherCluster: Traits(.seeds, .path, [.isMetric, .blocksJoin, .replacesMissingJoin, .showsLastTry])
      case .nameConflict: Traits(.seeds, .path, [.isMetric, .blocksJoin, .replacesMissingJoin])
      case .notJoined: Traits(.join, .state, [.isMetric, .blocksJoin, .showsLastTry], twin: .lookupFailed)
      case .rpcBlocked: Traits(.members, .path, [.isMetric])
      case .notFollowing: Traits(.servers, .cluster, [.isMetric, .passesWithNewVote])
      case .deadVoter: Traits(.servers, .cluster, [.isMetric, .passesWithRestart])
      case .udpBlocked: Traits(.seeds, .path, [.isMetric, .blocksJoin])
      case .lookupFailed:
        Traits(.entries, .path, [.isMetric, .blocksJoin, .showsLastTry, .hasSeveralCauses], twin: .notJoined)
      case .reloadFailed: Traits(.machine, .state, [.isMetric, .showsLastTry])
      case .programFile: Traits(.machine, .state, [.isMetric])
      case .peersFile: Traits(.machine, .node, [.isMetric])
      case .agentHangs, .configuration, .agent: Traits(.machine, .node, [.blocksJoin])
      case .noNetwork: Traits(.machine, .machine, [.blocksJoin])
      case .severalClusters: Traits(.seeds, .overview, [.blocksJoin])
      case .nothingFound: Traits(.entries, .path, [.blocksJoin, .hasSeveralCauses])
      case .noGossip: Traits(.seeds, .path, [.blocksJoin, .hasSeveralCauses])
      case .refused, .timedOut, .notChecked: Traits(.seeds, .silence, [.blocksJoin])
      case .otherKey, .wrongAddress, .wrongMTU, .noState, .left, .starting, .silentServer, .unknownServer:
        Traits(.seeds, .path, [.blocksJoin])
      case .memberUnreachable: Traits(.members, .silence, [])
      case .notApplied, .programRestarts: Traits(.machine, .state, [])
      case .failedMembers, .mixedVersions: Traits(.members, .overview, [])
      case .fewServers, .leaderUnknown, .unknown: Traits(.servers, .overview, [])
      case .unusedEntries, .lookupWarning: Traits(.entries, .overview, [.blocksJoin])
      case .alone: Traits(.join, .overview, [.blocksJoin])
      }
    }

    /// Returns the kinds that have a property, the worst first.
    package static func all(_ property: Property) -> [Kind] { allCases.filter { $0.has(property) } }

    package func has(_ property: Property) -> Bool { traits.properties.contains(property) }
  }

  /// What the code knows about a kind.
  package struct Traits {
    let stage: Stage
    let depth: Depth
    let properties: [Property]
    /// The kind that the same fault gets when its cause changes. The time for which it has lasted goes on.
    package let twin: Kind?

    init(_ stage: Stage, _ depth: Depth, _ properties: [Property], twin: Kind? = nil) {
      self.stage = stage
      self.depth = depth
      self.properties = properties
      self.twin = twin
    }
  }

  /// Something that is true of some kinds.
  package enum Property {
    /// A running agent raises it, and the metric `dkron_problems` lists it.
    case isMetric
    /// It can keep a node from its cluster.
    case blocksJoin
    /// It already says why no seed accepts this node, so the agent does not add `not_joined`.
    case replacesMissingJoin
    /// The agent reports the result of its last try, so the fault may have been corrected since.
    case showsLastTry
    /// Details with different remedies are different mistakes.
    case hasSeveralCauses
    /// A healthy cluster has it until its servers have started for the first time.
    case passesAtFirstStart
    /// A healthy cluster has it while a server restarts.
    case passesWithRestart
    /// A healthy cluster has it until the leader has given a new server its vote.
    case passesWithNewVote
  }

  /// The steps from the start of a node to a cluster that works. A fault in one of them causes faults in later ones.
  enum Stage: Comparable {
    case machine, entries, seeds, join, members, servers
  }

  /// How close a finding is to the mistake. Of two findings about one subject, the deeper one explains the other.
  package enum Depth: Comparable {
    /// It only counts or lists something.
    case overview
    /// It says what this node has not achieved.
    case state
    /// It says that an address does not answer.
    case silence
    /// It says what another node means to the cluster, such as a lost vote.
    case cluster
    /// It names what is wrong with an entry, another node or the path to it.
    case path
    /// It names what is wrong with this node.
    case node
    /// It names what is wrong with the whole machine.
    case machine
  }
}
