import JoinPrimitives

/// Decides whether a seed is joined, after its state was read and before anything is sent to it.
package struct JoinTerms: Sendable, Equatable {
  /// Why a seed is dialed.
  package enum Source: Sendable {
    /// An entry has found it.
    case entry
    /// A member had its address. Another node may have it now.
    case memory
    /// An operator has asked for this join, and so may merge two clusters.
    case command
  }

  package var source: Source
  /// The names of members that this node has known, and may have forgotten in a restart.
  package var savedNames: Set<String>
  /// Whether the seed may wait until the others were read.
  package var mayPostpone: Bool = false

  package init(source: Source = .entry, savedNames: Set<String> = []) {
    self.source = source
    self.savedNames = savedNames
  }

  /// Returns why the seed must be left alone; nil if it may be joined. `program` is the name of this program.
  package func refusal(of seed: ClusterView, by own: ClusterView, program: String = "dkron") -> SeedOutcome.Result? {
    let knowsSavedName: Bool = recognizes(seed)
    // A peers file of an earlier version has no names.
    if source == .memory, !savedNames.isEmpty, !knowsSavedName {
      return .failed(
        reason: "a member had this address, but the node there knows none of the members; if it is one, add it to the "
          + "entries")
    }
    guard source != .command, !knowsSavedName, own.names.isDisjoint(with: seed.names) else { return nil }
    let reasons: [String] = own.formedGroups.intersection(seed.formedGroups).map { group in
      let others: [Member] = seed.servers[group] ?? []
      let address: String = others.min { $0.name < $1.name }.map { "\($0.endpoint)" } ?? ""
      return "two clusters: this one has the \(group.product.name ?? "") servers "
        + "\(ClusterView.describe(own.servers[group] ?? [])), and the other one \(ClusterView.describe(others)); "
        + "correct the entries, or merge them on purpose with '\(program) join \(address)', at the risk of their data"
    }
    return reasons.min().map { .otherCluster(reason: $0) }
  }

  /// Returns whether the seed knows a saved name.
  package func recognizes(_ seed: ClusterView) -> Bool { !savedNames.isDisjoint(with: seed.names) }

  /// Returns the rank of a seed that should wait for the others; nil if it may be joined at once.
  ///
  /// - New servers that meet each other first would elect a leader, although another seed may have one.
  /// - A restarted node that meets another cluster first would unite it with its own, which knows its name.
  package func rank(of seed: ClusterView, by own: ClusterView) -> SeedRank? {
    let isFamiliar: Bool = recognizes(seed)
    if let servers = own.serversBeforeElection(at: seed) { return SeedRank(isFamiliar: isFamiliar, servers: servers) }
    let hasRestarted: Bool = !savedNames.isEmpty && own.formedGroups.isEmpty && own.names.count == own.live.count
    guard hasRestarted, source != .command, !isFamiliar, !seed.formedGroups.isEmpty,
      own.names.isDisjoint(with: seed.names)
    else { return nil }
    return SeedRank(isFamiliar: false)
  }
}

/// The order of postponed seeds. The highest is joined first.
package struct SeedRank: Sendable, Comparable {
  private let isFamiliar: Bool
  private let servers: Int

  /// - Parameters:
  ///   - isFamiliar: whether the seed knows a saved name.
  ///   - servers: how many servers for a first election it knows; nil if its cluster has all of them.
  package init(isFamiliar: Bool, servers: Int? = nil) {
    self.isFamiliar = isFamiliar
    self.servers = servers ?? .max
  }

  package static func < (left: SeedRank, right: SeedRank) -> Bool {
    left.isFamiliar == right.isFamiliar ? left.servers < right.servers : right.isFamiliar
  }
}

extension ClusterView {
  /// If a join with the seed could lead to a first election, returns how many servers for it the seed knows.
  package func serversBeforeElection(at seed: ClusterView) -> Int? {
    let waiting: [RaftGroup] = [self, seed].flatMap { $0.servers.filter { $0.value.expectedServers != nil }.keys }
    let open: Set<RaftGroup> = Set(waiting).subtracting(formedGroups).subtracting(seed.formedGroups)
    return open.isEmpty ? nil : open.reduce(0) { $0 + (seed.servers[$1]?.count ?? 0) }
  }
}

/// The end of an exchange with one seed.
package enum ExchangeResult: Sendable, Equatable {
  case finished(SeedOutcome.Result)
  /// The seed was only read, and is tried again after the others.
  case postponed(SeedRank)
}
