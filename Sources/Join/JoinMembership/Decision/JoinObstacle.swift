package import JoinPrimitives

/// The reason why a seed is not joined.
package enum JoinObstacle: Sendable, Equatable {
  /// What an operator can do about two clusters, other than to correct the entries.
  package enum Remedy: Sendable {
    /// Move to the other cluster. No server of this node's cluster answers, so the join puts no data at risk.
    case follow
    case merge
    /// Repeat the command with `--merge`, unless its address is a mistake.
    case confirm
    /// Correct `bootstrap-expect`. One of the clusters is a single server that has elected itself because its value is
    /// 1. A merge would leave both leaders in place.
    case correctExpect
  }

  /// A member used to have the seed's address, but the node there now is a different node or has left the cluster.
  case unknownNode
  case otherProduct(own: Product, seed: Product)
  case otherDatacenter(own: String, seed: String)
  case twoClusters(Product, own: [KnownNode], seed: [KnownNode], Remedy)
  /// The entries find two equally good clusters, and nothing shows which one to join. The arrays hold their servers.
  /// `isSelfElected` is true if this node, or the only server of each cluster, has `bootstrap-expect` 1.
  case equalClusters([KnownNode], [KnownNode], isSelfElected: Bool)
  /// This node's cluster already has servers, and the seed is unknown to it. The seed must join through its own
  /// entries.
  case newcomer(KnownNode?)
  /// The seed is in a cluster that this node remembers as separate, and this node's own cluster may come back. The
  /// first value is a server of the own cluster that is down. It is nil if another seed is down or a lookup is
  /// incomplete.
  case ownClusterMayReturn(KnownNode?, strangers: [KnownNode])
  /// The seed is in an unknown cluster, and this node's lost servers may only be restarting. The array holds those
  /// servers.
  case serversMayReturn([KnownNode], seed: KnownNode?)
  /// The seed has other servers than this node, and nothing shows that these lost servers have stopped.
  case serversMayRun([KnownNode], seed: [KnownNode])
  /// The data of this Dkron server and that of the seed's servers have no voter in common.
  case otherVoters(own: [String], seed: [String])
  /// The program beside a sidecar would run its handlers for the earlier events of the seed's cluster. The value says
  /// why the program cannot join by itself instead.
  case earlierEvents(Explanation)
  /// The seed has just started, and would run its handlers for the earlier events of this node's cluster.
  case seedWouldReplay(HostPort)
  /// Other seeds have not been read yet, and may be better.
  case unreadSeeds
  /// The seed at this address is a better choice, and is about to be joined.
  case betterSeed(HostPort)
  case startingDkron
  case startingAlertmanager(isSeed: Bool)
  /// This node and the seed each list a different live member under the same name. If the two members meet, Serf holds
  /// a vote, and the loser shuts down.
  case duplicateName(own: KnownNode, seed: KnownNode, bothAnswer: Bool)
  /// One node has refused the other, because it still has the record of a former member with the same name.
  case formerOwner(String, at: HostPort, newAddress: HostPort)
  /// This node or the seed lists a server as alive, but that server does not answer.
  case silentServer(KnownNode)

  package static let startingSummary: String = "a node is not ready"
  package static let startingDkronCause: String =
    "is a Dkron that has not finished its start, since it lacks the tag port"
  package static let startingDkronRemedy: String =
    "if this lasts, remove Dkron's own retry-join and restart it: it usually waits for one of those addresses"
  package static let selfElectionRemedy: String =
    "a server with bootstrap-expect 1 elects itself; for separate clusters, correct the entries; for one cluster, "
    + "\(BootstrapFault.remedy); \(BootstrapFault.dataRemedy)"

  /// Returns the result to report for the seed. `side` describes the node that would have joined.
  package func result(side: String = "this node") -> DialResult {
    switch self {
    case .otherProduct, .otherDatacenter, .twoClusters, .equalClusters, .serversMayRun, .otherVoters:
      .otherCluster(fault(side: side))
    default: .failed(fault(side: side))
    }
  }

  /// Returns the fault of a seed that `side` does not join.
  package func fault(side: String) -> SeedFault {
    var fault = SeedFault(finding.kind, finding.summary, cause: cause(side: side), remedy: remedy(side: side))
    if case .duplicateName(let own, _, _) = self { fault.sharedName = own.name }
    return fault
  }

  private var finding: (kind: Finding.Kind, summary: String) {
    switch self {
    case .startingDkron, .startingAlertmanager: (.starting, Self.startingSummary)
    case .duplicateName, .formerOwner: (.nameConflict, "a name conflict blocks the join")
    case .silentServer: (.silentServer, "this node would not join a seed yet")
    case .newcomer: (.unknownServer, "this node would not join a seed")
    case .earlierEvents, .seedWouldReplay: (.earlierEvents, "a join would replay earlier events")
    case .twoClusters(_, _, _, .correctExpect), .equalClusters(_, _, isSelfElected: true):
      (.otherCluster, "the entries find separate clusters, since a server has elected itself")
    case .equalClusters: (.otherCluster, "the entries find separate clusters")
    case .serversMayRun: (.otherCluster, "the entries find new servers, but the old ones may still run")
    case .otherProduct: (.otherCluster, "an entry finds another product or pool")
    case .otherDatacenter: (.otherCluster, "an entry finds another datacenter")
    default: (.otherCluster, "an entry finds another cluster")
    }
  }

  private func cause(side: String) -> String {
    switch self {
    case .unknownNode: "a member had this address, but the node there is another one, or no longer in this cluster"
    case .otherProduct(.consulLAN, .consulWAN):
      "the seed is in Consul's WAN pool, and \(side) in the LAN pool of its datacenter"
    case .otherProduct(.consulWAN, .consulLAN):
      "the seed is in the LAN pool of its datacenter, and \(side) in Consul's WAN pool"
    case .otherProduct(let own, let seed): "the seed is a node of \(seed.name ?? ""), not of \(own.name ?? "")"
    case .otherDatacenter(_, let seed): "Consul would have refused the join: the seed is in the datacenter '\(seed)'"
    case .twoClusters(let product, let own, let seed, _):
      "two clusters: this one has the \(product.name ?? "") servers \(ClusterView.describe(own)), and the other one "
        + ClusterView.describe(seed)
    case .equalClusters(let one, let other, _):
      "two clusters: the entries find the servers \(ClusterView.describe(one)), and apart from them "
        + ClusterView.describe(other)
    case .newcomer(let node):
      (node.map { "the \($0.group == nil ? "node" : "server") '\($0.name)' at \($0.endpoint)" } ?? "the seed")
        + " is unknown, and this cluster has its own servers"
    case .ownClusterMayReturn(let server?, _):
      "the seed is known from another cluster, and this one's server '\(server.name)' at \(server.endpoint) is down"
    case .ownClusterMayReturn(nil, _):
      "the seed is known from another cluster, and is joined after 45 s unless a seed of this one answers"
    case .serversMayReturn(let servers, _):
      "the seed is in an unknown cluster, and is joined after 45 s unless one of the lost servers "
        + "\(ClusterView.describe(servers)) returns"
    case .serversMayRun(let lost, let servers):
      "\(side) does not follow the servers \(ClusterView.describe(servers)), since nothing shows that its own have "
        + "stopped: \(ClusterView.describe(lost)) may only be cut off"
    case .otherVoters(let own, let seed):
      "two clusters: this server's data has the voters \(own.abridged), and the other cluster has \(seed.abridged)"
    case .earlierEvents(let failure):
      "the sidecar needs the API of \(side) to skip the cluster's earlier events, but \(failure.cause)"
    case .seedWouldReplay: "the seed is new, and would handle this cluster's earlier events unless it joins by itself"
    case .unreadSeeds: "other seeds are read first"
    case .betterSeed(let seed): "the cluster of \(seed) already has its servers, and is preferred"
    case .startingDkron: "the seed \(Self.startingDkronCause)"
    case .startingAlertmanager(let isSeed):
      "\(isSeed ? "the seed" : side) has not loaded its silences, and would drop others"
    case .duplicateName(let own, let seed, _):
      "name conflict: \(side) lists '\(own.name)' at \(own.endpoint), and the seed at \(seed.endpoint)"
    case .formerOwner(let name, let former, let new):
      "name conflict: '\(name)' at \(new) is not accepted yet, because a member at \(former) had this name"
    case .silentServer(let server):
      "the server '\(server.name)' at \(server.endpoint) is listed as alive, but does not answer"
    }
  }

  private func remedy(side: String) -> String {
    func join(_ node: KnownNode?, flag: String = "") -> String {
      SuggestedCommand.text("join \(flag)\(node?.endpoint.description.shellWord ?? "ADDRESS")")
    }
    func merge(_ servers: [KnownNode]) -> String {
      "merge them on purpose with \(join(servers.min(), flag: "--merge ")), at the risk of their data"
    }
    return switch self {
    case .unknownNode: "if it belongs here, add it to the entries"
    case .otherProduct(.consulLAN, .consulWAN): "use the seed's LAN port, usually 8301"
    case .otherProduct(.consulWAN, .consulLAN): "use the WAN port of a server, usually 8302"
    case .otherProduct: "correct the entry or its port"
    case .otherDatacenter(let own, _): "use seeds in '\(own)'"
    case .twoClusters(_, _, let seed, .follow):
      "start this cluster's servers and correct the entries, or if they are gone for good, run \(join(seed.min()))"
    case .twoClusters(_, _, let seed, .merge): "correct the entries, or \(merge(seed))"
    case .twoClusters(_, _, let seed, .confirm): "check the address, or \(merge(seed))"
    case .twoClusters(_, _, _, .correctExpect), .equalClusters(_, _, isSelfElected: true): Self.selfElectionRemedy
    case .equalClusters(let one, let other, isSelfElected: false):
      "correct the entries, or choose one with \(join(one.min())) or \(join(other.min()))"
    case .newcomer(let node): "if it belongs here, start it with entries that find this cluster, or run \(join(node))"
    case .ownClusterMayReturn(let server, let strangers):
      "\(server == nil ? "wait" : "start it"), or to move \(side) there now, run \(join(strangers.min()))"
    case .serversMayReturn(_, let seed): "wait, or to move \(side) there now, run \(join(seed))"
    case .serversMayRun(_, let servers):
      "start them or repair the network; if they are gone for good, run \(join(servers.min()))"
    case .otherVoters:
      "stop this server or correct its entries; to add it to that cluster, start Dkron with an empty data-dir"
    case .earlierEvents(let failure): "\(failure.remedy), or accept the replay with sidecar-replay-events"
    case .seedWouldReplay(let seed):
      "give it entries that find this cluster, or accept the replay with "
        + SuggestedCommand.text("join \(seed.description.shellWord)")
    case .unreadSeeds: "wait"
    case .betterSeed: "wait, or correct the entries if it is not meant"
    case .startingDkron: Self.startingDkronRemedy
    case .startingAlertmanager: "wait, or correct the entry if only one side is an Alertmanager"
    case .duplicateName: "give one of them another name, or wait if one has replaced the other"
    case .formerOwner: "wait, since such a record is usually removed after 30 s"
    case .silentServer: "wait until its cluster has noticed that, since other servers would count its vote"
    }
  }
}
