extension Finding {
  /// All kinds of findings. The raw value of `reported` appears in metrics and JSON.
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
    /// Members cannot reach a program, because it listens only on loopback addresses.
    case loopbackUnreachable
    case notListening = "not_listening"
    case programStarting = "program_starting"
    case otherCluster = "other_cluster"
    /// A seed has refused the gossip exchange. A test of `doctor` can say more precisely why.
    case refusedExchange
    case nameConflict = "name_conflict"
    case notJoined = "not_joined"
    /// This node has not joined, and its lookups keep failing.
    case notJoinedAfterOutage
    case rpcBlocked = "rpc_blocked"
    case mixedVersions = "mixed_versions"
    case notFollowing = "not_following"
    case deadVoter = "dead_voter"
    case udpBlocked = "udp_blocked"
    /// No UDP packet reaches a program, because it listens only on loopback addresses.
    case loopbackUDPBlocked
    case lookupFailed = "lookup_failed"
    case reloadFailed = "reload_failed"
    case programFile = "program_file"
    case peersFile = "peers_file"

    // The problems that only the tests of `doctor` find, the worst first.
    case agentHangs = "agent_hangs"
    case noNetwork = "no_network"
    case configuration
    case noEntries
    case agent
    case severalClusters = "several_clusters"
    /// Clusters that are meant to be separate have a node name in common.
    case nameInSeveralClusters
    case nothingFound = "nothing_found"
    case otherKey = "other_key"
    case noGossip = "no_gossip"
    case refused
    case timedOut = "timed_out"
    /// No route leads from this machine to a seed.
    case noRoute
    /// The connection to a seed has failed for another reason.
    case connectFailed
    /// A join has failed for a reason that has no code of its own.
    case joinFailed
    case wrongAddress = "wrong_address"
    case wrongMTU = "wrong_mtu"
    case noState = "no_state"
    case left
    case starting
    case silentServer = "silent_server"
    case unknownServer = "unknown_server"
    case earlierEvents = "earlier_events"
    case memberUnreachable = "member_unreachable"
    case notChecked = "not_checked"

    // The kinds that never have the severity `problem`.
    case notApplied = "not_applied"
    case failedMembers = "failed_members"
    case programRestarts = "program_restarts"
    case leaderUnknown = "leader_unknown"
    case fewServers = "few_servers"
    case unusedEntries = "unused_entries"
    case lookupWarning = "lookup_warning"
    case foreignAddress
    case alone

    /// The kind under which users see this one. Kinds that share it differ only in their rank and depth.
    package var reported: Kind {
      switch self {
      case .loopbackUnreachable, .noRoute, .connectFailed, .joinFailed: .unreachable
      case .refusedExchange: .otherCluster
      case .notJoinedAfterOutage: .lookupFailed
      case .loopbackUDPBlocked: .udpBlocked
      case .noEntries: .configuration
      case .nameInSeveralClusters: .nameConflict
      case .foreignAddress: .address
      default: self
      }
    }

    package func encode(to encoder: any Encoder) throws { try reported.rawValue.encode(to: encoder) }

    /// The position of this kind in `allCases`. A lower rank means a worse finding.
    var rank: Int { Self.allCases.firstIndex(of: self) ?? .max }

