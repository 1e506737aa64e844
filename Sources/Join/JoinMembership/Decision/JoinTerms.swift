package import JoinPrimitives

/// What the retry loop knows when it dials a seed.
package struct JoinTerms: Sendable {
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
  package var memory: ClusterMemory
  /// The name of the only node that may be joined at this address; nil for any node.
  package var name: String?
  /// What the entries find: at least the first seeds, this node and its remembered servers. Nil while a lookup runs,
  /// and if one has failed.
  package var found: Set<HostPort>?
  /// Whether the seed may wait until the others were read.
  package var mayPostpone: Bool = false
  /// Some of the seeds of this attempt that have no result yet.
  package var openSeeds: [HostPort] = []
  /// The servers of the clusters that this attempt has read, but not joined at once.
  package var candidates: [[KnownNode]] = []
  /// The best of the other seeds that wait, if its cluster has the servers that this node lacks.
  package var awaited: (seed: HostPort, rank: SeedRank)?
  /// Why the seed has waited, if only that wait has caused this dial.
  package var lastObstacle: JoinObstacle?
  /// Whether a silent server has been listed as alive for so long that only this machine cannot reach it.
  package var trustsLists: Bool = false

  package init(source: Source = .entry, memory: ClusterMemory = ClusterMemory(), name: String? = nil) {
    self.source = source
    self.memory = memory
    self.name = name
  }
}

/// The order of postponed seeds. The highest is joined first.
package struct SeedRank: Sendable, Comparable {
  /// By what this node recognizes a server of the seed, or a member if it remembers no server.
  package enum Familiarity: Sendable, Comparable {
    case unknown
    case name
    case address
  }

  let familiarity: Familiarity
  private let servers: Int

  /// - Parameter servers: how many servers for a first election the seed knows; nil if its cluster is past that.
  package init(_ familiarity: Familiarity, servers: Int? = nil) {
    self.familiarity = familiarity
    self.servers = servers ?? .max
  }

  package var isEstablished: Bool { servers == .max }

  package static func < (left: SeedRank, right: SeedRank) -> Bool {
    (left.familiarity, left.servers) < (right.familiarity, right.servers)
  }
}
