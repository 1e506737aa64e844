package import JoinMembership
package import JoinPrimitives

/// The number of seeds with each result.
package struct SeedCounts: Sendable, Equatable {
  /// Seeds that have accepted this node.
  package var joined = 0
  /// Seeds that were not needed, because enough other members were joined.
  package var notNeeded = 0
  /// Seeds that did not answer.
  package var timedOut = SeedGroup()
  /// Seeds whose port is closed.
  package var refused = SeedGroup()
  /// Seeds that are this node.
  package var thisNode = 0
  /// Seeds that failed for other reasons, by their fault.
  package var failed: [SeedFault: SeedGroup] = [:]
  /// Seeds that cannot be dialed until the join port is known.
  var withoutPort = 0
  /// Seeds that are being dialed, or are about to be.
  package var open = 0
  /// The number of seeds in `thisNode`, `refused` and `timedOut` that had no port, and were given this node's own port
  /// instead of the default port.
  var atOwnPort = 0
  /// Seeds that were not dialed, because the attempt had reached `SeedQueue.seedLimit`.
  var leftOut = 0

  /// Counts a result.
  package mutating func count(_ result: DialResult, of endpoint: HostPort) {
    switch result {
    case .joined: joined += 1
    case .notNeeded: notNeeded += 1
    case .timedOut: timedOut.add(endpoint)
    case .refused: refused.add(endpoint)
    case .thisNode: thisNode += 1
    case .otherCluster(let fault), .failed(let fault): failed[fault, default: SeedGroup()].add(endpoint)
    }
  }

  /// Counts the result of a seed that was counted in `open` until now.
  mutating func close(_ result: DialResult, of endpoint: HostPort, isAtOwnPort: Bool) {
    open -= 1
    count(result, of: endpoint)
    switch result {
    case .thisNode, .refused, .timedOut: if isAtOwnPort { atOwnPort += 1 }
    case .joined, .notNeeded, .otherCluster, .failed: break
    }
  }

  /// The result of the seed, for counts that cover a single seed; nil while that seed has no result.
  var onlyResult: DialResult? {
    if joined > 0 { return .joined(name: nil) }
    if notNeeded > 0 { return .notNeeded }
    if thisNode > 0 { return .thisNode }
    if refused.count > 0 { return .refused }
    if timedOut.count > 0 { return .timedOut }
    return failed.keys.first.map { .failed($0) }
  }

  var failedCount: Int { failed.values.reduce(0) { $0 + $1.count } }

  /// The groups of `failed`, the largest first.
  var rankedFaults: [(fault: SeedFault, seeds: SeedGroup)] {
    failed.map { (fault: $0.key, seeds: $0.value) }
      .sorted { ($1.seeds.count, $0.seeds.words) < ($0.seeds.count, $1.seeds.words) }
  }

  /// The seeds that could not be joined, grouped by their fault.
  var failures: [(fault: SeedFault, seeds: SeedGroup)] {
    ([(.timedOut, timedOut), (.refused, refused)] + rankedFaults).filter { $0.seeds.count > 0 }
  }

  /// The number of seeds that are, or may be, other members.
  var possibleMembers: Int { joined + notNeeded + timedOut.count + refused.count + failedCount + unfinished }

  /// The number of seeds without a result.
  var unfinished: Int { withoutPort + open }
}

/// A group of seeds that had the same result.
///
/// The group stores the number of seeds and the three lowest addresses. The order in which seeds answer does not
/// matter, so attempts with the same results have equal reports.
package struct SeedGroup: Sendable, Equatable {
  private static let namedLimit = 3

  /// The number of seeds.
  package private(set) var count = 0
  /// The seeds with the lowest addresses, in order, and at most three.
  package private(set) var named: [HostPort] = []

  /// Adds a seed.
  package mutating func add(_ endpoint: HostPort) {
    count += 1
    let index = named.firstIndex { Self.isOrdered(endpoint, before: $0) } ?? named.endIndex
    guard index < Self.namedLimit else { return }
    named.insert(endpoint, at: index)
    if named.count > Self.namedLimit { named.removeLast() }
  }

  /// The addresses in `named` as text, followed by the number of remaining seeds.
  package var words: String {
    let names = named.map(\.description).joined(separator: ", ")
    return count > named.count ? "\(names) and \(count - named.count) more" : names
  }

  private static func isOrdered(_ left: HostPort, before right: HostPort) -> Bool {
    switch (left.host, right.host) {
    case (.address(let one), .address(let other)): (one, left.port ?? 0) < (other, right.port ?? 0)
    case (.address, .name): true
    case (.name, .address): false
    case (.name(let one), .name(let other)): (one, left.port ?? 0) < (other, right.port ?? 0)
    }
  }
}
