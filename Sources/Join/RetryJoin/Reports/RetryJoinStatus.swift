package import JoinDiscovery
package import JoinMembership

/// The progress of a node's attempts to join a cluster, at one point in time.
public struct RetryJoinStatus: Sendable, Equatable {
  /// A phase of joining.
  ///
  /// The cases are final: no release adds one, so a `switch` needs no `default`.
  public enum Phase: String, Sendable, CaseIterable {
    /// The node has not started, or it has no entries.
    case idle
    /// Entries are looked up, and seeds are dialed.
    case attempting
    /// The last attempt has failed, and the next one has not begun.
    case waiting
    /// The last attempt has found no other node.
    case alone
    /// At least one other live member has accepted this node.
    case joined
    /// The node has given up or is not allowed another attempt, and makes no more lookups.
    case exhausted
    /// The node has stopped.
    case stopped
  }

  /// The state of one entry.
  public struct Entry: Sendable, Equatable {
    package let source: LoopEntry
    /// Whether the entry is being looked up.
    package var isRunning: Bool = false
    /// The result of the last successful lookup.
    var answer: EntryReport?
    /// The error of the last lookup.
    var failure: DiscoveryError?
    /// The time until the entry may be looked up again, for example after throttling; nil if there is no such wait.
    public internal(set) var heldFor: Duration?
    /// The results of dialing the entry's seeds; nil if the entry has not provided any seeds yet.
    package var seeds: SeedCounts?
    /// The time since the last lookup ended; nil if no lookup has ended yet. Zero if the entry is the address of a live
    /// member.
    package var age: Duration?
    /// Whether the lookups of the entry have been failing for at least 45 s. A DNS name that is not published yet does
    /// not count as a failure.
    var hasOutage: Bool = false

    /// The text of the entry, without secrets.
    public var entry: String { source.label }
    /// The number of seeds that the last successful lookup found; nil if no lookup has succeeded yet.
    public var found: Int? { answer?.found }
    /// Whether the last successful lookup skipped the remaining pages of results, because this node had already joined.
    public var hasSkippedPages: Bool { answer?.hasSkippedPages ?? false }
    /// The error of the last lookup, with the remedy.
    public var error: String? { failure?.summary }
  }

  /// The result of an attempt or rejoin check, as text like that in the log.
  package struct Attempt: Sendable, Equatable {
    /// The time since the attempt or rejoin check ended.
    package let age: Duration
    /// The number of the attempt, starting at 1 after a start or reload. Nil for a rejoin check. Also nil if another
    /// member joined this node before the first attempt.
    package let number: Int?
    /// The event: `joined`, `alone`, `join failed` or `rejoin check`.
    package let event: String
    /// The `key=value` pairs of the log line.
    package let details: String
    /// The result in a sentence, without causes and remedies.
    package let summary: String
  }

  /// The current phase.
  public let phase: Phase
  /// The number of the current or last attempt, starting at 1; 0 before the first attempt.
  public let attempt: Int
  /// Whether the limit on attempts or time was reached. The value stays true while the policy `continue` keeps the loop
  /// running at a longer interval.
  package let hasGivenUp: Bool
  /// The entries, in the order of the list.
  public let entries: [Entry]
  /// The time until the next attempt; nil if none is planned.
  public let nextAttempt: Duration?
  /// The number of other live members. Right after a join, it is 0 until the driver lists the peer.
  public let liveMembers: Int
  /// The results of the seeds in the last report.
  let seedCounts: SeedCounts
  /// The suggested remedy for the last attempt; nil if no remedy is needed, or if the results already include a remedy.
  public let hint: String?
  /// The attempts and rejoin checks of the last hour, newest first, and at most 120. An attempt is listed a second time
  /// if some of its seeds answer after the attempt has ended.
  package let attempts: [Attempt]
  /// The counters for the metrics.
  package let counters: RetryJoinCounters
  /// The faults that lookups, dials and probes show.
  package internal(set) var faults: [Finding]
  /// Whether a seed answers, but can be joined only after its cluster releases a node name or notices that a server has
  /// failed.
  package var awaitsCluster: Bool = false
  /// The advice to add a port to an entry; nil unless an entry seems to be missing its port.
  var portHint: String?

  /// The results of the seeds in the last report, in words; empty if there were none.
  public var seeds: String { seedCounts.text() }
}

/// The counters of the retry loop since it started. Anyone may read the counters as metrics, so they contain no node
/// names, addresses or entries.
package struct RetryJoinCounters: Sendable, Equatable {
  /// The provider and the cause of a failed lookup.
  package struct LookupFailure: Sendable, Hashable {
    /// The provider's name, or `dns`.
    package let provider: String
    /// The error code of the failed lookup.
    package let code: DiscoveryError.Code
  }

  /// The number of attempts that joined a member.
  package private(set) var joined = 0
  /// The number of attempts that found no other node.
  package private(set) var alone = 0
  /// The number of failed attempts.
  package private(set) var failed = 0
  /// The number of completed rejoin checks.
  package private(set) var rejoinChecks = 0
  /// The number of successful lookups.
  package private(set) var lookups = 0
  /// The number of failed lookups, by provider and cause.
  package private(set) var lookupFailures: [LookupFailure: Int] = [:]
  /// The number of dialed seeds, keyed by the name of their result, such as `joined` or `timed_out`.
  package private(set) var seeds: [String: Int] = [:]
  /// The number of times that this node has lost all other members.
  package internal(set) var isolations = 0
  /// The number of times that the limit on attempts or time was reached.
  package internal(set) var exhaustions = 0

  mutating func count(_ report: EntryReport) {
    if let error = report.error {
      lookupFailures[LookupFailure(provider: error.provider, code: error.code), default: 0] += 1
    } else {
      lookups += 1
    }
  }

  mutating func count(_ conclusion: AttemptReport.Conclusion) {
    switch conclusion {
    case .joined: joined += 1
    case .alone: alone += 1
    case .failed: failed += 1
    case .rejoinChecked: rejoinChecks += 1
    case .finishedLate: break
    }
  }

  mutating func count(_ result: DialResult) {
    let word =
      switch result {
      case .joined: "joined"
      case .thisNode: "this_node"
      case .refused: "refused"
      case .timedOut: "timed_out"
      case .otherCluster, .failed: "failed"
      case .notNeeded: "not_needed"
      }
    seeds[word, default: 0] += 1
  }
}
