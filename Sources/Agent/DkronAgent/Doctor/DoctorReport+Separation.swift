internal import JoinMembership
internal import PeerGossip

// Reports seeds that belong to separate clusters. The separation is a problem in itself, unless another fault explains
// why the clusters have not merged.
extension DoctorReport {
  /// Adds the clusters that the seeds belong to. Reports a problem if there is more than one cluster.
  mutating func addClusters(of examination: Examination) {
    let views = examination.clusters
    clusters = views.map { view in
      Cluster(members: view.live.keys.sorted(), servers: view.servers.values.joined().map(\.name).sorted())
    }
    guard views.count > 1 else { return }
    let isSelfElected: Bool = Dictionary(grouping: views.flatMap(\.servers.keys), by: \.self).contains { group, all in
      all.count > 1 && views.contains { $0.hasLoneLeader(group) }
    }
    let remedy: String =
      isSelfElected
      ? JoinObstacle.selfElectionRemedy
      : "correct the entries, or if they should be one cluster, run doctor on a node of each"
    var separation = Finding(
      .severalClusters, "\(views.count) clusters are among the seeds", remedy: remedy,
      about: causesOfSeparation(in: examination))
    var conflict: Finding?
    let names: [String: [JoinMembership.Member]] = Dictionary(grouping: views.flatMap(\.live.values), by: \.name)
    if let (name, twins) = names.filter({ $0.value.count > 1 }).min(by: { $0.key < $1.key }) {
      conflict = .nameConflict(name, at: twins[0].endpoint, and: twins[1].endpoint)
      // Clusters that are meant to be separate often use the same node names, so a shared name is then just a symptom.
      // Otherwise, the name conflict is what keeps the two clusters from merging.
      if examination.seeds.contains(where: { $0.faults.contains { $0.kind == .otherCluster } }) {
        conflict?.code = .nameInSeveralClusters
        conflict?.about = separation.about
      } else if views.count == 2 {
        separation.about = [.sharedName(name)]
      }
    }
    findings += [separation, conflict].compactMap(\.self)
  }

  /// Returns the seeds, or this node's name, whose faults would explain why the seeds are in several clusters. Returns
  /// an empty array if no fault explains the separation.
  private func causesOfSeparation(in examination: Examination) -> [Finding.Subject] {
    let groups = examination.seeds.filter { examination.cluster(of: $0) != nil }.grouped(by: examination.cluster)
    // These faults of the network path do not prevent a join, so they cannot explain the separation.
    let pathFaults: [Finding.Kind] = [.udpBlocked, .wrongMTU, .wrongAddress]
    let faulty = groups.filter { $0.allSatisfy { $0.faults.contains { !pathFaults.contains($0.kind) } } }
    if groups.count - faulty.count <= 1 { return faulty.joined().map { .node($0.address) } }
    // Until this node has joined, it counts as a separate cluster with a single member.
    let isAlone = groups.count == 2 && clusters.contains { $0.members == [node?.name] }
    return isAlone ? [.ownName] : []
  }
}
