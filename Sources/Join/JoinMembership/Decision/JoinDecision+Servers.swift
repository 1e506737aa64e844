import JoinPrimitives

// Whether the two sides are one cluster. Only their servers can tell.
extension JoinDecision {
  /// What the seed's side is to this one, within a group of servers.
  private enum Relation {
    /// The same cluster, or a side that has no servers to lose.
    case same
    /// The cluster of this node from now on. The servers of the former one that still answer become strangers.
    case successor(former: [KnownNode])
    case stranger(own: [KnownNode], seed: [KnownNode])
    case other(JoinVerdict.Answer)
  }

  func judgeServers(_ verdict: inout JoinVerdict) throws(RollCall) {
    var isMerge: Bool = own.isUnrelated(to: seed, remembering: memory)
    for group in Set(memory.servers.times.keys.compactMap(\.group)).union(own.servers.keys).sorted() {
      switch try relation(in: group) {
      case .same: break
      case .successor(let former):
        verdict.movedGroups.insert(group)
        if seed.isEstablished(group) { verdict.strangers += former.filter { !seed.lists($0) } }
      case .stranger where terms.source == .command: isMerge = true
      case .other where terms.source == .command: break
      case .stranger(let ours, let theirs):
        let isSelfElected: Bool = own.hasLoneLeader(group) || seed.hasLoneLeader(group)
        verdict.answer = .refuse(.twoClusters(group.product, own: ours, seed: theirs, isSelfElected: isSelfElected))
        verdict.strangers = (theirs + [seed.node].compactMap { $0.map(KnownNode.init) }).filter {
          !memory.servers.contains($0) && !own.lists($0)
        }
        return
      case .other(let answer): return verdict.answer = answer
      }
    }
    // A server that now bootstraps by itself has been split off on purpose.
    for group in own.servers.keys where terms.source == .memory && own.isFresh && own.isComplete(group) {
      if seed.voters(in: group).contains(where: { $0.name != own.node?.name }) {
        verdict.answer = .refuse(.unknownNode)
      }
    }
    verdict.nodes = seed.servers.keys.filter(seed.isEstablished).flatMap(seed.voters).map(KnownNode.init).sorted()
    if memory.firstMeeting != nil, own.node.map(seed.lists) == true { verdict.nodes = [] }
    if let group = own.node.flatMap({ KnownNode($0).group }), own.isFresh, memory.servers.times.isEmpty {
      let voters: [Member] = own.voters(in: group) + seed.voters(in: group)
      verdict.isFirstMeeting = seed.isFresh && !voters.formCluster && voters.expectedServers == nil
    }
    verdict.warning = isMerge ? own.mergeWarning(with: seed) : nil
  }

  /// Returns whether the live servers of this side belong to a cluster that is, or has been, complete.
  func isRunning(_ group: RaftGroup) -> Bool {
    let remembered: Set<String> = Set(memory.servers.times.keys.filter { $0.group == group }.map(\.name))
    if remembered.isEmpty {
      return memory.firstMeeting == nil ? own.isEstablished(group) : own.voters(in: group).formCluster
    }
    return own.isComplete(group) || own.voters(in: group).contains { remembered.contains($0.name) }
  }

  /// Returns whether a server has the name of one that this side has known. The name of a worker proves nothing, and
  /// neither does one that another cluster has too, unless that server is `present` elsewhere.
  func hasFamiliarName(_ server: KnownNode, present: Set<KnownNode> = []) -> Bool {
    let name: String = server.name
    let namesakes: [KnownNode] = memory.strangers.times.keys.filter { $0.name == name }
    guard namesakes.isEmpty || namesakes.contains(where: { $0 != server && present.contains($0) }) else { return false }
    // Of the members from before its memory, a sidecar may know only the names.
    guard memory.names.contains(name) else {
      return (own.live[name] ?? own.gone[name]).map { KnownNode($0).group != nil } ?? own.names.contains(name)
    }
    return memory.servers.times.isEmpty || memory.servers.times.keys.contains { $0.name == name }
  }

