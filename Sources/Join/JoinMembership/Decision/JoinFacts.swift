/// The facts about this node and a seed that the join rules need, for one group of servers. A "side" is one of these
/// two nodes, together with all members that it lists. `JoinRule` defines the other terms.
struct JoinFacts {
  enum Stage {
    /// This node is not in a cluster yet, or its first join attempt has not ended.
    case starts
    /// This node is in its first join attempt, and is a lone server that has elected itself.
    case hasElectedItself
    case runs
    case hasLostServers
  }

  let group: RaftGroup
  let stage: Stage
  /// Whether this node's cluster has had all its expected servers, and at least one of them answers.
  let isInLiveCluster: Bool
  /// The live and failed servers that this node has met since it started.
  let servers: [KnownNode]
  /// The elements of `servers` that are known to answer.
  let answeringServers: [KnownNode]
  /// The servers that this node remembers from its last cluster, even from before a restart. This node is not included.
  let rememberedServers: [KnownNode]
  let seed: SeedSide
  /// Whether this node's side and the seed's side each have as many live servers as their `expect` tags require. If so,
  /// each side may have its own leader.
  let areBothComplete: Bool
  /// Whether gossip will connect the two sides even without a join, because both already list the seed or the same
  /// server.
  let isConnected: Bool
  /// Whether the seed lists a live server that this node knows as one of its own servers.
  let seedHasKnownServer: Bool
  /// Whether the seed knows the first of this node's `answeringServers`. This is typical of a seed on the other side of
  /// a network partition.
  let seedListsServers: Bool
  /// Whether the seed is a worker without servers of its own: none of the unknown servers that it lists answers. Always
  /// false unless one of this node's servers answers.
  let isSeedUnattached: Bool

  /// Whether the seed's servers are lost members of this node's cluster, and have not moved to another cluster.
  ///
  /// A restarted server has forgotten its members, so the seed need not list this node. That is required only if the
  /// seed lists several servers, and both sides have all the servers that they expect.
  var missesSeed: Bool {
    seed.isFamiliar && (seed.listsThisNode || seed.servers.count == 1 || !areBothComplete)
  }

  var areTwoClusters: Bool {
    isInLiveCluster && seed.isCluster && !missesSeed && !seedListsServers && !isSeedUnattached
  }

  /// Whether a join would lead this node from its lost servers to servers with other names.
  var wouldFollow: Bool { stage == .hasLostServers && !isConnected && !seed.servers.isEmpty && !seed.isFamiliar }

