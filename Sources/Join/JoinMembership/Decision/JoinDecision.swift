import JoinPrimitives

/// The nodes that must be pinged, by name, before a decision is possible.
package struct RollCall: Error, Sendable {
  /// The number of answers after which an exchange gives up, since a seed could list new servers each time.
  package static let answerLimit: Int = 256
  package static let tooMany: SeedOutcome.Result = .failed(reason: "the servers of the seed keep changing; see its log")

  package let nodes: [KnownNode]
}

/// Decides whether a seed is joined, after its state was read and before anything is sent to it.
///
/// The sidecar, the gossip node and `doctor` all ask this type. `docs/architecture.md` lists what it must ensure.
package struct JoinDecision {
  /// The most servers of one side and group that are pinged.
  static let pingLimit: Int = 8
  /// The longest wait for a better seed.
  private static let patience: Duration = .seconds(10)
  /// The longest wait for a second cluster among the seeds. A dead seed delays each new node by as much.
  private static let glance: Duration = .milliseconds(300)

  let own: ClusterView
  let seed: ClusterView
  let terms: JoinTerms
  private let answers: [KnownNode: Bool]

  /// Returns the verdict. If it throws, ping those nodes, add to `answers` whether each has answered, and ask again.
  package static func verdict(own: ClusterView, seed: ClusterView, terms: JoinTerms, answers: [KnownNode: Bool])
    throws(RollCall) -> JoinVerdict
  {
    try JoinDecision(own: own, seed: seed, terms: terms, answers: answers).verdict()
  }

  /// Returns why a join that has begun must not go on with these later views; nil if it may.
  package static func interruption(own: ClusterView, seed: ClusterView) -> JoinObstacle? {
    let decision = JoinDecision(own: own, seed: seed, terms: JoinTerms(), answers: [:])
    return decision.unfinishedStart ?? decision.twins.map { .duplicateName(own: $0, seed: $1, bothAnswer: false) }
  }

  var memory: ClusterMemory { terms.memory }

  private var remembersMembers: Bool { memory.names.times.keys.contains { $0 != own.node?.name } }

  private func verdict() throws(RollCall) -> JoinVerdict {
    var verdict = JoinVerdict(.join, name: seed.node?.name, rank: rank)
    let isPostponed: Bool = verdict.rank.map(waitsForOthers) ?? false
    if let obstacle = unknownNode ?? otherProduct ?? (terms.mayPostpone ? nil : twoCandidates) {
      verdict.answer = .refuse(obstacle)
    } else if let obstacle = unfinishedStart {
      verdict.answer = .wait(obstacle)
    } else if terms.mayPostpone, isPostponed || mayHaveRival {
      (verdict.answer, verdict.nodes) = (.wait(.unreadSeeds), seed.candidate(for: own))
      verdict.pause = isPostponed ? Self.patience : Self.glance
    } else if isPostponed, let rank = verdict.rank, let awaited = terms.awaited, rank < awaited.rank {
      (verdict.answer, verdict.pause) = (.wait(.betterSeed(awaited.seed)), seed.readInterval)
    } else {
      verdict.pause = seed.readInterval
      try judgeServers(&verdict)
      guard verdict.answer == .join else { return verdict }
      if let (ours, theirs) = twins {
        verdict.answer = .wait(
          .duplicateName(own: ours, seed: theirs, bothAnswer: try answering([ours, theirs]).count == 2))
      } else if let server = try silentServer() {
        verdict.answer = .wait(.silentServer(server))
      }
    }
    return verdict
  }

  /// Returns those of the nodes that answer.
  func answering(_ nodes: [KnownNode]) throws(RollCall) -> [KnownNode] {
    let present: [KnownNode] = [own.node, seed.node].compactMap { $0.map(KnownNode.init) }
    let unasked: Set<KnownNode> = Set(nodes.filter { answers[$0] == nil }).subtracting(present)
    guard unasked.isEmpty else { throw RollCall(nodes: unasked.sorted()) }
    return nodes.filter {
      answers[$0] != false || terms.trustsLists && seed.lists($0) && !seed.suspects.contains($0.name)
    }
  }

  // MARK: - Seeds that do not fit

  private var unknownNode: JoinObstacle? {
    if let name = terms.name { return seed.live[name] == nil || seed.node?.name ?? name != name ? .unknownNode : nil }
    guard terms.source == .memory else { return nil }
    // A peers file of an earlier version has no names.
    let isKnown: Bool = !remembersMembers || seed.names.contains(where: memory.names.contains)
    return isKnown && seed.node.map { own.leavers.contains($0.name) } != true ? nil : .unknownNode
  }

  private var otherProduct: JoinObstacle? {
    guard let ours = own.representative, let theirs = seed.representative, !own.lists(theirs) else { return nil }
    let products: (own: Product, seed: Product) = (Product(of: ours), Product(of: theirs))
    if products.own != products.seed { return .otherProduct(own: products.own, seed: products.seed) }
    guard products.own == .consulLAN, let one = ours.tags["dc"], let other = theirs.tags["dc"], one != other else {
      return nil
    }
    return .otherDatacenter(own: one, seed: other)
  }

  // MARK: - What a join must not hand on

  private var unfinishedStart: JoinObstacle? {
    // Agents of this program may share Dkron's role among themselves, but have no tag for a version.
    if let tags = seed.node?.tags, DkronTags.markStart(tags), tags["version"] != nil || !own.isOfAgent {
      return .startingDkron
    }
    guard let ours = own.silences, let theirs = seed.silences, ours != theirs else { return nil }
    return .startingAlertmanager(isSeed: theirs == .missing)
  }

  /// Two live members with one name.
  private var twins: (own: KnownNode, seed: KnownNode)? {
    let moved: [Member] = seed.live.values.filter { own.lists($0.name, elsewhereThan: $0.endpoint) }
    return moved.map(KnownNode.init).min().flatMap { theirs in own.live[theirs.name].map { (KnownNode($0), theirs) } }
  }

  /// Returns a server that does not answer, and that the join would make known to other servers of its group.
  ///
  /// Members list killed servers as alive for some seconds. New servers that learn of these count them in their first
  /// election, or give them votes, and then never have a majority.
  private func silentServer() throws(RollCall) -> KnownNode? {
    let handedOn: [KnownNode] = [(own, seed), (seed, own)].flatMap { giver, taker in
      giver.servers.filter { taker.servers[$0.key] != nil }.values.joined()
        .filter { taker.live[$0.name] == nil && !giver.suspects.contains($0.name) }
        .map(KnownNode.init).sorted().prefix(Self.pingLimit)
    }
    return terms.trustsLists ? nil : Set(handedOn).subtracting(try answering(handedOn)).min()
  }

  // MARK: - The order of seeds

  /// The groups that have servers on either side, and for which this side is not complete.
  private var openGroups: [RaftGroup] {
    Set(own.servers.keys).union(seed.servers.keys).filter { !own.isComplete($0) && (own.isFresh || !isRunning($0)) }
  }

  private var rank: SeedRank? {
    let groups: [RaftGroup] = openGroups
    if groups.isEmpty { return nil }
    let servers: [KnownNode] = groups.flatMap(seed.voters).map(KnownNode.init)
    let familiarity: SeedRank.Familiarity =
      if servers.contains(where: memory.servers.contains) {
        .address
      } else {
        servers.contains { hasFamiliarName($0) } ? .name : .unknown
      }
    return SeedRank(familiarity, servers: groups.allSatisfy(seed.isEstablished) ? nil : servers.count)
  }

  /// Whether this side has never had servers, and nothing ties it to the seed.
  private var isUndecided: Bool {
    memory.servers.times.isEmpty && !own.servers.keys.contains(where: isRunning) && rank?.familiarity != .name
      && own.node.map { (seed.live[$0.name] ?? seed.gone[$0.name])?.endpoint == $0.endpoint } != true
  }

  private var mayHaveRival: Bool {
    guard isUndecided else { return false }
    return twoCandidates != nil
      || !seed.servers.isEmpty && !Set(terms.openSeeds).isSubset(of: seed.live.values.map(\.endpoint))
  }

  private var twoCandidates: JoinObstacle? {
    guard !terms.candidates.isEmpty, isUndecided else { return nil }
    let all: [[KnownNode]] = (terms.candidates + [seed.candidate(for: own)]).filter { !$0.isEmpty }.sorted {
      $0[0] < $1[0]
    }
    for one in all {
      for other in all where one[0].group == other[0].group && !one.contains(where: other.contains) {
        return .twoCandidates(one, other, isSelfElected: one[0].group.map(seed.hasLoneLeader) == true)
      }
    }
    return nil
  }

  /// Returns whether another seed may be better than this one.
  ///
  /// - New servers that meet each other first would elect a leader, although another seed may have one.
  /// - A restarted node that meets another cluster first would unite it with its own, which knows its address.
  private func waitsForOthers(_ rank: SeedRank) -> Bool {
    let hasRestarted: Bool = own.isFresh && remembersMembers
    return !openGroups.allSatisfy(seed.isComplete) || hasRestarted && rank.familiarity != .address
  }
}