  private func relation(in group: RaftGroup) throws(RollCall) -> Relation {
    let local: KnownNode? = own.node.map(KnownNode.init)
    let listed: [KnownNode] = own.voters(in: group).map(KnownNode.init).sorted()
    let ours: [KnownNode] = listed + memory.servers.all.filter { $0.group == group && !listed.contains($0) }
    let voters: [Member] = seed.voters(in: group)
    // Workers that are cut off from their servers still belong to them.
    let claimed: [KnownNode] = (voters.isEmpty ? Array(seed.gone.values) : voters).map(KnownNode.init)
      .filter { $0.group == group }.sorted()
    let isStranger: Bool = isRememberedStranger(claimed, in: group)
    // A worker that strangers have brought in does not lead them to its former servers.
    if !listed.isEmpty, listed.allSatisfy({ memory.isStranger($0) && !seed.lists($0) }), let server = claimed.first {
      return .other(.refuse(.newcomer(server)))
    }
    if !isStranger, ours.isEmpty || claimed.allSatisfy(ours.contains) { return .same }
    // A server without a past asks for itself.
    if local?.group == group, !isRunning(group), !isStranger { return .same }

    let namesakes: [KnownNode] = strangers(in: group).filter { stranger in
      !isStranger && claimed.contains { $0.name == stranger.name }
    }
    let present: Set<KnownNode> = Set(try answering([ours, claimed, namesakes].flatMap { $0.prefix(Self.pingLimit) }))
    let (witnesses, theirs) = (ours.filter(present.contains), claimed.filter(present.contains))
    // A server that has just started speaks for no cluster, unless it is the only one.
    let isBound: Bool = !own.isFresh || own.isComplete(group) || ours.allSatisfy { $0.name == local?.name }
    let bonds: [KnownNode] = witnesses.filter { $0 != local || isBound }
    if !bonds.isEmpty, bonds.allSatisfy(seed.lists) { return .same }
    let unknown: [KnownNode] = theirs.filter { server in
      !ours.contains(server)
        && (!hasFamiliarName(server, present: present) || witnesses.contains { $0.name == server.name })
    }
    // One server that has moved to another cluster does not make that this one.
    if !isStranger, unknown.count * 2 <= theirs.count, !unknown.compactMap({ seed.live[$0.name] }).formCluster {
      return .same
    }
    if !isBound, isMovedByEntries(from: ours, isAnswered: !bonds.isEmpty), !isStranger || findsOnlySeedCluster {
      return .successor(former: bonds)
    }
    if isStranger {
      return .stranger(own: listed.count > 1 ? listed : ours, seed: theirs.isEmpty ? strangers(in: group) : theirs)
    }

    let isEstablished: Bool = voters.isEmpty || seed.isEstablished(group)
    let newcomer: Relation = .other(.refuse(.newcomer(unknown[0])))
    if bonds.contains(where: { memory.servers.contains($0) || isRunning(group) }) {
      // A node that has joined during a partition has never seen the other part, but that misses its servers.
      let isOtherPart: Bool =
        !own.isComplete(group) && !seed.isComplete(group)
        && bonds.allSatisfy { seed.names.contains($0.name) && seed.live[$0.name] == nil }
      return isEstablished && !isOtherPart && !theirs.contains(where: ours.contains)
        ? .stranger(own: listed.count > 1 ? listed : ours, seed: theirs) : newcomer
    }
    // A worker brings new servers together, but carries none into a running cluster.
    if isEstablished, !bonds.isEmpty { return newcomer }
    if isRunning(group), let server = listed.first(where: { $0 != local }) {
      return .other(.wait(.silentServer(server)))
    }
    // A former worker leads nobody into its new cluster.
    if terms.source == .memory { return .other(.refuse(.unknownNode)) }
    return isEstablished ? .successor(former: []) : .same
  }

  private func strangers(in group: RaftGroup) -> [KnownNode] { memory.strangers.all.filter { $0.group == group } }

  private func isRememberedStranger(_ servers: [KnownNode], in group: RaftGroup) -> Bool {
    if servers.contains(where: { !own.lists($0) && memory.isStranger($0) }) { return true }
    guard seed.voters(in: group).isEmpty else { return false }
    let isKnownWorker: Bool = seed.node.map { memory.isStranger(KnownNode($0)) } ?? false
    return strangers(in: group).contains {
      isKnownWorker || seed.names.contains($0.name) && !memory.names.contains($0.name)
    }
  }

  /// Whether the entries find nothing that could be an own server at a new address, before its start.
  private var findsOnlySeedCluster: Bool {
    let members: [Member] = Array(seed.live.values) + seed.gone.values + own.live.values
    let strangers: [KnownNode] = memory.strangers.all + memory.strangeWorkers.all
    return terms.found?.isSubset(of: members.map(\.endpoint) + strangers.map(\.endpoint)) == true
  }

  /// Returns whether the entries of a node that has just started find nothing of its former cluster.
  ///
  /// - Parameter isAnswered: whether that cluster runs. If not, a server that finds itself may be the first to return.
  private func isMovedByEntries(from servers: [KnownNode], isAnswered: Bool) -> Bool {
    guard terms.source == .entry, let found = terms.found else { return false }
    let former: Set<HostPort> = Set(servers.filter { $0.name != own.node?.name || !isAnswered }.map(\.endpoint))
    return former.subtracting(seed.live.values.map(\.endpoint)).isDisjoint(with: found)
  }
}