    /// The stage, depth and other fixed attributes of this kind.
    package var traits: Traits {
      switch self {
      case .program: Traits(.machine, .node, [.isMetric, .blocksJoin, .replacesMissingJoin])
      case .noServers: Traits(.servers, .cluster, [.isMetric], twin: .noLeader)
      case .noLeader: Traits(.servers, .cluster, [.isMetric], twin: .noServers)
      case .bootstrapExpect, .severalLeaders, .differentVoters, .notFollowing, .deadVoter:
        Traits(.servers, .cluster, [.isMetric])
      case .address: Traits(.machine, .node, [.isMetric, .blocksJoin])
      case .membersLost: Traits(.join, .state, [.isMetric, .blocksJoin])
      case .unreachable: Traits(.seeds, .state, [.isMetric, .blocksJoin])
      case .notListening: Traits(.machine, .path, [.isMetric, .blocksJoin])
      case .programStarting: Traits(.machine, .path, [.isMetric, .blocksJoin, .replacesMissingJoin])
      case .otherCluster: Traits(.seeds, .path, [.isMetric, .blocksJoin, .replacesMissingJoin, .showsLastTry])
      case .nameConflict: Traits(.seeds, .path, [.isMetric, .blocksJoin, .replacesMissingJoin])
      case .notJoined: Traits(.join, .state, [.isMetric, .blocksJoin, .showsLastTry], twin: .lookupFailed)
      case .rpcBlocked: Traits(.members, .path, [.isMetric])
      case .mixedVersions: Traits(.members, .overview, [.isMetric])
      case .udpBlocked: Traits(.seeds, .path, [.isMetric, .blocksJoin])
      case .lookupFailed: Traits(.entries, .path, [.isMetric, .blocksJoin, .showsLastTry], twin: .notJoined)
      case .reloadFailed: Traits(.machine, .state, [.isMetric, .showsLastTry])
      case .programFile: Traits(.machine, .state, [.isMetric])
      case .peersFile: Traits(.machine, .node, [.isMetric])
      case .agentHangs, .configuration, .agent: Traits(.machine, .node, [.blocksJoin])
      case .noNetwork: Traits(.machine, .machine, [.blocksJoin])
      case .severalClusters: Traits(.seeds, .overview, [.blocksJoin])
      case .nothingFound: Traits(.entries, .path, [.blocksJoin])
      case .refused, .timedOut, .notChecked: Traits(.seeds, .silence, [.blocksJoin])
      case .otherKey, .noGossip, .wrongAddress, .wrongMTU, .noState, .left, .starting, .silentServer, .unknownServer,
        .earlierEvents:
        Traits(.seeds, .path, [.blocksJoin])
      case .memberUnreachable: Traits(.members, .silence, [])
      case .notApplied, .programRestarts: Traits(.machine, .state, [])
      case .failedMembers: Traits(.members, .overview, [])
      case .fewServers, .leaderUnknown: Traits(.servers, .overview, [])
      case .unusedEntries, .lookupWarning: Traits(.entries, .overview, [.blocksJoin])
      case .alone: Traits(.join, .overview, [.blocksJoin])
      case .loopbackUnreachable, .loopbackUDPBlocked: reported.traits.at(.node)
      case .refusedExchange: reported.traits.at(.cluster)
      case .notJoinedAfterOutage: reported.traits.at(.state)
      case .noRoute, .connectFailed, .joinFailed: reported.traits.at(.silence)
      case .noEntries, .nameInSeveralClusters, .foreignAddress: reported.traits.at(.overview)
      }
    }

    /// Returns the reported kinds that have a property, the worst first.
    package static func all(_ property: Property) -> [Kind] {
      allCases.filter { $0.reported == $0 && $0.has(property) }
    }

    package func has(_ property: Property) -> Bool { traits.properties.contains(property) }
  }

  /// The fixed attributes of a kind of finding, which determine how findings are sorted, merged and reported.
  package struct Traits {
    let stage: Stage
    let depth: Depth
    let properties: [Property]
    /// The kind under which the same fault is reported if its cause changes. When a finding turns into its twin, the
    /// duration of the fault keeps counting and does not restart.
    package let twin: Kind?

    init(_ stage: Stage, _ depth: Depth, _ properties: [Property], twin: Kind? = nil) {
      self.stage = stage
      self.depth = depth
      self.properties = properties
      self.twin = twin
    }

    fileprivate func at(_ depth: Depth) -> Traits { Traits(stage, depth, properties, twin: twin) }
  }

  /// A flag that applies to some kinds of findings.
  package enum Property {
    /// A running agent raises findings of this kind, and the metric `dkron_problems` lists the kind.
    case isMetric
    /// The fault can prevent a node from joining its cluster.
    case blocksJoin
    /// The finding already says why no seed accepts this node, so the agent does not add a `not_joined` finding.
    case replacesMissingJoin
    /// The agent reports the result of its last try, so the fault may have been corrected since.
    case showsLastTry
  }

  /// The steps from starting a node to having a working cluster. A fault in one step causes faults in later steps.
  enum Stage: Comparable {
    case machine, entries, seeds, join, members, servers
  }

  /// How close a finding is to the root cause; later cases are closer, or "deeper". If two findings are about the same
  /// subject, the deeper finding explains the other.
  package enum Depth: Comparable {
    /// The finding only counts or lists something.
    case overview
    /// The finding says what this node has not achieved, such as a join, but not why.
    case state
    /// The finding says that an address does not answer.
    case silence
    /// The finding says how another node affects the cluster, for example that its vote is lost.
    case cluster
    /// The finding says what is wrong with an entry, with another node, or with the network path to that node.
    case path
    /// The finding says what is wrong with this node.
    case node
    /// The finding says what is wrong with the whole machine.
    case machine
  }
}
