package import JoinMembership
package import JoinPrimitives

/// What the tests of some seeds have found.
package struct Examination: Sendable {
  /// The result for one seed.
  package struct SeedResult: Sendable {
    package let address: HostPort
    /// The node at the seed, with the address that it advertises; nil if it is unknown.
    package var node: Member?
    package var product: Product?
    package var faults: [SeedFault] = []
    /// Whether the tests have ended within the time limit.
    package var isComplete: Bool = false
    /// A member of the seed's cluster, if the seed's own name is unknown.
    var neighbor: Member?
  }

  /// The results, in the order of the seeds.
  package internal(set) var seeds: [SeedResult]
  /// The clusters, which have no live member in common.
  package private(set) var clusters: [ClusterView] = []

  /// Adds what a seed knows about its cluster. It may show that some of the clusters are one.
  mutating func add(_ view: ClusterView) {
    let same: [Int] = clusters.indices.filter { index in view.live.values.contains(where: clusters[index].lists) }
    guard let first = same.first else { return view.live.isEmpty ? () : clusters.append(view) }
    clusters[first].formUnion(view)
    for index in same.dropFirst().reversed() {
      let other: ClusterView = clusters.remove(at: index)
      clusters[first].formUnion(other)
    }
  }

  /// Removes the faults of UDP from seeds that no member advertises, such as a load balancer. A join needs only TCP.
  mutating func excuseGateways() {
    let advertised: Set<HostPort> = Set(clusters.flatMap { $0.live.values.map(\.endpoint) })
    for index in seeds.indices where seeds[index].neighbor != nil && !advertised.contains(seeds[index].address) {
      seeds[index].faults.removeAll { $0 == .udpBlocked || $0 == .wrongMTU }
    }
  }

  /// Gives the clusters the order of their first seeds, instead of the order of the answers.
  mutating func sortClusters() {
    let order: [Int?] = seeds.map(cluster)
    clusters = clusters.indices.sorted { order.firstIndex(of: $0) ?? .max < order.firstIndex(of: $1) ?? .max }
      .map { clusters[$0] }
  }

  /// Returns the index of a seed's cluster; nil if it is unknown.
  package func cluster(of seed: SeedResult) -> Int? {
    (seed.node ?? seed.neighbor).flatMap { member in clusters.firstIndex { $0.lists(member) } }
  }
}

extension Examination {
  /// Creates the examination for seeds of which only the TCP port was tested.
  package init(_ outcomes: [SeedOutcome]) {
    seeds = outcomes.map {
      SeedResult(address: $0.seed.endpoint, faults: [$0.dialResult.fault].compactMap(\.self), isComplete: true)
    }
  }
}
