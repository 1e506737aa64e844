package import JoinPrimitives

/// The decision about a seed, and what the retry loop learns from it.
package struct JoinVerdict: Sendable, Equatable {
  package enum Answer: Sendable, Equatable {
    case join
    /// The loop dials the seed again soon, without a lookup.
    case wait(JoinObstacle)
    case refuse(JoinObstacle)
  }

  package var answer: Answer
  /// The name of the seed; nil if it is unknown.
  package var name: String?
  /// The rank of the seed; nil if this node has its servers, or if no side has any.
  package var rank: SeedRank?
  /// The time after which a waiting seed may be read again, or the longest wait for other seeds.
  package var pause: Duration = .seconds(1)
  /// The servers of the seed's cluster, if that is established. After a join, they are those of this node.
  package var nodes: [KnownNode] = []
  /// The nodes to remember as strangers, after a refusal or a completed join.
  package var strangers: [KnownNode] = []
  /// The groups in which a join replaces the servers of this node.
  package var movedGroups: Set<RaftGroup> = []
  /// Whether a server without a past and without `expect` meets a new node. They then only look like a cluster.
  package var isFirstMeeting: Bool = false
  /// The warning to log once the join has united the two sides.
  package var warning: String?

  package init(_ answer: Answer, name: String? = nil, rank: SeedRank? = nil) {
    self.answer = answer
    self.name = name
    self.rank = rank
  }

  package var obstacle: JoinObstacle? {
    switch answer {
    case .join: nil
    case .wait(let obstacle), .refuse(let obstacle): obstacle
    }
  }
}

/// The reason why a seed is not joined.
package enum JoinObstacle: Sendable, Equatable {
  /// The seed is no member of the cluster that had its address.
  case unknownNode
  case otherProduct(own: Product, seed: Product)
  case otherDatacenter(own: String, seed: String)
  /// `isSelfElected` says whether `bootstrap-expect` 1 has made one of them a cluster. A merge would keep both leaders.
  case twoClusters(Product, own: [KnownNode], seed: [KnownNode], isSelfElected: Bool = false)
  /// This node has never had servers, and nothing tells which of these are meant.
  case twoCandidates([KnownNode], [KnownNode], isSelfElected: Bool)
  /// This side has servers, and does not know this one, which must ask by itself.
  case newcomer(KnownNode)
  /// Other seeds have not been read yet, and may be better.
  case unreadSeeds
  /// This better seed is about to be joined.
  case betterSeed(HostPort)
  case startingDkron
  case startingAlertmanager(isSeed: Bool)
  /// Each side lists a live member with one name. If these two meet, Serf's members vote, and the loser shuts down.
  case duplicateName(own: KnownNode, seed: KnownNode, bothAnswer: Bool)
  /// One side has refused the other, because it still has the record of a former member with its name.
  case formerOwner(String, at: HostPort, newAddress: HostPort)
  /// One side lists a server as alive that does not answer.
  case silentServer(KnownNode)

  package static let startingDkronCause: String =
    "is a Dkron that has not finished its start, since it lacks the tag port"
  package static let startingDkronRemedy: String =
    "if this lasts, remove Dkron's own retry-join and restart it: it usually waits for one of those addresses"
  package static let selfElectionRemedy: String =
    "a server with bootstrap-expect 1 elects itself; for one cluster, \(BootstrapFault.remedy); "
    + "\(BootstrapFault.dataRemedy); for separate clusters, correct the entries"

  /// Returns the result for the seed. Its text has the names of this program, and of the node that would have joined.
  package func result(program: String = "dkron", side: String = "this node") -> SeedOutcome.Result {
    let reason: String = reason(program: program, side: side)
    return switch self {
    case .otherProduct, .otherDatacenter, .twoClusters, .twoCandidates: .otherCluster(reason: reason)
    default: .failed(reason: reason)
    }
  }

  private static func mergeRemedy(program: String, seed: [KnownNode]) -> String {
    "correct the entries, or merge them on purpose with "
      + "'\(program) join \(seed.min().map { "\($0.endpoint)" } ?? "")', at the risk of their data; to move only a "
      + "node, let it leave, and restart it with entries that find only the other cluster"
  }

  private func reason(program: String, side: String) -> String {
    switch self {
    case .unknownNode:
      "a member had this address, but the node there knows none of the members, or has left them; if it is one, add it "
        + "to the entries"
    case .otherProduct(.consulLAN, .consulWAN):
      "the seed is in Consul's WAN pool, and \(side) in the LAN pool of its datacenter; use the seed's LAN port, "
        + "usually 8301"
    case .otherProduct(.consulWAN, .consulLAN):
      "the seed is in the LAN pool of its datacenter, and \(side) in Consul's WAN pool; use the WAN port of a server, "
        + "usually 8302"
    case .otherProduct(let own, let seed):
      "the seed is a node of \(seed.name ?? ""), not of \(own.name ?? ""); correct the entry or its port"
    case .otherDatacenter(let own, let seed):
      "Consul would have refused the join: the seed is in the datacenter '\(seed)'; use seeds in '\(own)'"
    case .twoClusters(let product, let own, let seed, let isSelfElected):
      "two clusters: this one has the \(product.name ?? "") servers \(ClusterView.describe(own)), and the other one "
        + "\(ClusterView.describe(seed)); "
        + (isSelfElected ? Self.selfElectionRemedy : Self.mergeRemedy(program: program, seed: seed))
    case .twoCandidates(let one, let other, let isSelfElected):
      "two clusters: the entries find the servers \(ClusterView.describe(one)), and apart from them "
        + "\(ClusterView.describe(other)); "
        + (isSelfElected
          ? Self.selfElectionRemedy : "correct the entries, or choose one with '\(program) join ADDRESS'")
    case .newcomer(let server):
      "the server '\(server.name)' at \(server.endpoint) is unknown, and this cluster has its own; if it belongs here, "
        + "give it entries that find this cluster, or run '\(program) join \(server.endpoint)'"
    case .unreadSeeds: "other seeds are read first; wait"
    case .betterSeed(let seed): "the cluster of \(seed) already has its servers, and is joined first; wait"
    case .startingDkron: "the seed \(Self.startingDkronCause); \(Self.startingDkronRemedy)"
    case .startingAlertmanager(let isSeed):
      "\(isSeed ? "the seed" : side) has not loaded its silences, and would drop others; wait, or correct the entry if "
        + "only one side is an Alertmanager"
    case .duplicateName(let own, let seed, _):
      "name conflict: \(side) lists '\(own.name)' at \(own.endpoint), and the seed at \(seed.endpoint); give one of "
        + "them another name, or wait if one has replaced the other"
    case .formerOwner(let name, let former, let new):
      "name conflict: '\(name)' at \(new) is not accepted yet, because a member at \(former) had this name; wait, "
        + "since such a record is usually removed after 30 s"
    case .silentServer(let server):
      "the server '\(server.name)' at \(server.endpoint) is listed as alive, but does not answer; wait until its "
        + "cluster has noticed that, since other servers would count its vote"
    }
  }
}

/// The end of an exchange with one seed.
package struct ExchangeResult: Sendable, Equatable {
  package let result: SeedOutcome.Result
  /// Nil if the exchange has ended before a decision.
  package let verdict: JoinVerdict?

  package init(_ result: SeedOutcome.Result, _ verdict: JoinVerdict? = nil) {
    self.result = result
    self.verdict = verdict
  }
}