  init(of group: RaftGroup, in meeting: Meeting) throws(RollCall) {
    let own: ClusterView = meeting.own
    let other: ClusterView = meeting.seed
    let local: KnownNode? = own.node.map(KnownNode.init)
    let remembered: [KnownNode] = meeting.terms.memory.servers.all.filter {
      $0.group == group && $0.name != local?.name
    }
    let servers: [KnownNode] = own.knownServers(in: group, remembering: remembered)
    let isConnected: Bool = other.node.map(own.lists) == true || servers.contains(where: other.lists)
    self.group = group
    self.servers = servers
    self.isConnected = isConnected
    rememberedServers = remembered

    let needsNoPing: [KnownNode] = servers.filter { $0 == local || isConnected }
    let pinged = meeting.withoutTerminated(servers).prefix(Meeting.pingLimit)
    answeringServers = needsNoPing.isEmpty ? try meeting.answering(pinged) : needsNoPing
    isInLiveCluster = !answeringServers.isEmpty && meeting.terms.run.hasFormedCluster(group, in: own)
    let hasMetServers: Bool = !servers.isEmpty || remembered.contains { own.leavers.contains($0.name) }
    stage = meeting.stage(
      in: group, isInLiveCluster: isInLiveCluster, hasLostServers: hasMetServers && answeringServers.isEmpty)

    // If this node's cluster is complete, ignore remembered servers that this node has not met since it started. They
    // may have been split off into another cluster.
    let lost: Int = remembered.count { own.names.contains($0.name) && own.live[$0.name] == nil }
    let isSettled: Bool = stage == .runs && own.voters(in: group).formCluster(withLost: lost, hasOtherMember: false)
    let knownServers: [KnownNode] = servers + remembered.filter { !isSettled || own.names.contains($0.name) }
    let voters: [Member] = other.voters(in: group)
    let theirs: [KnownNode] = voters.map(KnownNode.init).sorted()
    let known: Int = isConnected ? theirs.count : try meeting.count(theirs, knownAs: knownServers)
    let isFamiliar: Bool = known > 0 && known * 2 >= theirs.count
    let hasMovedOn: Bool =
      known == 0 && !theirs.isEmpty && !remembered.isEmpty && meeting.seedHasGivenUpServer(of: group)
    let isStranger: Bool =
      !isConnected && !isFamiliar && (hasMovedOn || meeting.terms.memory.hasStranger(on: other, in: group))
    // If the other cluster has had its own member with this node's name, it still lists that name after the member has
    // stopped answering. So the name does not show that the seed lists this node.
    let hasNamesake: Bool = isStranger && local.map { meeting.terms.memory.hasStranger(named: $0.name) } == true
    seed = SeedSide(
      group: group, servers: theirs,
      size: max(theirs.count, other.showsCluster(group) ? voters.expectedServers ?? 0 : 0),
      isCluster: other.showsCluster(group), isToldByServer: other.node.map(KnownNode.init)?.group == group,
      listsThisNode: try meeting.seedLists(local) && !hasNamesake && !hasMovedOn, isStranger: isStranger,
      isFamiliar: isFamiliar,
      hasLoneLeader: other.hasLoneLeader(group))
    areBothComplete = own.voters(in: group).formCluster && voters.formCluster
    seedHasKnownServer = known > 0
    seedListsServers = try meeting.seedLists(answeringServers.first)

    let mayBeUnattached: Bool = !seed.isToldByServer && !isConnected && !answeringServers.isEmpty
    let claimed: [KnownNode] = other.knownServers(in: group, remembering: []).filter { !knownServers.contains($0) }
    isSeedUnattached = mayBeUnattached ? try meeting.answering(claimed.prefix(Meeting.pingLimit)).isEmpty : false
  }
}

extension Meeting {
  /// Returns whether this node is a server of Consul or Nomad that the seed lists as left, as clients do once they have
  /// followed other servers. Dkron is exempt, since its voters show whether a server may join.
  fileprivate func seedHasGivenUpServer(of group: RaftGroup) -> Bool {
    guard group.product != .dkron, let node = own.node, RaftGroup(of: node) == group else { return false }
    return seed.leavers.contains(node.name)
  }

  fileprivate func stage(in group: RaftGroup, isInLiveCluster: Bool, hasLostServers: Bool) -> JoinFacts.Stage {
    guard isInLiveCluster else { return hasLostServers || terms.run.hasHadServers(group) ? .hasLostServers : .starts }
    guard terms.run.isFirstAttempt else { return .runs }
    return own.hasLoneLeader(group) && own.node?.electsItself == true ? .hasElectedItself : .starts
  }

  /// Returns how many of the seed's `servers` are among the `known` servers, possibly at new addresses.
  ///
  /// If two different nodes answer to the same name, one on each side, the clusters are unrelated and the result is
  /// zero. If a remembered server of another cluster has the same name, a match by name counts only while that server
  /// answers at a different address.
  fileprivate func count(_ servers: [KnownNode], knownAs known: [KnownNode]) throws(RollCall) -> Int {
    let moved: [KnownNode] = known.filter { node in servers.contains { $0.name == node.name && $0 != node } }
    for node in try answering(moved.prefix(Self.pingLimit)) where try !seedLists(node) { return 0 }
    let strangers: [KnownNode] = terms.memory.strangers.all
    let namesakes: [KnownNode] = strangers.filter { !servers.contains($0) && moved.map(\.name).contains($0.name) }
    let elsewhere: [KnownNode] = try answering(namesakes.prefix(Self.pingLimit))
    let strangeNames: Set<String> = Set(strangers.map(\.name)).subtracting(elsewhere.map(\.name))
    return servers.count { server in
      if known.contains(server) { return true }
      if strangeNames.contains(server.name) { return false }
      // A sidecar knows only the names of members that failed before it began to remember them, so match those by name.
      return moved.contains { $0.name == server.name }
        || own.hasOnlyName(server.name) && !terms.memory.names.contains(server.name)
    }
  }
}
