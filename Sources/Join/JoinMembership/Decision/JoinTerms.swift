package import JoinPrimitives

/// What the retry loop knows when it dials a seed. `JoinDecision` uses this context to decide whether to join the seed.
package struct JoinTerms: Sendable {
  /// Why a seed is dialed.
  package enum Source: Sendable {
    /// The lookup of an entry has found the seed.
    case entry
    /// The seed is the saved address of a former member. Another node may have that address now.
    case memory
    /// An operator has asked for this join.
    case command
  }

  package var source: Source
  package var memory: ClusterMemory
  package var run: ProgramRun = .init()
  /// Whether the operator has confirmed that this join may merge two clusters.
  package var allowsMerge: Bool = false
  /// Whether this node may follow new servers although its lost servers may still run.
  package var followsWithoutEvidence: Bool = false
  /// The servers that a complete list of running machines has had before, and no longer has.
  package var stoppedServers: Set<KnownNode> = []
  /// The name of the only node that may be joined at this address; nil for any node.
  package var name: String?
  /// Whether a lookup has failed or has not ended, so that some seeds may be missing.
  package var lacksLookup: Bool = false
  /// Whether the decision about this seed may be postponed until the other seeds have been read.
  package var mayPostpone: Bool = false
  /// Some of the seeds of this attempt that have no result yet.
  package var openSeeds: [HostPort] = []
  package var survey: SeedSurvey = .init()
  /// The obstacle that made the seed wait, if this dial is only the retry after that wait; otherwise nil.
  package var lastObstacle: JoinObstacle?
  /// The rule that is making the seed wait, and how long the seed has waited; nil if the seed is not waiting.
  package var wait: (rule: JoinRule, time: Duration)?

  package init(source: Source = .entry, memory: ClusterMemory = ClusterMemory(), name: String? = nil) {
    self.source = source
    self.memory = memory
    self.name = name
  }

  func hasWaited(_ time: Duration, for rule: JoinRule) -> Bool {
    wait.map { $0.rule == rule && $0.time >= time } ?? false
  }
}
