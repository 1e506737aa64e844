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
  package var run: ProgramRun = .init()
  /// The name of the only node that may be joined at this address; nil for any node.
  package var name: String?
  /// Whether a lookup has failed or has not ended, so that some seeds may be missing.
  package var lacksLookup: Bool = false
  /// Whether the seed may wait until the others were read.
  package var mayPostpone: Bool = false
  /// Some of the seeds of this attempt that have no result yet.
  package var openSeeds: [HostPort] = []
  package var survey: SeedSurvey = .init()
  /// Why the seed has waited, if only that wait has caused this dial.
  package var lastObstacle: JoinObstacle?
  /// The rule for which the seed waits, and for how long it has done so.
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
